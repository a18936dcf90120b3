package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.ReplicaStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The lag that a stuck or isolated replica reports.
class ReplicaLagTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final Duration TICK = TIMEOUT.dividedBy(10);

  static List<EngineKind> engines() {
    return List.of(new EngineKind.Raft(), new EngineKind.MultiPaxos());
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_stuck_replica_lags_until_it_has_caught_up(EngineKind engine) {
    NoteGroups nodes = new NoteGroups(List.of(engine), 1).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = nodes.leader(1).orElseThrow();
    NodeId full = NoteGroups.others(leader).findFirst().orElseThrow();
    assertThat(lags(nodes, full)).isFalse();
    nodes.exhaustReserve(full);
    CompletableFuture<Outcome<Integer>> write =
        nodes.groups(leader).getFirst().submit(Bytes.utf8("foo"));
    nodes.pass(TIMEOUT.multipliedBy(2));
    assertThat(write).isCompleted();
    assertThat(status(nodes, full).lagEntries())
        .isEqualTo(status(nodes, leader).appliedIndex() - status(nodes, full).appliedIndex())
        .isPositive();
    assertThat(lags(nodes, full)).isTrue();
    assertThat(lags(nodes, leader)).isFalse();
    assertThat(behind(nodes, full))
        .isBetween(TIMEOUT.multipliedBy(2).minus(TICK), TIMEOUT.multipliedBy(3));
    assertThat(behind(nodes, leader)).isZero();
    nodes.machine(full).disk().free();
    nodes.pass(TIMEOUT.multipliedBy(2));
    assertThat(status(nodes, full).lagEntries()).isZero();
    assertThat(lags(nodes, full)).isFalse();
    assertThat(behind(nodes, full)).isZero();
  }

  /// It has applied all entries that it knows of, but there may be more.
  @ParameterizedTest
  @MethodSource("engines")
  void the_state_of_an_isolated_replica_ages_from_the_last_message_of_its_leader(
      EngineKind engine) {
    NoteGroups nodes = new NoteGroups(List.of(engine), 1).pass(TIMEOUT.multipliedBy(20));
    NodeId leader = nodes.leader(1).orElseThrow();
    NodeId lost = NoteGroups.others(leader).findFirst().orElseThrow();
    assertThat(behind(nodes, lost)).as("of a quiescent group").isZero();
    nodes.isolate(lost);
    nodes.pass(TIMEOUT.multipliedBy(10));
    assertThat(status(nodes, lost).lagEntries()).isZero();
    assertThat(behind(nodes, lost))
        .isBetween(TIMEOUT.multipliedBy(10), TIMEOUT.multipliedBy(10).plus(TICK.multipliedBy(2)));
    assertThat(status(nodes, lost).leadersLost()).isOne();
    assertThat(status(nodes, leader).leadersLost()).isZero();
  }

  private static ReplicaStatus status(NoteGroups nodes, NodeId node) {
    return nodes.groups(node).getFirst().status();
  }

  private static Duration behind(NoteGroups nodes, NodeId node) {
    return status(nodes, node).behind(nodes.process(node).now());
  }

  private static boolean lags(NoteGroups nodes, NodeId node) {
    return status(nodes, node).lags(nodes.process(node).now(), TIMEOUT);
  }
}
