package io.quorate.simulator.world;

import static io.quorate.simulator.world.NoteGroups.UNTIL_HEALED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Divergence;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.replica.DivergedException;
import io.quorate.simulator.event.Link;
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
      NoteGroups nodes = idle(engines, groups);
      long before = messages(nodes);
      nodes.pass(SECOND.multipliedBy(10));
      messages.add(messages(nodes) - before);
    }
    assertThat(messages.get(0)).as("both of two pairs, ten times a second").isEqualTo(400);
    assertThat(messages.get(1)).as("all three pairs, as every node leads some").isEqualTo(600);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_run_does_not_visit_idle_groups(List<EngineKind> engines) {
    NoteGroups nodes = idle(engines, MANY);
    long before = visits(nodes, ONE);
    nodes.pass(SECOND.multipliedBy(10));
    assertThat(visits(nodes, ONE) - before).isZero();
    var _ = nodes.groups(ONE).getFirst().submit(Bytes.utf8("a"));
    nodes.pass(SECOND.dividedBy(10));
    assertThat(visits(nodes, ONE) - before).as("one is busy").isBetween(1L, 20L);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void writes_of_several_groups_share_a_sync(List<EngineKind> engines) {
    NoteGroups nodes = idle(engines, MANY);
    long before = nodes.machine(ONE).disk().syncs();
    List<CompletableFuture<Outcome<Integer>>> outcomes = new ArrayList<>();
    nodes.groups(ONE).forEach(group -> outcomes.add(group.submit(Bytes.utf8("a"))));
    nodes.pass(SECOND.dividedBy(20));
    assertThat(outcomes).allMatch(outcome -> outcome.join() instanceof Outcome.Done);
    assertThat(nodes.machine(ONE).disk().syncs() - before)
        .as("writes of %d groups", MANY)
        .isLessThan(10);
  }

  /// Which groups there are a server that joins learns only some time after the others have met it.
  @ParameterizedTest
  @MethodSource("engines")
  void a_member_that_hosts_a_quiescent_group_late_learns_its_leader(List<EngineKind> engines) {
    NoteGroups nodes = idle(engines, 1);
    NodeId late = NoteGroups.NODES.getLast();
    List<NodeId> voters = NoteGroups.NODES.subList(0, 2);
    Configuration members = Configuration.of(voters).withLearners(List.of(late));
    voters.forEach(voter -> nodes.host(voter, MANY, engines.getFirst(), members));
    nodes.pass(SECOND.multipliedBy(5));
    var group = nodes.host(late, MANY, engines.getFirst(), Configuration.UNKNOWN);
    nodes.pass(SECOND);
    assertThat(group.status().engine().leader()).isPresent();
  }

  /// The leader can still send to the learner, and does not know that the learner misses it.
  @ParameterizedTest
  @MethodSource("engines")
  void a_learner_finds_a_quiescent_leader_after_it_reconnects(List<EngineKind> engines) {
    for (boolean noticed : new boolean[] {true, false}) {
      for (int millis : new int[] {50, 400}) {
        NoteGroups nodes = idle(engines, 1);
        NodeId learner = NoteGroups.NODES.getLast();
        List<NodeId> voters = NoteGroups.NODES.subList(0, 2);
        Configuration members = Configuration.of(voters).withLearners(List.of(learner));
        voters.forEach(voter -> nodes.host(voter, MANY, engines.getFirst(), members));
        var group = nodes.host(learner, MANY, engines.getFirst(), members);
        nodes.pass(SECOND.multipliedBy(5));
        NodeId leader = group.status().engine().leader().orElseThrow();
        nodes.world.network().connection(new Link(learner, leader)).close();
        nodes.process(learner).disconnected(leader);
        if (noticed) {
          nodes.process(leader).disconnected(learner);
        }
        nodes.pass(Duration.ofMillis(millis));
        nodes.world.network().connect(nodes.machine(learner));
        nodes.pass(SECOND.multipliedBy(5));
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
    NoteGroups nodes = idle(engines, MANY);
    assertThat(ledBy(nodes, ONE)).isNotEmpty();
    nodes.machine(ONE).kill();
    nodes.pass(SECOND);
    assertAllAreLed(nodes, new NodeId(2));
  }

  /// A machine without power closes no connections. Its peers notice after an election timeout.
  @ParameterizedTest
  @MethodSource("engines")
  void quiescent_groups_replace_a_silent_leader_within_two_election_timeouts(
      List<EngineKind> engines) {
    NoteGroups nodes = idle(engines, MANY);
    nodes.machine(ONE).losePower();
    nodes.pass(SECOND.multipliedBy(2));
    assertAllAreLed(nodes, new NodeId(2));
  }

  /// The group is quiescent, since everything is committed, and the nodes know already that the
  /// leader's is silent when the command ends.
  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_that_fails_within_a_long_command_is_replaced(List<EngineKind> engines) {
    NoteGroups nodes = idle(engines, 3);
    NodeId leader = nodes.leader(1).orElseThrow();
    NoteGroups.NODES.forEach(id -> nodes.pace(id).stallBackground(UNTIL_HEALED));
    var _ = nodes.groups(leader).getFirst().submit(Bytes.utf8(Notes.LONG));
    nodes.pass(SECOND.multipliedBy(5));
    nodes.machine(leader).losePower();
    nodes.pass(SECOND.multipliedBy(5));
    NoteGroups.others(leader).forEach(id -> nodes.pace(id).heal());
    nodes.pass(SECOND.multipliedBy(5));
    assertThat(nodes.leader(1)).isPresent();
  }

  /// The other members would take its node for a failed one, and wake the group again and again.
  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_stays_in_touch_while_only_it_executes_a_long_command(List<EngineKind> engines) {
    NoteGroups nodes = idle(engines, 1);
    NodeId leader = nodes.leader(1).orElseThrow();
    nodes.pace(leader).stallBackground(UNTIL_HEALED);
    var _ = nodes.groups(leader).getFirst().submit(Bytes.utf8(Notes.LONG));
    nodes.pass(SECOND.multipliedBy(5));
    long before = messages(nodes);
    nodes.pass(SECOND.multipliedBy(10));
    assertThat(messages(nodes) - before).as("as in silence").isEqualTo(400);
  }

  /// So its clients learn that they have to look elsewhere.
  @ParameterizedTest
  @MethodSource("engines")
  void an_isolated_node_leads_no_group_after_two_election_timeouts(List<EngineKind> engines) {
    NoteGroups nodes = idle(engines, MANY);
    assertThat(ledBy(nodes, ONE)).isNotEmpty();
    nodes.isolate(ONE);
    nodes.pass(SECOND.multipliedBy(2));
    assertThat(ledBy(nodes, ONE)).isEmpty();
    nodes.endIsolation(ONE);
    nodes.pass(SECOND.multipliedBy(5));
    assertAllAreLed(nodes, ONE);
    long before = visits(nodes, ONE);
    nodes.pass(SECOND);
    assertThat(visits(nodes, ONE)).as("all are idle again").isEqualTo(before);
  }

  /// The other nodes are idle while it is down. Afterwards it catches up.
  @ParameterizedTest
  @MethodSource("engines")
  void a_node_catches_up_after_it_was_down(List<EngineKind> engines) {
    NoteGroups nodes = idle(engines, MANY);
    NodeId other = new NodeId(2);
    nodes.isolate(ONE);
    nodes.pass(SECOND.multipliedBy(3));
    nodes
        .groups(other)
        .forEach(group -> {
          var _ = group.submit(Bytes.utf8("a"));
        });
    nodes.pass(SECOND.multipliedBy(5));
    long before = visits(nodes, other);
    nodes.pass(SECOND);
    assertThat(visits(nodes, other)).isEqualTo(before);
    nodes.endIsolation(ONE);
    nodes.pass(SECOND.multipliedBy(5));
    for (int i = 0; i < MANY; i++) {
      assertThat(nodes.groups(ONE).get(i).status().appliedIndex())
          .isEqualTo(nodes.groups(other).get(i).status().appliedIndex());
    }
  }

  /// Few commands come, and none after them.
  @ParameterizedTest
  @MethodSource("engines")
  void a_diverged_replica_is_detected_when_its_group_becomes_quiescent(List<EngineKind> engines) {
    NoteGroups nodes = idle(engines, 1);
    nodes.states(new NodeId(3)).getFirst().diverges = true;
    var _ = nodes.groups(ONE).getFirst().submit(Bytes.utf8("a"));
    assertThatThrownBy(() -> nodes.pass(SECOND.multipliedBy(5)))
        .isInstanceOf(DivergedException.class)
        .hasMessageContaining("the state of [3]");
  }

  /// As after a repair.
  @ParameterizedTest
  @MethodSource("engines")
  void a_repaired_replica_is_no_longer_reported_in_quiescent_groups(List<EngineKind> engines) {
    NoteGroups nodes = idle(engines, 2);
    long before = messagesOfTenSeconds(nodes);
    NodeId named = new NodeId(3);
    nodes.isolate(named);
    for (int group = 1; group <= 2; group++) {
      long index = nodes.groups(ONE).get(group - 1).status().appliedIndex();
      nodes.deliverFrom(named, new PeerMessage.StateChecksum(group, index, Map.of(named, -1L)));
    }
    nodes.pass(SECOND.dividedBy(50));
    assertThat(divergences(nodes)).hasSize(4).allMatch(seen -> seen.nodes().equals(Set.of(named)));

    nodes.endIsolation(named);
    nodes.pass(SECOND.multipliedBy(11));

    assertThat(divergences(nodes)).isEmpty();
    assertThat(messagesOfTenSeconds(nodes)).as("in silence").isEqualTo(before);
  }

  private static List<Divergence> divergences(NoteGroups nodes) {
    return NoteGroups.NODES.stream()
        .flatMap(id -> nodes.groups(id).stream())
        .flatMap(group -> group.status().divergence().stream())
        .toList();
  }

  private static long visits(NoteGroups nodes, NodeId node) {
    return nodes.states(node).stream().mapToLong(state -> state.visits).sum();
  }

  private static long messages(NoteGroups nodes) {
    return nodes.world.network().sentMessages();
  }

  private static long messagesOfTenSeconds(NoteGroups nodes) {
    long before = messages(nodes);
    nodes.pass(SECOND.multipliedBy(10));
    return messages(nodes) - before;
  }

  private static NoteGroups idle(List<EngineKind> engines, int groups) {
    NoteGroups nodes = new NoteGroups(engines, groups).pass(SECOND.multipliedBy(10));
    assertAllAreLed(nodes, ONE);
    return nodes;
  }

  private static List<Group<?, ?>> ledBy(NoteGroups nodes, NodeId id) {
    List<Group<?, ?>> led = new ArrayList<>(nodes.groups(id));
    led.removeIf(group -> !group.status().engine().leads());
    return led;
  }

  private static void assertAllAreLed(NoteGroups nodes, NodeId witness) {
    assertThat(nodes.groups(witness))
        .extracting(group -> group.status().engine())
        .extracting(Engine.Status::leader)
        .allMatch(Optional::isPresent);
  }

  /// Otherwise a node that tidies up would take a whole processor from the others on its machine.
  @Test
  void a_node_pauses_between_the_steps_of_maintenance() {
    NoteGroups nodes =
        new NoteGroups(List.of(new EngineKind.Raft()), 1).pass(Duration.ofSeconds(3));
    Notes state = nodes.states(ONE).getFirst();
    state.maintenanceSteps = 20;
    var _ = nodes.groups(ONE).getFirst().submit(Bytes.EMPTY);
    nodes.pass(Duration.ofMillis(10));
    assertThat(state.maintenanceSteps).isBetween(5, 15);
    nodes.pass(Duration.ofMillis(20));
    assertThat(state.maintenanceSteps).isZero();
  }
}
