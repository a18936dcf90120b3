package io.quorate.simulator.fault;

import static java.util.stream.Collectors.joining;

import io.quorate.runtime.codec.PeerMessage.NodeHealth;
import io.quorate.simulator.event.NetworkConditions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The kinds of faults. Each draws a fault for a cluster of a given size, with a severity from 0 to
/// 1.
public enum FaultKind {
  LOSSY_NETWORK(
      (random, _, severity) -> new NetworkFault.LossyNetwork(conditions(random, severity))),
  CUT_ONE_WAY((random, nodes, _) -> {
    int from = node(random, nodes);
    return new NetworkFault.CutOneWay(from, other(random, nodes, from));
  }),
  PARTITION((random, nodes, _) -> new NetworkFault.Partition(side(random, nodes))),
  BRIDGE((random, nodes, _) -> new NetworkFault.Bridge(node(random, nodes))),
  SLOW_LINK((random, nodes, severity) -> {
    int from = node(random, nodes);
    return new NetworkFault.SlowLink(
        from, other(random, nodes, from), upTo(random, 1000, severity * 500_000));
  }),
  FLAPPING((random, nodes, _) ->
      new NetworkFault.Flapping(
          node(random, nodes), random.nextInt(10_000, 400_000), random.nextInt(2, 10))),
  ISOLATE_LEADER((random, _, severity) ->
      new NetworkFault.IsolateLeader(
          upTo(random, 1000, severity * 1_000_000), upTo(random, 0, severity * 1_000_000))),
  DISCONNECTION((random, nodes, _) -> new NetworkFault.Disconnection(node(random, nodes))),
  SLOW_SYNCS((random, nodes, severity) ->
      new DiskFault.SlowSyncs(node(random, nodes), upTo(random, 1000, severity * 100_000))),
  STALL((random, nodes, severity) ->
      new DiskFault.Stall(node(random, nodes), upTo(random, 300_000, severity * 3_000_000))),
  FAILING_SYNC((random, nodes, _) -> new DiskFault.FailingSync(node(random, nodes))),
  READ_ERROR(
      (random, nodes, _) -> new DiskFault.ReadError(node(random, nodes), random.nextBoolean())),
  FULL_DISK((random, nodes, _) -> new DiskFault.Full(node(random, nodes))),
  DAMAGE((random, nodes, _) -> new DiskFault.Damage(node(random, nodes), random.nextInt(200) > 0)),
  WIPE((random, nodes, _) -> new DiskFault.Wipe(node(random, nodes))),
  DRIFT((random, nodes, severity) -> {
    int off = upTo(random, 1, severity * FaultKind.DRIFT_PER_MILLE_MAX);
    return new ClockFault.Drift(
        node(random, nodes), random.nextBoolean() ? 1000 + off : 1000 - off);
  }),
  JUMP((random, nodes, _) ->
      new ClockFault.Jump(node(random, nodes), random.nextInt(-3_600_000, 3_600_000))),
  PAUSE((random, nodes, severity) ->
      new ClockFault.Pause(node(random, nodes), upTo(random, 1000, severity * 5_000_000))),
  STOP((random, nodes, _) -> new ProcessFault.Stop(node(random, nodes))),
  KILL((random, nodes, _) -> new ProcessFault.Kill(node(random, nodes))),
  KILL_AFTER_WORK((random, nodes, _) -> new ProcessFault.KillAfterWork(node(random, nodes))),
  POWER_LOSS(
      (random, nodes, _) -> new ProcessFault.PowerLoss(node(random, nodes), random.nextBoolean())),
  BLACKOUT((_, _, _) -> new ProcessFault.Blackout()),
  TRANSFER((random, nodes, _) -> new MemberFault.Transfer(node(random, nodes))),
  MEMBERS((random, nodes, _) -> {
    List<Integer> all = shuffled(random, nodes);
    int voters = 1 + random.nextInt(nodes);
    int members = voters + random.nextInt(nodes - voters + 1);
    return new MemberFault.Members(all.subList(0, voters), all.subList(voters, members));
  }),
  CRASH_LOOP((random, nodes, severity) ->
      new ProcessFault.CrashLoop(
          node(random, nodes), upTo(random, 5000, severity * 100_000), random.nextInt(2, 6))),
  KILL_AT_SNAPSHOT((random, nodes, _) ->
      new ProcessFault.KillAtSnapshot(
          node(random, nodes),
          random.nextInt(1_000_000, 4_000_000),
          random.nextInt(4) > 0 ? 0 : random.nextInt(1, 8))),
  POWER_LOSS_AT_SNAPSHOT((random, nodes, _) ->
      new ProcessFault.PowerLossAtSnapshot(node(random, nodes), random.nextInt(200_000))),
  POWER_LOSS_TWICE((random, nodes, _) ->
      new ProcessFault.PowerLossTwice(node(random, nodes), random.nextInt(100_000))),
  LATE_ANSWERS((random, _, _) ->
      new NetworkFault.LateAnswers(random.nextInt(10_000, 120_000), random.nextInt(75, 180))),
  LONG_COMMANDS((random, nodes, _) -> new ProcessFault.LongCommands(node(random, nodes))),
  LEADER_PRIORITY((random, nodes, _) ->
      new MemberFault.LeaderPriority(
          node(random, nodes), random.nextInt(NodeHealth.MAX_PRIORITY + 1))),
  REMOVALS((random, nodes, _) -> new MemberFault.Removals(side(random, nodes))),
  DAMAGED_VALUE((random, nodes, _) -> new DiskFault.DamagedValue(node(random, nodes))),
  ISOLATE_NEW_LEADERS((random, _, _) ->
      new NetworkFault.IsolateNewLeaders(
          random.nextInt(1 << random.nextInt(8, 16)), random.nextInt(2, 6))),
  MOVE((random, nodes, _) ->
      new MemberFault.Move(
          random.nextInt(4) == 0
              ? side(random, nodes)
              : shuffled(random, nodes).subList(0, Math.min(3, nodes - 1)))),
  FAILING_SNAPSHOTS((random, nodes, _) -> new ProcessFault.FailingSnapshots(node(random, nodes))),
  SLOW_LOG_READS((random, nodes, _) ->
      new DiskFault.SlowLogReads(
          node(random, nodes),
          awayMicros(random),
          random.nextInt(3) == 0 ? 0 : random.nextInt(1000, 300_000))),
  DAMAGED_RECORD(
      (random, nodes, _) -> new DiskFault.DamagedRecord(node(random, nodes), awayMicros(random))),
  HUNG_READS(gray(GrayFault.Kind.HUNG_READS)),
  ONE_HUNG_READ(gray(GrayFault.Kind.ONE_HUNG_READ)),
  SLOW_READS(gray(GrayFault.Kind.SLOW_READS)),
  HUNG_DISK(gray(GrayFault.Kind.HUNG_DISK)),
  SLOW_DISK(gray(GrayFault.Kind.SLOW_DISK)),
  CUT_LINK(gray(GrayFault.Kind.CUT_LINK)),
  ONE_WAY_LINK(gray(GrayFault.Kind.ONE_WAY_LINK)),
  LOSSY_LINK(gray(GrayFault.Kind.LOSSY_LINK)),
  WRONG_CLOCK(gray(GrayFault.Kind.WRONG_CLOCK)),
  ALL_DISKS_SLOW(gray(GrayFault.Kind.ALL_DISKS_SLOW)),
  SLOW_COMMAND(gray(GrayFault.Kind.SLOW_COMMAND)),
  FLOOD(gray(GrayFault.Kind.FLOOD));

  /// The kinds of the workload `gray`.
  public static final List<FaultKind> GRAY = List.copyOf(EnumSet.range(HUNG_READS, FLOOD));

  /// The kinds that make nodes read their logs, and disturb these reads.
  public static final List<FaultKind> LOG_READS = List.of(SLOW_LOG_READS, DAMAGED_RECORD);

  /// The maximum drift of a clock.
  public static final int DRIFT_PER_MILLE_MAX = 200;

  /// Former names, which command lines and trace files may still use, with the present names.
  public static final Map<String, String> FORMER_WORDS =
      Map.of(
          "storm", "lossy-network",
          "detour", "slow-link",
          "overthrow", "isolate-leader",
          "stutter", "crash-loop",
          "death-at-snapshot", "kill-at-snapshot",
          "preference", "leader-priority");

  private interface Draw {
    Fault draw(RandomGenerator random, int nodes, double severity);
  }

  @SuppressWarnings("ImmutableEnumChecker") // these functions have no state
  private final Draw draw;

  FaultKind(Draw draw) {
    this.draw = draw;
  }

  /// Draws a fault of this kind.
  ///
  /// @param nodes the size of the cluster, at least 2
  public Fault draw(RandomGenerator random, int nodes, double severity) {
    return draw.draw(random, nodes, severity);
  }

  /// The kind of this name.
  ///
  /// @throws IllegalArgumentException if there is none
  public static FaultKind of(String word) {
    return Stream.of(values())
        .filter(kind -> kind.word().equals(FORMER_WORDS.getOrDefault(word, word)))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "fault '%s' is invalid: expected all, none, %s"
                    .formatted(
                        word, Stream.of(values()).map(FaultKind::word).collect(joining(", ")))));
  }

  /// Its name on the command line, such as `power-loss`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Sequences of events that seldom occur by chance, and in which many defects show.
  public static final List<FaultKind> SEQUENCES =
      List.of(
          KILL_AT_SNAPSHOT,
          POWER_LOSS_AT_SNAPSHOT,
          POWER_LOSS_TWICE,
          LATE_ANSWERS,
          ISOLATE_NEW_LEADERS);

  /// Whether it is drawn from all kinds with `--faults all`. Kinds that last long or test a single
  /// rule are not, nor [#LONG_COMMANDS], [#LOG_READS] and [#SEQUENCES], which a
  /// [io.quorate.simulator.Swarm] adds on its own.
  public boolean isDefault() {
    return this != CRASH_LOOP
        && this != LONG_COMMANDS
        && this != LEADER_PRIORITY
        && this != REMOVALS
        && this != MOVE
        && this != FAILING_SNAPSHOTS
        && !GRAY.contains(this)
        && !LOG_READS.contains(this)
        && !SEQUENCES.contains(this);
  }

  /// All default kinds.
  public static Set<FaultKind> defaults() {
    Set<FaultKind> kinds = EnumSet.allOf(FaultKind.class);
    kinds.removeIf(kind -> !kind.isDefault());
    return kinds;
  }

  /// Whether a node loses its disk for good. A cluster survives only a few of these.
  public boolean costsDisk() {
    return this == WIPE;
  }

  /// Prefers the first nodes, which the workload `gray` maps to leaders.
  private static Draw gray(GrayFault.Kind kind) {
    return (random, nodes, _) -> {
      int node = node(random, node(random, Math.min(nodes, 3)));
      int peer = other(random, nodes, node);
      int amount = kind.drawAmount(random);
      return kind.scope() == GrayFault.Scope.LINK && random.nextBoolean()
          ? new GrayFault(kind, peer, node, amount)
          : new GrayFault(kind, node, peer, amount);
    };
  }

  private static NetworkConditions conditions(RandomGenerator random, double severity) {
    int delayMin = random.nextInt(1, 200);
    return new NetworkConditions(
        maybe(random, severity * 0.3),
        maybe(random, severity * 0.3),
        maybe(random, severity * 0.02),
        maybe(random, severity * 0.02),
        delayMin,
        delayMin + upTo(random, 100, severity * 20_000),
        random.nextBoolean());
  }

  /// A leader evicts what a follower lacks when that has been silent for an election timeout.
  private static int awayMicros(RandomGenerator random) {
    return random.nextInt(200_000, 400_000 << random.nextInt(4));
  }

  private static double maybe(RandomGenerator random, double most) {
    return random.nextBoolean() ? 0 : random.nextDouble() * most;
  }

  private static int upTo(RandomGenerator random, int least, double most) {
    return least + (int) (random.nextDouble() * Math.max(0, most - least));
  }

  private static int node(RandomGenerator random, int nodes) {
    return 1 + random.nextInt(nodes);
  }

  private static int other(RandomGenerator random, int nodes, int than) {
    return 1 + (than + random.nextInt(nodes - 1)) % nodes;
  }

  /// Between one node and all but one.
  private static List<Integer> side(RandomGenerator random, int nodes) {
    List<Integer> all = shuffled(random, nodes);
    return all.subList(0, 1 + random.nextInt(nodes - 1)).stream().sorted().toList();
  }

  private static List<Integer> shuffled(RandomGenerator random, int nodes) {
    List<Integer> all = new ArrayList<>();
    for (int node = 1; node <= nodes; node++) {
      all.add(node);
    }
    Collections.shuffle(all, java.util.Random.from(random));
    return all;
  }
}
