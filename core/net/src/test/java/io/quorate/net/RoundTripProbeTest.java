package io.quorate.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.net.tls.Tls;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RoundTripProbeTest {
  private final TestNode self = TestNode.listening(1, Transport.NIO);
  private final TrafficMeter meter = new TrafficMeter();
  private final EmbeddedChannel peer =
      new EmbeddedChannel(
          new RoundTripProbe(
              new ConnectionContext(
                  self.loop,
                  TestNode.identity(1),
                  PeerOptions.DEFAULTS,
                  Tls.none(),
                  TestNode::admitRightIncarnation,
                  self,
                  new ConnectionLog(
                      LoggerFactory.getLogger(RoundTripProbeTest.class), System::nanoTime),
                  meter),
              2));

  @AfterEach
  void close() {
    self.close();
  }

  private void passTime() {
    peer.advanceTimeBy(RoundTripProbe.INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    var unused = peer.runScheduledPendingTasks();
  }

  /// The number of the question that the peer has got.
  private int question() throws ProtocolViolation {
    ByteBuf frame = peer.readOutbound();
    try {
      return new FrameCodec(1024).decodePing(frame.nioBuffer());
    } finally {
      frame.release();
    }
  }

  private void answer(int number) {
    peer.writeInbound(Unpooled.buffer().writeInt(number));
  }

  private long answers() {
    return meter.of(2).read().roundTrips().buckets().stream().mapToLong(Long::longValue).sum();
  }

  @Test
  void a_peer_is_asked_anew_some_time_after_it_has_answered() throws ProtocolViolation {
    passTime();
    assertThat(question()).isEqualTo(1);
    passTime();
    assertThat(peer.outboundMessages()).as("it has yet to answer").isEmpty();
    answer(1);
    assertThat(answers()).isEqualTo(1);
    passTime();
    assertThat(question()).isEqualTo(2);
    answer(1); // whatever stands between the two may repeat what it carries
    assertThat(answers()).isEqualTo(1);
    answer(2);
    assertThat(answers()).isEqualTo(2);
  }

  @Test
  void times_are_counted_by_their_length() {
    RoundTrips trips =
        RoundTrips.NONE.and(100_000).and(100_001).and(200_000).and(Long.MAX_VALUE / 2);
    assertThat(trips.buckets()).startsWith(1L, 2L, 0L).endsWith(0L, 1L);
  }
}
