package io.quorate.simulator.world;

import static io.quorate.simulator.world.NoteGroups.SCALED_DOWN;
import static io.quorate.simulator.world.NoteGroups.UNIT_BYTES;
import static io.quorate.simulator.world.NoteGroups.UNTIL_HEALED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.Group;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.log.Writes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A disk that does not end a sync: a leader that has it alone leaves the lead to another.
class StalledDiskClusterTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();

  static List<EngineKind> engines() {
    return List.of(new EngineKind.Raft(), new EngineKind.MultiPaxos());
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_transfers_if_only_its_own_disk_stalls(EngineKind engine) {
    NoteGroups nodes = led(engine);
    NodeId leader = nodes.leader(1).orElseThrow();
    nodes.pace(leader).stallDisk(UNTIL_HEALED);
    CompletableFuture<Outcome<Integer>> write = submit(nodes, leader);
    nodes.pass(TIMEOUT.multipliedBy(4));
    assertThat(write.join()).as("the others decided it").isInstanceOf(Outcome.Done.class);
    assertThat(nodes.leader(1)).isPresent().get().isNotEqualTo(leader);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_stays_if_all_disks_stall(EngineKind engine) {
    NoteGroups nodes = led(engine);
    NodeId leader = nodes.leader(1).orElseThrow();
    NoteGroups.NODES.forEach(id -> nodes.pace(id).stallDisk(UNTIL_HEALED));
    CompletableFuture<Outcome<Integer>> write = submit(nodes, leader);
    nodes.pass(TIMEOUT.multipliedBy(4));
    assertThat(write).isNotDone();
    assertThat(nodes.leader(1)).hasValue(leader);
  }

  /// Clients retry while the disk stalls. The log of the leader must not grow with every attempt.
  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_limits_undecided_commands(EngineKind engine) {
    NoteGroups nodes =
        NoteGroups.withLargeSegments(engine, 2, SCALED_DOWN).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = nodes.leader(1).orElseThrow();
    var _ = nodes.groups(nodes.leader(2).orElseThrow()).getLast().transferLeadership(leader);
    nodes.pass(TIMEOUT);
    assertThat(nodes.leader(2)).hasValue(leader);
    NoteGroups.others(leader).forEach(id -> nodes.pace(id).stallDisk(UNTIL_HEALED));
    Bytes command = Bytes.wrap(new byte[UNIT_BYTES]);
    List<CompletableFuture<Outcome<Integer>>> writes = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      for (NodeId each : NoteGroups.NODES) {
        for (int j = 0; j < 5; j++) {
          writes.add(nodes.groups(each).get(j % 2).submit(command));
        }
      }
      nodes.pass(SCALED_DOWN.requestTimeout().plus(TIMEOUT));
    }
    assertThat(nodes.groups(leader))
        .extracting(group -> group.status().engine().lastIndex())
        .as("entries of both groups, where 150 were asked for")
        .satisfies(last -> assertThat(last.getFirst() + last.getLast()).isLessThan(40));
    assertThat(writes.getLast()).isCompletedWithValue(new Outcome.Refused<>(Reason.NO_LEADER));
    NoteGroups.NODES.forEach(id -> nodes.pace(id).heal());
    nodes.pass(TIMEOUT.multipliedBy(3));
    CompletableFuture<Outcome<Integer>> write = nodes.groups(leader).getFirst().submit(command);
    nodes.pass(TIMEOUT);
    assertThat(write.join()).isInstanceOf(Outcome.Done.class);
  }

  /// The others decide without it, and each group's leader sends it a window of entries.
  @ParameterizedTest
  @MethodSource("engines")
  void a_follower_limits_unwritten_entries_of_all_groups(EngineKind engine) {
    int groups = 4;
    NoteGroups nodes =
        NoteGroups.withLargeSegments(engine, groups, SCALED_DOWN).pass(TIMEOUT.multipliedBy(3));
    NodeId stalled = new NodeId(3);
    for (int group = 1; group <= groups; group++) {
      var _ =
          nodes
              .groups(nodes.leader(group).orElseThrow())
              .get(group - 1)
              .transferLeadership(new NodeId(1));
    }
    nodes.pass(TIMEOUT);
    nodes.pace(stalled).stallDisk(UNTIL_HEALED);
    Bytes command = Bytes.wrap(new byte[UNIT_BYTES]);
    for (int i = 0; i < 10 * groups; i++) {
      CompletableFuture<Outcome<Integer>> write =
          nodes.groups(new NodeId(1)).get(i % groups).submit(command);
      nodes.pass(Duration.ofMillis(1));
      assertThat(write.join()).isInstanceOf(Outcome.Done.class);
    }
    assertThat(entries(nodes, stalled)).as("of 40").isLessThan(20 + 2 * groups);
    nodes.pace(stalled).heal();
    nodes.pass(TIMEOUT.multipliedBy(3));
    assertThat(entries(nodes, stalled)).isEqualTo(entries(nodes, new NodeId(1)));
  }

  /// It has no room for commands any more, and the group has nothing that the others could decide.
  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_with_too_many_unwritten_entries_transfers_idle_groups_too(EngineKind engine) {
    NoteGroups nodes =
        NoteGroups.withLargeSegments(engine, 2, SCALED_DOWN).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = leadsBoth(nodes);
    nodes.pace(leader).stallDisk(UNTIL_HEALED);
    for (int i = 0; i < 12; i++) {
      var _ = nodes.groups(leader).getFirst().submit(Bytes.wrap(new byte[UNIT_BYTES]));
      nodes.pass(Duration.ofMillis(1));
    }
    var write = nodes.groups(leader).getLast().submit(Bytes.utf8("foo"));
    nodes.pass(TIMEOUT.multipliedBy(4));
    assertThat(write).isCompletedWithValueMatching(Outcome.Done.class::isInstance);
    assertThat(nodes.leader(2)).isPresent().get().isNotEqualTo(leader);
  }

  /// The others would count on it for as long as there is any sign of it.
  @ParameterizedTest
  @MethodSource("engines")
  void a_node_that_does_not_read_messages_counts_as_failed(EngineKind engine) {
    NoteGroups nodes = new NoteGroups(List.of(engine), 2).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = leadsBoth(nodes);
    nodes.pace(leader).stallDisk(UNTIL_HEALED);
    var _ = submit(nodes, leader);
    nodes.pass(Duration.ofMillis(1)).padLog(leader, Writes.WAITING_MAX);
    nodes.pass(TIMEOUT.multipliedBy(5));
    NodeId other = NoteGroups.others(leader).findFirst().orElseThrow();
    var write = nodes.groups(other).getLast().submit(Bytes.utf8("foo"));
    nodes.pass(TIMEOUT);
    assertThat(write).isCompletedWithValueMatching(Outcome.Done.class::isInstance);
  }

  /// Returns the leader of both idle groups.
  private static NodeId leadsBoth(NoteGroups nodes) {
    NodeId leader = nodes.leader(1).orElseThrow();
    var _ = nodes.groups(nodes.leader(2).orElseThrow()).getLast().transferLeadership(leader);
    nodes.pass(TIMEOUT.multipliedBy(4));
    assertThat(nodes.leader(2)).hasValue(leader);
    return leader;
  }

  /// Otherwise the stalled voter would be needed for every commit, and the group would block
  /// although a majority works.
  @ParameterizedTest
  @MethodSource("engines")
  void a_voter_is_not_removed_while_another_one_stalls(EngineKind engine) {
    NoteGroups nodes = led(engine);
    NodeId leader = nodes.leader(1).orElseThrow();
    List<NodeId> others = NoteGroups.others(leader).toList();
    nodes.pace(others.getFirst()).stallDisk(UNTIL_HEALED);
    var _ = submit(nodes, leader);
    nodes.pass(TIMEOUT.multipliedBy(3));
    assertThat(change(nodes, leader, List.of(leader, others.getFirst())))
        .isCompletedWithValueMatching(outcome ->
            outcome instanceof Outcome.Done(var objection, _)
                && objection.equals(Optional.of(ChangeRefused.Reason.QUORUM_AT_RISK)));
    var _ = change(nodes, leader, List.of(leader, others.getLast()));
    CompletableFuture<Outcome<Integer>> write = submit(nodes, leader);
    nodes.pass(TIMEOUT);
    assertThat(write.join()).isInstanceOf(Outcome.Done.class);
  }

  private static CompletableFuture<Outcome<Optional<ChangeRefused.Reason>>> change(
      NoteGroups nodes, NodeId leader, List<NodeId> voters) {
    Group<?, ?> group = nodes.groups(leader).getFirst();
    var outcome =
        group.changeMembers(Configuration.of(voters), group.status().engine().commitIndex(), true);
    nodes.pass(Duration.ofMillis(10));
    return outcome;
  }

  private static long entries(NoteGroups nodes, NodeId node) {
    return nodes.groups(node).stream()
        .mapToLong(group -> group.status().engine().lastIndex())
        .sum();
  }

  private static NoteGroups led(EngineKind engine) {
    return new NoteGroups(List.of(engine), 1).pass(TIMEOUT.multipliedBy(3));
  }

  private static CompletableFuture<Outcome<Integer>> submit(NoteGroups nodes, NodeId at) {
    return nodes.groups(at).getFirst().submit(Bytes.utf8("foo"));
  }
}
