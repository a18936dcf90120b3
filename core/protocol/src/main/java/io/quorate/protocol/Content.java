package io.quorate.protocol;

import io.quorate.bytes.Bytes;

/// What an entry of a replicated log holds.
public sealed interface Content {
  /// The size of an entry without its variable part, see [#size].
  int FIXED_SIZE = 32;

  /// The approximate size in bytes, for limits of messages and memory.
  default int size() {
    return switch (this) {
      case Command command -> FIXED_SIZE + command.payload().length();
      case Membership change -> FIXED_SIZE + 8 * change.configuration().members().size();
      case NoOp _, Clock _, Empty _ -> FIXED_SIZE;
    };
  }

  /// A command for the state machine.
  record Command(RequestId id, Bytes payload) implements Content {
    @Override
    public String toString() {
      return payload.toString();
    }
  }

  /// The first entry of a leader (Raft §8). It changes no state. A command of an earlier epoch that
  /// is not in the log before the no-op will never be executed. So clients that still wait for such
  /// commands can learn that they are lost.
  record NoOp(long epoch) implements Content {
    @Override
    public String toString() {
      return "no-op";
    }
  }

  /// Fills a gap in the log of Multi-Paxos: a new leader found that nothing can have been chosen
  /// there. Also reported instead of a command that was chosen only after a no-op of a later epoch.
  record Empty() implements Content {
    @Override
    public String toString() {
      return "empty";
    }
  }

  /// The time of the group. The leader measures it, and all replicas read it from the log, because
  /// applying a command must not depend on a local clock. At least this much time has passed since
  /// the group was created. The time stands still while there are no proposals.
  record Clock(long millis) implements Content {
    @Override
    public String toString() {
      return millis + " ms";
    }
  }

  /// The members of the group from this entry on. In Raft a configuration is in force as soon as a
  /// server's log holds it, committed or not, and no longer if the entry is replaced (Raft §6).
  /// When a joint configuration is committed, the leader appends the one that follows it.
  ///
  /// @param id of the request; [RequestId#NONE] for the configuration after a joint one
  record Membership(RequestId id, Configuration configuration) implements Content {
    public Membership {
      if (configuration.voters().isEmpty()) {
        throw new IllegalArgumentException("a group needs at least one voter");
      }
    }

    @Override
    public String toString() {
      return configuration.toString();
    }
  }
}
