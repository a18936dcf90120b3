package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.replica.DivergedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Nodes with many groups: what is idle costs nothing, and what is busy shares the disk. The
/// election timeout is a second and the heartbeat interval a tenth.
class ManyGroupsTest {
  private static final NodeId ONE = new NodeId(1);
  private static final int MANY = 100;
  private static final Duration SECOND = Duration.ofSeconds(1);

  /// Nodes whose groups are all ordered by one engine, or in turns by both.
  static List<List<EngineKind>> engines() {
    EngineKind raft = new EngineKind.Raft();
    EngineKind paxos = new EngineKind.MultiPaxos();
    return List.of(List.of(raft), List.of(paxos), List.of(raft, paxos));
  }

  @ParameterizedTest
  @MethodSource("engines")
  void traffic_of_idle_groups_depends_on_the_nodes_only(List<EngineKind> engines) {
    List<Long> messages = new ArrayList<>();
    for (int groups : new int[] {1, MANY}) {
      Trio trio = idle(engines, groups);
      long before = trio.messages();
      trio.pass(SECOND.multipliedBy(10));
      messages.add(trio.messages() - before);
    }
    assertThat(messages.get(0)).as("both of two pairs, ten times a second").isEqualTo(400);
    assertThat(messages.get(1)).as("all three pairs, as every node leads some").isEqualTo(600);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_run_does_not_visit_idle_groups(List<EngineKind> engines) {
    Trio trio = idle(engines, MANY);
    long before = trio.looks(ONE);
    trio.pass(SECOND.multipliedBy(10));
    assertThat(trio.looks(ONE) - before).isZero();
    var _ = trio.groups(ONE).getFirst().submit(Bytes.utf8("a"));
    trio.pass(SECOND.dividedBy(10));
    assertThat(trio.looks(ONE) - before).as("one is busy").isBetween(1L, 20L);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void writes_of_several_groups_share_a_sync(List<EngineKind> engines) {
    Trio trio = idle(engines, MANY);
    long before = trio.writes(ONE);
    List<CompletableFuture<Outcome<Integer>>> outcomes = new ArrayList<>();
    trio.groups(ONE).forEach(group -> outcomes.add(group.submit(Bytes.utf8("a"))));
    trio.pass(SECOND.dividedBy(20));
    assertThat(outcomes).allMatch(outcome -> outcome.join() instanceof Outcome.Done);
    assertThat(trio.writes(ONE) - before).as("writes of %d groups", MANY).isLessThan(10);
  }

  /// Which groups there are a server that joins learns only some time after the others have met it.
  @ParameterizedTest
  @MethodSource("engines")
  void a_member_that_hosts_a_quiescent_group_late_learns_its_leader(List<EngineKind> engines) {
    Trio trio = idle(engines, 1);
    NodeId late = Trio.NODES.getLast();
    List<NodeId> voters = Trio.NODES.subList(0, 2);
    Configuration members = Configuration.of(voters).withLearners(List.of(late));
    voters.forEach(voter -> trio.host(voter, MANY, engines.getFirst(), members));
    trio.pass(SECOND.multipliedBy(5));
    var group = trio.host(late, MANY, engines.getFirst(), Configuration.UNKNOWN);
    trio.pass(SECOND);
    assertThat(group.status().engine().leader()).isPresent();
  }

  /// The leader can still send to the learner, and does not know that the learner misses it.
  @ParameterizedTest
  @MethodSource("engines")
  void a_learner_finds_a_quiescent_leader_after_it_reconnects(List<EngineKind> engines) {
    for (boolean noticed : new boolean[] {true, false}) {
      for (int millis : new int[] {50, 400}) {
        Trio trio = idle(engines, 1);
        NodeId learner = Trio.NODES.getLast();
        List<NodeId> voters = Trio.NODES.subList(0, 2);
        Configuration members = Configuration.of(voters).withLearners(List.of(learner));
        voters.forEach(voter -> trio.host(voter, MANY, engines.getFirst(), members));
        var group = trio.host(learner, MANY, engines.getFirst(), members);
        trio.pass(SECOND.multipliedBy(5));
        NodeId leader = group.status().engine().leader().orElseThrow();
        trio.lose(learner, leader, noticed);
        trio.pass(Duration.ofMillis(millis));
        trio.dialAgain(learner, leader);
        trio.pass(SECOND.multipliedBy(5));
        assertThat(group.status().engine().leader())
            .as("dialed again after %d ms, noticed by the leader: %s", millis, noticed)
            .isPresent();
      }
    }
  }

  /// A process that dies loses its connections at once: its groups have other leaders within less
  /// than an election timeout.
  @ParameterizedTest
  @MethodSource("engines")
  void quiescent_groups_replace_a_crashed_leader_within_an_election_timeout(
      List<EngineKind> engines) {
    Trio trio = idle(engines, MANY);
    assertThat(ledBy(trio, ONE)).isNotEmpty();
    trio.vanish(ONE);
    trio.disconnect(ONE);
    trio.pass(SECOND);
    assertAllAreLed(trio, new NodeId(2));
  }

  /// A machine without power closes no connections. Its peers notice after an election timeout.
  @ParameterizedTest
  @MethodSource("engines")
  void quiescent_groups_replace_a_silent_leader_within_two_election_timeouts(
      List<EngineKind> engines) {
    Trio trio = idle(engines, MANY);
    trio.vanish(ONE);
    trio.pass(SECOND.multipliedBy(2));
    assertAllAreLed(trio, new NodeId(2));
  }

  /// The group is quiescent, since everything is committed, and the nodes know already that the
  /// leader's is silent when the command ends.
  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_that_fails_within_a_long_command_is_replaced(List<EngineKind> engines) {
    Trio trio = idle(engines, 3);
    NodeId leader = trio.leader(1).orElseThrow();
    Trio.NODES.forEach(trio::occupy);
    var _ = trio.groups(leader).getFirst().submit(Bytes.utf8(Notes.LONG));
    trio.pass(SECOND.multipliedBy(5));
    trio.vanish(leader);
    trio.pass(SECOND.multipliedBy(5));
    Trio.NODES.stream().filter(id -> !id.equals(leader)).forEach(trio::relieve);
    trio.pass(SECOND.multipliedBy(5));
    assertThat(trio.leader(1)).isPresent();
  }

  /// The other members would take its node for a failed one, and wake the group again and again.
  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_stays_in_touch_while_only_it_executes_a_long_command(List<EngineKind> engines) {
    Trio trio = idle(engines, 1);
    NodeId leader = trio.leader(1).orElseThrow();
    trio.occupy(leader);
    var _ = trio.groups(leader).getFirst().submit(Bytes.utf8(Notes.LONG));
    trio.pass(SECOND.multipliedBy(5));
    long before = trio.messages();
    trio.pass(SECOND.multipliedBy(10));
    assertThat(trio.messages() - before).as("as in silence").isEqualTo(400);
  }

  /// So its clients learn that they have to look elsewhere.
  @ParameterizedTest
  @MethodSource("engines")
  void an_isolated_node_leads_no_group_after_two_election_timeouts(List<EngineKind> engines) {
    Trio trio = idle(engines, MANY);
    assertThat(ledBy(trio, ONE)).isNotEmpty();
    trio.cut(ONE);
    trio.pass(SECOND.multipliedBy(2));
    assertThat(ledBy(trio, ONE)).isEmpty();
    trio.heal();
    trio.pass(SECOND.multipliedBy(5));
    assertAllAreLed(trio, ONE);
    long before = trio.looks(ONE);
    trio.pass(SECOND);
    assertThat(trio.looks(ONE)).as("all are idle again").isEqualTo(before);
  }

  /// The other nodes are idle while it is down. Afterwards it catches up.
  @ParameterizedTest
  @MethodSource("engines")
  void a_node_catches_up_after_it_was_down(List<EngineKind> engines) {
    Trio trio = idle(engines, MANY);
    NodeId other = new NodeId(2);
    trio.cut(ONE);
    trio.pass(SECOND.multipliedBy(3));
    trio.groups(other)
        .forEach(group -> {
          var _ = group.submit(Bytes.utf8("a"));
        });
    trio.pass(SECOND.multipliedBy(5));
    long before = trio.looks(other);
    trio.pass(SECOND);
    assertThat(trio.looks(other)).isEqualTo(before);
    trio.heal();
    trio.pass(SECOND.multipliedBy(5));
    for (int i = 0; i < MANY; i++) {
      assertThat(trio.groups(ONE).get(i).status().appliedIndex())
          .isEqualTo(trio.groups(other).get(i).status().appliedIndex());
    }
  }

  /// Few commands come, and none after them.
  @ParameterizedTest
  @MethodSource("engines")
  void a_diverged_replica_is_detected_when_its_group_becomes_quiescent(List<EngineKind> engines) {
    Trio trio = idle(engines, 1);
    trio.doesOtherwise(new NodeId(3));
    var _ = trio.groups(ONE).getFirst().submit(Bytes.utf8("a"));
    assertThatThrownBy(() -> trio.pass(SECOND.multipliedBy(5)))
        .isInstanceOf(DivergedException.class)
        .hasMessageContaining("the state of [3]");
  }

  /// As after a repair.
  @ParameterizedTest
  @MethodSource("engines")
  void a_repaired_replica_is_no_longer_reported_in_quiescent_groups(List<EngineKind> engines) {
    Trio trio = idle(engines, 2);
    long before = messagesOfTenSeconds(trio);
    NodeId named = new NodeId(3);
    trio.cut(named);
    for (int group = 1; group <= 2; group++) {
      long index = trio.groups(ONE).get(group - 1).status().appliedIndex();
      trio.hear(named, new PeerMessage.StateChecksum(group, index, Map.of(named, -1L)));
    }
    trio.pass(SECOND.dividedBy(50));
    assertThat(divergences(trio)).hasSize(4).allMatch(seen -> seen.nodes().equals(Set.of(named)));

    trio.heal();
    trio.pass(SECOND.multipliedBy(11));

    assertThat(divergences(trio)).isEmpty();
    assertThat(messagesOfTenSeconds(trio)).as("in silence").isEqualTo(before);
  }

  private static List<Divergence> divergences(Trio trio) {
    return Trio.NODES.stream()
        .flatMap(id -> trio.groups(id).stream())
        .flatMap(group -> group.status().divergence().stream())
        .toList();
  }

  private static long messagesOfTenSeconds(Trio trio) {
    long before = trio.messages();
    trio.pass(SECOND.multipliedBy(10));
    return trio.messages() - before;
  }

  private static Trio idle(List<EngineKind> engines, int groups) {
    Trio trio = new Trio(engines, groups).pass(SECOND.multipliedBy(10));
    assertAllAreLed(trio, ONE);
    return trio;
  }

  private static List<Group<?, ?>> ledBy(Trio trio, NodeId id) {
    List<Group<?, ?>> led = new ArrayList<>(trio.groups(id));
    led.removeIf(group -> !group.status().engine().leads());
    return led;
  }

  private static void assertAllAreLed(Trio trio, NodeId witness) {
    assertThat(trio.groups(witness))
        .extracting(group -> group.status().engine())
        .extracting(Engine.Status::leader)
        .allMatch(Optional::isPresent);
  }

  /// Otherwise a node that tidies up would take a whole processor from the others on its machine.
  @Test
  void a_node_pauses_between_the_steps_of_maintenance() {
    Trio trio = new Trio(List.of(new EngineKind.Raft()), 1).pass(Duration.ofSeconds(3));
    Trio.Counted state = trio.state(ONE);
    state.maintenanceSteps = 20;
    var _ = trio.groups(ONE).getFirst().submit(Bytes.EMPTY);
    trio.pass(Duration.ofMillis(10));
    assertThat(state.maintenanceSteps).isBetween(5, 15);
    trio.pass(Duration.ofMillis(20));
    assertThat(state.maintenanceSteps).isZero();
  }
}
