package io.quorate.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeatureSupportTest {
  /// Time passes at once.
  private static final class Clock implements Scheduler {
    Duration now = Duration.ZERO;

    @Override
    public void execute(Runnable action) {
      action.run();
    }

    @Override
    public void schedule(Duration delay, Runnable action) {
      now = now.plus(delay);
      action.run();
    }

    @Override
    public long nanoTime() {
      return now.toNanos();
    }

    @Override
    public long wallMillis() {
      return now.toMillis();
    }
  }

  private final Clock clock = new Clock();
  private final List<Boolean> replies = new ArrayList<>();

  @Test
  void a_request_waits_until_a_starting_server_knows_the_other_members() {
    new FeatureSupport(() -> clock.now.toMillis() >= 300, clock).await(replies::add);
    assertThat(replies).containsExactly(true);
    assertThat(clock.now).isEqualTo(Duration.ofMillis(300));
  }

  @Test
  void a_request_during_an_upgrade_is_refused_after_two_seconds() {
    new FeatureSupport(() -> false, clock).await(replies::add);
    assertThat(replies).containsExactly(false);
    assertThat(clock.now).isEqualTo(Duration.ofSeconds(2));
  }
}
