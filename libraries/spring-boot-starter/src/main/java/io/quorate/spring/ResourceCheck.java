package io.quorate.spring;

import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.context.SmartLifecycle;

/// Ends the start if the transaction manager takes a guarantee away from the application. It runs
/// when all beans exist, and before listeners, jobs and the web server start.
///
/// @param problem says what is lost, and names the remedy
record ResourceCheck(Supplier<Optional<String>> problem) implements SmartLifecycle {
  static final String PROPERTY = "quorate.transactions.check-resources";

  @Override
  public void start() {
    Optional<String> found = problem.get();
    if (found.isPresent()) {
      throw new IllegalStateException(
          "%s. quorate.transactions.enabled=false removes the manager; %s=false skips this check"
              .formatted(found.get(), PROPERTY));
    }
  }

  @Override
  public void stop() {}

  @Override
  public boolean isRunning() {
    return false;
  }

  @Override
  public int getPhase() {
    return Integer.MIN_VALUE;
  }
}
