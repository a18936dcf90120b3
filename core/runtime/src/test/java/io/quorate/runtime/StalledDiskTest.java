package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.RaftMessage.RequestPreVote;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.node.Writes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A disk that does not end a sync: a leader that has it alone leaves the lead to another.
class StalledDiskTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();

  static List<EngineKind> engines() {
    return List.of(new EngineKind.Raft(), new EngineKind.MultiPaxos());
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_transfers_if_only_its_own_disk_stalls(EngineKind engine) {
    Trio trio = led(engine);
    NodeId leader = trio.leader(1).orElseThrow();
    trio.stall(leader);
    CompletableFuture<Outcome<Integer>> write = submit(trio, leader);
    trio.pass(TIMEOUT.multipliedBy(4));
    assertThat(write.join()).as("the others decided it").isInstanceOf(Outcome.Done.class);
    assertThat(trio.leader(1)).isPresent().get().isNotEqualTo(leader);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_stays_if_all_disks_stall(EngineKind engine) {
    Trio trio = led(engine);
    NodeId leader = trio.leader(1).orElseThrow();
    Trio.NODES.forEach(trio::stall);
    CompletableFuture<Outcome<Integer>> write = submit(trio, leader);
    trio.pass(TIMEOUT.multipliedBy(4));
    assertThat(write).isNotDone();
    assertThat(trio.leader(1)).hasValue(leader);
  }

  /// Clients retry while the disk stalls. The log of the leader must not grow with every attempt.
  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_limits_undecided_commands(EngineKind engine) {
    NodeOptions options = NodeOptions.DEFAULT.withRequestsMax(100, 10 << 20);
    Trio trio = new Trio(List.of(engine), 2, _ -> options).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = trio.leader(1).orElseThrow();
    var _ = trio.groups(trio.leader(2).orElseThrow()).getLast().transferLeadership(leader);
    trio.pass(TIMEOUT);
    assertThat(trio.leader(2)).hasValue(leader);
    Trio.NODES.stream().filter(node -> !node.equals(leader)).forEach(trio::stall);
    Bytes command = Bytes.wrap(new byte[1 << 20]);
    List<CompletableFuture<Outcome<Integer>>> writes = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      for (NodeId each : Trio.NODES) {
        for (int j = 0; j < 5; j++) {
          writes.add(trio.groups(each).get(j % 2).submit(command));
        }
      }
      trio.pass(options.requestTimeout().plus(TIMEOUT));
    }
    assertThat(trio.groups(leader))
        .extracting(group -> group.status().engine().lastIndex())
        .as("entries of both groups, where 150 were asked for")
        .satisfies(last -> assertThat(last.getFirst() + last.getLast()).isLessThan(40));
    assertThat(writes.getLast()).isCompletedWithValue(new Outcome.Refused<>(Reason.NO_LEADER));
    Trio.NODES.forEach(trio::resume);
    trio.pass(TIMEOUT.multipliedBy(3));
    CompletableFuture<Outcome<Integer>> write = trio.groups(leader).getFirst().submit(command);
    trio.pass(TIMEOUT);
    assertThat(write.join()).isInstanceOf(Outcome.Done.class);
  }

  /// The others decide without it, and each group's leader sends it a window of entries.
  @ParameterizedTest
  @MethodSource("engines")
  void a_follower_limits_unwritten_entries_of_all_groups(EngineKind engine) {
    NodeOptions options = NodeOptions.DEFAULT.withRequestsMax(100, 10 << 20);
    int groups = 4;
    Trio trio = new Trio(List.of(engine), groups, _ -> options).pass(TIMEOUT.multipliedBy(3));
    NodeId stalled = new NodeId(3);
    for (int group = 1; group <= groups; group++) {
      var _ =
          trio.groups(trio.leader(group).orElseThrow())
              .get(group - 1)
              .transferLeadership(new NodeId(1));
    }
    trio.pass(TIMEOUT);
    trio.stall(stalled);
    Bytes command = Bytes.wrap(new byte[1 << 20]);
    for (int i = 0; i < 10 * groups; i++) {
      CompletableFuture<Outcome<Integer>> write =
          trio.groups(new NodeId(1)).get(i % groups).submit(command);
      trio.pass(Duration.ofMillis(1));
      assertThat(write.join()).isInstanceOf(Outcome.Done.class);
    }
    assertThat(entries(trio, stalled)).as("of 40").isLessThan(20 + 2 * groups);
    trio.resume(stalled);
    trio.pass(TIMEOUT.multipliedBy(3));
    assertThat(entries(trio, stalled)).isEqualTo(entries(trio, new NodeId(1)));
  }

  /// It has no room for commands any more, and the group has nothing that the others could decide.
  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_with_too_many_unwritten_entries_transfers_idle_groups_too(EngineKind engine) {
    NodeOptions options = NodeOptions.DEFAULT.withRequestsMax(100, 10 << 20);
    Trio trio = new Trio(List.of(engine), 2, _ -> options).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = leadsBoth(trio);
    trio.stall(leader);
    for (int i = 0; i < 12; i++) {
      var _ = trio.groups(leader).getFirst().submit(Bytes.wrap(new byte[1 << 20]));
      trio.pass(Duration.ofMillis(1));
    }
    var write = trio.groups(leader).getLast().submit(Bytes.utf8("foo"));
    trio.pass(TIMEOUT.multipliedBy(4));
    assertThat(write).isCompletedWithValueMatching(Outcome.Done.class::isInstance);
    assertThat(trio.leader(2)).isPresent().get().isNotEqualTo(leader);
  }

  /// The others would count on it for as long as there is any sign of it.
  @ParameterizedTest
  @MethodSource("engines")
  void a_node_that_does_not_read_messages_counts_as_failed(EngineKind engine) {
    Trio trio = new Trio(List.of(engine), 2).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = leadsBoth(trio);
    trio.stall(leader);
    var _ = submit(trio, leader);
    trio.pass(Duration.ofMillis(1)).crowd(leader);
    trio.pass(TIMEOUT.multipliedBy(5));
    NodeId other =
        Trio.NODES.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    var write = trio.groups(other).getLast().submit(Bytes.utf8("foo"));
    trio.pass(TIMEOUT);
    assertThat(write).isCompletedWithValueMatching(Outcome.Done.class::isInstance);
  }

  /// Returns the leader of both idle groups.
  private static NodeId leadsBoth(Trio trio) {
    NodeId leader = trio.leader(1).orElseThrow();
    var _ = trio.groups(trio.leader(2).orElseThrow()).getLast().transferLeadership(leader);
    trio.pass(TIMEOUT.multipliedBy(4));
    assertThat(trio.leader(2)).hasValue(leader);
    return leader;
  }

  /// It cannot request votes before its term is durable. A new request must not be queued after
  /// each timeout.
  @Test
  void unwritten_entries_do_not_grow_with_time() {
    TestNode node = TestNode.of(3).slow().asFollowerOf(TestNode.TWO, 4);
    assertThat(preVotesAfterTimeouts(node)).isPositive();
    node.asFollowerOf(TestNode.TWO, 5);
    for (int i = 0; i < Writes.WAITING_MAX; i++) {
      node.node().coordinatorLog.adopt(new TreeMap<>(), true, () -> {});
    }
    assertThat(preVotesAfterTimeouts(node)).isZero();
  }

  private static int preVotesAfterTimeouts(TestNode node) {
    for (int i = 0; i < 10; i++) {
      node.pass(TIMEOUT.multipliedBy(2));
    }
    return node.sync().raftSentTo(TestNode.TWO, RequestPreVote.class).size();
  }

  /// Otherwise the stalled voter would be needed for every commit, and the group would block
  /// although a majority works.
  @ParameterizedTest
  @MethodSource("engines")
  void a_voter_is_not_removed_while_another_one_stalls(EngineKind engine) {
    Trio trio = led(engine);
    NodeId leader = trio.leader(1).orElseThrow();
    List<NodeId> others = Trio.NODES.stream().filter(node -> !node.equals(leader)).toList();
    trio.stall(others.getFirst());
    var _ = submit(trio, leader);
    trio.pass(TIMEOUT.multipliedBy(3));
    assertThat(change(trio, leader, List.of(leader, others.getFirst())))
        .isCompletedWithValueMatching(outcome ->
            outcome instanceof Outcome.Done(var objection, _)
                && objection.equals(Optional.of(ChangeRefused.Reason.QUORUM_AT_RISK)));
    var _ = change(trio, leader, List.of(leader, others.getLast()));
    CompletableFuture<Outcome<Integer>> write = submit(trio, leader);
    trio.pass(TIMEOUT);
    assertThat(write.join()).isInstanceOf(Outcome.Done.class);
  }

  private static CompletableFuture<Outcome<Optional<ChangeRefused.Reason>>> change(
      Trio trio, NodeId leader, List<NodeId> voters) {
    Group<?, ?> group = trio.groups(leader).getFirst();
    var outcome =
        group.changeMembers(Configuration.of(voters), group.status().engine().commitIndex(), true);
    trio.pass(Duration.ofMillis(10));
    return outcome;
  }

  private static long entries(Trio trio, NodeId node) {
    return trio.groups(node).stream().mapToLong(group -> group.status().engine().lastIndex()).sum();
  }

  private static Trio led(EngineKind engine) {
    return new Trio(List.of(engine), 1).pass(TIMEOUT.multipliedBy(3));
  }

  private static CompletableFuture<Outcome<Integer>> submit(Trio trio, NodeId at) {
    return trio.groups(at).getFirst().submit(Bytes.utf8("foo"));
  }
}
