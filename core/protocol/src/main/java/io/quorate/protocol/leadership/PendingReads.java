package io.quorate.protocol.leadership;

import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;

/// The reads that wait for their leader to know that it still leads (Raft §8, thesis §6.4).
///
/// A read joins the next round of heartbeats, never the one under way: its answers may have been
/// sent before the read began. All reads that arrive during a round wait for the next one together,
/// so the number of reads does not increase the number of messages.
///
/// A new leader does not know which entries of its predecessors are committed until its own no-op
/// is. So no read is answered before that. A read index is sent only once it is committed:
/// otherwise it might never be, and the reader would wait for the next command.
final class PendingReads {
  private record Request(NodeId from, long number) {}

  private final LeaderRole<?, ?> leader;

  /// Wait for the answers to `round`.
  private List<Request> asked = new ArrayList<>();

  /// Wait for the next round.
  private List<Request> gathering = new ArrayList<>();

  private long noOpIndex;
  private long index;
  private long round;

  PendingReads(LeaderRole<?, ?> leader) {
    this.leader = leader;
  }

  /// No read is answered before this entry is committed.
  void waitFor(long entry) {
    noOpIndex = entry;
  }

  /// @param holdsLease whether no other node can lead now, so that there is nothing to ask
  void add(NodeId from, long number, boolean holdsLease) {
    if (holdsLease && leader.committed() >= noOpIndex) {
      leader.answerRead(from, number, leader.committed());
    } else {
      gathering.add(new Request(from, number));
    }
  }

  boolean isEmpty() {
    return asked.isEmpty() && gathering.isEmpty();
  }

  /// Whether there are reads for a new round, and none is under way.
  boolean needRound() {
    return asked.isEmpty() && !gathering.isEmpty();
  }

  /// The heartbeats of this round leave now.
  void askIn(long nextRound) {
    asked = gathering;
    gathering = new ArrayList<>();
    index = Math.max(leader.committed(), noOpIndex);
    round = nextRound;
  }

  /// Answers the reads of the round under way if enough members have answered it, or a later one,
  /// and the read index is committed.
  void confirm() {
    if (asked.isEmpty()
        || leader.committed() < Math.max(index, noOpIndex)
        || !leader.isLeadershipConfirmedBy(voter -> leader.roundOf(voter) >= round)) {
      return;
    }
    asked.forEach(request -> leader.answerRead(request.from, request.number, index));
    asked = new ArrayList<>();
  }
}
