package io.quorate.client;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.ControlCharacters;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the keys that are in the way of a client's locks and elections, each once. Thread-safe.
final class ForeignKeyWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignKeyWarnings.class);
  private static final int REMEMBERED_MAX = 1000;

  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  /// @param key is older than the client's own
  void check(QueueKeys queue, KeyValue key) {
    if (!queue.isForeign(key)) {
      return;
    }
    if (logged.size() >= REMEMBERED_MAX) {
      logged.clear();
    }
    String warning =
        "Key %s is in the way of the lock or election %s: %s until it is deleted. Rename one of the two"
            .formatted(
                text(key.key()),
                text(queue.name()),
                queue.isQueued(key)
                    ? "all clients wait"
                    : "this client skips it, but etcd's clients wait");
    if (logged.add(warning)) {
      LOG.warn(warning);
    }
  }

  private static String text(Bytes key) {
    return ControlCharacters.escape(key.toUtf8());
  }
}
