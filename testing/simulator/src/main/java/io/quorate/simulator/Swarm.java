package io.quorate.simulator;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.simulator.event.RandomStreams;
import io.quorate.simulator.fault.DiskFault;
import io.quorate.simulator.fault.Fault;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.fault.ProcessFault;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Settings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/// Draws a scenario from a seed (swarm testing). A fault that occurs all the time hides bugs that
/// others would reveal. So each run draws which faults occur, how often and how severely, the size
/// and speed of the cluster, and what clients do.
///
/// Empty values are drawn; the others are given.
///
/// @param engine the protocol that orders the log
/// @param faults the kinds from which each run draws some
/// @param faultIntervalMillis the mean time between faults
/// @param others the number of groups besides the first one
public record Swarm(
    Optional<Integer> nodes,
    Optional<Integer> clients,
    Optional<Integer> requestsPerSecond,
    Optional<Workload.Kind> workload,
    Optional<Long> durationMillis,
    Optional<Settings> settings,
    Optional<Integer> faultIntervalMillis,
    EngineName engine,
    Set<FaultKind> faults,
    Optional<Integer> others) {
  private static final int CLIENTS_LEAST = 8;

  private static final int OTHERS_MOST = 3;

  private static final int FOUNDERS_MOST = 3;

  /// Servers that may join the founders.
  private static final int SPARE_SERVERS_MOST = 3;

  /// A keyspace of three replicas needs a further server to move.
  private static final int PLACEMENT_SERVERS_MIN = 4;

  /// A gray failure outlasts the time in which every request has to be answered.
  private static final long GRAY_MILLIS = 20_000;

  /// At least as many clients as any workload of whole servers has.
  private static final int SERVER_CLIENTS = 20;

  /// The bytes of commands between two snapshots of whole servers.
  private static final Integer[] SERVER_SNAPSHOT_BYTES = {600, 3000, 50_000};

  /// Most runs have one of these workloads.
  private static final Workload.Kind[] WORKLOADS = {
    Workload.Kind.REGISTERS, Workload.Kind.KEYS, Workload.Kind.SET, Workload.Kind.BANK
  };

  /// One of this number of runs has clients that read at all consistency levels, and another one at
  /// earlier revisions.
  private static final int OTHER_WORKLOADS = 6;

  /// The longest time between a fault and one that follows it is 2 to this power, in microseconds.
  private static final int FOLLOWS_LOG = 20;

  private static final int FOLLOWING_MOST = 3;

  /// One of this number of runs has only [FaultKind#SEQUENCES], which other faults would disturb,
  /// and another one has them besides others.
  private static final int SEQUENCE_RUNS = 4;

  private static final long SEQUENCE_MICROS_MAX = 4_000_000;

  private static final Map<FaultKind, IntFunction<Fault>> FOLLOWING =
      new TreeMap<>(
          Map.of(
              FaultKind.KILL, ProcessFault.Kill::new,
              FaultKind.KILL_AFTER_WORK, ProcessFault.KillAfterWork::new,
              FaultKind.POWER_LOSS, node -> new ProcessFault.PowerLoss(node, false),
              FaultKind.DAMAGED_VALUE, DiskFault.DamagedValue::new));

  /// More clients than this need large log segments.
  private static final int CLIENTS_MOST = 2 * CLIENTS_LEAST;

  /// A copy with this workload.
  public Swarm withWorkload(Workload.Kind kind) {
    return new Swarm(
        nodes,
        clients,
        requestsPerSecond,
        Optional.of(kind),
        durationMillis,
        settings,
        faultIntervalMillis,
        engine,
        faults,
        others);
  }

  /// Draws everything else, with the default faults.
  public static Swarm of(EngineName engine) {
    return new Swarm(
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        engine,
        FaultKind.defaults(),
        Optional.empty());
  }

  /// The scenario of a seed.
  public Scenario scenario(long seed) {
    if (workload.equals(Optional.of(Workload.Kind.GRAY))) {
      return ofGrayFailure(seed);
    }
    return workload.filter(Workload.Kind::needsServers).isPresent()
        ? ofServers(seed, workload.get())
        : ofGroups(seed);
  }

  private Scenario ofGroups(long seed) {
    RandomStreams random = new RandomStreams(seed);
    SplittableRandom shape = random.next("shape");
    int size = nodes.orElse(3 + 2 * shape.nextInt(2));
    int count = clients.orElse(CLIENTS_LEAST + shape.nextInt(CLIENTS_LEAST));
    int perSecond = requestsPerSecond.orElse(200 << shape.nextInt(4));
    Workload.Kind kind = workload.orElse(pick(WORKLOADS, shape));
    long millis = durationMillis.orElse(5_000L + shape.nextInt(15_000));
    Settings bounds = settings.orElse(count > CLIENTS_MOST ? Settings.ORDINARY : settings(shape));
    List<ScheduledFault> faults = new ArrayList<>(drawFaults(random.next("faults"), size, millis));
    List<ExtraGroup> groups = others(random.next("groups"), size, millis);
    Quorums drawn = quorums(random.next("quorums"), size);
    if (settings.isEmpty() && this.faults.equals(FaultKind.defaults())) {
      faults.addAll(longCommands(random.next("long commands"), size, millis));
      if (workload.isEmpty()) {
        kind =
            switch (random.next("workload").nextInt(OTHER_WORKLOADS)) {
              case 0 -> Workload.Kind.SESSIONS;
              case 1 -> Workload.Kind.REVISIONS;
              case 2 -> Workload.Kind.HUGE;
              default -> kind;
            };
      }
      faults.addAll(following(faults, this.faults, random.next("following faults")));
      switch (random.next("with sequences").nextInt(SEQUENCE_RUNS)) {
        case 0 -> faults = sequences(FaultKind.SEQUENCES, random.next("sequences"), size, millis);
        case 1 ->
            faults.addAll(sequences(FaultKind.SEQUENCES, random.next("sequences"), size, millis));
        default -> {}
      }
    }
    bounds = bounds.withEngine(engine).withAgeOf(seed);
    if (settings.isEmpty()) {
      bounds = bounds.withQuorums(drawn).withUpgrade(upgrade(random));
      SplittableRandom log = random.next("log memory");
      bounds = bounds.withLog(logMemory(log), log.nextInt(3) == 0);
      if (this.faults.equals(FaultKind.defaults())
          && log.nextInt(bounds.sizes().keepsLog() ? 2 : 6) == 0) {
        faults.addAll(logReads(log, size, millis));
      }
    }
    return new Scenario(seed, size, count, perSecond, kind, millis, bounds, faults, groups);
  }

  /// Whole servers. Their clients depend only on the workload. Members change anyway, and a server
  /// that has lost its disk needs an operator.
  private Scenario ofServers(long seed, Workload.Kind kind) {
    RandomStreams random = new RandomStreams(seed);
    SplittableRandom shape = random.next("shape of servers");
    boolean isPlaced = kind == Workload.Kind.PLACEMENT;
    int sizeMin = isPlaced ? PLACEMENT_SERVERS_MIN : founders(seed);
    int size = nodes.orElse(Math.max(2, sizeMin + shape.nextInt(SPARE_SERVERS_MOST + 1)));
    EngineName drawn = shape.nextInt(3) == 0 ? EngineName.MULTI_PAXOS : engine;
    Settings bounds =
        settings
            .orElseGet(() ->
                serverSettings(kind, shape)
                    .withUpgrade(isPlaced ? Settings.Upgrade.AT_START : upgrade(random)))
            .withEngine(drawn)
            .withAgeOf(seed);
    SplittableRandom chance = random.next("times of servers");
    // The clients of files send several times as many requests as others.
    int shortening = kind == Workload.Kind.FILES ? 2 : 1;
    long millis = durationMillis.orElse((4_000L + chance.nextInt(8_000)) / shortening);
    Set<FaultKind> possible = new TreeSet<>(faults);
    possible.remove(FaultKind.WIPE);
    possible.remove(FaultKind.MEMBERS);
    if (kind == Workload.Kind.DELAYS) {
      possible.clear(); // it has its own
    } else if (kind == Workload.Kind.FILES) {
      // It damages disks itself, and leaves one intact copy of each value.
      possible.removeAll(Set.of(FaultKind.DAMAGE, FaultKind.DAMAGED_VALUE, FaultKind.READ_ERROR));
    }
    Swarm groups =
        new Swarm(
            Optional.of(size),
            Optional.of(1),
            Optional.of(1),
            Optional.empty(),
            Optional.of(millis),
            Optional.of(bounds),
            Optional.of(faultIntervalMillis.orElse(200 << chance.nextInt(5))),
            drawn,
            possible,
            Optional.of(0));
    List<ScheduledFault> drawnFaults =
        new ArrayList<>(
            groups.scenario(seed).faults().stream()
                .filter(
                    each -> !(each.fault() instanceof DiskFault.Damage(_, var spares)) || spares)
                .toList());
    drawnFaults.addAll(
        following(drawnFaults, possible, random.next("following faults of servers")));
    return new Scenario(
        seed, size, SERVER_CLIENTS, 1, kind, millis, bounds, drawnFaults, List.of());
  }

  /// One lasting fault, with the times of production. Two nodes tolerate none.
  private Scenario ofGrayFailure(long seed) {
    RandomStreams random = new RandomStreams(seed);
    SplittableRandom shape = random.next("shape of servers");
    int size = nodes.orElse(shape.nextInt(4) == 0 ? 3 : 5);
    int tenants = clients.orElse(shape.nextInt(5, 10));
    long millis = durationMillis.orElse(GRAY_MILLIS);
    Settings usual = Settings.ORDINARY;
    Settings drawn =
        new Settings(
            engine, usual.quorums(), usual.times(), usual.sizes(), 0, shape.nextInt(4) > 0);
    List<FaultKind> kinds =
        FaultKind.GRAY.stream()
            .filter(kind -> faults.contains(kind) || faults.containsAll(FaultKind.defaults()))
            .toList();
    List<ScheduledFault> one = new ArrayList<>();
    if (size > 2 && !kinds.isEmpty()) {
      SplittableRandom chance = random.next("gray fault");
      Fault fault = kinds.get(shape.nextInt(kinds.size())).draw(chance, size, 1);
      one.add(new ScheduledFault(chance.nextLong(1_000_000, 3_000_000), 1000 * millis, fault));
    }
    return new Scenario(
        seed,
        size,
        tenants,
        1,
        Workload.Kind.GRAY,
        millis,
        settings.orElse(drawn).withEngine(engine).withAgeOf(seed),
        one,
        List.of());
  }

  /// The number of servers that found the cluster of a seed.
  public static int founders(long seed) {
    RandomGenerator shape = new RandomStreams(seed).next("founders");
    return shape.nextBoolean() ? FOUNDERS_MOST : 1 + shape.nextInt(FOUNDERS_MOST);
  }

  private static Settings serverSettings(Workload.Kind kind, RandomGenerator random) {
    if (kind == Workload.Kind.DELAYS) {
      return Settings.ORDINARY; // a shorter election timeout would not suit a slow network
    }
    int election = random.nextInt(150, 600);
    int snapshotBytes =
        switch (kind) {
          // Repairs take snapshots of their own. With few others, some files are in no snapshot.
          case FILES -> random.nextBoolean() ? 50_000 : pick(SERVER_SNAPSHOT_BYTES, random);
          // Snapshots have to meet prepared transactions.
          case TRANSACTIONS -> random.nextInt(600, 3000);
          default -> pick(SERVER_SNAPSHOT_BYTES, random);
        };
    return new Settings(
        EngineName.RAFT,
        Quorums.MAJORITIES,
        new Settings.Times(election, election / 5, random.nextInt(1000, 4000), 5000),
        new Settings.Sizes(200, 100, 4000, 16_000, 128 << 10, snapshotBytes),
        0,
        random.nextBoolean());
  }

  /// Some groups exist from the start, some until the end, and some have no clients. Several may be
  /// dropped at the same time.
  private List<ExtraGroup> others(RandomGenerator random, int nodes, long millis) {
    int drawn = random.nextInt(OTHERS_MOST + 1);
    Scenario.require("groups", 1, 1 + others.orElse(drawn), Scenario.GROUPS_MOST);
    List<ExtraGroup> groups = new ArrayList<>();
    long allDropped = random.nextBoolean() ? 0 : random.nextLong(1, millis + 1);
    for (int i = others.orElse(drawn); i > 0; i--) {
      long created = random.nextBoolean() ? 0 : random.nextLong(millis);
      groups.add(
          new ExtraGroup(
              random.nextInt(4) > 0 ? engine : pick(EngineName.values(), random),
              random.nextInt(4) > 0 ? nodes : random.nextInt(1, nodes + 1),
              created,
              allDropped > created || random.nextBoolean()
                  ? allDropped > created ? allDropped : 0
                  : random.nextLong(created + 1, created + 1 + millis),
              random.nextInt(5),
              1 << random.nextInt(8),
              pick(WORKLOADS, random)));
    }
    return groups;
  }

  private static <T> T pick(T[] all, RandomGenerator random) {
    return all[random.nextInt(all.length)];
  }

  private static Settings settings(RandomGenerator random) {
    if (random.nextInt(4) == 0) {
      return Settings.ORDINARY;
    }
    int election = random.nextInt(150, 1000);
    boolean small = random.nextBoolean();
    return new Settings(
        EngineName.RAFT,
        Quorums.MAJORITIES,
        new Settings.Times(
            election,
            election / random.nextInt(3, 10),
            random.nextInt(1000, 5000),
            random.nextInt(1000, 10_000)),
        new Settings.Sizes(
            random.nextBoolean() ? 4 : 1000,
            random.nextBoolean() ? 3 : 1000,
            small ? 600 : 16 << 10,
            small ? 2000 : 64 << 10,
            small ? 32 << 10 : 256 << 10,
            2000 << random.nextInt(6)),
        random.nextInt(3) == 0 ? FaultKind.DRIFT_PER_MILLE_MAX : 0,
        random.nextBoolean());
  }

  /// Half of the runs raise the cluster version at their start, and a quarter never.
  private static Settings.Upgrade upgrade(RandomStreams random) {
    return switch (random.next("upgrade").nextInt(4)) {
      case 0 -> Settings.Upgrade.PINNED;
      case 1 -> Settings.Upgrade.AFTER_RESTART;
      default -> Settings.Upgrade.AT_START;
    };
  }

  /// In one of four runs the account for log entries has from 2 to 64 KB.
  private static int logMemory(RandomGenerator random) {
    return random.nextInt(4) == 0 ? 2000 << random.nextInt(6) : 0;
  }

  /// Mostly majorities. Otherwise any number of acceptors is enough to choose a value, and a new
  /// leader needs the more.
  private static Quorums quorums(RandomGenerator random, int nodes) {
    int accept = random.nextInt(1, nodes + 1);
    return random.nextInt(4) == 0 ? new Quorums(nodes + 1 - accept, accept) : Quorums.MAJORITIES;
  }

  private List<ScheduledFault> drawFaults(SplittableRandom random, int size, long millis) {
    List<FaultKind> chosen = chosen(random.split());
    if (chosen.isEmpty()) {
      return List.of();
    }
    long between = 1000L * faultIntervalMillis.orElse(100 << random.nextInt(6));
    long lasting = 1000L * (100 << random.nextInt(6));
    double hardness = random.nextDouble();
    int disks = random.nextInt(10) == 0 ? size : (size - 1) / 2;
    List<ScheduledFault> faults = new ArrayList<>();
    for (long at = random.nextLong(2 * between);
        at < millis * 1000;
        at += 1 + random.nextLong(2 * between)) {
      FaultKind kind = chosen.get(random.nextInt(chosen.size()));
      SplittableRandom own = random.split();
      if (!kind.costsDisk() || disks-- > 0) {
        long lasts = own.nextInt(5) == 0 ? 0 : own.nextLong(2 * lasting);
        faults.add(new ScheduledFault(at, lasts, kind.draw(own, size, hardness)));
      }
    }
    return Collections.unmodifiableList(faults);
  }

  /// In one of four runs each node executes commands on another thread for some time.
  private static List<ScheduledFault> longCommands(RandomGenerator random, int nodes, long millis) {
    List<ScheduledFault> faults = new ArrayList<>();
    int concerned = random.nextInt(4) == 0 ? nodes : 0;
    for (int node = 1; node <= concerned; node++) {
      long at = random.nextLong(millis * 1000);
      long lasts = random.nextLong(millis * 1000);
      faults.add(new ScheduledFault(at, lasts, new ProcessFault.LongCommands(node)));
    }
    return faults;
  }

  /// Draws [FaultKind#LOG_READS].
  private static List<ScheduledFault> logReads(SplittableRandom random, int nodes, long millis) {
    return sequences(FaultKind.LOG_READS, random, nodes, millis).stream()
        .map(each ->
            new ScheduledFault(each.atMicros(), random.nextLong(SEQUENCE_MICROS_MAX), each.fault()))
        .toList();
  }

  /// Draws faults that end by themselves.
  private static List<ScheduledFault> sequences(
      List<FaultKind> kinds, SplittableRandom random, int nodes, long millis) {
    List<ScheduledFault> faults = new ArrayList<>();
    for (long at = random.nextLong(SEQUENCE_MICROS_MAX);
        at < millis * 1000;
        at += random.nextLong(SEQUENCE_MICROS_MAX)) {
      FaultKind kind = kinds.get(random.nextInt(kinds.size()));
      faults.add(new ScheduledFault(at, 0, kind.draw(random.split(), nodes, 1)));
    }
    return faults;
  }

  /// In every second run some faults are soon followed by others of the same node: its files are
  /// damaged, or its process ends. A node copes with a fault in little time, for example when it
  /// repairs a file, and independent faults would rarely occur meanwhile.
  private static List<ScheduledFault> following(
      List<ScheduledFault> first, Set<FaultKind> possible, RandomGenerator random) {
    List<FaultKind> kinds = FOLLOWING.keySet().stream().filter(possible::contains).toList();
    if (kinds.isEmpty() || random.nextBoolean()) {
      return List.of();
    }
    List<ScheduledFault> following = new ArrayList<>();
    for (ScheduledFault each : first) {
      int node = each.fault().highestNode();
      long at = each.atMicros();
      for (int left = random.nextInt(FOLLOWING_MOST + 1); left > 0 && node > 0; left--) {
        at += random.nextLong(1L << random.nextInt(FOLLOWS_LOG / 2, FOLLOWS_LOG + 1));
        FaultKind kind = kinds.get(random.nextInt(kinds.size()));
        Fault next = Objects.requireNonNull(FOLLOWING.get(kind)).apply(node);
        following.add(new ScheduledFault(at, random.nextLong(1L << FOLLOWS_LOG), next));
      }
    }
    return Collections.unmodifiableList(following);
  }

  private List<FaultKind> chosen(RandomGenerator random) {
    List<FaultKind> allowed = new ArrayList<>(faults);
    allowed.sort(Comparator.naturalOrder());
    double part = random.nextDouble();
    List<FaultKind> chosen = new ArrayList<>();
    for (FaultKind kind : allowed) {
      if (random.nextDouble() < part) {
        chosen.add(kind);
      }
    }
    if (chosen.isEmpty() && !allowed.isEmpty()) {
      chosen.add(allowed.get(random.nextInt(allowed.size())));
    }
    return chosen;
  }
}
