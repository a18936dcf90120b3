package io.quorate.zookeeper;

import io.quorate.kv.tree.NodeZxids;
import io.quorate.kv.tree.TreeReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds what a client has missed between two connections.
final class MissedEvents {
  private final TreeReader tree;
  private final long zxid;
  private final List<WatchEvent> events = new ArrayList<>();

  private MissedEvents(TreeReader tree, long zxid) {
    this.tree = tree;
    this.zxid = zxid;
  }

  /// @param present the zxid of the state that `tree` reads
  static List<WatchEvent> of(Request.SetWatches watches, TreeReader tree, long present) {
    // After a restore from a backup the client has seen more than there is. It may have missed
    // everything.
    long seen = watches.zxid() > present ? 0 : watches.zxid();
    MissedEvents missed = new MissedEvents(tree, seen);
    watches.data().forEach(missed::ofData);
    watches.exists().forEach(missed::ofExistence);
    watches.children().forEach(missed::ofChildren);
    return missed.events;
  }

  private void ofData(String path) {
    Optional<NodeZxids> node = tree.zxids(path);
    if (node.isEmpty()) {
      add(WatchEvent.Change.DELETED, path);
    } else if (node.get().modified() > zxid) {
      add(WatchEvent.Change.DATA, path);
    }
  }

  private void ofExistence(String path) {
    if (tree.zxids(path).isPresent()) {
      add(WatchEvent.Change.CREATED, path);
    }
  }

  private void ofChildren(String path) {
    Optional<NodeZxids> node = tree.zxids(path);
    if (node.isEmpty()) {
      add(WatchEvent.Change.DELETED, path);
    } else if (node.get().children() > zxid) {
      add(WatchEvent.Change.CHILDREN, path);
    }
  }

  private void add(WatchEvent.Change change, String path) {
    events.add(new WatchEvent(change, path, WatchEvent.UNKNOWN_ZXID));
  }
}
