package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.invariant.Invariants;
import io.quorate.simulator.server.SimulatedScheduler;
import io.quorate.simulator.world.Application;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.NodeProcess;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import io.quorate.store.KvGroup;
import io.quorate.store.KvStateMachine;
import io.quorate.store.PageMemory;
import io.quorate.store.StoreOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Simulated nodes that host the decision log and three keyspaces, and have a coordinator each.
final class TransactionNodes implements Application, AutoCloseable {
  static final List<String> KEYSPACES = List.of("north", "south", "west");
  static final TransactionOptions OPTIONS =
      TransactionOptions.DEFAULT.withVoteTimeout(Duration.ofMillis(600)).withEpochLength(40);

  private static final long DECISIONS = 3;
  private static final long FIRST_KEYSPACE = 10;

  /// A few values are enough for a state file.
  private static final StoreOptions SMALL_FILES = new StoreOptions(256, 1024, 4096, 6000, 0);

  private static final Settings SETTINGS =
      new Settings(
          EngineName.RAFT,
          Quorums.MAJORITIES,
          Settings.TIGHT.times(),
          new Settings.Sizes(1000, 1000, 16 << 10, 64 << 10, 256 << 10, 16 << 10),
          0,
          false);

  final World world;
  private final TransactionOptions options;
  private final Map<NodeId, Host> hosts = new TreeMap<>();
  private final Set<NodeId> dropped = new LinkedHashSet<>();
  private final Set<String> full = new LinkedHashSet<>();

  TransactionNodes(long seed, int nodes, TransactionOptions options) {
    this(seed, nodes, options, EngineName.RAFT);
  }

  /// Starts the nodes, and waits until each group has a leader.
  TransactionNodes(long seed, int nodes, TransactionOptions options, EngineName engine) {
    this.options = options;
    this.world = new World(seed, nodes, SETTINGS.withEngine(engine).withAgeOf(seed), false, this);
    world.start();
    awaitLeaders();
  }

  @Override
  public void start(NodeProcess process) {
    Host host = new Host(process);
    hosts.put(process.id(), host);
    host.recovery.start();
  }

  @Override
  public List<Observer> observers(EngineName engine) {
    return Invariants.all(SETTINGS.withEngine(engine));
  }

  @Override
  public void close() {
    world.discard();
  }

  void awaitLeaders() {
    world.await(
        "each group has a leader",
        Duration.ofSeconds(10),
        () -> world.machine(1).groups().stream().allMatch(group -> group.leader().isPresent()));
  }

  /// From now on no node has room for this keyspace to grow.
  void fill(String keyspace) {
    full.add(keyspace);
  }

  /// All nodes learn of it at once.
  void drop(NodeId keyspace) {
    dropped.add(keyspace);
  }

  /// The nodes that run.
  List<Host> running() {
    return hosts.values().stream().filter(host -> !host.process.hasExited()).toList();
  }

  /// The first node that runs.
  Host first() {
    return running().getFirst();
  }

  /// The latest process of a machine.
  Host host(int machine) {
    return Objects.requireNonNull(hosts.get(new NodeId(machine)));
  }

  Optional<Host> leaderOf(String keyspace) {
    return running().stream().filter(host -> host.keyspace(keyspace).leadsHere()).findFirst();
  }

  /// The prepared transactions, as the leaders know them.
  List<Command.Prepare> prepared() {
    return KEYSPACES.stream()
        .flatMap(
            name -> leaderOf(name).stream().flatMap(host -> host.store(name).prepared().stream()))
        .toList();
  }

  /// The leader's state of a keyspace.
  String value(String keyspace, String key) {
    return leaderOf(keyspace).orElseThrow().value(keyspace, key);
  }

  /// The keyspaces and the coordinator of one process.
  final class Host extends SimulatedScheduler implements Participants {
    private final NodeProcess process;
    private final Group<DecisionLogMachine, DecisionLogAnswer> decisions;
    private final Map<String, LocalParticipant> keyspaces = new LinkedHashMap<>();
    private final Coordinator coordinator;
    private final Inspection inspection;
    private final TransactionRecovery recovery;
    private final Map<String, Duration> delays = new LinkedHashMap<>();
    private final Map<String, Duration> outcomeDelays = new LinkedHashMap<>();

    private Host(NodeProcess process) {
      super(process, world.newRandom("coordinator"));
      this.process = process;
      this.decisions = process.host(DECISIONS, world.allNodes(), new DecisionLogMachine());
      for (String name : KEYSPACES) {
        keyspaces.put(name, hostKeyspace(name, FIRST_KEYSPACE + keyspaces.size()));
      }
      this.coordinator =
          new Coordinator(process.id(), decisions, this, process.coordinatorLog(), this, options);
      this.inspection = new Inspection(coordinator);
      this.recovery = new TransactionRecovery(coordinator);
    }

    private LocalParticipant hostKeyspace(String name, long group) {
      KvGroup keys =
          KvGroup.host(
              new KvStateMachine(SMALL_FILES, PageMemory.withCaches(PageMemory.DEFAULT_CACHE_BYTES))
                  .withSessions(),
              sessions -> process.host(group, world.allNodes(), sessions));
      return new LocalParticipant(
          name,
          new NodeId(group),
          keys,
          growth -> growth == 0 || !full.contains(name),
          new ReadReservations(keys, this::nanoTime));
    }

    NodeId id() {
      return process.id();
    }

    Machine machine() {
      return process.machine();
    }

    /// Reads the values of a response as a client's thread does, which may wait for the disk.
    KvResponse.Range inMemory(KvResponse.Range response) {
      AtomicReference<KvResponse.Range> read = new AtomicReference<>(response);
      process.runAsReader(() -> read.updateAndGet(KvResponse.Range::inMemory));
      return read.get();
    }

    /// Delays the results of this coordinator's commands to the keyspace.
    void delay(String keyspace, Duration later) {
      delays.put(keyspace, later);
    }

    /// Delays the outcomes that this coordinator sends to the keyspace.
    void delayOutcomes(String keyspace, Duration later) {
      delays.putIfAbsent(keyspace, Duration.ZERO);
      outcomeDelays.put(keyspace, later);
    }

    /// Answers after a delay, and ignores reservations.
    private final class SlowParticipant extends LocalParticipant {
      private final Participant keyspace;
      private final Duration later;

      SlowParticipant(LocalParticipant keyspace, Duration later) {
        super(
            keyspace.name(),
            keyspace.id(),
            keyspace.keys(),
            keyspace::hasRoomFor,
            keyspace.reservations());
        this.keyspace = keyspace;
        this.later = later;
      }

      @Override
      public void submit(Command command, Consumer<Outcome<KvResult>> reply) {
        keyspace.submit(command, outcome -> schedule(later, () -> reply.accept(outcome)));
      }

      @Override
      public void submitIdempotent(Command command, Consumer<Outcome<KvResult>> reply) {
        schedule(
            outcomeDelays.getOrDefault(name(), Duration.ZERO),
            () -> keyspace.submitIdempotent(command, reply));
      }

      @Override
      void afterConflictingReads(TransactionPart part, Runnable action) {
        action.run();
      }
    }

    Coordinator coordinator() {
      return coordinator;
    }

    Inspection inspection() {
      return inspection;
    }

    TransactionRecovery recovery() {
      return recovery;
    }

    CoordinatorLog coordinatorLog() {
      return process.coordinatorLog();
    }

    Group<DecisionLogMachine, DecisionLogAnswer> decisions() {
      return decisions;
    }

    LocalParticipant keyspace(String name) {
      return Objects.requireNonNull(keyspaces.get(name));
    }

    @Override
    public Optional<Participant> find(String name) {
      Optional<Participant> found = Optional.ofNullable(keyspaces.get(name));
      return Optional.ofNullable(delays.get(name))
          .<Optional<Participant>>map(
              later -> found.map(each -> new SlowParticipant(keyspace(each.name()), later)))
          .orElse(found);
    }

    @Override
    public List<Participant> all() {
      return List.copyOf(keyspaces.values());
    }

    @Override
    public boolean isDropped(NodeId participant) {
      return dropped.contains(participant);
    }

    KvStore store(String name) {
      return keyspace(name).keys().replica().store();
    }

    String value(String keyspace, String key) {
      KvResponse.Range found =
          (KvResponse.Range) store(keyspace).range(new KvOperation.Range(Bytes.utf8(key)));
      return found.kvs().isEmpty() ? "" : found.kvs().getFirst().value().toUtf8();
    }
  }

  // ---- helpers

  static TransactionPart writing(KvOperation.Write... writes) {
    return new TransactionPart(List.of(), List.of(writes));
  }

  static TransactionPart reading(ReadSetEntry... seen) {
    return new TransactionPart(List.of(seen), List.of());
  }

  static ReadSetEntry absent(String key) {
    return new ReadSetEntry(Bytes.utf8(key), Bytes.EMPTY, 1, 0);
  }
}
