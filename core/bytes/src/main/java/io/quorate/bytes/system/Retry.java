package io.quorate.bytes.system;

import io.quorate.bytes.Backoff;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Retries an operation with a [Backoff]. An instance serves one blocking operation on one thread;
/// [#async] serves callers that must not block.
///
/// Time and randomness are arguments, so the simulator replays retries from a seed.
public final class Retry {
  /// Time and randomness for blocking callers.
  public interface Clock {
    Clock SYSTEM =
        new Clock() {
          @Override
          public long nanoTime() {
            return System.nanoTime();
          }

          @Override
          public void sleep(long nanos) throws InterruptedException {
            TimeUnit.NANOSECONDS.sleep(nanos);
          }

          @Override
          public long random(long bound) {
            return ThreadLocalRandom.current().nextLong(bound);
          }
        };

    long nanoTime();

    void sleep(long nanos) throws InterruptedException;

    /// A number from 0 up to, but without, `bound`.
    long random(long bound);
  }

  /// Time and randomness for callers that must not block.
  public interface Timer {
    void schedule(Duration delay, Runnable action);

    /// A number from 0 up to, but without, `bound`.
    long random(long bound);
  }

  /// One blocking attempt.
  public interface Attempt<T> {
    T run() throws InterruptedException;
  }

  private final Clock clock;
  private final OptionalLong deadlineNanos;
  private Backoff backoff;
  private long retries;

  private Retry(Backoff backoff, Clock clock, OptionalLong deadlineNanos) {
    this.backoff = backoff;
    this.clock = clock;
    this.deadlineNanos = deadlineNanos;
  }

  /// Retries without a deadline, in the time of this machine.
  public static Retry with(Backoff backoff) {
    return new Retry(backoff, Clock.SYSTEM, OptionalLong.empty());
  }

  /// @param deadlineNanos the time of `clock` before which each pause ends
  public static Retry until(long deadlineNanos, Backoff backoff, Clock clock) {
    return new Retry(backoff, clock, OptionalLong.of(deadlineNanos));
  }

  /// The number of pauses so far.
  public long retries() {
    return retries;
  }

  /// Returns the result of the first attempt that does not throw. Throws the last failure if it is
  /// not retried, or time is up.
  public <T> T call(Attempt<T> attempt, Predicate<RuntimeException> isRetried)
      throws InterruptedException {
    while (true) {
      try {
        return attempt.run();
      } catch (RuntimeException failure) {
        if (!isRetried.test(failure) || !pause()) {
          throw failure;
        }
      }
    }
  }

  /// Waits before the next attempt, for a caller whose attempts differ from each other.
  ///
  /// @return false, without waiting, if the pause could reach the deadline
  public boolean pause() throws InterruptedException {
    if (deadlineNanos.isPresent()
        && deadlineNanos.getAsLong() - clock.nanoTime() <= backoff.ceilingNanos()) {
      return false;
    }
    clock.sleep(backoff.pause(clock::random).toNanos());
    backoff = backoff.doubled();
    retries++;
    return true;
  }

  /// As [#pause], but an interrupt makes it return false, and stays set.
  public boolean tryPause() {
    try {
      return pause();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Begins an attempt now, and another one after each result that is retried.
  ///
  /// @param attempt passes its result to its argument, or ends the retries by not doing so
  /// @param then receives the first result that is not retried
  public static <R> void async(
      Backoff backoff,
      Timer timer,
      Consumer<Consumer<R>> attempt,
      Predicate<R> isRetried,
      Consumer<R> then) {
    attempt.accept(result -> {
      if (isRetried.test(result)) {
        timer.schedule(
            backoff.pause(timer::random),
            () -> async(backoff.doubled(), timer, attempt, isRetried, then));
      } else {
        then.accept(result);
      }
    });
  }
}
