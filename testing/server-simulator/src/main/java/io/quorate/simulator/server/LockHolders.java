package io.quorate.simulator.server;

import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.Map;

/// The clients that have been told that they hold a lock, and have not begun to release it.
///
/// The create revision of a holder's key is its fencing token: resources reject requests with a
/// lower one than they have seen. So it must grow from holder to holder.
final class LockHolders {
  private static final Rule EXCLUSION = new Rule("LocksExcludeOthers");
  private static final Rule FENCING = new Rule("FencingTokensGrow");
  private static final Rule KEPT = new Rule("HeldLocksAreKept");

  private final Map<String, String> holders = new HashMap<>();
  private final Map<String, Long> tokens = new HashMap<>();

  /// The cluster was restored. Its backup may not know the present holders.
  void clear() {
    holders.clear();
    tokens.clear();
  }

  /// @param key the client's key in the queue of this lock
  void acquired(String lock, String key) {
    String other = holders.put(lock, key);
    EXCLUSION.require(other == null, "%s is held by %s and by %s", lock, other, key);
  }

  /// A linearizable read has returned the key of the holder.
  void hasToken(String lock, String key, long createRevision) {
    if (!isHolder(lock, key)) {
      return;
    }
    Long last = tokens.put(lock, createRevision);
    FENCING.require(
        last == null || createRevision > last,
        "%s has the token %d for %s after %s",
        key,
        createRevision,
        lock,
        last);
  }

  /// A linearizable read has not found the key of the holder.
  void lost(String lock, String key) {
    KEPT.require(!isHolder(lock, key), "%s has lost %s without releasing it", key, lock);
  }

  private boolean isHolder(String lock, String key) {
    return key.equals(holders.get(lock));
  }

  void released(String lock, String key) {
    holders.remove(lock, key);
  }
}
