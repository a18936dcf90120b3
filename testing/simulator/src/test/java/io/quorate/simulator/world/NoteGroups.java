package io.quorate.simulator.world;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.Group;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.invariant.Invariants;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Groups of [Notes] on three nodes with the options of production, in a [World] without delays.
final class NoteGroups implements Application {
  static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  /// The nanoseconds of a fault that lasts until the test ends it.
  static final long UNTIL_HEALED = Duration.ofDays(1).toNanos();

  /// Stands for a MiB in [#SCALED_DOWN], since simulated disks and networks copy each byte.
  static final int UNIT_BYTES = 64 << 10;

  /// The default limits of commands and windows in units, and 10 units of open requests.
  static final NodeOptions SCALED_DOWN =
      NodeOptions.DEFAULT
          .withEngineOptions(
              new EngineOptions(
                      Duration.ofSeconds(1), Duration.ofMillis(100), UNIT_BYTES, 16 * UNIT_BYTES)
                  .withQuiescence())
          .withCommandBytesMax(8 * UNIT_BYTES)
          .withRequestsMax(100, 10 * UNIT_BYTES);

  private record Hosted(Group<Notes, Integer> group, Notes state) {}

  final World world;
  private final List<EngineKind> engines;
  private final int groupCount;
  private final Function<NodeId, NodeOptions> options;
  private final Map<NodeId, List<Hosted>> hosted = new HashMap<>();

  /// With the default options.
  ///
  /// @param engines of the groups, in turns
  NoteGroups(List<EngineKind> engines, int groupCount) {
    this(engines, groupCount, _ -> NodeOptions.DEFAULT);
  }

  NoteGroups(List<EngineKind> engines, int groupCount, Function<NodeId, NodeOptions> options) {
    this(engines, groupCount, options, 256 << 10);
  }

  /// With log segments that have room for records of megabytes.
  static NoteGroups withLargeSegments(EngineKind engine, int groupCount, NodeOptions options) {
    return new NoteGroups(List.of(engine), groupCount, _ -> options, 3 << 20);
  }

  private NoteGroups(
      List<EngineKind> engines,
      int groupCount,
      Function<NodeId, NodeOptions> options,
      int segmentBytes) {
    this.engines = engines;
    this.groupCount = groupCount;
    this.options = options;
    var sizes = new Settings.Sizes(1000, 1000, 16 << 10, 64 << 10, segmentBytes, 256 << 10);
    var settings =
        new Settings(
            EngineName.RAFT, Quorums.MAJORITIES, Settings.ORDINARY.times(), sizes, 0, true);
    this.world = new World(1, NODES.size(), settings, false, this);
    world.removeDelays();
    world.start();
  }

  @Override
  public NodeOptions options(NodeId node, NodeOptions fromSettings) {
    return options.apply(node);
  }

  @Override
  public void start(NodeProcess node) {
    List<Hosted> replicas = new ArrayList<>();
    for (int group = 1; group <= groupCount; group++) {
      Notes state = new Notes();
      EngineKind engine = engines.get(group % engines.size());
      replicas.add(new Hosted(node.host(group, engine, world.allNodes(), state), state));
    }
    hosted.put(node.id(), replicas);
  }

  @Override
  public List<Observer> observers(EngineName engine) {
    return Invariants.all(world.settings().withEngine(engine));
  }

  NoteGroups pass(Duration time) {
    world.advance(time);
    return this;
  }

  Machine machine(NodeId node) {
    return world.machine((int) node.value());
  }

  NodeProcess process(NodeId node) {
    return machine(node).node().orElseThrow();
  }

  Pace pace(NodeId node) {
    return machine(node).pace();
  }

  /// @param group from 1
  Optional<NodeId> leader(int group) {
    return world.machine(1).groups().get(group - 1).leader().map(Member::id);
  }

  List<Group<Notes, Integer>> groups(NodeId node) {
    return hosted.get(node).stream().map(Hosted::group).toList();
  }

  List<Notes> states(NodeId node) {
    return hosted.get(node).stream().map(Hosted::state).toList();
  }

  /// Hosts one more group on this node only.
  Group<Notes, Integer> host(NodeId node, long group, EngineKind engine, Configuration members) {
    return process(node).host(group, engine, members, new Notes());
  }

  void isolate(NodeId node) {
    links(node).forEach(world.network()::cut);
  }

  void endIsolation(NodeId node) {
    links(node).forEach(world.network()::restore);
  }

  private static Stream<Link> links(NodeId node) {
    return others(node).flatMap(other -> Stream.of(new Link(node, other), new Link(other, node)));
  }

  static Stream<NodeId> others(NodeId node) {
    return NODES.stream().filter(other -> !other.equals(node));
  }

  /// Delivers a message to the other nodes, as if this one had sent it.
  void deliverFrom(NodeId sender, PeerMessage message) {
    others(sender).forEach(other -> deliver(sender, other, message));
  }

  void deliver(NodeId sender, NodeId receiver, PeerMessage message) {
    PeerCodec codec = new PeerCodec();
    codec.add(message);
    process(receiver).receive(sender, codec.finish());
  }

  /// Fills a disk, and then its log up to the reserve.
  void fillLog(NodeId node) {
    padLogUntil(node, SimulatedLog::full);
  }

  void exhaustReserve(NodeId node) {
    padLogUntil(node, SimulatedLog::reserveExhausted);
  }

  private void padLogUntil(NodeId node, Predicate<SimulatedLog> isDone) {
    machine(node).disk().fill();
    while (!isDone.test(process(node).log())) {
      padLog(node, 100);
      pass(Duration.ZERO);
    }
  }

  /// Submits records that concern no group.
  void padLog(NodeId node, int records) {
    for (int i = 0; i < records; i++) {
      process(node).coordinatorLog().adopt(new TreeMap<>(), true, () -> {});
    }
  }
}
