package io.quorate.workloads.znodes;

import static io.quorate.workloads.znodes.SessionRules.EPHEMERALS_END;
import static io.quorate.workloads.znodes.SessionRules.EPHEMERALS_STAY;
import static io.quorate.workloads.znodes.SessionRules.ZXIDS_GROW;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Compares the responses of different clients. Each carries the zxid of the state that it shows,
/// so no clock is needed. Thread-safe.
final class ZxidOrder {
  private final SessionRules rules;
  private final Map<Long, String> pathsByZxid = new HashMap<>();
  private final Map<String, NavigableSet<Long>> zxidsByPath = new HashMap<>();
  private final List<Ephemeral> ephemerals = new ArrayList<>();

  ZxidOrder(SessionRules rules) {
    this.rules = rules;
  }

  /// Records a confirmed write of a znode that has only one writer.
  synchronized void addWrite(String path, long zxid) {
    String other = pathsByZxid.getOrDefault(zxid, "");
    rules.require(ZXIDS_GROW, other.isEmpty(), "%s and %s were written at %d", other, path, zxid);
    pathsByZxid.put(zxid, path);
    NavigableSet<Long> zxids = zxidsByPath.computeIfAbsent(path, _ -> new TreeSet<>());
    long last = zxids.isEmpty() ? 0 : zxids.last();
    rules.require(ZXIDS_GROW, last < zxid, "%s was written at %d, then at %d", path, last, zxid);
    zxids.add(zxid);
  }

  /// The first confirmed write of a znode after a zxid; [Long#MAX_VALUE] if there is none.
  synchronized long nextWrite(String path, long zxid) {
    Long next = zxidsByPath.getOrDefault(path, Collections.emptyNavigableSet()).higher(zxid);
    return next == null ? Long.MAX_VALUE : next;
  }

  synchronized Ephemeral addEphemeral(String path, long zxid) {
    ephemerals.add(new Ephemeral(path, zxid));
    return ephemerals.getLast();
  }

  synchronized List<Ephemeral> newestEphemerals(int countMax) {
    return ephemerals.reversed().stream().limit(countMax).toList();
  }

  /// An ephemeral node, which must exist exactly as long as its session. All numbers are zxids.
  final class Ephemeral {
    final String path;
    private final long createdAt;
    private long lastFoundAt;
    private long firstMissingAt = Long.MAX_VALUE;
    private long lastSessionWriteAt;
    private long sessionEndedBy = Long.MAX_VALUE;

    private Ephemeral(String path, long createdAt) {
      this.path = path;
      this.createdAt = createdAt;
      this.lastFoundAt = createdAt;
      this.lastSessionWriteAt = createdAt;
    }

    synchronized void addSessionWrite(long zxid) {
      lastSessionWriteAt = Math.max(lastSessionWriteAt, zxid);
      check();
    }

    synchronized void addSessionEnd(long zxid) {
      sessionEndedBy = Math.min(sessionEndedBy, zxid);
      check();
    }

    synchronized void addLookup(long zxid, boolean isFound) {
      if (isFound) {
        lastFoundAt = Math.max(lastFoundAt, zxid);
      } else if (zxid >= createdAt) {
        firstMissingAt = Math.min(firstMissingAt, zxid);
      }
      check();
    }

    private void check() {
      rules.require(
          EPHEMERALS_STAY,
          firstMissingAt > lastSessionWriteAt,
          "%s was missing at %d, and its session has written at %d",
          path,
          firstMissingAt,
          lastSessionWriteAt);
      rules.require(
          EPHEMERALS_END,
          lastFoundAt < sessionEndedBy,
          "%s was found at %d, and its session had ended by %d",
          path,
          lastFoundAt,
          sessionEndedBy);
    }
  }
}
