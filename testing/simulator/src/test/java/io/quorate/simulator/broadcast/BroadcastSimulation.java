package io.quorate.simulator.broadcast;

import io.quorate.checker.HistoryRecorder;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Input;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.scenario.Protocol;
import io.quorate.simulator.event.EventQueue;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.event.LinkState;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.event.Transport;
import io.quorate.simulator.world.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/// Simulates three or five processes that broadcast values while processes crash and are cut off,
/// and messages are lost, duplicated and reordered. Then all faults end.
public final class BroadcastSimulation {
  private static final long FAULTS_END = Duration.ofSeconds(20).toNanos();
  private static final long END = Duration.ofSeconds(35).toNanos();
  private static final long FAULT_LASTS_MAX = Duration.ofSeconds(4).toNanos();
  private static final long PROPOSAL_INTERVAL = Duration.ofMillis(30).toNanos();
  private static final int VALUES_MAX = 4;
  private static final int DELAY_MICROS_MAX = 500_000;
  private static final int WRITE_MICROS_MAX = 500_000;
  private static final int DOUBLINGS = 10;

  /// Far above what a run needs. Without a limit, messages that multiply would never let it end.
  private static final long MESSAGES_MAX = 5_000_000;

  private static final Rule BOUNDED = new Rule("MessagesDoNotMultiply");

  /// A condition that a run takes to an extreme.
  public enum Focus {
    NONE,
    /// Each new primary is cut off when it first broadcasts, and no other faults occur.
    NEW_PRIMARIES,
    /// Many messages are duplicated, and copies arrive long after later messages.
    LATE_COPIES,
    /// Writes take much longer than messages.
    SLOW_DISKS
  }

  private static final NetworkConditions WITH_LATE_COPIES =
      new NetworkConditions(0.1, 0.5, 0, 0, 50, DELAY_MICROS_MAX / 2, false);

  private final EventQueue queue = new EventQueue();
  private final HistoryRecorder history = new HistoryRecorder(() -> queue().now());
  private final SplittableRandom random;
  private final Transport transport;
  private final Map<Link, LinkState> links = new HashMap<>();

  /// With the numbers 1, 2, ...
  private final List<BroadcastProcess> processes = new ArrayList<>();

  private final long faultInterval;
  private final int writeMicrosMax;
  private final Focus focus;
  private long values;
  private long messages;
  private long lastEpoch;
  private List<LinkState> aroundPrimary = List.of();

  private BroadcastSimulation(Protocol protocol, List<String> options, long seed, Focus focus) {
    this.focus = focus;
    random = new SplittableRandom(seed);
    transport = new Transport(queue, random.split(), conditions());
    faultInterval = Duration.ofMillis(random.nextInt(100, 2000)).toNanos();
    writeMicrosMax =
        switch (focus) {
          case SLOW_DISKS -> WRITE_MICROS_MAX;
          case LATE_COPIES -> WRITE_MICROS_MAX >> DOUBLINGS;
          case NONE, NEW_PRIMARIES -> upTo(WRITE_MICROS_MAX);
        };
    List<NodeId> ids =
        LongStream.rangeClosed(1, random.nextBoolean() ? 3 : 5).mapToObj(NodeId::new).toList();
    Configuration members = Configuration.of(ids);
    for (NodeId id : ids) {
      processes.add(new BroadcastProcess(this, id, protocol.disk(id, members, options, List.of())));
    }
  }

  private NetworkConditions conditions() {
    if (focus == Focus.LATE_COPIES) {
      return WITH_LATE_COPIES;
    }
    return new NetworkConditions(
        random.nextDouble(0.2),
        random.nextDouble(0.2),
        0,
        0,
        50,
        random.nextInt(100, upTo(DELAY_MICROS_MAX)),
        random.nextBoolean());
  }

  /// A random limit. Small ones are as frequent as large ones.
  private int upTo(int most) {
    return most >> random.nextInt(DOUBLINGS);
  }

  /// @param options of the protocol, as in its scenarios
  public static BroadcastResult run(Protocol protocol, List<String> options, long seed) {
    return run(protocol, options, seed, Focus.NONE);
  }

  public static BroadcastResult run(
      Protocol protocol, List<String> options, long seed, Focus focus) {
    return new BroadcastSimulation(protocol, options, seed, focus).run();
  }

  private BroadcastResult run() {
    processes.forEach(BroadcastProcess::start);
    queue.after(PROPOSAL_INTERVAL, this::propose);
    queue.after(faultInterval, this::beginFault);
    queue.at(FAULTS_END, this::endFaults);
    queue.runUntil(END);
    Set<BroadcastRule> broken = EnumSet.allOf(BroadcastRule.class);
    BroadcastRule.Run run = BroadcastRule.Run.of(history);
    broken.removeIf(rule -> rule.holds(run));
    List<List<Long>> ends =
        processes.stream().map(BroadcastProcess::deliveries).distinct().toList();
    return new BroadcastResult(
        broken, ends.size() == 1, run.broadcasts().size(), ends.getFirst().size());
  }

  private void propose() {
    List<Long> proposed = new ArrayList<>();
    for (int count = random.nextInt(1, VALUES_MAX); count > 0; count--) {
      proposed.add(++values);
    }
    anyProcess().propose(proposed);
    if (queue.now() < FAULTS_END) {
      queue.after(random.nextLong(2 * PROPOSAL_INTERVAL), this::propose);
    }
  }

  private BroadcastProcess anyProcess() {
    return processes.get(random.nextInt(processes.size()));
  }

  // ---- faults

  private void beginFault() {
    if (queue.now() >= FAULTS_END || focus == Focus.NEW_PRIMARIES) {
      return;
    }
    switch (random.nextInt(5)) {
      case 0 -> processes.forEach(this::crash);
      case 1, 2 -> crash(anyProcess());
      default -> cutOff(anyProcess());
    }
    queue.after(random.nextLong(2 * faultInterval), this::beginFault);
  }

  private void crash(BroadcastProcess process) {
    process.crash();
    queue.after(random.nextLong(FAULT_LASTS_MAX), process::start);
  }

  private void cutOff(BroadcastProcess process) {
    List<LinkState> cut = cutLinksOf(process);
    queue.after(random.nextLong(FAULT_LASTS_MAX), () -> cut.forEach(LinkState::restore));
  }

  private List<LinkState> cutLinksOf(BroadcastProcess process) {
    List<LinkState> cut = new ArrayList<>();
    for (BroadcastProcess other : processes) {
      cut.add(link(process.id(), other.id()));
      cut.add(link(other.id(), process.id()));
    }
    cut.forEach(LinkState::cut);
    return cut;
  }

  private void endFaults() {
    transport.setConditions(NetworkConditions.NORMAL);
    links.values().forEach(LinkState::heal);
    processes.forEach(BroadcastProcess::start);
  }

  // ---- for the processes

  /// A process is about to send values that it broadcasts in this epoch.
  void broadcasts(BroadcastProcess primary, long epoch) {
    if (focus == Focus.NEW_PRIMARIES && epoch > lastEpoch && queue.now() < FAULTS_END) {
      lastEpoch = epoch;
      aroundPrimary.forEach(LinkState::restore);
      aroundPrimary = cutLinksOf(primary);
    }
  }

  /// What a process sends to itself always arrives, unless it crashes.
  void send(NodeId from, NodeId to, Message message) {
    BOUNDED.require(++messages < MESSAGES_MAX, "the last of too many messages is %s", message);
    BroadcastProcess receiver = processes.get(Math.toIntExact(to.value() - 1));
    Runnable arrive = () -> receiver.receive(new Input.Deliver(from, message));
    if (from.equals(to)) {
      queue.after(0, arrive);
    } else {
      LinkState link = link(from, to);
      transport.send(
          link,
          () -> {
            if (!link.isCut()) {
              arrive.run();
            }
          },
          () -> {});
    }
  }

  private LinkState link(NodeId from, NodeId to) {
    return links.computeIfAbsent(new Link(from, to), _ -> new LinkState());
  }

  EventQueue queue() {
    return queue;
  }

  HistoryRecorder history() {
    return history;
  }

  long writeNanos() {
    return 1000L * random.nextInt(writeMicrosMax);
  }

  SplittableRandom random() {
    return random;
  }
}
