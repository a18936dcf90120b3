package io.quorate.transaction;

import io.quorate.runtime.LiveNode;
import java.security.SecureRandom;
import java.time.Duration;

/// The thread and the clock of a node in production.
public record NodeScheduler(LiveNode node) implements Scheduler {
  private static final SecureRandom RANDOM = new SecureRandom();

  @Override
  public void execute(Runnable action) {
    node.handle().loop().execute(action);
  }

  @Override
  public void schedule(Duration delay, Runnable action) {
    node.handle().loop().schedule(delay, action);
  }

  @Override
  public long nanoTime() {
    return node.now();
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  /// Ids of sessions must not repeat after a restart, and secrets must not be predictable.
  @Override
  public long random(long bound) {
    return RANDOM.nextLong(bound);
  }
}
