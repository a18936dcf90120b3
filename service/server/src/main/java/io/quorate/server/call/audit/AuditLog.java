package io.quorate.server.call.audit;

import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.call.audit.AuditLine.Result;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.cluster.Member;
import io.quorate.server.flags.AuditOptions.Topic;
import io.quorate.server.flags.LogOptions;
import io.quorate.transaction.Scheduler;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The audit log of a server. Each member logs the requests of its own clients. Thread-safe.
public final class AuditLog implements MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
  private static final Logger OUTPUT = LoggerFactory.getLogger(LogOptions.AUDIT);

  private final Set<Topic> topics;
  private final Scheduler scheduler;
  private final AuditQueue queue;
  private final FloodLimit floods = new FloodLimit();
  private final LongAdder failedLogins = new LongAdder();

  /// When the period of the flood limit has begun. Used on the node's thread.
  private long periodStart;

  /// @param topics empty if the audit log is off
  /// @param bytesMax the limit for the memory of requests whose lines are not written yet
  public AuditLog(Set<Topic> topics, Scheduler scheduler, Executor writers, long bytesMax) {
    this.topics = Set.copyOf(topics);
    this.scheduler = scheduler;
    this.queue =
        new AuditQueue(
            line -> line.log(OUTPUT.atInfo(), "audit"), writers, scheduler::nanoTime, bytesMax);
    this.periodStart = scheduler.nanoTime();
  }

  public boolean records(Topic topic) {
    return topics.contains(topic);
  }

  /// Whether an attempt that anybody can repeat gets a line. Otherwise it is only counted.
  public boolean admitsAttempt(String ip, String operation) {
    return floods.admits(ip, operation);
  }

  public void countFailedLogin() {
    failedLogins.increment();
  }

  /// Writes the lines of a request without blocking.
  ///
  /// @param lines evaluated on another thread
  /// @param requestBytes the memory that the lines keep until then
  /// @param respond runs once, on any thread: when the lines are written or lost, or after a second
  public void write(Stream<AuditLine> lines, long requestBytes, Runnable respond) {
    queue.add(lines, requestBytes, respond);
  }

  /// Writes a line for which no response waits, if the log records administration.
  public void note(AuditLine line) {
    if (records(Topic.ADMINISTRATION)) {
      write(Stream.of(line), 0, () -> {});
    }
  }

  /// Notes that this server itself has activated or removed an alarm.
  public void noteAlarm(AlarmList.Alarm alarm, boolean isActive) {
    note(
        new AuditLine()
            .with("operation", "Maintenance.Alarm")
            .with("action", isActive ? "ACTIVATE" : "DEACTIVATE")
            .with("alarm", alarm.type())
            .withId("member", alarm.member())
            .with(Result.SUCCESS));
  }

  /// Notes that this server has added a member at that member's own request.
  public void noteJoin(Member member, OptionalLong predecessor) {
    AuditLine line =
        new AuditLine()
            .with("operation", "Cluster.Join")
            .withId("member", member.id())
            .withText("name", member.name())
            .withText("peer_urls", String.join(",", member.peerUrls()));
    note(
        (predecessor.isPresent() ? line.withId("replaces", predecessor.getAsLong()) : line)
            .with(Result.SUCCESS));
  }

  /// Called several times a second, on the node's thread.
  public void maintain() {
    queue.releaseIfStalled();
    if (scheduler.nanoTime() - periodStart >= FloodLimit.PERIOD.toNanos()) {
      periodStart = scheduler.nanoTime();
      reportOmitted();
    }
  }

  private void reportOmitted() {
    for (AuditLine line : floods.endPeriod()) {
      line.log(LOG.atWarn(), "omitted repeated attempts from the log");
      note(line);
    }
  }

  /// Waits for the remaining lines of a server that stops, for a second at most.
  public void flush() {
    reportOmitted();
    if (!topics.isEmpty()) {
      CompletableFuture<Boolean> written = new CompletableFuture<>();
      write(Stream.empty(), 0, () -> written.complete(true));
      written.completeOnTimeout(false, AuditQueue.WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS).join();
    }
  }

  @Override
  public void writeTo(MetricsText text) {
    text.counter(
        "quorate_failed_logins_total",
        failedLogins.sum(),
        "Logins with wrong credentials, of both protocols.");
    text.counter(
        "quorate_audit_lost_requests_total",
        queue.lost(),
        "Requests that the audit log lacks because its output failed or stalled.");
  }
}
