package io.quorate.check;

import io.quorate.cli.StatusLine;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Shows on a terminal how long a check has taken, in a line that disappears at the end.
final class CheckProgress implements AutoCloseable {
  private final StatusLine line;
  private final CountDownLatch end = new CountDownLatch(1);
  private final Thread thread;

  /// @param out for standard error
  CheckProgress(PrintWriter out) {
    this(new StatusLine(out), Duration.ofSeconds(1));
  }

  CheckProgress(StatusLine line, Duration interval) {
    this.line = line;
    thread = Thread.ofVirtual().unstarted(() -> show(interval));
    if (line.isTerminal()) {
      thread.start();
    }
  }

  private void show(Duration interval) {
    long seconds = 0;
    try {
      while (!end.await(interval.toNanos(), TimeUnit.NANOSECONDS)) {
        seconds++;
        line.show("checking, %,d s".formatted(seconds));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    line.clear();
  }

  @Override
  public void close() {
    end.countDown();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
