package io.quorate.protocol.multipaxos;

import io.quorate.protocol.SnapshotHead;
import java.util.List;

/// A record of a node's durable state. [MultiPaxosStateBuilder] restores the state from all of
/// them.
public sealed interface MultiPaxosRecord {
  /// The node accepts nothing of a lower ballot, and promises none.
  record Promised(Ballot ballot) implements MultiPaxosRecord {
    @Override
    public String toString() {
      return "promise " + ballot;
    }
  }

  /// Accepted values in order of slots. They replace earlier ones of the same slots.
  record AcceptedValues(List<Accepted> values) implements MultiPaxosRecord {
    public AcceptedValues {
      values = List.copyOf(values);
      if (values.isEmpty()) {
        throw new IllegalArgumentException("nothing is accepted");
      }
    }

    @Override
    public String toString() {
      return values.toString();
    }
  }

  /// The accepted values up to `slot` are chosen.
  ///
  /// @param configurationIndex the slot of the configuration that decides about the next slots
  /// @param discardsRest whether this configuration is new, so that values accepted after `slot`
  ///   are discarded
  record Chosen(long slot, long configurationIndex, boolean discardsRest)
      implements MultiPaxosRecord {
    @Override
    public String toString() {
      return "chosen=" + slot + (discardsRest ? ", the rest is void" : "");
    }
  }

  /// The log starts, or starts anew, after a snapshot.
  ///
  /// @param discardsRest whether values accepted after the snapshot are discarded as well, because
  ///   they were accepted under another configuration
  record LogStarted(SnapshotHead after, boolean discardsRest) implements MultiPaxosRecord {
    @Override
    public String toString() {
      return after + (discardsRest ? ", the rest is void" : "");
    }
  }
}
