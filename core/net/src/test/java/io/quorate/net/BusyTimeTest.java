package io.quorate.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(Transport.class)
class BusyTimeTest {
  private static final Duration WORK = Duration.ofMillis(50);

  @Parameter Transport transport = Transport.NIO;

  private static boolean work() {
    long end = System.nanoTime() + WORK.toNanos();
    while (System.nanoTime() - end < 0) {
      Thread.onSpinWait();
    }
    return true;
  }

  /// The busy time when an alarm rings. The second alarm rings in a later pass than all before.
  private static Duration afterPass(NodeLoop loop, Duration delay) throws Exception {
    CompletableFuture<Duration> busy = new CompletableFuture<>();
    loop.schedule(Duration.ZERO, () -> loop.schedule(delay, () -> busy.complete(loop.busyTime())));
    return busy.get(60, SECONDS);
  }

  private static Duration afterPass(NodeLoop loop) throws Exception {
    return afterPass(loop, Duration.ofMillis(20));
  }

  @Test
  void tasks_count() throws Exception {
    try (NodeLoop loop = NodeLoop.start("loop", transport)) {
      Duration before = afterPass(loop);
      loop.call(BusyTimeTest::work);
      assertThat(afterPass(loop).minus(before)).isGreaterThanOrEqualTo(WORK);
    }
  }

  @Test
  void the_handling_of_sockets_counts() throws Exception {
    try (NodeLoop loop = NodeLoop.start("loop", transport)) {
      CompletableFuture<Boolean> worked = new CompletableFuture<>();
      InetSocketAddress address = Listening.on(loop, () -> worked.complete(work()));
      Duration before = afterPass(loop);
      try (Socket caller = new Socket(address.getAddress(), address.getPort())) {
        assertThat(caller.isConnected()).isTrue();
        assertThat(worked.get(60, SECONDS)).isTrue();
      }
      assertThat(afterPass(loop).minus(before)).isGreaterThanOrEqualTo(WORK);
    }
  }

  /// A loop that counted its waits would report the whole delay. One of several attempts is enough,
  /// because a busy machine may interrupt a pass.
  @Test
  void waiting_does_not_count() throws Exception {
    try (NodeLoop loop = NodeLoop.start("loop", transport)) {
      Duration least = WORK;
      for (int i = 0; i < 5; i++) {
        Duration before = afterPass(loop);
        afterPass(loop, WORK);
        Duration busy = afterPass(loop).minus(before);
        least = busy.compareTo(least) < 0 ? busy : least;
      }
      assertThat(least).isLessThan(WORK);
    }
  }
}
