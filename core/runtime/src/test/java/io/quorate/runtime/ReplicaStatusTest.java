package io.quorate.runtime;

import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The lag in the status of a replica.
class ReplicaStatusTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final Duration TICK = TIMEOUT.dividedBy(10);

  static List<EngineKind> engines() {
    return List.of(new EngineKind.Raft(), new EngineKind.MultiPaxos());
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_stuck_replica_lags_until_it_has_caught_up(EngineKind engine) {
    Trio trio = new Trio(List.of(engine), 1).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = trio.leader(1).orElseThrow();
    NodeId full = Trio.NODES.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    assertThat(lags(trio, full)).isFalse();
    trio.spend(full);
    CompletableFuture<Outcome<Integer>> write =
        trio.groups(leader).getFirst().submit(Bytes.utf8("foo"));
    trio.pass(TIMEOUT.multipliedBy(2));
    assertThat(write).isCompleted();
    assertThat(status(trio, full).lagEntries())
        .isEqualTo(status(trio, leader).appliedIndex() - status(trio, full).appliedIndex())
        .isPositive();
    assertThat(lags(trio, full)).isTrue();
    assertThat(lags(trio, leader)).isFalse();
    assertThat(behind(trio, full))
        .isBetween(TIMEOUT.multipliedBy(2).minus(TICK), TIMEOUT.multipliedBy(3));
    assertThat(behind(trio, leader)).isZero();
    trio.free(full);
    trio.pass(TIMEOUT.multipliedBy(2));
    assertThat(status(trio, full).lagEntries()).isZero();
    assertThat(lags(trio, full)).isFalse();
    assertThat(behind(trio, full)).isZero();
  }

  /// It has applied all entries that it knows of, but there may be more.
  @ParameterizedTest
  @MethodSource("engines")
  void the_state_of_an_isolated_replica_ages_from_the_last_message_of_its_leader(
      EngineKind engine) {
    Trio trio = new Trio(List.of(engine), 1).pass(TIMEOUT.multipliedBy(20));
    NodeId leader = trio.leader(1).orElseThrow();
    NodeId lost = Trio.NODES.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    assertThat(behind(trio, lost)).as("of a quiescent group").isZero();
    trio.cut(lost);
    trio.pass(TIMEOUT.multipliedBy(10));
    assertThat(status(trio, lost).lagEntries()).isZero();
    assertThat(behind(trio, lost))
        .isBetween(TIMEOUT.multipliedBy(10), TIMEOUT.multipliedBy(10).plus(TICK.multipliedBy(2)));
    assertThat(status(trio, lost).leadersLost()).isOne();
    assertThat(status(trio, leader).leadersLost()).isZero();
  }

  private static ReplicaStatus status(Trio trio, NodeId node) {
    return trio.groups(node).getFirst().status();
  }

  private static Duration behind(Trio trio, NodeId node) {
    return status(trio, node).behind(trio.now());
  }

  private static boolean lags(Trio trio, NodeId node) {
    return status(trio, node).lags(trio.now(), TIMEOUT);
  }

  /// Each entry comes with the word that the next one is committed, too.
  @Test
  void a_replica_that_is_one_entry_behind_does_not_lag_while_it_progresses() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 1);
    for (long index = 1; index <= 30; index++) {
      EntryId previous = index == 1 ? EntryId.NONE : TestNode.id(1, index - 1);
      follower
          .pass(TICK)
          .receive(
              TWO,
              new AppendEntries(
                  1, previous, List.of(TestNode.entry(1, index, note(index))), index + 1));
      ReplicaStatus status = follower.group().status();
      assertThat(status.appliedIndex()).isEqualTo(index);
      assertThat(status.lagEntries()).isOne();
      assertThat(status.lags(follower.now().toNanos(), TICK)).isFalse();
    }
    follower.pass(TICK.plusNanos(1));
    assertThat(follower.group().status().lags(follower.now().toNanos(), TICK)).isTrue();
  }

  @Test
  void a_slow_quorum_is_reported_until_the_group_is_quiescent() {
    TestNode leader = TestNode.of(3).asLeader();
    beat(leader, TICK);
    assertThat(leader.group().status().isMarginLost()).isFalse();
    beat(leader, TICK.plusNanos(1));
    assertThat(leader.group().status().isMarginLost()).isTrue();
    for (int i = 0; i < 25; i++) {
      beat(leader, Duration.ZERO);
    }
    assertThat(leader.group().status().broadcastTime()).isEqualTo(TICK.plusNanos(1));
    assertThat(leader.group().status().isMarginLost()).isFalse();
  }

  /// The next heartbeat leaves, if there is one, and one of two followers answers it.
  private static void beat(TestNode leader, Duration answeredAfter) {
    leader.pass(NodeOptions.DEFAULT.engineOptions().heartbeatInterval());
    List<Heartbeat> sent = leader.raftSentTo(TWO, Heartbeat.class);
    leader.pass(answeredAfter);
    sent.forEach(each -> leader.receive(TWO, new HeartbeatReply(each.term(), each.round())));
  }

  private static Content.Command note(long number) {
    return new Content.Command(new RequestId(99, number), Bytes.utf8("foo"));
  }
}
