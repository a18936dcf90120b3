package io.quorate.zookeeper.watch;

import io.quorate.kv.tree.TreePath;
import io.quorate.zookeeper.wire.WatchEvent;
import io.quorate.zookeeper.wire.WatchKind;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;

/// All watches of this server's clients. Decides who learns of a change.
///
/// A watcher gets one event for a change of a node, also if several of its watches match. Used by
/// one thread.
///
/// @param <W> the watchers
public final class Watches<W> {
  private final Map<WatchKind, WatchTable<W>> tables = new EnumMap<>(WatchKind.class);

  /// @param memory gets each change of the bytes that the watches of a watcher take
  public Watches(ObjLongConsumer<W> memory) {
    WatchKind.ALL.forEach(kind -> tables.put(kind, new WatchTable<>(memory)));
  }

  private WatchTable<W> table(WatchKind kind) {
    return Objects.requireNonNull(tables.get(kind));
  }

  /// The number of watches.
  public long count() {
    long count = 0;
    for (WatchTable<W> table : tables.values()) {
      count += table.size();
    }
    return count;
  }

  /// The number of watchers.
  public int watcherCount() {
    Set<W> watchers = new HashSet<>();
    tables.values().forEach(table -> watchers.addAll(table.watchers()));
    return watchers.size();
  }

  /// The number of watched paths, where a path counts once for each kind.
  public int pathCount() {
    return tables.values().stream().mapToInt(WatchTable::pathCount).sum();
  }

  public boolean isEmpty() {
    return count() == 0;
  }

  /// @return false if there was such a watch already
  public boolean add(WatchKind kind, String path, W watcher) {
    return table(kind).add(path, watcher);
  }

  /// @return false if there was no such watch
  public boolean remove(WatchKind kind, String path, W watcher) {
    return table(kind).remove(path, watcher);
  }

  public boolean contains(WatchKind kind, String path, W watcher) {
    return table(kind).contains(path, watcher);
  }

  public void removeAll(W watcher) {
    tables.values().forEach(table -> table.removeAll(watcher));
  }

  /// The watchers to which a change of a node must be reported. Removes their watches that report
  /// only once.
  public Set<W> changed(WatchEvent.Change change, String path) {
    Set<W> watchers = new LinkedHashSet<>();
    switch (change) {
      case CREATED, DATA -> watchers.addAll(table(WatchKind.DATA).take(path));
      case DELETED -> {
        watchers.addAll(table(WatchKind.DATA).take(path));
        watchers.addAll(table(WatchKind.CHILDREN).take(path));
      }
      case CHILDREN -> watchers.addAll(table(WatchKind.CHILDREN).take(path));
    }
    watchers.addAll(table(WatchKind.PERSISTENT).at(path));
    if (change != WatchEvent.Change.CHILDREN && table(WatchKind.RECURSIVE).size() > 0) {
      for (String each = path;
          !each.isEmpty();
          each = each.equals(TreePath.ROOT) ? "" : TreePath.parent(each)) {
        watchers.addAll(table(WatchKind.RECURSIVE).at(each));
      }
    }
    return watchers;
  }

  /// Visits the watches of znodes' data, which is what ZooKeeper lists, and those that stay.
  public void forEach(BiConsumer<W, String> visitor) {
    tables.forEach((kind, table) -> {
      if (kind != WatchKind.CHILDREN) {
        table.forEach(visitor);
      }
    });
  }
}
