package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Leaders and writes of a cluster in which some disks are full.
class FullDiskClusterTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();

  static List<EngineKind> engines() {
    return List.of(new EngineKind.Raft(), new EngineKind.MultiPaxos());
  }

  @ParameterizedTest
  @MethodSource("engines")
  void writes_continue_if_only_the_disk_of_the_leader_is_full(EngineKind engine) {
    NoteGroups nodes = new NoteGroups(List.of(engine), 1).pass(TIMEOUT.multipliedBy(3));
    NodeId full = nodes.leader(1).orElseThrow();
    nodes.fillLog(full);
    CompletableFuture<Outcome<Integer>> write = submit(nodes, full);
    nodes.pass(TIMEOUT.multipliedBy(3));
    assertThat(nodes.leader(1)).isPresent().isNotEqualTo(Optional.of(full));
    assertThat(write.join()).isInstanceOf(Outcome.Done.class);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_follower_catches_up_after_its_disk_was_full(EngineKind engine) {
    NoteGroups nodes = new NoteGroups(List.of(engine), 1).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = nodes.leader(1).orElseThrow();
    NodeId full = NoteGroups.others(leader).findFirst().orElseThrow();
    nodes.exhaustReserve(full);
    CompletableFuture<Outcome<Integer>> write = submit(nodes, leader);
    nodes.pass(TIMEOUT.multipliedBy(5));
    assertThat(write.join()).isInstanceOf(Outcome.Done.class);
    assertThat(nodes.leader(1)).hasValue(leader);
    long applied = nodes.groups(leader).getFirst().status().appliedIndex();
    assertThat(nodes.groups(full).getFirst().status().appliedIndex()).isLessThan(applied);
    nodes.machine(full).disk().free();
    nodes.pass(TIMEOUT.multipliedBy(2));
    assertThat(nodes.groups(full).getFirst().status().appliedIndex()).isEqualTo(applied);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void with_all_disks_full_there_is_a_leader_that_refuses_writes(EngineKind engine) {
    NoteGroups nodes = new NoteGroups(List.of(engine), 1).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = nodes.leader(1).orElseThrow();
    NoteGroups.NODES.forEach(nodes::fillLog);
    nodes.pass(TIMEOUT.multipliedBy(10));
    assertThat(nodes.leader(1)).hasValue(leader);
    CompletableFuture<Outcome<Integer>> write = submit(nodes, leader);
    nodes.pass(Duration.ZERO);
    assertThat(write).isCompletedWithValue(new Outcome.Refused<>(Reason.LOG_FULL));
  }

  /// The others can still elect a leader and hold what is decided.
  @Test
  void a_single_voter_needs_only_space_of_its_own() {
    NoteGroups nodes = withQuorums(new Quorums(3, 1));
    NodeId leader = nodes.leader(1).orElseThrow();
    NoteGroups.others(leader).forEach(nodes::fillLog);
    nodes.pass(TIMEOUT.multipliedBy(2));
    CompletableFuture<Outcome<Integer>> write = submit(nodes, leader);
    nodes.pass(TIMEOUT);
    assertThat(write.join()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void writes_are_refused_if_a_needed_voter_has_a_full_disk() {
    NoteGroups nodes = withQuorums(new Quorums(1, 3));
    NodeId leader = nodes.leader(1).orElseThrow();
    nodes.fillLog(NoteGroups.others(leader).findFirst().orElseThrow());
    nodes.pass(TIMEOUT.multipliedBy(2));
    CompletableFuture<Outcome<Integer>> write = submit(nodes, leader);
    nodes.pass(Duration.ZERO);
    assertThat(write).isCompletedWithValue(new Outcome.Refused<>(Reason.LOG_FULL));
  }

  private static NoteGroups withQuorums(Quorums quorums) {
    return new NoteGroups(List.of(new EngineKind.MultiPaxos(quorums)), 1)
        .pass(TIMEOUT.multipliedBy(3));
  }

  @ParameterizedTest
  @MethodSource("engines")
  void the_preferred_node_finally_leads_all_groups(EngineKind engine) {
    NoteGroups nodes =
        new NoteGroups(
            List.of(engine), 5, id -> NodeOptions.DEFAULT.withLeaderPriority((int) id.value()));
    nodes.pass(TIMEOUT.multipliedBy(30));
    for (int group = 1; group <= 5; group++) {
      assertThat(nodes.leader(group)).hasValue(NoteGroups.NODES.getLast());
    }
  }

  private static CompletableFuture<Outcome<Integer>> submit(NoteGroups nodes, NodeId at) {
    return nodes.groups(at).getFirst().submit(Bytes.utf8("foo"));
  }
}
