package io.quorate.server.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import org.junit.jupiter.api.Test;

class HalfClosedConnectionsTest {
  private final HalfClosedConnections limit = new HalfClosedConnections();

  @Test
  void the_oldest_connection_is_closed_when_too_many_wait() {
    EmbeddedChannel oldest = halfClosed();
    for (int i = 1; i < HalfClosedConnections.COUNT_MAX; i++) {
      halfClosed().close(); // answered
      halfClosed();
    }
    assertThat(oldest.isOpen()).isTrue();

    assertThat(halfClosed().isOpen()).isTrue();
    assertThat(oldest.isOpen()).isFalse();
  }

  private EmbeddedChannel halfClosed() {
    EmbeddedChannel connection = new EmbeddedChannel(limit);
    connection.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    return connection;
  }
}
