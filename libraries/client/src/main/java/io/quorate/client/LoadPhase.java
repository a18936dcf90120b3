package io.quorate.client;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// One step of a load: numbers its requests, and collects their results. Clients call it from any
/// thread; it does not block them.
final class LoadPhase {
  /// [#take] returns this when all requests have begun.
  static final long ENOUGH = -1;

  /// Further kinds of errors count as one, so that messages with changing text cannot fill the
  /// memory.
  private static final int ERRORS_MAX = 100;

  private static final Failure OTHER = new Failure("OTHER", "more kinds of errors than are listed");

  private static final long LATENCY_MAX_NANOS = TimeUnit.HOURS.toNanos(1);

  private final long requests;
  private final long startNanos;
  private final long endNanos;
  private final AtomicLong taken = new AtomicLong();
  private final LongAdder succeeded = new LongAdder();
  private final LongAdder missed = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final Recorder latencies = new Recorder(1_000, LATENCY_MAX_NANOS, 3);
  private final Map<Failure, LongAdder> errors = new ConcurrentHashMap<>();
  private final CountDownLatch working;
  private volatile long lastEndNanos;
  private volatile boolean stopped;

  LoadPhase(Amount amount, int clients) {
    startNanos = System.nanoTime();
    lastEndNanos = startNanos;
    working = new CountDownLatch(clients);
    if (amount instanceof Amount.Lasting time) {
      requests = Long.MAX_VALUE;
      endNanos = startNanos + time.duration().toNanos();
    } else {
      requests = ((Amount.Requests) amount).count();
      endNanos = startNanos + Long.MAX_VALUE;
    }
  }

  /// The number of the next request, from 0, or [#ENOUGH].
  long take(long nowNanos) {
    if (stopped || nowNanos - endNanos >= 0) {
      return ENOUGH;
    }
    var number = taken.getAndIncrement();
    return number < requests ? number : ENOUGH;
  }

  /// Lets no further requests begin.
  void stop() {
    stopped = true;
  }

  boolean isStopped() {
    return stopped;
  }

  void succeeded(long latencyNanos, boolean foundNothing) {
    succeeded.increment();
    if (foundNothing) {
      missed.increment();
    }
    latencies.recordValue(Math.min(latencyNanos, LATENCY_MAX_NANOS));
  }

  void failed(Failure failure) {
    failed.increment();
    var key = errors.size() < ERRORS_MAX || errors.containsKey(failure) ? failure : OTHER;
    errors.computeIfAbsent(key, absent -> new LongAdder()).increment();
  }

  /// A client has no open request and sends no more.
  void retire(long nowNanos) {
    lastEndNanos = nowNanos;
    working.countDown();
  }

  /// Waits until all clients have ended.
  ///
  /// @return false if that takes longer
  boolean awaitEnd(Duration atMost) throws InterruptedException {
    return working.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
  }

  LoadProgress progress(LoadProgress.Step step, Amount amount, long nowNanos) {
    var errors = failed.sum();
    return new LoadProgress(
        step, amount, elapsed(nowNanos), succeeded.sum() + errors, errors, working.getCount() == 0);
  }

  private Duration elapsed(long nowNanos) {
    return Duration.ofNanos(nowNanos - startNanos);
  }

  /// Valid after the end.
  LoadResult result() {
    Histogram histogram = latencies.getIntervalHistogram();
    var byFrequency = new LinkedHashMap<Failure, Long>();
    errors.entrySet().stream()
        .sorted(
            Comparator.comparingLong((Map.Entry<Failure, LongAdder> e) -> -e.getValue().sum())
                .thenComparing(e -> e.getKey().toString()))
        .forEach(e -> byFrequency.put(e.getKey(), e.getValue().sum()));
    return new LoadResult(
        succeeded.sum(), missed.sum(), elapsed(lastEndNanos), Latencies.of(histogram), byFrequency);
  }
}
