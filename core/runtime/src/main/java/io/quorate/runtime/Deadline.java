package io.quorate.runtime;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.system.Retry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The time limit of a blocking call of [LiveNode].
final class Deadline {
  private static final Backoff BACKOFF = Backoff.constant(Duration.ofMillis(20));

  private final NodeDriver driver;
  private final Duration timeout;
  private final long startNanos = System.nanoTime();
  private final Retry retry = Retry.with(BACKOFF);

  /// @throws IllegalStateException on the node's thread, which has to do the work
  Deadline(NodeDriver driver, Duration timeout) {
    driver.requireMayBlock();
    this.driver = driver;
    this.timeout = timeout;
  }

  /// Waits before the next attempt.
  ///
  /// @param obstacle what the call waits for
  /// @throws IllegalStateException if the node has stopped
  void pause(String obstacle) throws InterruptedException, TimeoutException {
    if (driver.isStopped()) {
      throw stopped();
    }
    if (left().isNegative()) {
      throw expired(obstacle);
    }
    retry.pause();
  }

  <T> T await(CompletableFuture<T> future, String obstacle)
      throws InterruptedException, TimeoutException {
    try {
      return future.get(TimeUnit.NANOSECONDS.convert(left()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      throw expired(obstacle);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  static IllegalStateException stopped() {
    return new IllegalStateException("this node has stopped");
  }

  private Duration left() {
    return timeout.minusNanos(System.nanoTime() - startNanos);
  }

  private TimeoutException expired(String obstacle) {
    return new TimeoutException(
        "not complete after %d ms: %s. It is safe to repeat the call"
            .formatted(timeout.toMillis(), obstacle));
  }
}
