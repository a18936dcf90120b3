package io.quorate.archive.write;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// Runs work in the background, one run at a time, and not more often than its caller wants.
final class PeriodicTask {
  interface Work {
    void run() throws IOException;
  }

  private final Host host;
  private final String failure;
  private volatile boolean isRunning;
  private volatile Failures failures = Failures.NONE;
  private OptionalLong begunNanos = OptionalLong.empty();

  /// @param failure begins the line in the log if a run fails
  PeriodicTask(Host host, String failure) {
    this.host = host;
    this.failure = failure;
  }

  Optional<String> problem() {
    return failures.problem();
  }

  void runIfDue(Duration interval, Work work) {
    long now = host.environment().nanoTime();
    if (isRunning
        || (begunNanos.isPresent() && now - begunNanos.getAsLong() < interval.toNanos())) {
      return;
    }
    isRunning = true;
    begunNanos = OptionalLong.of(now);
    host.threads()
        .execute(() -> {
          try {
            work.run();
            failures = Failures.NONE;
          } catch (IOException e) {
            failures = failures.next(failure + ": " + e.getMessage());
            host.log().accept(failures.last());
          } finally {
            isRunning = false;
          }
        });
  }
}
