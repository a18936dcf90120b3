package io.quorate.protocol.multipaxos;

/// A slot of a node's log with one accepted value. Another value gets another object.
final class Slot {
  static final long UNWRITTEN = Long.MAX_VALUE;

  private final Accepted accepted;

  /// The number of the write that contains the value; 0 if the disk held it when the node started.
  private long write;

  private boolean chosen;
  private long highestEpoch;

  Slot(Accepted accepted, long write) {
    this.accepted = accepted;
    this.write = write;
  }

  Accepted accepted() {
    return accepted;
  }

  boolean isAcceptedIn(Ballot ballot) {
    return accepted.ballot().equals(ballot);
  }

  void writtenIn(long number) {
    write = number;
  }

  /// Whether the value is durable if all writes up to this number are.
  boolean isDurable(long persisted) {
    return write <= persisted;
  }

  boolean isChosen() {
    return chosen;
  }

  /// An accept quorum has accepted the value. Earlier slots may not be chosen yet.
  void choose() {
    chosen = true;
  }

  /// All slots up to this one are chosen.
  ///
  /// @param epoch the highest epoch among their values
  void choose(long epoch) {
    chosen = true;
    highestEpoch = epoch;
  }

  /// The highest epoch among the values up to this slot.
  long highestEpoch() {
    return highestEpoch;
  }

  /// Whether the value was chosen after one of a higher epoch, and has no effect (see [Value]).
  boolean isVoid() {
    return accepted.value().epoch() < highestEpoch;
  }
}
