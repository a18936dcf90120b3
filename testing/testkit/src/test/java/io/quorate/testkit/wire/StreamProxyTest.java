package io.quorate.testkit.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Nodes with a protocol that the proxy does not know.
@Timeout(30)
class StreamProxyTest {
  private static final int DIALER = 1;

  @Test
  void a_link_that_is_cut_holds_bytes_back_and_the_other_direction_does_not() throws IOException {
    try (PeerProxy proxy = PeerProxy.ofStreams(1, connection -> Optional.of(DIALER));
        ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket dialer = dial(proxy, node);
        Socket acceptor = node.accept()) {
      PeerLink there = proxy.link(DIALER, node.getLocalPort());
      there.cut();
      dialer.getOutputStream().write('a');
      acceptor.getOutputStream().write('b');

      assertThat(dialer.getInputStream().read()).isEqualTo('b');
      assertThat(there.delivered()).isZero();

      there.restore();

      assertThat(acceptor.getInputStream().read()).isEqualTo('a');
    }
  }

  @Test
  void a_connection_of_a_stranger_is_closed() throws IOException {
    try (PeerProxy proxy = PeerProxy.ofStreams(1, connection -> Optional.empty());
        ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket dialer = dial(proxy, node)) {
      assertThat(dialer.getInputStream().read()).isNegative();
    }
  }

  private static Socket dial(PeerProxy proxy, ServerSocket node) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), proxy.openPortFor(node.getLocalPort()));
  }
}
