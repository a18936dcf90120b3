package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Content;
import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.leadership.FollowerProgress;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Accept;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Chosen;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Heartbeat;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.HeartbeatReply;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Truncated;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// What a leader knows of one other node, and how it sends values to that node.
///
/// New proposals are sent at once, even if the node lacks earlier slots. The node names the first
/// missing slots in its heartbeat replies. The leader then sends those in addition, whether the
/// node was away or a message was lost.
final class Peer implements FollowerProgress {
  private record Sent(long first, long last, long bytes) {}

  /// The round of a loss check, and where `next` and `gap` were when it was sent.
  private record LossCheck(long round, long next, long gap) {}

  private final NodeId id;
  private final MultiPaxos paxos;
  private final Leader leader;
  private final SlotSet accepted;

  /// Messages that may still be under way, by first slot. Their slots do not overlap, and each
  /// answer concerns few of them: after a stall of the disk a node may answer a whole window at
  /// once.
  private final NavigableMap<Long, Sent> inFlight = new TreeMap<>();

  private long bytesInFlight;

  /// The first slot of this leader's proposals that was not sent yet.
  private long next;

  /// Missing slots are sent again from here up to, but not including, `gapEnd`.
  private long gap;

  private long gapEnd;

  /// The first loss check that was sent since the last one ended. A reply to it, or to a later one,
  /// ends it: what was sent before the check and is still missing is lost. What was sent after it
  /// may still be in flight.
  ///
  /// Later checks do not replace it. If the round trip takes longer than the heartbeat interval, no
  /// check would ever end otherwise.
  private Optional<LossCheck> lossCheck = Optional.empty();

  /// One message with missing slots may be sent even if the window is full: the messages in flight
  /// may be lost as well.
  private boolean retransmits;

  private long chosenSent;
  private long round;

  /// Evicted values were requested since the last loss check.
  private boolean awaitsRead;

  /// @param next the first slot that this leader proposes
  Peer(NodeId id, MultiPaxos paxos, Leader leader, long next) {
    this.id = id;
    this.paxos = paxos;
    this.leader = leader;
    this.accepted = new SlotSet(0);
    this.next = next;
  }

  @Override
  public NodeId id() {
    return id;
  }

  /// Up to here the node holds every slot durably, accepted in this ballot or known to be chosen.
  @Override
  public long match() {
    return accepted.upTo();
  }

  /// Whether the node has accepted this slot in the leader's ballot, or knows that it is chosen.
  boolean hasAccepted(long slot) {
    return accepted.contains(slot);
  }

  @Override
  public long round() {
    return round;
  }

  @Override
  public boolean knowsCommitted(long slot) {
    return Math.min(match(), chosenSent) >= slot;
  }

  void accepted(long first, long last) {
    accepted.add(first, last);
    removeInFlight(first, last, sent -> accepted.containsAll(sent.first, sent.last));
  }

  /// Checks for losses while the node has not acknowledged everything.
  @Override
  public void heartbeatSent(long sentRound) {
    if (awaitsRead || match() < next - 1) {
      long checkRound = sentRound + 1;
      paxos.send(id, new Heartbeat(paxos.promised(), checkRound, paxos.learner().chosen()));
      if (lossCheck.isEmpty()) {
        lossCheck = Optional.of(new LossCheck(checkRound, next, gap));
      }
    }
  }

  /// There is a new connection. What was sent over the one before has arrived or is lost, so the
  /// next heartbeat starts a loss check that covers all of it.
  void connected() {
    lossCheck = Optional.empty();
  }

  void answered(HeartbeatReply reply) {
    round = Math.max(round, reply.round());
    accepted(0, reply.held());
    lossCheck
        .filter(check -> Heartbeat.isLossCheck(reply.round()) && reply.round() >= check.round)
        .ifPresent(check -> {
          lossCheck = Optional.empty();
          awaitsRead = false;
          repair(check, reply);
        });
  }

  private void repair(LossCheck check, HeartbeatReply reply) {
    if (reply.missing() <= paxos.learner().base()) {
      long base = paxos.learner().base();
      paxos.send(id, new Truncated(paxos.promised(), leader.snapshotSourceFor(id, base), base));
      return;
    }
    if (reply.missing() < check.next) {
      boolean wasSentAgainLater = reply.missing() >= check.gap && reply.missing() < gapEnd;
      if (!wasSentAgainLater) {
        gap = reply.missing();
        gapEnd = Math.min(reply.missingTo(), check.next - 1) + 1;
        forget(gap, gapEnd);
      }
      retransmits = true;
    }
  }

  /// Messages with these slots are not in flight any more.
  private void forget(long from, long end) {
    removeInFlight(from, end - 1, sent -> sent.last >= from);
  }

  /// Removes messages with slots in this range that satisfy the condition.
  private void removeInFlight(long first, long last, Predicate<Sent> condition) {
    if (last < first) {
      return;
    }
    Long before = inFlight.floorKey(first);
    inFlight
        .subMap(before == null ? first : before, true, last, true)
        .values()
        .removeIf(sent -> {
          boolean removed = condition.test(sent);
          bytesInFlight -= removed ? sent.bytes : 0;
          return removed;
        });
  }

  /// Sends missing slots and new proposals, as far as the window allows, and up to where everything
  /// is chosen.
  @Override
  public void replicate() {
    gap = Math.max(gap, paxos.learner().base() + 1);
    while (gap < gapEnd && (retransmits || hasRoom())) {
      if (accepted.contains(gap)) {
        gap++;
      } else if (mustRead(gap)) {
        break;
      } else {
        gap = send(gap, gapEnd, paxos.slots()::valueAt);
        retransmits = false;
      }
    }
    next = Math.max(next, paxos.learner().base() + 1);
    while (next <= paxos.slots().last() && hasRoom() && knowsConfiguration()) {
      if (mustRead(next)) {
        break;
      }
      next = send(next, paxos.slots().last() + 1, paxos.slots()::valueAt);
    }
    if (chosenSent < paxos.learner().chosen()) {
      paxos.send(id, new Chosen(paxos.promised(), paxos.learner().chosen()));
      chosenSent = paxos.learner().chosen();
    }
  }

  /// Requests the values from this slot on if they are evicted, and returns whether they are.
  private boolean mustRead(long slot) {
    boolean isEvicted = slot <= paxos.slots().base();
    if (isEvicted && !awaitsRead) {
      awaitsRead = true;
      paxos.effects().emit(new Event.EntriesNeeded(id, slot));
    }
    return isEvicted;
  }

  /// Sends values that were read from the disk, as far as they are still the next ones.
  void valuesRead(long first, long end, LongFunction<Value> read) {
    awaitsRead = false;
    while (first <= gap && gap < Math.min(end, gapEnd)) {
      gap = send(gap, Math.min(end, gapEnd), read);
      retransmits = false;
    }
    while (first <= next && next < end && knowsConfiguration()) {
      next = send(next, end, read);
    }
  }

  /// A node accepts no slots after a configuration that it does not know.
  private boolean knowsConfiguration() {
    return match() >= paxos.learner().configurations().inForce().index();
  }

  private boolean hasRoom() {
    return bytesInFlight < paxos.options().windowBytes();
  }

  /// Sends slots up to the next configuration. Returns the first one that was not sent.
  private long send(long first, long end, LongFunction<Value> source) {
    List<Value> values = new ArrayList<>();
    long bytes = 0;
    long slot = first;
    boolean more = true;
    while (more && slot < end) {
      Value value = source.apply(slot);
      int size = value.content().size();
      more = values.isEmpty() || bytes + size <= paxos.options().maxMessageBytes();
      if (more) {
        values.add(value);
        bytes += size;
        slot++;
        more = !(value.content() instanceof Content.Membership);
      }
    }
    long configurationIndex = paxos.learner().configurations().at(first - 1).index();
    long chosen = paxos.learner().chosen();
    paxos.send(id, new Accept(paxos.promised(), configurationIndex, first, values, chosen));
    inFlight.put(first, new Sent(first, slot - 1, bytes));
    bytesInFlight += bytes;
    chosenSent = chosen;
    return slot;
  }
}
