package io.quorate.zookeeper.watch;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The watches of one `WatchKind`: which watchers a path has, and which paths a watcher watches.
///
/// Most paths have a single watcher, which then stands in the table without a set. Used by one
/// thread.
///
/// @param <W> the watchers
final class WatchTable<W> {
  /// About how much memory a watch takes besides the characters of its path.
  private static final long WATCH_BYTES = 200;

  private final ObjLongConsumer<W> memory;
  private final Map<String, Object> byPath = new HashMap<>();
  private final Map<W, Set<String>> byWatcher = new HashMap<>();
  private long size;

  /// @param memory gets each change of the bytes that the watches of a watcher take
  WatchTable(ObjLongConsumer<W> memory) {
    this.memory = memory;
  }

  /// The number of watches.
  long size() {
    return size;
  }

  int pathCount() {
    return byPath.size();
  }

  Set<W> watchers() {
    return byWatcher.keySet();
  }

  void forEach(BiConsumer<W, String> visitor) {
    byWatcher.forEach((watcher, paths) -> paths.forEach(path -> visitor.accept(watcher, path)));
  }

  /// @return false if there was such a watch already
  boolean add(String path, W watcher) {
    if (!byWatcher.computeIfAbsent(watcher, _ -> new HashSet<>()).add(path)) {
      return false;
    }
    byPath.merge(path, watcher, (before, _) -> with(before, watcher));
    size++;
    memory.accept(watcher, bytes(path));
    return true;
  }

  /// @return false if there was no such watch
  boolean remove(String path, W watcher) {
    Set<String> paths = byWatcher.get(watcher);
    if (paths == null || !paths.remove(path)) {
      return false;
    }
    if (paths.isEmpty()) {
      byWatcher.remove(watcher);
    }
    removeFromPath(path, watcher);
    return true;
  }

  boolean contains(String path, W watcher) {
    return byWatcher.getOrDefault(watcher, Set.of()).contains(path);
  }

  /// The watchers of a path.
  Collection<W> at(String path) {
    return watchers(byPath.get(path));
  }

  /// Removes the watches of a path, and returns their watchers.
  Collection<W> take(String path) {
    Collection<W> taken = watchers(byPath.remove(path));
    for (W watcher : taken) {
      byWatcher.computeIfPresent(
          watcher,
          (_, paths) -> {
            paths.remove(path);
            return paths.isEmpty() ? null : paths;
          });
      memory.accept(watcher, -bytes(path));
    }
    size -= taken.size();
    return taken;
  }

  void removeAll(W watcher) {
    Set<String> paths = byWatcher.remove(watcher);
    if (paths != null) {
      paths.forEach(path -> removeFromPath(path, watcher));
    }
  }

  private void removeFromPath(String path, W watcher) {
    byPath.computeIfPresent(path, (_, before) -> without(before, watcher));
    size--;
    memory.accept(watcher, -bytes(path));
  }

  private static long bytes(String path) {
    return WATCH_BYTES + path.length();
  }

  // A path has either a watcher or a set of several.

  private static final class Several<W> extends HashSet<W> {
    private static final long serialVersionUID = 1;
  }

  @SuppressWarnings("unchecked")
  private Collection<W> watchers(@Nullable Object entry) {
    return switch (entry) {
      case null -> List.of();
      case Several<?> several -> (Several<W>) several;
      default -> List.of((W) entry);
    };
  }

  private Object with(Object before, W watcher) {
    if (before instanceof Several<?>) {
      watchers(before).add(watcher);
      return before;
    }
    Several<W> several = new Several<>();
    several.addAll(watchers(before));
    several.add(watcher);
    return several;
  }

  private @Nullable Object without(Object before, W watcher) {
    if (!(before instanceof Several<?>)) {
      return null;
    }
    Collection<W> left = watchers(before);
    left.remove(watcher);
    return left.isEmpty() ? null : before;
  }
}
