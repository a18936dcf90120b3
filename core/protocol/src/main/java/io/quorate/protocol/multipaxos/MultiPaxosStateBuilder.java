package io.quorate.protocol.multipaxos;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.SnapshotHead;
import java.util.ArrayList;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Restores a node's state from its durable records, in the order in which they were written.
public final class MultiPaxosStateBuilder {
  private static final long UNKNOWN = -1;

  private final SnapshotHead snapshot;
  private Ballot promised = Ballot.NONE;
  private final TreeMap<Long, Accepted> slots = new TreeMap<>();
  private long chosen;
  private long configurationIndex = UNKNOWN;

  /// @param snapshot the newest one, or the empty one with which the group began
  public MultiPaxosStateBuilder(SnapshotHead snapshot) {
    this.snapshot = snapshot;
  }

  public void add(MultiPaxosRecord record) {
    switch (record) {
      case MultiPaxosRecord.Promised(var ballot) -> promised = ballot;
      case MultiPaxosRecord.AcceptedValues(var values) ->
          values.forEach(each -> slots.put(each.slot(), each));
      case MultiPaxosRecord.Chosen(var slot, var configuration, var discardsRest) -> {
        if (discardsRest) {
          slots.tailMap(slot, false).clear();
        }
        chosen = Math.max(chosen, slot);
        configurationIndex = configuration;
      }
      case MultiPaxosRecord.LogStarted(var after, var discardsRest) -> {
        slots.headMap(after.index(), true).clear();
        if (discardsRest) {
          slots.clear();
        }
        chosen = Math.max(chosen, after.index());
        configurationIndex = after.configurationIndex();
      }
    }
  }

  /// Drops values that the snapshot covers, except the last ones, as far as their sizes add up to
  /// at most `keptMax`. Those are kept for other members only.
  public void dropCovered(ToLongFunction<Accepted> size, long keptMax) {
    long kept = 0;
    for (Accepted accepted : slots.headMap(snapshot.index(), true).descendingMap().values()) {
      kept += size.applyAsLong(accepted);
      if (kept > keptMax) {
        slots.headMap(accepted.slot(), true).clear();
        return;
      }
    }
  }

  /// Whether the log reaches the snapshot. If not, the node has crashed after it received a
  /// snapshot of another node, and before its log was started anew.
  public boolean reachesSnapshot() {
    return chosen >= snapshot.index() && configurationIndex != UNKNOWN;
  }

  /// Whether a slot after the snapshot is missing that is known to be chosen.
  public boolean lacksChosen() {
    long known =
        slots.subMap(snapshot.index(), false, Math.max(snapshot.index(), chosen), true).size();
    return known < chosen - snapshot.index();
  }

  /// The record that starts the log anew if it does not reach the snapshot. Values accepted after
  /// the snapshot stay, because a leader may have counted them, unless the configuration is another
  /// one.
  public MultiPaxosRecord.LogStarted restartRecord() {
    return new MultiPaxosRecord.LogStarted(
        snapshot, configurationIndex != snapshot.configurationIndex());
  }

  /// The last slot that only the snapshot has, or 0. With an older snapshot that reaches it, the
  /// node forgets no value that it has accepted.
  public long lastMissingSlot() {
    long slot = snapshot.index();
    while (slots.containsKey(slot)) {
      slot--;
    }
    return slot;
  }

  /// The value with the last configuration that is known to be chosen, if the records have it.
  public Optional<Accepted> lastConfiguration() {
    return Optional.ofNullable(slots.get(configurationIndex));
  }

  public long lastSlot() {
    return slots.isEmpty() ? snapshot.index() : Math.max(snapshot.index(), slots.lastKey());
  }

  /// The state with which the node starts. If the log does not reach the snapshot, the result
  /// includes [#restartRecord]. This object does not change, so the caller can still get that
  /// record and write it.
  public MultiPaxosState state() {
    return reachesSnapshot() ? sum() : restarted().sum();
  }

  private MultiPaxosStateBuilder restarted() {
    MultiPaxosStateBuilder copy = new MultiPaxosStateBuilder(snapshot);
    copy.promised = promised;
    copy.slots.putAll(slots);
    copy.chosen = chosen;
    copy.configurationIndex = configurationIndex;
    copy.add(restartRecord());
    return copy;
  }

  /// Values before the end of the snapshot stay if there is no gap between them and that end, and
  /// if they belong to the snapshot's configuration.
  private MultiPaxosState sum() {
    for (long slot = snapshot.index() + 1; slot <= chosen; slot++) {
      InvariantViolation.unless(
          slots.containsKey(slot),
          "slot %d is missing in the log, but all slots up to %d are chosen",
          slot,
          chosen);
    }
    long base = snapshot.index();
    while (base > snapshot.configurationIndex() && slots.containsKey(base)) {
      base--;
    }
    return new MultiPaxosState(
        promised, snapshot, base, chosen, new ArrayList<>(slots.tailMap(base, false).values()));
  }
}
