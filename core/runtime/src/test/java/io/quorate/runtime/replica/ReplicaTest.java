package io.quorate.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Notes;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.Delays;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.request.RequestQueue;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A replica on the layers below it. The test takes the place of the node.
class ReplicaTest {
  private static final long GROUP = 7;
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeOptions OPTIONS = NodeOptions.DEFAULT;

  private final Notes notes = new Notes();
  private final List<PeerMessage> sent = new ArrayList<>();
  private final List<Outcome<Integer>> outcomes = new ArrayList<>();
  private final ArrayDeque<Callable<?>> backgroundWork = new ArrayDeque<>();
  private final SharedParts shared;
  private Replica<Notes, Integer> replica;
  private long lastTicket;
  private int activations;
  private long now;

  ReplicaTest() throws IOException {
    Ports ports =
        new Ports(
            (_, frame) -> sent.addAll(PeerCodec.decode(frame)),
            (ticket, _) -> lastTicket = ticket,
            SnapshotStore.open(new MemoryDisk()),
            this::inBackground,
            new SplittableRandom(1),
            () -> {});
    MemoryAccounts memory = new MemoryAccounts(MemoryTable.ofHeap(1L << 30));
    NodeContext context = new NodeContext(SELF, OPTIONS, ports);
    NodeLog log = NodeLog.create(context, ports.log(), memory, () -> false);
    Peers peers = Peers.create(context, ports.network(), new RecoveredState(), log, (_, _) -> {});
    RequestQueue queue = new RequestQueue(100, memory.of(Share.COMMANDS), 1 << 20, () -> {});
    shared = SharedParts.create(context, ports, log, peers, queue);
  }

  @ParameterizedTest
  @EnumSource
  void a_command_is_answered_only_when_its_entry_is_durable(EngineName engine) {
    leadAlone(engine);
    submit("a");
    assertThat(outcomes).isEmpty();
    sync();
    assertThat(outcomes).containsExactly(new Outcome.Done<>(1, replica.appliedIndex()));
  }

  @ParameterizedTest
  @EnumSource
  void commands_wait_behind_a_long_one(EngineName engine) throws Exception {
    leadAlone(engine);
    submit("long");
    submit("short");
    sync();
    assertThat(notes.texts()).isEmpty();
    assertThat(replica.isDue()).isFalse();
    activations = 0;
    backgroundWork.remove().call();
    assertThat(activations).isPositive();
    run();
    assertThat(notes.texts()).containsExactly("long", "short");
  }

  @ParameterizedTest
  @EnumSource
  void a_follower_without_a_leader_turns_to_its_peers_at_its_deadline(EngineName engine) {
    begin(engine, SELF, TWO);
    sent.clear();
    now = replica.nextDeadline() - 1;
    run();
    assertThat(sent).isEmpty();
    now++;
    run();
    assertThat(sent).singleElement().isInstanceOf(PeerMessage.Protocol.class);
  }

  @Test
  void a_follower_that_finds_a_heartbeat_together_with_its_expired_timer_keeps_its_leader() {
    begin(EngineName.RAFT, SELF, TWO);
    replica.receive(TWO, new PeerMessage.Protocol(GROUP, new RaftMessage.Heartbeat(5, 1, 0)));
    sync();
    now += 2 * OPTIONS.engineOptions().electionTimeout().toNanos();
    replica.receive(TWO, new PeerMessage.Protocol(GROUP, new RaftMessage.Heartbeat(5, 2, 0)));
    run();
    assertThat(replica.engineStatus().leader()).contains(TWO);
  }

  @ParameterizedTest
  @EnumSource
  void a_replica_that_has_left_ends_its_requests_and_is_not_activated(EngineName engine) {
    leadAlone(engine);
    submit("proposed");
    replica.leave(now);
    activations = 0;
    submit("late");
    assertThat(outcomes)
        .containsExactly(
            new Outcome.Unknown<>(Outcome.Doubt.STOPPED),
            new Outcome.Refused<>(Outcome.Reason.STOPPED));
    assertThat(activations).isZero();
  }

  @Test
  void a_read_that_the_leader_never_confirms_counts_as_slow_and_then_as_failed() {
    Delays delays = shared.context().delays();
    begin(EngineName.RAFT, SELF, TWO);
    replica.receive(TWO, new PeerMessage.Protocol(GROUP, new RaftMessage.Heartbeat(5, 1, 0)));
    sync();
    replica.query(Consistency.LINEARIZABLE, _ -> true, (_, _) -> 0, outcomes::add, _ -> {});
    run();
    now += OPTIONS.engineOptions().electionTimeout().toNanos() * 3 / 4;
    run();
    assertThat(delays.slowReadIndexes()).hasValue(1);
    assertThat(delays.failedReads()).hasValue(0);
    now += OPTIONS.requestTimeout().toNanos();
    run();
    assertThat(delays.failedReads()).hasValue(1);
  }

  @Test
  void a_late_read_is_repeated_in_each_heartbeat_interval_and_counts_once() {
    begin(EngineName.RAFT, SELF, TWO);
    replica.receive(TWO, new PeerMessage.Protocol(GROUP, new RaftMessage.Heartbeat(5, 1, 0)));
    sync();
    replica.query(Consistency.LINEARIZABLE, _ -> true, (_, _) -> 0, outcomes::add, _ -> {});
    run();
    now += OPTIONS.engineOptions().electionTimeout().toNanos() / 2;

    for (int i = 0; i < 3; i++) {
      sent.clear();
      now += OPTIONS.engineOptions().heartbeatInterval().toNanos();
      run();
      assertThat(sent)
          .anyMatch(each -> each instanceof PeerMessage.Protocol(_, RaftMessage.ReadIndex _));
    }
    assertThat(shared.context().delays().slowReadIndexes()).hasValue(1);
  }

  @ParameterizedTest
  @EnumSource
  void a_heartbeat_is_late_after_more_than_two_intervals(EngineName engine) {
    leadAlone(engine);
    long interval = OPTIONS.engineOptions().heartbeatInterval().toNanos();
    submit("keeps the group active");
    now += 2 * interval;
    run();
    assertThat(shared.context().delays().lateHeartbeats()).hasValue(0);
    now += 2 * interval + 1;
    run();
    assertThat(shared.context().delays().lateHeartbeats()).hasValue(1);
  }

  private void begin(EngineName name, NodeId... voters) {
    EngineKind kind = EngineKind.of(name);
    Configuration founders = Configuration.of(List.of(voters));
    Engine engine = kind.rejoin(SELF, OPTIONS.engineOptions(), founders, ForgottenLog.NONE);
    replica =
        new Replica<>(
            shared,
            Replica.Start.founded(GROUP, kind, engine, founders, 1),
            notes,
            _ -> activations++);
    replica.begin();
    run();
  }

  private void leadAlone(EngineName engine) {
    begin(engine, SELF);
    now += 2 * OPTIONS.engineOptions().electionTimeout().toNanos();
    sync();
    assertThat(replica.engineStatus().leads()).isTrue();
  }

  private void submit(String note) {
    replica.submit(this, Bytes.utf8(note), false, attempts -> outcomes.add(attempts.last()));
    run();
  }

  /// Makes all writes durable, also those that follow from them.
  private void sync() {
    long durable;
    do {
      durable = lastTicket;
      shared.log().writes().durable(durable);
      run();
    } while (lastTicket > durable);
  }

  private void run() {
    Writes writes = shared.log().writes();
    shared.queue().take();
    shared.context().beginRun(now);
    writes.complete();
    shared.queue().enter(now);
    replica.expireTimers(now);
    do {
      while (replica.isHosted() && replica.isDue()) {
        replica.step(now);
      }
    } while (writes.passBarriers() || shared.elections().run(now));
    shared.peers().outbox().flush(now);
    writes.submit(now);
  }

  private <T> void inBackground(Callable<T> work, Consumer<T> done) {
    backgroundWork.add(() -> {
      done.accept(work.call());
      return true;
    });
  }
}
