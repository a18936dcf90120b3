package io.quorate.protocol;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// What a protocol reports to its replica.
public sealed interface Event {
  /// These entries are committed. Each index is reported once, in order, without gaps.
  record Committed(long firstIndex, List<Content> contents) implements Event {
    public Committed {
      contents = List.copyOf(contents);
    }

    public long lastIndex() {
      return firstIndex + contents.size() - 1;
    }

    @Override
    public String toString() {
      return "committed " + firstIndex + ".." + lastIndex() + " " + contents;
    }
  }

  /// The reads of this number may be answered from any state that has applied `index`.
  record ReadConfirmed(long number, long index) implements Event {
    @Override
    public String toString() {
      return "read " + number + " confirmed at " + index;
    }
  }

  /// The reads of this number cannot be confirmed, because no leader is known.
  record ReadRefused(long number) implements Event {
    @Override
    public String toString() {
      return "read " + number + " refused";
    }
  }

  /// These entries were not proposed: this node does not lead, or is transferring its leadership.
  record Refused(List<Content> contents) implements Event {
    public Refused {
      contents = List.copyOf(contents);
    }

    @Override
    public String toString() {
      return "refused " + contents;
    }
  }

  /// The leader's log does not hold the entries any more that this node needs next. The node needs
  /// a snapshot that reaches at least `atLeast`, and can fetch it from `source`. Repeated until a
  /// snapshot is installed.
  record SnapshotNeeded(NodeId source, long atLeast) implements Event {
    @Override
    public String toString() {
      return "needs a snapshot at %d or later from %s".formatted(atLeast, source);
    }
  }

  /// A member lacks [evicted][Engine#evict] entries from `first` on. Repeated until the runtime
  /// answers with [Input.EntriesRead], or drops the entries because it cannot read them.
  record EntriesNeeded(NodeId member, long first) implements Event {
    @Override
    public String toString() {
      return "needs the entries from %d on for %s".formatted(first, member);
    }
  }

  /// The log starts anew after a received snapshot. The replica has to replace its state with that
  /// of the snapshot. The next committed entry follows it.
  record SnapshotInstalled(SnapshotHead head) implements Event {
    @Override
    public String toString() {
      return "installed " + head;
    }
  }

  /// Another configuration is in force for this node. In Raft it may be uncommitted, and an earlier
  /// one comes into force again if its entry is replaced. Reported before any message to new
  /// members. [Engine.Status] has the configuration with which an engine starts.
  ///
  /// @param index of the entry with the configuration, or of the snapshot
  record MembersInForce(long index, Configuration configuration) implements Event {
    @Override
    public String toString() {
      return "members " + configuration + " in force from " + index + " on";
    }
  }

  /// A change of the members was refused, and has no effect.
  record ChangeRefused(RequestId id, ChangeRefused.Reason reason) implements Event {
    @API(status = STABLE)
    public enum Reason {
      /// This node does not lead.
      NOT_LEADER,
      /// The leader is transferring its leadership.
      TRANSFER_UNDER_WAY,
      /// The leader has not committed an entry of its own term yet. It will do so in a moment.
      NO_COMMIT_IN_TERM,
      /// The previous change is not complete.
      CHANGE_UNDER_WAY,
      /// The members have changed since the caller read them.
      MEMBERS_CHANGED,
      /// The target has no voter.
      NO_VOTER,
      /// With this number of voters, the group's quorums would not intersect, or would be larger
      /// than the group.
      INVALID_QUORUMS,
      /// A learner that lacks more than a tenth of the log would become a voter.
      LEARNER_BEHIND,
      /// Too few of the new voters are alive. Only for strict changes.
      QUORUM_AT_RISK
    }

    @Override
    public String toString() {
      return "change " + id + " refused: " + reason;
    }
  }

  /// The leadership was not transferred.
  record TransferRefused(long number, TransferRefused.Reason reason) implements Event {
    @API(status = STABLE)
    public enum Reason {
      /// This node does not lead.
      NOT_LEADER,
      /// The target is not another voter.
      NO_OTHER_VOTER,
      /// Another transfer is under way.
      TRANSFER_UNDER_WAY,
      /// The target did not take over within an election timeout. This leader goes on.
      TIMED_OUT
    }

    @Override
    public String toString() {
      return "transfer " + number + " refused: " + reason;
    }
  }

  /// The leader that this node knows, and its current epoch.
  record Leadership(long epoch, Optional<NodeId> leader) implements Event {
    @Override
    public String toString() {
      return "epoch " + epoch + leader.map(node -> " led by " + node).orElse(" without a leader");
    }
  }

  /// An instance of Basic Paxos has chosen this value.
  record Chosen(Bytes value) implements Event {
    @Override
    public String toString() {
      return "chosen " + value;
    }
  }

  /// An inquiry has found that an instance of Basic Paxos had chosen no value at some moment since
  /// the inquiry began.
  record NothingChosen() implements Event {
    @Override
    public String toString() {
      return "nothing chosen";
    }
  }
}
