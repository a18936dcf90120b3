package io.quorate.simulator.scaling;

import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.simulator.event.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Nodes with production timeouts, each of which needs its own processor time for a message.
final class SlowCluster {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

  /// How long the frames of a process that has ended are under way.
  private static final Duration LAST_FRAMES = Duration.ofMillis(2);

  private final EventQueue queue = new EventQueue();
  private final Map<NodeId, ScalingNode> nodes = new TreeMap<>();
  private final Set<NodeId> isolated = new TreeSet<>();
  private final Map<Integer, List<Member>> groups = new TreeMap<>();

  /// Gets the frames that are lost.
  private final ScalingNode nowhere;

  /// @param messageMicros for each node, from node 1 on
  SlowCluster(EngineName engine, long seed, int... messageMicros) {
    NodeOptions options = NodeOptions.DEFAULT.withEngine(EngineKind.of(engine));
    SplittableRandom random = new SplittableRandom(seed);
    this.nowhere = node(new NodeId(messageMicros.length + 1), options, 1, random);
    for (int i = 0; i < messageMicros.length; i++) {
      NodeId id = new NodeId(i + 1);
      nodes.put(id, node(id, options, messageMicros[i], random));
    }
  }

  private ScalingNode node(
      NodeId id, NodeOptions options, int messageMicros, SplittableRandom random) {
    CostModel usual = CostModel.DEFAULT;
    CostModel costs =
        new CostModel(
            usual.runNanos(),
            1000L * messageMicros,
            usual.commandNanos(),
            usual.syncNanos(),
            usual.oneWayNanos());
    return new ScalingNode(id, options, costs, queue, to -> receiver(id, to), random.split());
  }

  private ScalingNode receiver(NodeId from, NodeId to) {
    return isolated.contains(from) || isolated.contains(to) ? nowhere : nodes.get(to);
  }

  /// Has all founders host so many new groups at once, and returns their numbers.
  List<Integer> found(int count, int... founders) {
    List<Integer> numbers = IntStream.range(groups.size(), groups.size() + count).boxed().toList();
    for (int group : numbers) {
      IntStream.of(founders).forEach(node -> host(node, group, founders));
    }
    return numbers;
  }

  void host(int node, int group, int... founders) {
    List<NodeId> ids = IntStream.of(founders).mapToObj(NodeId::new).toList();
    Member member = nodes.get(new NodeId(node)).host(group, ids);
    groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(member);
  }

  /// Connects the nodes that share a group.
  void connect() {
    nodes.values().forEach(ScalingNode::connect);
  }

  /// The node loses power: it closes no connection.
  void isolate(int node) {
    isolated.add(new NodeId(node));
  }

  /// The node's process ends, and its peers lose their connections.
  void kill(int node) {
    isolate(node);
    advance(LAST_FRAMES);
    nodes.values().forEach(peer -> peer.disconnect(new NodeId(node)));
  }

  void advance(Duration time) {
    queue.runUntil(queue.now() + time.toNanos());
  }

  /// How long it takes until all these groups serve at the same time; empty if longer than `limit`.
  Optional<Duration> awaitLeaders(List<Integer> numbers, Duration limit) {
    Duration waited = Duration.ZERO;
    while (!numbers.stream().allMatch(group -> leader(group).isPresent())) {
      if (waited.compareTo(limit) >= 0) {
        return Optional.empty();
      }
      advance(CHECK_INTERVAL);
      waited = waited.plus(CHECK_INTERVAL);
    }
    return Optional.of(waited);
  }

  /// The leader that all reachable replicas follow, if they have applied its log.
  Optional<NodeId> leader(int group) {
    List<Engine.Status> replicas = statuses(group);
    Optional<NodeId> leader = replicas.getFirst().leader().filter(id -> !isolated.contains(id));
    boolean serves =
        replicas.stream()
            .allMatch(each ->
                each.leader().equals(leader)
                    && each.lastIndex() > 0
                    && each.commitIndex() == each.lastIndex());
    return leader.filter(_ -> serves);
  }

  /// How many of these groups each node leads.
  Map<NodeId, Integer> leaderships(List<Integer> numbers) {
    Map<NodeId, Integer> counts = new TreeMap<>();
    numbers.forEach(group -> counts.merge(leader(group).orElseThrow(), 1, Integer::sum));
    return counts;
  }

  /// The number of leaders that all groups have had: each has written one entry.
  long leadersElected() {
    return groups.keySet().stream()
        .mapToLong(group -> statuses(group).getFirst().lastIndex())
        .sum();
  }

  long epoch(int group) {
    return statuses(group).getFirst().epoch();
  }

  private List<Engine.Status> statuses(int group) {
    return groups.get(group).stream()
        .filter(member -> !isolated.contains(member.host().id()))
        .map(member -> member.replica().status().engine())
        .toList();
  }
}
