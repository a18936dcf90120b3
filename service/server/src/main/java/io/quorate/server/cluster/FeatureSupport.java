package io.quorate.server.cluster;

import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Whether all members know a feature that adds commands to the log. If some did not, they would
/// refuse to apply the log.
public final class FeatureSupport {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  /// A server that has just started learns the releases of the other members within this time.
  private static final int CHECKS_MAX = 40;

  private final BooleanSupplier isGiven;
  private final Scheduler scheduler;

  public FeatureSupport(BooleanSupplier isGiven, Scheduler scheduler) {
    this.isGiven = isGiven;
    this.scheduler = scheduler;
  }

  public boolean isGiven() {
    return isGiven.getAsBoolean();
  }

  /// Passes `true` as soon as the feature is supported, or `false` after two seconds.
  public void await(Consumer<Boolean> reply) {
    await(CHECKS_MAX, reply);
  }

  private void await(int checks, Consumer<Boolean> reply) {
    if (isGiven() || checks == 0) {
      reply.accept(isGiven());
    } else {
      scheduler.schedule(CHECK_INTERVAL, () -> await(checks - 1, reply));
    }
  }
}
