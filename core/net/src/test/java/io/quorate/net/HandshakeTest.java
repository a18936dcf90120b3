package io.quorate.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.bytes.Parcel;
import io.quorate.net.HandshakeMessage.Hello;
import io.quorate.net.tls.Tls;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class HandshakeTest {
  private final List<Consumer<Optional<String>>> owed = new ArrayList<>();

  /// It may wait for a disk for hours, and the peer dials again and again.
  @Test
  void a_verdict_that_is_owed_keeps_no_connection_that_is_over() throws InterruptedException {
    try (NodeLoop loop = NodeLoop.start("node")) {
      WeakReference<EmbeddedChannel> connection = greetAndClose(loop);
      assertThat(owed).hasSize(1);
      for (int i = 0; i < 100 && connection.get() != null; i++) {
        System.gc();
        Thread.sleep(10);
      }
      assertThat(connection.get()).isNull();
    }
  }

  private WeakReference<EmbeddedChannel> greetAndClose(NodeLoop loop) {
    ConnectionContext endpoint =
        new ConnectionContext(
            loop,
            TestNode.identity(1),
            PeerOptions.DEFAULTS,
            Tls.none(),
            (peer, verdict) -> owed.add(verdict),
            new Deaf(),
            new ConnectionLog(LoggerFactory.getLogger(PeerNetwork.class), System::nanoTime),
            new TrafficMeter());
    PeerAcceptor acceptor = new PeerAcceptor(endpoint, node -> {}, node -> List.of());
    EmbeddedChannel channel = new EmbeddedChannel(new AcceptorHandshake(endpoint, acceptor));
    channel.writeInbound(
        HandshakeCodec.encode(
            channel.alloc(), new Hello(TestNode.identity(2), 1, Optional.empty())));
    channel.finishAndReleaseAll();
    return new WeakReference<>(channel);
  }

  private static final class Deaf implements PeerListener {
    @Override
    public void received(long from, Parcel frame) {}

    @Override
    public void connected(long peer) {}

    @Override
    public void disconnected(long peer) {}

    @Override
    public void ended(long peer) {}
  }
}
