package io.quorate.protocol.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Event;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Timer;
import io.quorate.protocol.multipaxos.MultiPaxosProtocol;
import io.quorate.protocol.raft.RaftProtocol;
import io.quorate.protocol.scenario.Protocol;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// An idle group sends no messages and has no timers, but answers the next request at once.
/// Meanwhile its members are alive if their nodes are.
class QuiescenceTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final NodeId FOUR = new NodeId(4);
  private static final List<NodeId> ALL = List.of(ONE, TWO, THREE);
  private static final long SECOND = 1_000_000_000;

  static Stream<Arguments> engines() {
    return Stream.of(
        Arguments.of("raft", RaftProtocol.INSTANCE),
        Arguments.of("multi-paxos", MultiPaxosProtocol.INSTANCE));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_group_that_is_idle_for_a_heartbeat_interval_stops_all_timers(
      String name, Protocol engine) {
    Group group = led(engine);
    group.input(ONE, group.propose("a"));
    heartbeat(group, ONE);
    assertThat(group.running(ONE)).as("just now something was wanted").isNotEmpty();
    heartbeat(group, ONE);
    for (NodeId each : ALL) {
      assertThat(group.running(each)).isEmpty();
      assertThat(group.commands(each)).containsExactly("a");
      assertThat(group.status(each).leader()).contains(ONE);
    }
    assertThat(group.engine(ONE).livenessDependencies()).containsExactlyInAnyOrder(TWO, THREE);
    assertThat(group.engine(TWO).livenessDependencies()).containsExactly(ONE);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void without_the_option_no_group_becomes_quiescent(String name, Protocol engine) {
    Group group = new Group(engine, 3, 0);
    lead(group, ONE);
    for (int i = 0; i < 5; i++) {
      checkQuorum(group);
    }
    assertThat(group.running(ONE)).containsExactly(Timer.HEARTBEAT, Timer.CHECK_QUORUM);
    assertThat(group.running(TWO)).containsExactly(Timer.ELECTION);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_command_wakes_the_group(String name, Protocol engine) {
    Group group = quiescent(engine);
    group.input(ONE, group.propose("a"));
    for (NodeId each : ALL) {
      assertThat(group.running(each)).isNotEmpty();
      assertThat(group.engine(each).livenessDependencies()).isEmpty();
      assertThat(group.commands(each)).containsExactly("a");
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_read_on_any_node_wakes_the_group_and_is_confirmed(String name, Protocol engine) {
    for (NodeId reader : ALL) {
      Group group = quiescent(engine);
      group.pass(3600 * SECOND);
      group.input(reader, new Input.Read(7));
      assertThat(group.events(reader))
          .contains(new Event.ReadConfirmed(7, group.status(ONE).commitIndex()));
      for (NodeId each : ALL) {
        assertThat(group.running(each)).isNotEmpty();
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_few_commands_cost_no_heartbeat(String name, Protocol engine) {
    Group awake = new Group(engine, 3, 0);
    lead(awake, ONE);
    long ofCommand = messages(awake, () -> awake.input(ONE, awake.propose("a")));
    Group group = quiescent(engine);
    assertThat(messages(group, () -> group.input(ONE, group.propose("a")))).isEqualTo(ofCommand);
    group.input(ONE, group.propose("b"));
    assertThat(messages(group, () -> heartbeat(group, ONE))).as("Quiesce to each").isEqualTo(2);
    ALL.forEach(each -> assertThat(group.running(each)).isEmpty());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_single_read_at_a_follower_costs_one_round_of_heartbeats(String name, Protocol engine) {
    Group group = quiescent(engine);
    assertThat(messages(group, () -> group.input(TWO, new Input.Read(7))))
        .as("the question, two heartbeats, their replies and the answer")
        .isEqualTo(6);
    heartbeat(group, ONE);
    ALL.forEach(each -> assertThat(group.running(each)).isEmpty());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_lost_command_is_sent_again_after_a_heartbeat(String name, Protocol engine) {
    Group group = quiescent(engine);
    group.cutOff(ONE);
    group.input(ONE, group.propose("a"));
    group.joinAgain(ONE);
    heartbeats(group);
    ALL.forEach(each -> assertThat(group.commands(each)).containsExactly("a"));
  }

  /// Neither node notices so short a loss, so nothing would wake the group again.
  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_quiescent_member_gets_a_command_after_a_loss_of_less_than_an_election_timeout(
      String name, Protocol engine) {
    Group group = quiescent(engine);
    group.pass(2 * SECOND);
    group.cutOff(THREE);
    group.input(ONE, group.propose("a"));
    checkQuorum(group);
    heartbeat(group, ONE);
    heartbeat(group, ONE);
    group.joinAgain(THREE);
    heartbeats(group);
    assertThat(group.commands(THREE)).containsExactly("a");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_silent_member_neither_keeps_the_group_awake_nor_is_told_to_stop_its_timer(
      String name, Protocol engine) {
    Group group = quiescent(engine);
    group.pass(2 * SECOND);
    group.cutOff(THREE);
    group.input(ONE, new Input.Unresponsive(THREE));
    group.input(ONE, group.propose("a"));
    group.joinAgain(THREE);
    assertThat(messages(group, () -> heartbeat(group, ONE))).as("Quiesce to TWO").isEqualTo(1);
    assertThat(group.running(ONE)).isEmpty();
  }

  /// The member may need longer than a heartbeat interval to answer.
  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_leader_stays_awake_for_a_member_that_has_returned(String name, Protocol engine) {
    Group group = quiescent(engine);
    group.input(ONE, new Input.Unresponsive(THREE));
    group.pass(2 * SECOND);
    group.input(ONE, group.propose("a"));
    group.input(ONE, new Input.Connected(THREE));
    heartbeats(group);
    assertThat(group.running(ONE)).contains(Timer.HEARTBEAT);
    heartbeats(group);
    assertThat(group.running(ONE)).doesNotContain(Timer.HEARTBEAT);
  }

  private static long messages(Group group, Runnable action) {
    long before = group.messages();
    action.run();
    return group.messages() - before;
  }

  /// The engines have sent nothing for an hour, but their nodes have.
  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_quiescent_group_accepts_a_strict_change_of_members(String name, Protocol engine) {
    Group group = quiescent(engine);
    group.pass(3600 * SECOND);
    Input.ChangeMembers change =
        new Input.ChangeMembers(
            new RequestId(1, 99),
            Configuration.of(List.of(ONE, TWO)),
            group.status(ONE).commitIndex(),
            true);
    assertThat(group.engine(ONE).objectionTo(change)).isEmpty();
    group.input(ONE, change);
    for (int i = 0; i < 3; i++) {
      group.pass(SECOND / 10);
      ALL.stream()
          .filter(each -> group.status(each).leads())
          .toList()
          .forEach(each -> group.expire(each, Timer.HEARTBEAT));
    }
    assertThat(group.status(TWO).configuration()).isEqualTo(change.target());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_quiescent_leader_transfers_its_leadership(String name, Protocol engine) {
    Group group = quiescent(engine);
    group.input(ONE, new Input.TransferLeadership(1, THREE));
    assertThat(group.status(THREE).leads()).isTrue();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void followers_of_an_unresponsive_leader_elect_another(String name, Protocol engine) {
    Group group = quiescent(engine);
    group.crash(ONE);
    group.pass(SECOND);
    for (NodeId each : List.of(TWO, THREE)) {
      group.input(each, new Input.Unresponsive(ONE));
      assertThat(group.running(each)).containsExactly(Timer.ELECTION);
    }
    group.expire(TWO, Timer.ELECTION);
    assertThat(group.status(TWO).leads()).isTrue();
  }

  /// A process that dies loses its connections at once.
  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void followers_that_lose_the_connection_to_their_leader_elect_another(
      String name, Protocol engine) {
    Group group = quiescent(engine);
    group.crash(ONE);
    group.input(TWO, new Input.Disconnected(ONE));
    group.input(THREE, new Input.Disconnected(ONE));
    group.expire(TWO, Timer.ELECTION);
    assertThat(group.status(TWO).leads()).isTrue();
  }

  /// Otherwise a node with a bad connection could depose a live leader, because the other followers
  /// of a quiescent group have not heard the leader either.
  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void one_follower_without_contact_does_not_depose_the_leader(String name, Protocol engine) {
    Group group = quiescent(engine);
    long epoch = group.status(ONE).epoch();
    group.pass(3600 * SECOND);
    group.cutOff(ONE);
    group.input(TWO, new Input.Unresponsive(ONE));
    group.joinAgain(ONE);
    group.expire(TWO, Timer.ELECTION);
    assertThat(group.status(ONE).leads()).isTrue();
    assertThat(group.status(ONE).epoch()).isEqualTo(epoch);
    assertThat(group.running(ONE)).as("it shows that it lives").contains(Timer.HEARTBEAT);
    assertThat(group.status(TWO).leader()).contains(ONE);
  }

  /// The requesting node may have no connection to the leader. Then the leader learns of the
  /// request from the others.
  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_pre_vote_request_makes_a_quiescent_follower_ask_its_leader(String name, Protocol engine) {
    Group group = quiescent(engine);
    long epoch = group.status(ONE).epoch();
    group.cut(ONE, TWO);
    group.input(TWO, new Input.Unresponsive(ONE));
    group.expire(TWO, Timer.ELECTION);
    assertThat(group.running(ONE)).contains(Timer.HEARTBEAT);
    assertThat(group.running(THREE)).containsExactly(Timer.ELECTION);
    assertThat(group.status(THREE).leader()).contains(ONE);
    assertThat(group.status(THREE).epoch()).isEqualTo(epoch);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_quiescent_leader_steps_down_when_too_few_nodes_are_alive(String name, Protocol engine) {
    Group group = quiescent(engine);
    group.input(ONE, new Input.Unresponsive(TWO));
    assertThat(group.status(ONE).leads()).isTrue();
    group.input(ONE, new Input.Unresponsive(THREE));
    assertThat(group.status(ONE).leads()).isFalse();
    assertThat(group.running(ONE)).containsExactly(Timer.ELECTION);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_follower_that_lacks_entries_does_not_become_quiescent(String name, Protocol engine) {
    Group group = led(engine);
    group.cutOff(THREE);
    group.input(ONE, group.propose("a"));
    checkQuorum(group);
    assertThat(group.running(ONE)).as("not long enough not heard of").isNotEmpty();
    group.joinAgain(THREE);
    heartbeats(group);
    checkQuorum(group);
    assertThat(group.commands(THREE)).containsExactly("a");
    assertThat(group.running(THREE)).isEmpty();
  }

  /// The message to it was lost, so it does not know that the group is quiescent.
  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_follower_that_missed_the_quiesce_message_asks_for_its_leader(
      String name, Protocol engine) {
    Group group = led(engine);
    heartbeat(group, ONE);
    group.cutOff(THREE);
    heartbeat(group, ONE);
    assertThat(group.running(TWO)).isEmpty();
    assertThat(group.running(THREE)).containsExactly(Timer.ELECTION);
    group.joinAgain(THREE);
    group.expire(THREE, Timer.ELECTION);
    assertThat(group.status(ONE).leads()).isTrue();
    assertThat(group.status(THREE).leader()).contains(ONE);
    checkQuorum(group);
    checkQuorum(group);
    assertThat(group.running(THREE)).isEmpty();
  }

  /// Otherwise a node that is down for a day would keep all groups active for a day.
  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_group_quiesces_without_a_failed_member_and_updates_it_later(String name, Protocol engine) {
    Group group = led(engine);
    group.cutOff(THREE);
    group.input(ONE, group.propose("a"));
    for (int i = 0; i < 3; i++) {
      checkQuorum(group);
    }
    assertThat(group.running(ONE)).isEmpty();
    assertThat(group.running(TWO)).isEmpty();
    assertThat(group.engine(ONE).livenessDependencies()).contains(THREE);
    group.joinAgain(THREE);
    group.input(ONE, new Input.Connected(THREE));
    heartbeats(group);
    assertThat(group.commands(THREE)).containsExactly("a");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_connection_to_a_node_that_was_alive_does_not_wake_the_group(String name, Protocol engine) {
    Group group = quiescent(engine);
    group.input(ONE, new Input.Connected(THREE));
    group.input(TWO, new Input.Connected(THREE));
    group.input(TWO, new Input.Unresponsive(THREE));
    group.input(TWO, new Input.Disconnected(THREE));
    for (NodeId each : ALL) {
      assertThat(group.running(each)).isEmpty();
    }
  }

  /// Its first question is lost, and the leader that it knows is no longer the leader.
  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_learner_without_a_leader_asks_until_it_finds_one(String name, Protocol engine) {
    Group group = withLearner(engine);
    group.cutOff(FOUR);
    group.input(FOUR, new Input.Disconnected(ONE));
    group.expire(FOUR, Timer.ELECTION);
    assertThat(group.status(FOUR).leader()).isEmpty();
    group.input(ONE, new Input.TransferLeadership(1, TWO));
    for (int i = 0; i < 4; i++) {
      checkQuorum(group, TWO);
    }
    assertThat(group.running(TWO)).isEmpty();

    group.joinAgain(FOUR);
    group.expire(FOUR, Timer.ELECTION);
    assertThat(group.status(FOUR).leader()).contains(TWO);
  }

  /// Its timer has run out before it read that the leader will be quiescent.
  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_process_that_was_paused_during_quiescence_does_not_wake_its_group(
      String name, Protocol engine) {
    for (NodeId each : List.of(FOUR, THREE)) {
      Group group = withLearner(engine);
      group.input(ONE, group.propose("a"));
      assertThat(group.running(each)).containsExactly(Timer.ELECTION);
      group.pause(each);
      heartbeat(group, ONE);
      group.pass(SECOND);
      group.goOn(each, Timer.ELECTION);
      assertThat(group.engine(each).livenessDependencies()).containsExactly(ONE);
      assertThat(group.status(each).leader()).contains(ONE);
      assertThat(group.running(each)).isEmpty();
      assertThat(group.running(ONE)).isEmpty();
    }
  }

  private static Group withLearner(Protocol engine) {
    Group group = new Group(engine, 3, 1, List.of("quiesces=1"));
    lead(group, ONE);
    Configuration members = Configuration.of(ALL).withLearners(List.of(FOUR));
    long basis = group.status(ONE).commitIndex();
    group.input(ONE, new Input.ChangeMembers(new RequestId(1, 99), members, basis, false));
    for (int i = 0; i < 3; i++) {
      checkQuorum(group);
    }
    assertThat(group.running(FOUR)).isEmpty();
    assertThat(group.status(FOUR).leader()).contains(ONE);
    return group;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("engines")
  void a_node_that_a_snapshot_makes_a_member_has_an_election_timer(String name, Protocol engine) {
    Group group = new Group(engine, 3, 1, List.of("quiesces=1"));
    lead(group, ONE);
    group.cutOff(FOUR);
    Configuration four = Configuration.of(Group.nodes(1, 4));
    long basis = group.status(ONE).commitIndex();
    group.input(ONE, new Input.ChangeMembers(new RequestId(1, 99), four, basis, false));
    heartbeats(group);
    group.input(ONE, group.propose("a"));
    long covered = group.status(ONE).commitIndex();
    SnapshotHead head = group.engine(ONE).snapshotHead(covered).orElseThrow();
    group.input(ONE, new Input.Snapshotted(covered, 0));
    group.joinAgain(FOUR);
    heartbeats(group);
    assertThat(group.events(FOUR)).contains(new Event.SnapshotNeeded(ONE, covered));

    group.cutOff(FOUR);
    group.pass(2 * SECOND);
    group.expire(FOUR, Timer.ELECTION);
    assertThat(group.running(FOUR)).as("it does not know that it is a member").isEmpty();
    group.disk(FOUR).snapshot(head);
    group.input(FOUR, new Input.SnapshotReceived(head));

    assertThat(group.status(FOUR).configuration()).isEqualTo(four);
    assertThat(group.running(FOUR)).containsExactly(Timer.ELECTION);
  }

  private static Group quiescent(Protocol engine) {
    Group group = led(engine);
    checkQuorum(group);
    checkQuorum(group);
    assertThat(group.running(ONE)).isEmpty();
    return group;
  }

  private static Group led(Protocol engine) {
    Group group = new Group(engine, 3, 0, List.of("quiesces=1"));
    lead(group, ONE);
    return group;
  }

  private static void lead(Group group, NodeId id) {
    group.pass(2 * SECOND);
    group.expire(id, Timer.ELECTION);
    assertThat(group.status(id).leads()).isTrue();
  }

  /// An election timeout of the leader, with its heartbeats.
  private static void checkQuorum(Group group) {
    checkQuorum(group, ONE);
  }

  private static void checkQuorum(Group group, NodeId leader) {
    heartbeats(group, leader);
    group.expire(leader, Timer.CHECK_QUORUM);
  }

  private static void heartbeats(Group group) {
    heartbeats(group, ONE);
  }

  private static void heartbeats(Group group, NodeId leader) {
    for (int i = 0; i < 5; i++) {
      heartbeat(group, leader);
    }
  }

  /// A heartbeat interval passes.
  private static void heartbeat(Group group, NodeId leader) {
    group.pass(SECOND / 10);
    if (group.running(leader).contains(Timer.HEARTBEAT)) {
      group.expire(leader, Timer.HEARTBEAT);
    }
  }
}
