package io.quorate.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class FailedAcceptsTest {
  /// Otherwise the loop would try without a pause, while the connection waits.
  @Test
  void the_next_connection_is_accepted_a_little_later() {
    EmbeddedChannel listening =
        new EmbeddedChannel(
            new FailedAccepts(new ConnectionLog(NOPLogger.NOP_LOGGER, System::nanoTime)));
    listening.pipeline().fireExceptionCaught(new IOException("Too many open files"));
    listening.checkException(); // it is not passed on
    assertThat(listening.config().isAutoRead()).isFalse();
    listening.advanceTimeBy(1, TimeUnit.SECONDS);
    listening.runScheduledPendingTasks();
    assertThat(listening.config().isAutoRead()).isTrue();
  }
}
