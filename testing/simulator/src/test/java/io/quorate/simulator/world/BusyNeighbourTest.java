package io.quorate.simulator.world;

import static io.quorate.simulator.world.NoteGroups.SCALED_DOWN;
import static io.quorate.simulator.world.NoteGroups.UNIT_BYTES;
import static io.quorate.simulator.world.NoteGroups.UNTIL_HEALED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.Group;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Groups of the same nodes, one of which gets more than it can do.
class BusyNeighbourTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final NodeId FIRST = new NodeId(1);
  private static final NodeId SLOW = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);

  static List<EngineKind> engines() {
    return List.of(new EngineKind.Raft(), new EngineKind.MultiPaxos());
  }

  /// One group needs a member whose disk stalls, and has as much undecided as a node may have. The
  /// other one does not need that member.
  @ParameterizedTest
  @MethodSource("engines")
  void a_group_is_served_while_another_one_waits_for_a_slow_member(EngineKind engine) {
    NoteGroups nodes = NoteGroups.withLargeSegments(engine, 1, SCALED_DOWN);
    var stuck = host(nodes, 10, engine, SLOW);
    var other = host(nodes, 11, engine, THIRD);
    nodes.pass(TIMEOUT.multipliedBy(3));
    var _ = stuck.get(SLOW).transferLeadership(FIRST);
    var _ = other.get(THIRD).transferLeadership(FIRST);
    nodes.pass(TIMEOUT);
    assertThat(stuck.get(FIRST).status().engine().leads()).isTrue();
    assertThat(other.get(FIRST).status().engine().leads()).isTrue();

    nodes.pace(SLOW).stallDisk(UNTIL_HEALED);
    var large = stuck.get(FIRST).submit(Bytes.wrap(new byte[8 * UNIT_BYTES]));
    var _ = stuck.get(FIRST).submit(Bytes.wrap(new byte[2 * UNIT_BYTES]));
    nodes.pass(Duration.ofMillis(1));
    CompletableFuture<Outcome<Integer>> small = other.get(THIRD).submit(Bytes.utf8("small"));
    nodes.pass(Duration.ofMillis(1));
    assertThat(large).isNotDone();
    assertThat(small).isDone();
    assertThat(small.join()).isInstanceOf(Outcome.Done.class);
  }

  /// Otherwise each of its clients would wait until the commands before its own are decided, and
  /// then for the next heartbeat.
  @ParameterizedTest
  @MethodSource("engines")
  void a_group_with_little_undecided_takes_more_while_another_one_has_too_much(EngineKind engine) {
    NoteGroups nodes = NoteGroups.withLargeSegments(engine, 1, SCALED_DOWN);
    var stuck = host(nodes, 10, engine, SLOW);
    var other = host(nodes, 11, engine, THIRD);
    nodes.pass(TIMEOUT.multipliedBy(3));
    var _ = stuck.get(SLOW).transferLeadership(FIRST);
    var _ = other.get(THIRD).transferLeadership(FIRST);
    nodes.pass(TIMEOUT);
    nodes.pace(SLOW).stallDisk(UNTIL_HEALED);
    var _ = stuck.get(FIRST).submit(Bytes.wrap(new byte[8 * UNIT_BYTES]));
    var _ = stuck.get(FIRST).submit(Bytes.wrap(new byte[2 * UNIT_BYTES]));
    nodes.pass(Duration.ofMillis(1));
    for (NodeId client : List.of(FIRST, THIRD)) {
      nodes.pace(THIRD).stallDisk(UNTIL_HEALED);
      var last = other.get(FIRST).submit(Bytes.utf8("last"));
      nodes.pass(Duration.ofMillis(1));
      var next = other.get(client).submit(Bytes.utf8("next"));
      nodes.pass(Duration.ofMillis(1));
      assertThat(last).as("needs another member").isNotDone();
      nodes.pace(THIRD).heal();
      nodes.pass(Duration.ofMillis(1));
      assertThat(last).isDone();
      assertThat(next).as("from " + client).isDone();
    }
  }

  /// A group of the first node and another one.
  private static Map<NodeId, Group<Notes, Integer>> host(
      NoteGroups nodes, long group, EngineKind engine, NodeId other) {
    Map<NodeId, Group<Notes, Integer>> replicas = new TreeMap<>();
    for (NodeId node : List.of(FIRST, other)) {
      replicas.put(node, nodes.host(node, group, engine, Configuration.of(List.of(FIRST, other))));
    }
    return replicas;
  }
}
