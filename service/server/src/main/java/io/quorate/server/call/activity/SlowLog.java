package io.quorate.server.call.activity;

import io.quorate.bytes.ControlCharacters;
import io.quorate.bytes.KeyText;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// The log of slow requests. Lines wait for the next [#flush], so that no request waits for the
/// log's output. The bound of that queue is the rate limit. Thread-safe.
final class SlowLog {
  private static final Logger LOG = LoggerFactory.getLogger(SlowLog.class);

  static final int LINES_MAX = 10;

  /// Large requests have further lines, because they are often the reason why others are slow.
  static final int LARGE_LINES_MAX = 5;

  private final AtomicLong count = new AtomicLong();
  private final AtomicLong largeCount = new AtomicLong();
  private final AtomicBoolean isWriting = new AtomicBoolean();
  private final Queue<Sample> waiting = new ConcurrentLinkedQueue<>();

  /// Counts a slow request, and returns whether it may be [added][#add].
  boolean offer(boolean isLarge) {
    return isLarge
        ? largeCount.incrementAndGet() <= LARGE_LINES_MAX
        : count.incrementAndGet() <= LINES_MAX;
  }

  void add(Sample request) {
    waiting.add(request);
  }

  /// A blocked output holds up at most one thread.
  void flush(Executor writer) {
    boolean isDue = !waiting.isEmpty() || count.get() + largeCount.get() > 0;
    if (isDue && isWriting.compareAndSet(false, true)) {
      writer.execute(() -> {
        try {
          writeWaiting();
        } finally {
          isWriting.set(false);
        }
      });
    }
  }

  private void writeWaiting() {
    for (Sample next = waiting.poll(); next != null; next = waiting.poll()) {
      write(next);
    }
    long omitted =
        Math.max(0, count.getAndSet(0) - LINES_MAX)
            + Math.max(0, largeCount.getAndSet(0) - LARGE_LINES_MAX);
    if (omitted > 0) {
      LOG.atWarn().addKeyValue("omitted", omitted).log("further slow requests were not logged");
    }
  }

  private static void write(Sample request) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("method", request.method());
    fields.put("keyspace", request.keyspace());
    fields.put("key", KeyText.escape(request.keys().key().toByteArray()));
    fields.put("range-end", KeyText.escape(request.keys().rangeEnd().toByteArray()));
    fields.put("user", ControlCharacters.escape(request.requester().user()));
    fields.put("client", request.requester().address());
    fields.put("status", request.status());
    fields.put("request-bytes", request.receivedBytes());
    fields.put("response-bytes", request.sentBytes());
    fields.put("took", millis(request.durationNanos()));
    request.stages().byName().forEach((stage, nanos) -> fields.put(stage, millis(nanos)));
    fields.values().removeIf(""::equals);
    LoggingEventBuilder line = LOG.atWarn();
    for (Map.Entry<String, Object> field : fields.entrySet()) {
      line = line.addKeyValue(field.getKey(), field.getValue());
    }
    line.log("slow request");
  }

  private static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.3fms", nanos / 1e6);
  }
}
