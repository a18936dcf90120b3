package io.quorate.zookeeper.watch;

import io.quorate.kv.tree.NodeZxids;
import io.quorate.kv.tree.TreeReader;
import io.quorate.zookeeper.wire.Request;
import io.quorate.zookeeper.wire.WatchEvent;
import io.quorate.zookeeper.wire.WatchKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Sets the watches that a client had on an earlier connection. A watch whose change the client has
/// missed in between is not set: it reports at once.
public final class MissedEvents {
  private final TreeReader tree;
  private final long zxid;
  private final BiConsumer<WatchKind, String> watch;
  private final List<WatchEvent> events = new ArrayList<>();

  private MissedEvents(TreeReader tree, long zxid, BiConsumer<WatchKind, String> watch) {
    this.watch = watch;
    this.tree = tree;
    this.zxid = zxid;
  }

  /// @param present the zxid of the state that `tree` reads
  /// @param watch sets a watch
  public static List<WatchEvent> of(
      Request.SetWatches watches,
      TreeReader tree,
      long present,
      BiConsumer<WatchKind, String> watch) {
    // After a restore from a backup the client may have seen changes that the tree lacks, of any
    // znode.
    long seen = watches.zxid() > present || tree.isLost(watches.zxid()) ? 0 : watches.zxid();
    MissedEvents missed = new MissedEvents(tree, seen, watch);
    watches.data().forEach(missed::ofData);
    watches.exists().forEach(missed::ofExistence);
    watches.children().forEach(missed::ofChildren);
    watches.persistent().forEach(path -> watch.accept(WatchKind.PERSISTENT, path));
    watches.recursive().forEach(path -> watch.accept(WatchKind.RECURSIVE, path));
    return missed.events;
  }

  private void ofData(String path) {
    Optional<NodeZxids> node = tree.zxids(path);
    if (node.isEmpty()) {
      add(WatchEvent.Change.DELETED, path);
    } else if (node.get().modified() > zxid) {
      add(WatchEvent.Change.DATA, path);
    } else {
      watch.accept(WatchKind.DATA, path);
    }
  }

  private void ofExistence(String path) {
    if (tree.zxids(path).isPresent()) {
      add(WatchEvent.Change.CREATED, path);
    } else {
      watch.accept(WatchKind.DATA, path);
    }
  }

  private void ofChildren(String path) {
    Optional<NodeZxids> node = tree.zxids(path);
    if (node.isEmpty()) {
      add(WatchEvent.Change.DELETED, path);
    } else if (node.get().children() > zxid) {
      add(WatchEvent.Change.CHILDREN, path);
    } else {
      watch.accept(WatchKind.CHILDREN, path);
    }
  }

  private void add(WatchEvent.Change change, String path) {
    events.add(new WatchEvent(change, path, WatchEvent.UNKNOWN_ZXID));
  }
}
