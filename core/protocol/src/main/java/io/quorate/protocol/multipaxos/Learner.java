package io.quorate.protocol.multipaxos;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.EvictedEntries;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.leadership.ConfigurationHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds out what is chosen, and reports it in the order of slots, without gaps.
///
/// A leader counts acceptances ([Slot#choose]). A follower is told up to which slot everything is
/// chosen, but not which values. It knows the value of a slot if it has accepted one in the ballot
/// of that leader, since there is only one value per ballot and slot. Example: the leader of ballot
/// 3 announces that all slots up to 4 are chosen, and the follower holds:
///
/// | slot | accepted | what the follower does |
/// | --- | --- | --- |
/// | 1 | `a` in ballot 3 | learns `a` |
/// | 2 | `b` in ballot 2 | waits: the leader may have proposed another value in ballot 3 |
/// | 3 | `c` in ballot 3 | knows that `c` is chosen, but has to learn slot 2 first |
/// | 4 | nothing | waits |
///
/// Its next heartbeat reply names slot 2 as missing, and the leader sends that again.
///
/// Two things depend on the order of what is chosen. All nodes see the same order, so they agree:
///
/// - A value of an earlier epoch than one before it is void (see [Value]), and reported as
///   [Content.Empty]. Example: slots 5 to 7 hold `x` of epoch 1, the no-op of epoch 3, and `y` of
///   epoch 1. Then `y` is void: clients were told that it is lost when they saw the no-op.
/// - A configuration is in force as soon as it is known to be chosen. The slots after it belong to
///   the new members, so the node discards what it has accepted there. If the configuration is
///   void, the one before it is entered again.
///
/// A configuration is reported only when a later slot is chosen. That takes a quorum of the new
/// members that know their configuration. So the old members may be shut down when it is reported.
final class Learner {
  private final Slots slots;
  private final ConfigurationHistory configurations;

  /// All slots up to here are known to be chosen.
  private long chosen;

  private long reported;
  private long highestEpoch;

  /// The slots up to [Slots#base], each with the highest epoch up to it.
  private final EvictedEntries evicted;

  /// The highest ballot whose leader has announced chosen slots.
  private Ballot announcingBallot = Ballot.NONE;

  /// The last slot that this leader has announced as chosen.
  private long announced;

  /// The last slot that any leader has announced as chosen.
  private long highestAnnounced;

  private MultiPaxosRecord.Chosen written;

  /// Configurations that came into force and are not written yet.
  private final List<MultiPaxosRecord.Chosen> newConfigurations = new ArrayList<>();

  /// @param base the slot before the first one in the log, which may be evicted
  Learner(Slots slots, SnapshotHead snapshot, long chosenDurably, long base) {
    this.slots = slots;
    this.configurations =
        new ConfigurationHistory(snapshot.configurationIndex(), snapshot.configuration());
    this.chosen = snapshot.index();
    this.reported = snapshot.index();
    this.highestEpoch = snapshot.epoch();
    this.evicted = new EvictedEntries(base, snapshot.epoch());
    evicted.extendTo(slots.base(), snapshot.epoch());
    for (long slot = slots.base() + 1; slot <= snapshot.index(); slot++) {
      slots.at(slot).choose(highestEpoch);
    }
    while (chosen < chosenDurably) {
      read(slots.at(chosen + 1));
    }
    this.written = known();
  }

  /// The configurations that are chosen. Each decides about the slots after its own, up to the next
  /// configuration.
  ConfigurationHistory configurations() {
    return configurations;
  }

  /// All slots up to here are known to be chosen.
  long chosen() {
    return chosen;
  }

  /// The highest epoch of all values that are known to be chosen.
  long highestEpoch() {
    return highestEpoch;
  }

  /// All slots up to here were announced as chosen. This node may lack some of their values.
  long highestAnnounced() {
    return Math.max(highestAnnounced, chosen);
  }

  long reported() {
    return reported;
  }

  /// The leader of this ballot says that all slots up to here are chosen.
  void announced(Ballot ballot, long upTo) {
    highestAnnounced = Math.max(highestAnnounced, upTo);
    if (ballot.equals(announcingBallot)) {
      announced = Math.max(announced, upTo);
    } else if (ballot.isAbove(announcingBallot)) {
      announcingBallot = ballot;
      announced = upTo;
    }
    advance();
  }

  /// Another node has confirmed that the values held for the slots up to here are chosen.
  void learnUpTo(long slot) {
    while (chosen < slot) {
      learn(slots.at(chosen + 1));
    }
  }

  void advance() {
    for (Optional<Slot> next = slots.get(chosen + 1);
        next.isPresent() && isChosen(next.get());
        next = slots.get(chosen + 1)) {
      learn(next.get());
    }
  }

  private boolean isChosen(Slot slot) {
    return slot.isChosen()
        || (slot.accepted().slot() <= announced && slot.isAcceptedIn(announcingBallot));
  }

  private void learn(Slot slot) {
    read(slot);
    if (configurations.inForce().index() == chosen) {
      slots.dropBeyond(chosen);
      newConfigurations.add(new MultiPaxosRecord.Chosen(chosen, chosen, true));
    }
  }

  private void read(Slot slot) {
    chosen++;
    highestEpoch = Math.max(highestEpoch, slot.accepted().value().epoch());
    slot.choose(highestEpoch);
    if (slot.accepted().value().content() instanceof Content.Membership(_, var named)) {
      Configuration before = configurations.inForce().configuration();
      configurations.add(chosen, slot.isVoid() ? before : named);
    }
  }

  // ---- reports

  boolean hasUnreported() {
    return reported < reportable();
  }

  private long reportable() {
    return Math.max(reported, configurations.inForce().index() == chosen ? chosen - 1 : chosen);
  }

  /// Hands out, once, what is chosen since the last call.
  List<Content> report() {
    long end = reportable();
    List<Content> contents = new ArrayList<>((int) (end - reported));
    for (long slot = reported + 1; slot <= end; slot++) {
      Slot each = slots.at(slot);
      contents.add(each.isVoid() ? new Content.Empty() : each.accepted().value().content());
    }
    reported = end;
    return contents;
  }

  // ---- writes

  private MultiPaxosRecord.Chosen known() {
    return new MultiPaxosRecord.Chosen(chosen, configurations.inForce().index(), false);
  }

  /// Whether there is something to write at once: a new configuration. Everything else can be
  /// learned again.
  boolean mustWrite() {
    return !newConfigurations.isEmpty();
  }

  /// Hands out what was learned since the last call, as part of a write.
  List<MultiPaxosRecord.Chosen> write() {
    List<MultiPaxosRecord.Chosen> facts = new ArrayList<>(newConfigurations);
    newConfigurations.clear();
    boolean isSaid = !facts.isEmpty() && facts.getLast().slot() == chosen;
    if (!isSaid && !written.equals(known())) {
      facts.add(known());
    }
    written = known();
    return facts;
  }

  MultiPaxosRecord.Chosen lastWritten() {
    return written;
  }

  // ---- snapshots

  SnapshotHead headAt(long index) {
    ConfigurationHistory.Entry members = configurations.at(index);
    return new SnapshotHead(highestEpochAt(index), index, members.index(), members.configuration());
  }

  long highestEpochAt(long slot) {
    return slot <= slots.base() ? evicted.epochAt(slot) : slots.at(slot).highestEpoch();
  }

  /// Drops the slots up to `index`, which a durable snapshot covers, except the last `keptSlots` of
  /// them.
  void compact(long index, long keptSlots) {
    InvariantViolation.unless(
        index <= reported && slots.isDurable(index),
        "a snapshot reaches %d, but only %d was reported, or it is not durable",
        index,
        reported);
    long end = index - keptSlots;
    if (end > evicted.base()) {
      evictUpTo(end);
      evicted.dropUpTo(end);
    }
  }

  /// The slot before the first one in the log.
  long base() {
    return evicted.base();
  }

  /// See [io.quorate.protocol.Engine#evict]. Slots do not become durable in their order.
  void evict(long index) {
    long end = slots.base();
    while (end < Math.min(index, reported) && slots.isDurable(end + 1)) {
      end++;
    }
    evictUpTo(end);
  }

  private void evictUpTo(long end) {
    if (end > slots.base()) {
      for (long slot = slots.base() + 1; slot <= end; slot++) {
        evicted.extendTo(slot, highestEpochAt(slot));
      }
      slots.dropUpTo(end);
    }
  }

  /// The log starts anew after this snapshot. Values accepted after it stay, because a leader may
  /// have counted them, unless they were accepted under another configuration.
  ///
  /// @return whether the values after the snapshot were discarded
  boolean restartAt(SnapshotHead snapshot) {
    boolean discardsRest = configurations.inForce().index() != snapshot.configurationIndex();
    slots.dropUpTo(snapshot.index());
    if (discardsRest) {
      slots.dropBeyond(snapshot.index());
    }
    configurations.restartAt(snapshot.configurationIndex(), snapshot.configuration());
    chosen = snapshot.index();
    reported = snapshot.index();
    highestEpoch = snapshot.epoch();
    evicted.restartAt(snapshot.index(), snapshot.epoch());
    newConfigurations.clear();
    written = known();
    advance();
    return discardsRest;
  }
}
