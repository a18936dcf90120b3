package io.quorate.server.base.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Two members in virtual time.
class MemberCallsTest implements Scheduler {
  private static final NodeId CALLER = new NodeId(1);
  private static final NodeId CALLEE = new NodeId(2);
  private static final Bytes HELLO = Bytes.utf8("hello");

  private record Event(long at, long order, Runnable action) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
  private final Random random = new Random(1);
  private final Account callerMemory = new Account(64 << 20);
  private final Account calleeMemory = new Account(16 << 20);
  private final Map<NodeId, MemberCalls> members = new HashMap<>();
  private final List<Bytes> executed = new ArrayList<>();
  private final List<Bytes> packetsToCallee = new ArrayList<>();
  private final List<Outcome<Bytes>> outcomes = new ArrayList<>();
  private final MemberCalls caller = start(CALLER, callerMemory);
  private final MemberCalls callee = start(CALLEE, calleeMemory);
  private long now;
  private long order;
  private double loss;

  private MemberCalls start(NodeId id, Account memory) {
    MemberCalls member =
        new MemberCalls(
            id, (to, packet) -> transmit(id, to, packet), this, Duration.ofSeconds(1), memory);
    member.serve(
        "echo",
        (_, request, respond) -> {
          executed.add(request);
          respond.accept(request);
        });
    members.put(id, member);
    return member;
  }

  /// A network with losses also duplicates and reorders.
  private void transmit(NodeId from, NodeId to, Bytes packet) {
    if (to.equals(CALLEE)) {
      packetsToCallee.add(packet);
    }
    for (int copy = 0; copy < (loss > 0 ? 2 : 1); copy++) {
      if (random.nextDouble() >= loss) {
        schedule(
            Duration.ofMillis(loss > 0 ? random.nextInt(50) : 1),
            () -> members.get(to).receive(from, packet));
      }
    }
  }

  @Override
  public void execute(Runnable action) {
    schedule(Duration.ZERO, action);
  }

  @Override
  public void schedule(Duration delay, Runnable action) {
    events.add(new Event(now + delay.toNanos(), order++, action));
  }

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public long wallMillis() {
    return 0;
  }

  private void runMillis(long millis) {
    long end = now + millis * 1_000_000;
    while (!events.isEmpty() && events.element().at <= end) {
      now = events.element().at;
      events.remove().action.run();
    }
    now = end;
  }

  private void echo(Bytes request) {
    caller.call(CALLEE, "echo", request, Duration.ofSeconds(60), outcomes::add);
  }

  private Bytes randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  @AfterEach
  void no_memory_and_no_timer_remains() {
    runMillis(200_000);
    assertThat(events).isEmpty();
    assertThat(callerMemory.bytes() + calleeMemory.bytes()).isZero();
  }

  @Test
  void each_request_is_executed_once_although_packets_are_lost_duplicated_and_reordered() {
    loss = 0.4;
    List<Bytes> requests = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      requests.add(randomBytes(i % 10 == 0 ? 300_000 : 20));
      echo(requests.getLast());
      runMillis(20);
    }
    runMillis(50_000);
    assertThat(executed).containsExactlyInAnyOrderElementsOf(requests);
    assertThat(outcomes).map(Outcome::orElseThrow).containsExactlyInAnyOrderElementsOf(requests);
  }

  @Test
  void a_member_that_has_returned_gets_the_next_call_whenever_that_begins() {
    for (int delay = 0; delay < 200; delay++) {
      loss = 1;
      runMillis(1000);
      echo(HELLO);
      runMillis(2000 + delay);
      loss = 0;
      echo(HELLO);
      runMillis(100);
      assertThat(outcomes.getLast()).isEqualTo(new Outcome.Done<>(HELLO, 0));
    }
  }

  @Test
  void a_call_to_a_dead_member_is_unknown_if_it_was_sent_and_otherwise_refused() {
    echo(HELLO);
    runMillis(10);
    loss = 1;
    echo(HELLO);
    runMillis(500);
    echo(HELLO);
    runMillis(3000);
    assertThat(outcomes)
        .containsExactly(
            new Outcome.Done<>(HELLO, 0),
            new Outcome.Refused<>(Reason.NO_LEADER),
            new Outcome.Unknown<>(Doubt.TIMED_OUT));
    assertThat(caller.isSuspected(CALLEE)).isTrue();

    loss = 0;
    echo(HELLO);
    runMillis(10);
    assertThat(executed).hasSize(2);
    assertThat(caller.isSuspected(CALLEE)).isFalse();
  }

  @Test
  void a_call_after_a_lost_connection_is_refused_and_not_unknown() {
    echo(HELLO);
    runMillis(10);
    loss = 1;
    caller.disconnected(CALLEE);
    echo(HELLO);
    runMillis(1);
    assertThat(caller.isSuspected(CALLEE)).isTrue();
    runMillis(3000);
    assertThat(outcomes.getLast()).isEqualTo(new Outcome.Refused<>(Reason.NO_LEADER));
  }

  @Test
  void a_stopping_member_is_suspected_for_a_while_although_it_responds() {
    callee.announceStop(List.of(CALLER, CALLEE));
    runMillis(10);
    echo(HELLO);
    runMillis(10);
    assertThat(executed).hasSize(1);
    assertThat(caller.isSuspected(CALLEE)).isTrue();
    runMillis(10_000);
    assertThat(caller.isSuspected(CALLEE)).isFalse();
  }

  @Test
  void a_stop_lasts_from_its_last_announcement() {
    for (int i = 0; i < 2; i++) {
      callee.announceStop(List.of(CALLER));
      runMillis(5000);
    }
    assertThat(caller.isSuspected(CALLEE)).isTrue();
    runMillis(2000);
    assertThat(caller.isSuspected(CALLEE)).isFalse();
  }

  @Test
  void a_restarted_member_executes_new_calls_and_no_old_packet() {
    echo(HELLO);
    runMillis(1000);
    MemberCalls restarted = start(CALLEE, calleeMemory);
    List.copyOf(packetsToCallee).forEach(packet -> restarted.receive(CALLER, packet));
    echo(Bytes.EMPTY);
    runMillis(1000);
    assertThat(executed).containsExactly(HELLO, Bytes.EMPTY);
  }

  @Test
  void a_short_call_overtakes_a_long_one() {
    echo(randomBytes(4 << 20));
    runMillis(4);
    echo(HELLO);
    runMillis(1000);
    assertThat(executed).hasSize(2).startsWith(HELLO);
  }

  @Test
  void a_request_without_a_handler_or_without_memory_is_refused() {
    caller.call(CALLEE, "other", HELLO, Duration.ofSeconds(60), outcomes::add);
    echo(Bytes.wrap(new byte[17 << 20]));
    runMillis(1000);
    assertThat(outcomes)
        .containsExactly(
            new Outcome.Refused<>(Reason.NO_LEADER), new Outcome.Refused<>(Reason.OVERLOADED));
  }

  @Test
  void a_timeout_ends_the_call_at_both_members() {
    callee.serveStream("wait", (_, _, _) -> outcomes::add);
    caller.call(CALLEE, "wait", HELLO, Duration.ofSeconds(50), outcomes::add);
    runMillis(49_000);
    assertThat(outcomes).isEmpty();
    runMillis(2000);
    assertThat(outcomes)
        .containsExactly(
            new Outcome.Unknown<>(Doubt.TIMED_OUT), new Outcome.Unknown<>(Doubt.STOPPED));
  }

  @Test
  void a_paused_stream_stops_its_sender_and_no_other_call() {
    callee.serveStream(
        "sink",
        (_, _, sink) -> {
          sink.pause();
          schedule(Duration.ofSeconds(5), sink::resume);
          return _ -> {};
        });
    MemberStream stream = caller.open(CALLEE, "sink", HELLO, _ -> {});
    stream.send(randomBytes(MemberStream.WINDOW_BYTES));
    echo(HELLO);
    runMillis(4000);
    assertThat(stream.isReady()).isFalse();
    assertThat(outcomes).hasSize(1);
    runMillis(2000);
    assertThat(stream.isReady()).isTrue();
    stream.cancel();
  }

  @Test
  void a_member_calls_itself() {
    caller.call(CALLER, "echo", HELLO, Duration.ofSeconds(1), outcomes::add);
    runMillis(1);
    assertThat(outcomes).containsExactly(new Outcome.Done<>(HELLO, 0));
  }
}
