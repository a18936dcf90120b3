package io.quorate.net;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/// Logs events of connections. A message of the same kind about the same host within ten seconds is
/// logged at level DEBUG, so that repeated connection attempts do not flood the log.
///
/// Thread-safe.
public final class ConnectionLog {
  private static final long QUIET_NANOS = 10_000_000_000L;
  private static final int REMEMBERED_MAX = 1024;

  private static final Pattern NODE = Pattern.compile("\\bnode ([0-9a-f]{1,16})\\b");

  private record Topic(String remote, String kind) {}

  private final Logger log;
  private final LongSupplier nanoTime;
  private volatile LongFunction<String> names = Long::toHexString;

  @SuppressWarnings("serial")
  private final Map<Topic, Long> saidNanos =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Topic, Long> eldest) {
          return size() > REMEMBERED_MAX;
        }
      };

  /// @param log where it is said
  public ConnectionLog(Logger log, LongSupplier nanoTime) {
    this.log = log;
    this.nanoTime = nanoTime;
  }

  void useNames(LongFunction<String> given) {
    names = given;
  }

  /// Names are added to the finished text, because a refusal is worded by the peer, and is sent
  /// with ids only.
  private String withNames(String text) {
    return NODE.matcher(text)
        .replaceAll(node ->
            Matcher.quoteReplacement(
                "node " + names.apply(Long.parseUnsignedLong(node.group(1), 16))));
  }

  /// An expected event of a peer.
  void info(long node, String kind, String text) {
    String peer = Long.toHexString(node);
    log.atLevel(isNews(new Topic(peer, kind)) ? Level.INFO : Level.DEBUG)
        .addKeyValue("peer", peer)
        .log(() -> withNames(text));
  }

  /// An unexpected event that affects only one connection.
  public void warn(String remote, String kind, String text) {
    log.atLevel(isNews(new Topic(remote, kind)) ? Level.WARN : Level.DEBUG)
        .log(() -> withNames(text));
  }

  /// A fault of this program.
  void error(String text, Throwable cause) {
    log.error(text, cause);
  }

  void debug(String text, Throwable cause) {
    log.debug(text, cause);
  }

  private synchronized boolean isNews(Topic topic) {
    long now = nanoTime.getAsLong();
    Long said = saidNanos.get(topic);
    if (said != null && now - said < QUIET_NANOS) {
      return false;
    }
    saidNanos.remove(topic);
    saidNanos.put(topic, now);
    return true;
  }
}
