package io.quorate.testsupport;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs a random test with one seed after the other.
///
/// A quick build and CI run a fixed number of seeds from 1 on, so their results repeat. The
/// campaign runs fresh seeds on all processors until its time is over. A failure names its seed,
/// and `-Dquorate.seed=S` runs only that one.
///
/// @param quick the number of seeds in a quick build
/// @param inCi the number of seeds in CI; the campaign runs at least as many
/// @param inCampaign the time in the campaign, which [Effort#timeFactor] multiplies
public record Seeds(int quick, int inCi, Duration inCampaign) {
  /// A run that has not reached its goal may take this multiple of its time.
  private static final int OVERTIME_FACTOR = 5;

  /// The test of one seed. In the campaign, several threads call it at the same time.
  @FunctionalInterface
  public interface Run {
    void with(long seed) throws Exception;
  }

  public static Seeds of(int quick, int inCi, int secondsInCampaign) {
    return new Seeds(quick, inCi, Duration.ofSeconds(secondsInCampaign));
  }

  /// Whether this build runs many fresh seeds, so that a test may require rare events.
  public static boolean areFresh() {
    return Effort.isFull() && !Effort.isSeedGiven();
  }

  /// A seed that no earlier run is likely to have used, and that leaves room for its successors in
  /// an `int`.
  public static long fresh() {
    return ThreadLocalRandom.current().nextLong(1_000_000, 1_000_000_000);
  }

  /// Runs the seeds, and returns their number.
  ///
  /// @throws AssertionError for the first seed that fails
  public long forEach(Run run) {
    return forEachUntil(() -> true, run);
  }

  /// As [#forEach], but the campaign continues while a goal is not reached, for five times as long
  /// at most. The caller then asserts its goal.
  public long forEachUntil(BooleanSupplier isGoalReached, Run run) {
    if (areFresh()) {
      Duration time = inCampaign.multipliedBy(Effort.timeFactor());
      return onAllProcessors(fresh(), time, isGoalReached, run);
    }
    long first = Effort.firstSeed(1);
    int count = Effort.isSeedGiven() ? 1 : Effort.amount(quick, inCi, inCi);
    for (long seed = first; seed < first + count; seed++) {
      runOne(seed, run);
    }
    return count;
  }

  long onAllProcessors(long first, Duration time, BooleanSupplier isGoalReached, Run run) {
    long start = System.nanoTime();
    AtomicLong started = new AtomicLong();
    AtomicReference<@Nullable AssertionError> failure = new AtomicReference<>();
    BooleanSupplier continues =
        () -> {
          long factor = isGoalReached.getAsBoolean() ? 1 : OVERTIME_FACTOR;
          return failure.get() == null
              && (started.get() < inCi || System.nanoTime() - start < factor * time.toNanos());
        };
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      Thread thread =
          new Thread(
              () -> {
                while (continues.getAsBoolean()) {
                  runOne(first + started.getAndIncrement(), run);
                }
              },
              "seeds-" + i);
      thread.setUncaughtExceptionHandler((ended, e) ->
          failure.compareAndSet(
              null, e instanceof AssertionError error ? error : new AssertionError(e)));
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        failure.compareAndSet(null, new AssertionError("interrupted", e));
      }
    }
    AssertionError error = failure.get();
    if (error != null) {
      throw error;
    }
    return started.get();
  }

  private static void runOne(long seed, Run run) {
    try {
      run.with(seed);
    } catch (Exception | Error e) {
      throw new AssertionError("fails with -Dquorate.seed=%d: %s".formatted(seed, e), e);
    }
  }
}
