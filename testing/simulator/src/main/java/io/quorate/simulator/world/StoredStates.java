package io.quorate.simulator.world;

import io.quorate.protocol.NodeId;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.FileReference;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/// The states of groups on a disk, from one process to the next.
///
/// A node deletes a state when another one is durable in its place, and a state file when no
/// snapshot needs it. So each start finds both, however the last process has ended. Damage does not
/// change that, because the simulator alters files and never deletes them. Nodes would mostly hide
/// such a loss, since they fetch from others what they lack.
final class StoredStates {
  private static final Rule STATES_ARE_KEPT = new Rule("StatesAreKept");

  /// The index of each group's newest snapshot when the last process has started.
  private final Map<Long, Long> newest = new TreeMap<>();

  /// Compares a disk with what it had when the last process started.
  ///
  /// @param content a copy, since a planned failure must not hit this check
  /// @param isNeeded whether the node still has to have the state of a group
  void check(NodeId node, MemoryDisk content, LongPredicate isNeeded) {
    List<String> names = content.list();
    newest.keySet().removeIf(group -> !isNeeded.test(group));
    Map<Long, Long> present = new TreeMap<>();
    for (Snapshot snapshot : snapshots(content)) {
      present.merge(snapshot.group(), snapshot.index(), Math::max);
      for (FileReference file : snapshot.files()) {
        STATES_ARE_KEPT.require(
            names.contains(file.name()) && content.content(file.name()).length >= file.length(),
            "node %s has lost %s, which a snapshot needs",
            node,
            file.name());
      }
    }
    newest.forEach((group, index) ->
        STATES_ARE_KEPT.require(
            present.getOrDefault(group, 0L) >= index,
            "node %s has lost the state of group %d up to entry %d",
            node,
            group,
            index));
    newest.clear();
    newest.putAll(present);
  }

  private static List<Snapshot> snapshots(MemoryDisk content) {
    try {
      return SnapshotStore.open(content).list();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Others may have taken their place, or an empty disk.
  void clear() {
    newest.clear();
  }

  /// The node has released its replica of the group.
  void forget(long group) {
    newest.remove(group);
  }
}
