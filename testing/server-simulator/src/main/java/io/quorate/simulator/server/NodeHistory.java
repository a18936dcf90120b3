package io.quorate.simulator.server;

import io.quorate.simulator.world.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What ZooKeeper's clients have seen together. Answers carry the zxid of the state that they show,
/// so observations of different clients can be compared without a clock.
final class NodeHistory {
  private static final Rule ZXIDS = new Rule("ZxidsOnlyGrow");
  private static final Rule EARLY = new Rule("EphemeralNodesOutliveNoRequest");
  private static final Rule LATE = new Rule("EphemeralNodesEndWithTheirSession");

  /// An ephemeral node and its session.
  private static final class Ephemeral {
    private final long created;
    private long foundLast;
    private long missingFirst = Long.MAX_VALUE;

    /// The session has executed a request at this zxid.
    private long aliveLast;

    /// The session has ended before this zxid.
    private long endedBefore = Long.MAX_VALUE;

    Ephemeral(long created) {
      this.created = created;
      this.foundLast = created;
      this.aliveLast = created;
    }

    void check(String path) {
      EARLY.require(
          missingFirst > aliveLast,
          "%s was missing at %d, and its session has written at %d",
          path,
          missingFirst,
          aliveLast);
      LATE.require(
          foundLast < endedBefore,
          "%s was found at %d, and its session had ended before %d",
          path,
          foundLast,
          endedBefore);
    }
  }

  private final Map<String, Ephemeral> ephemerals = new TreeMap<>();
  private final List<String> paths = new ArrayList<>();

  /// The last confirmed change of each node.
  private final Map<String, Long> changes = new TreeMap<>();

  private final Map<Long, String> writes = new TreeMap<>();

  /// A client has written a node.
  void written(String path, long zxid) {
    String other = writes.put(zxid, path);
    ZXIDS.require(other == null, "%s and %s were written at %d", other, path, zxid);
    Long before = changes.put(path, zxid);
    ZXIDS.require(
        before == null || before < zxid, "%s was written at %d, then at %d", path, before, zxid);
  }

  /// The last known change of a node; 0 if there is none.
  long changed(String path) {
    return changes.getOrDefault(path, 0L);
  }

  /// The paths of all ephemeral nodes until now, in the order of their creation.
  List<String> ephemerals() {
    return paths;
  }

  void created(String ephemeral, long zxid) {
    ephemerals.put(ephemeral, new Ephemeral(zxid));
    paths.add(ephemeral);
  }

  /// The session of an ephemeral node has executed a write.
  void alive(String path, long zxid) {
    Ephemeral node = ephemerals.get(path);
    if (node != null) {
      node.aliveLast = Math.max(node.aliveLast, zxid);
      node.check(path);
    }
  }

  /// The session of an ephemeral node has ended before this zxid.
  void ended(String path, long zxid) {
    Ephemeral node = ephemerals.get(path);
    if (node != null) {
      node.endedBefore = Math.min(node.endedBefore, zxid);
      node.check(path);
    }
  }

  /// A client has looked for an ephemeral node.
  void looked(String path, long zxid, boolean isFound) {
    Ephemeral node = ephemerals.get(path);
    if (node != null && zxid >= node.created) {
      if (isFound) {
        node.foundLast = Math.max(node.foundLast, zxid);
      } else {
        node.missingFirst = Math.min(node.missingFirst, zxid);
      }
      node.check(path);
    }
  }
}
