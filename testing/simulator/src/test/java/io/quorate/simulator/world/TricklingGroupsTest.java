package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.Group;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.SnapshotOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Many groups that each have a command now and then cost what these commands cost.
class TricklingGroupsTest {
  private static final NodeId ONE = new NodeId(1);
  private static final int MANY = 60;
  private static final int COMMANDS = 400;
  private static final Duration SECOND = Duration.ofSeconds(1);

  /// As a server's, with its two segments.
  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT.withSnapshots(
          new SnapshotOptions(96 << 10, Long.MAX_VALUE, 16 << 10, Long.MAX_VALUE, 2, 128 << 20));

  static List<EngineKind> engines() {
    return List.of(new EngineKind.Raft(), new EngineKind.MultiPaxos());
  }

  @ParameterizedTest
  @MethodSource("engines")
  void commands_cost_hardly_more_in_many_groups_than_in_one(EngineKind engine) {
    Cost one = costOfCommands(engine, 1);
    Cost many = costOfCommands(engine, MANY);
    assertThat(many.messages - one.messages)
        .as("for each follower Quiesce, and a checksum in both directions")
        .isLessThanOrEqualTo(COMMANDS * 6L);
    assertThat(many.visits)
        .as("at each node for the entry, its write, the commit, Quiesce and a checksum")
        .isLessThanOrEqualTo(COMMANDS * NoteGroups.NODES.size() * 5L);
  }

  private record Cost(long messages, long visits) {}

  /// Forty commands a second, given to the nodes and the groups in turns.
  private static Cost costOfCommands(EngineKind engine, int groups) {
    NoteGroups nodes = idle(engine, groups);
    Cost before = costSoFar(nodes);
    for (int i = 0; i < COMMANDS; i++) {
      NodeId node = NoteGroups.NODES.get(i / 7 % NoteGroups.NODES.size());
      var _ = nodes.groups(node).get(i % groups).submit(Bytes.utf8("a"));
      nodes.pass(Duration.ofMillis(25));
    }
    Cost after = costSoFar(nodes);
    return new Cost(after.messages - before.messages, after.visits - before.visits);
  }

  private static Cost costSoFar(NoteGroups nodes) {
    return new Cost(
        nodes.world.network().sentMessages(),
        NoteGroups.NODES.stream()
            .flatMap(node -> nodes.states(node).stream())
            .mapToLong(state -> state.visits)
            .sum());
  }

  /// The group is awake for a read at each moment at which its node could find a peer silent.
  @ParameterizedTest
  @MethodSource("engines")
  void a_leader_learns_of_a_node_that_becomes_silent_during_a_request(EngineKind engine) {
    NoteGroups nodes = idle(engine, MANY);
    NodeId leader = nodes.leader(1).orElseThrow();
    List<NodeId> followers = NoteGroups.others(leader).toList();
    Group<Notes, Integer> group = nodes.groups(leader).getFirst();
    nodes.machine(followers.getFirst()).losePower();
    nodes.pass(Duration.ofMillis(850));
    for (int i = 0; i < 20; i++) {
      var _ = group.query(new Consistency.Linearizable(), _ -> true);
      nodes.pass(Duration.ofMillis(20));
    }
    nodes.pass(SECOND.multipliedBy(3));
    nodes.machine(followers.getLast()).losePower();
    nodes.pass(SECOND.multipliedBy(2));
    assertThat(group.status().engine().leads()).isFalse();
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_busy_group_forces_no_snapshots_of_the_others_and_the_log_stays_short(EngineKind engine) {
    NoteGroups nodes = idle(engine, MANY);
    fillSegments(nodes, 4); // the first snapshot of a group replaces its founding
    List<Long> snapshots = ofOthers(nodes, group -> group.status().snapshotIndex());

    for (int i = 0; i < 3; i++) {
      nodes.groups(ONE).forEach(group -> group.submit(Bytes.utf8("a"), _ -> {}));
      fillSegments(nodes, 4);
    }

    assertThat(ofOthers(nodes, group -> group.status().snapshotIndex()))
        .isEqualTo(snapshots)
        .doesNotContain(0L);
    assertThat(nodes.machine(ONE).disk().content().list())
        .filteredOn(name -> name.endsWith(".wal"))
        .hasSizeBetween(1, 3);
  }

  /// No leader tells the node what is committed.
  @ParameterizedTest
  @MethodSource("engines")
  void a_node_starts_from_copied_logs_with_its_former_state(EngineKind engine) {
    NoteGroups nodes = idle(engine, MANY);
    fillSegments(nodes, 4);
    nodes.groups(ONE).forEach(group -> group.submit(Bytes.utf8("a"), _ -> {}));
    fillSegments(nodes, 4);
    List<Long> applied = ofOthers(nodes, group -> group.status().appliedIndex());

    NoteGroups.NODES.forEach(node -> nodes.machine(node).losePower());
    nodes.machine(ONE).start();
    nodes.pass(SECOND);

    assertThat(ofOthers(nodes, group -> group.status().appliedIndex())).isEqualTo(applied);
  }

  /// Its commit index is not stored, so a copy of its log would not do.
  @ParameterizedTest
  @MethodSource("engines")
  void a_removed_member_starts_with_the_commands_that_it_had_applied(EngineKind engine) {
    NoteGroups nodes = idle(engine, 2);
    fillSegments(nodes, 4);
    Group<Notes, Integer> group = nodes.groups(ONE).getLast();
    group.submit(Bytes.utf8("a"), _ -> {});
    nodes.pass(SECOND);
    long applied = group.status().appliedIndex();
    Configuration others = Configuration.of(NoteGroups.others(ONE).toList());
    NodeId leader = group.status().engine().leader().orElseThrow();
    var _ = nodes.groups(leader).getLast().changeMembers(others, 0, false);
    nodes.pass(SECOND.multipliedBy(5));
    assertThat(group.status().engine().configuration().isMember(ONE)).isFalse();
    fillSegments(nodes, 4);

    NoteGroups.NODES.forEach(node -> nodes.machine(node).losePower());
    nodes.machine(ONE).start();
    nodes.pass(SECOND);

    assertThat(nodes.groups(ONE).getLast().status().appliedIndex()).isGreaterThanOrEqualTo(applied);
  }

  private static List<Long> ofOthers(
      NoteGroups nodes, Function<Group<Notes, Integer>, Long> figure) {
    return nodes.groups(ONE).stream().skip(1).map(figure).toList();
  }

  /// With commands of the first group.
  private static void fillSegments(NoteGroups nodes, int count) {
    long end = nodes.process(ONE).log().segment() + count;
    while (nodes.process(ONE).log().segment() < end) {
      var _ = nodes.groups(ONE).getFirst().submit(Bytes.wrap(new byte[8 << 10]));
      nodes.pass(Duration.ofMillis(10));
    }
    nodes.pass(SECOND);
  }

  private static NoteGroups idle(EngineKind engine, int groups) {
    return new NoteGroups(List.of(engine), groups, _ -> OPTIONS).pass(SECOND.multipliedBy(10));
  }
}
