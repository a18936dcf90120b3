package io.quorate.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import io.quorate.net.ConnectionLog;
import io.quorate.server.TestServer;
import io.quorate.server.call.activity.RequestActivity;
import io.quorate.server.call.admission.Admission;
import io.quorate.server.call.audit.AuditLog;
import io.quorate.server.flags.SlowThresholds;
import io.quorate.server.flags.ZooKeeperOptions;
import io.quorate.transaction.Scheduler;
import io.quorate.zookeeper.login.TreeAudit;
import io.quorate.zookeeper.wire.FrameDecoder;
import io.quorate.zookeeper.wire.TreeSession;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SessionRenewalTest {
  private static final Duration SESSION = Duration.ofSeconds(30);
  private static final Duration TICK = Duration.ofMillis(500);

  private long now;
  private Duration delay = Duration.ZERO;

  /// When the question under way was asked, and who waits for the answer.
  private long asked;

  private long until;
  private Optional<Consumer<Boolean>> waiting = Optional.empty();

  private final SessionRenewal renewal =
      new SessionRenewal((_, timeout, reply) -> {
        asked = now;
        until = now + timeout.toNanos();
        waiting = Optional.of(reply);
      });

  private final Scheduler scheduler =
      new Scheduler() {
        @Override
        public void execute(Runnable action) {
          action.run();
        }

        @Override
        public void schedule(Duration after, Runnable action) {}

        @Override
        public long nanoTime() {
          return now;
        }

        @Override
        public long wallMillis() {
          return 0;
        }
      };

  private final EmbeddedChannel channel = new EmbeddedChannel();

  private ClientConnection connection() {
    PortContext port =
        new PortContext(
            ZooKeeperOptions.defaults(),
            TestServer.TIGHT,
            new TreeAudit(new AuditLog(Set.of(), scheduler, Runnable::run, 0)),
            Optional::empty,
            new PortCounters(),
            new ConnectionLog(LoggerFactory.getLogger(getClass()), () -> now),
            scheduler,
            Runnable::run,
            new RequestActivity(
                new SlowThresholds(Duration.ZERO, Duration.ZERO), () -> now, (_, _) -> 0, _ -> 1),
            new Admission(0, new Account(0), () -> now));
    return new ClientConnection(port, channel, new Account(Long.MAX_VALUE));
  }

  /// Lets a client be heard all the time for a minute.
  private boolean staysConnected(Duration answersAfter) {
    delay = answersAfter;
    ClientConnection connection = connection();
    channel.pipeline().addLast(connection);
    AttachedClient client =
        new AttachedClient(
            connection,
            new TreeSession(1, Bytes.EMPTY, (int) SESSION.toMillis(), 1, 1),
            new RenewalClock(SESSION, now));
    for (int i = 0; i < 120 && channel.isOpen(); i++) {
      now += TICK.toNanos();
      channel.writeInbound(new FrameDecoder.TooLong(i, 0, 0));
      answer();
      renewal.tick(List.of(client), now);
      channel.runPendingTasks();
    }
    return channel.isOpen();
  }

  private void answer() {
    boolean isAnswered = now - asked >= delay.toNanos();
    if (isAnswered || now >= until) {
      Optional<Consumer<Boolean>> reply = waiting;
      waiting = Optional.empty();
      reply.ifPresent(each -> each.accept(isAnswered && now <= until));
    }
  }

  @Test
  void a_slow_leader_costs_no_connection() {
    assertThat(staysConnected(Duration.ofSeconds(3))).isTrue();
  }

  @Test
  void a_client_goes_to_another_server_if_no_leader_answers() {
    assertThat(staysConnected(SESSION)).isFalse();
  }

  @Test
  void what_was_heard_before_the_connection_closed_renews_the_session_once() {
    ClientConnection connection = connection();
    channel.pipeline().addLast(connection);
    renewal.depart(
        new AttachedClient(
            connection,
            new TreeSession(1, Bytes.EMPTY, 30_000, 1, 1),
            new RenewalClock(SESSION, now)));
    now += TICK.toNanos();
    channel.writeInbound(new FrameDecoder.TooLong(1, 0, 0));

    renewal.tick(List.of(), now);
    assertThat(waiting).isPresent();
    answer();
    renewal.tick(List.of(), now);
    assertThat(waiting).isEmpty();
  }
}
