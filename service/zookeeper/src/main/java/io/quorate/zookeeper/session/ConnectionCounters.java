package io.quorate.zookeeper.session;

import io.quorate.zookeeper.wire.Operation;
import io.quorate.zookeeper.wire.Received;
import io.quorate.zookeeper.wire.TreeSession;
import java.util.List;

/// What `stat` and `cons` tell about a connection. Thread-safe, and only its event loop updates it.
public final class ConnectionCounters {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private long received;
  private long sent;
  private int unanswered;
  private long answered;
  private long nanosSum;
  private long nanosMin = Long.MAX_VALUE;
  private long nanosMax;
  private long lastNanos;
  private long lastAnswered;
  private String lastOperation = "NA";
  private int lastXid = -1;
  private long lastZxid = -1;

  synchronized void received() {
    received++;
  }

  synchronized void sent() {
    sent++;
  }

  synchronized void enqueued() {
    unanswered++;
  }

  synchronized int unanswered() {
    return unanswered;
  }

  /// @param now in nanoseconds
  synchronized void answered(List<Received> requests, long zxid, long now) {
    for (Received request : requests) {
      lastNanos = now - request.time();
      nanosSum += lastNanos;
      nanosMin = Math.min(nanosMin, lastNanos);
      nanosMax = Math.max(nanosMax, lastNanos);
    }
    answered += requests.size();
    sent += requests.size();
    unanswered -= requests.size();
    lastXid = requests.getLast().xid();
    lastOperation = requests.getLast().operation().map(Operation::abbreviation).orElse("NA");
    lastZxid = zxid;
    lastAnswered = now;
  }

  public synchronized void reset() {
    received = 0;
    sent = 0;
    answered = 0;
    nanosSum = 0;
    nanosMin = Long.MAX_VALUE;
    nanosMax = 0;
  }

  synchronized String brief() {
    return "queued=%d,recved=%d,sent=%d".formatted(unanswered, received, sent);
  }

  /// @param established when the connection was opened, in Unix milliseconds
  synchronized String full(TreeSession session, long established) {
    return "%s,sid=0x%x,lop=%s,est=%d,to=%d%s,lzxid=0x%x,lresp=%d,llat=%d,minlat=%d,avglat=%d,maxlat=%d"
        .formatted(
            brief(),
            session.id(),
            lastOperation,
            established,
            session.timeoutMillis(),
            lastXid < 0 ? "" : ",lcxid=0x%x".formatted(lastXid),
            lastZxid,
            lastAnswered / NANOS_PER_MILLI,
            lastNanos / NANOS_PER_MILLI,
            answered == 0 ? 0 : nanosMin / NANOS_PER_MILLI,
            nanosSum / Math.max(1, answered) / NANOS_PER_MILLI,
            nanosMax / NANOS_PER_MILLI);
  }
}
