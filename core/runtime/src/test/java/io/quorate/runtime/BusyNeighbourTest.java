package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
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
    NodeOptions options = NodeOptions.DEFAULT.withRequestsMax(100, 10 << 20);
    Trio trio = new Trio(List.of(engine), 1, _ -> options);
    var stuck = host(trio, 10, engine, SLOW);
    var other = host(trio, 11, engine, THIRD);
    trio.pass(TIMEOUT.multipliedBy(3));
    var _ = stuck.get(SLOW).transferLeadership(FIRST);
    var _ = other.get(THIRD).transferLeadership(FIRST);
    trio.pass(TIMEOUT);
    assertThat(stuck.get(FIRST).status().engine().leads()).isTrue();
    assertThat(other.get(FIRST).status().engine().leads()).isTrue();

    trio.stall(SLOW);
    var large = stuck.get(FIRST).submit(Bytes.wrap(new byte[8 << 20]));
    var _ = stuck.get(FIRST).submit(Bytes.wrap(new byte[2 << 20]));
    trio.pass(Duration.ofMillis(1));
    CompletableFuture<Outcome<Integer>> small = other.get(THIRD).submit(Bytes.utf8("small"));
    trio.pass(Duration.ofMillis(1));
    assertThat(large).isNotDone();
    assertThat(small).isDone();
    assertThat(small.join()).isInstanceOf(Outcome.Done.class);
  }

  /// Otherwise each of its clients would wait until the commands before its own are decided, and
  /// then for the next heartbeat.
  @ParameterizedTest
  @MethodSource("engines")
  void a_group_with_little_undecided_takes_more_while_another_one_has_too_much(EngineKind engine) {
    NodeOptions options = NodeOptions.DEFAULT.withRequestsMax(100, 10 << 20);
    Trio trio = new Trio(List.of(engine), 1, _ -> options);
    var stuck = host(trio, 10, engine, SLOW);
    var other = host(trio, 11, engine, THIRD);
    trio.pass(TIMEOUT.multipliedBy(3));
    var _ = stuck.get(SLOW).transferLeadership(FIRST);
    var _ = other.get(THIRD).transferLeadership(FIRST);
    trio.pass(TIMEOUT);
    trio.stall(SLOW);
    var _ = stuck.get(FIRST).submit(Bytes.wrap(new byte[8 << 20]));
    var _ = stuck.get(FIRST).submit(Bytes.wrap(new byte[2 << 20]));
    trio.pass(Duration.ofMillis(1));
    for (NodeId client : List.of(FIRST, THIRD)) {
      trio.stall(THIRD);
      var last = other.get(FIRST).submit(Bytes.utf8("last"));
      trio.pass(Duration.ofMillis(1));
      var next = other.get(client).submit(Bytes.utf8("next"));
      trio.pass(Duration.ofMillis(1));
      assertThat(last).as("needs another member").isNotDone();
      trio.resume(THIRD);
      trio.pass(Duration.ofMillis(1));
      assertThat(last).isDone();
      assertThat(next).as("from " + client).isDone();
    }
  }

  /// A group of the first node and another one.
  private static Map<NodeId, Group<Trio.Counted, Integer>> host(
      Trio trio, long group, EngineKind engine, NodeId other) {
    Map<NodeId, Group<Trio.Counted, Integer>> replicas = new TreeMap<>();
    for (NodeId node : List.of(FIRST, other)) {
      replicas.put(node, trio.host(node, group, engine, Configuration.of(List.of(FIRST, other))));
    }
    return replicas;
  }
}
