package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.MalformedParcelException;
import io.quorate.bytes.Parcel;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.KvStore;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.Group;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.node.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.store.KvGroup;
import io.quorate.store.KvStateMachine;
import io.quorate.wal.LogRecord;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// Production nodes in one thread, from one seed: each hosts the decision log and some keyspaces,
/// and has a coordinator. Frames and syncs take time. A crashed node loses what it has not synced.
final class TestCluster {
  static final List<String> KEYSPACES = List.of("north", "south", "west");
  static final TransactionOptions OPTIONS =
      TransactionOptions.DEFAULT.withVoteTimeout(Duration.ofMillis(600)).withEpochLength(40);

  private static final long DECISIONS = 3;

  private static final NodeOptions NODE_OPTIONS =
      new NodeOptions(
          NodeOptions.DEFAULT.engine(),
          EngineOptions.DEFAULT.withTimeouts(Duration.ofMillis(150), Duration.ofMillis(30)),
          SnapshotOptions.DEFAULT.withEveryCommands(100).withKeptCommands(20),
          Duration.ofSeconds(1),
          1000,
          64 << 20,
          1 << 20);

  private record ScheduledAction(long at, long number, Runnable action)
      implements Comparable<ScheduledAction> {
    @Override
    public int compareTo(ScheduledAction other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<ScheduledAction> agenda = new PriorityQueue<>();
  private final SplittableRandom random;
  private final List<Machine> machines = new ArrayList<>();
  private final Configuration members;
  private final TransactionOptions options;
  private final Set<NodeId> dropped = new LinkedHashSet<>();
  private final Set<String> full = new LinkedHashSet<>();
  private long now;
  private long planned;

  TestCluster(long seed, int nodes) {
    this(seed, nodes, OPTIONS);
  }

  TestCluster(long seed, int nodes, TransactionOptions options) {
    this.random = new SplittableRandom(seed);
    this.options = options;
    this.members =
        Configuration.of(LongStream.rangeClosed(1, nodes).mapToObj(NodeId::new).toList());
    members.voters().forEach(id -> machines.add(new Machine(id)));
    machines.forEach(Machine::start);
  }

  // ---- time

  long now() {
    return now;
  }

  void schedule(Duration delay, Runnable action) {
    agenda.add(new ScheduledAction(now + delay.toNanos(), planned++, action));
  }

  private void soon(long nanosMax, Runnable action) {
    agenda.add(new ScheduledAction(now + random.nextLong(nanosMax), planned++, action));
  }

  void pass(Duration time) {
    long until = now + time.toNanos();
    for (ScheduledAction next = agenda.peek();
        next != null && next.at <= until;
        next = agenda.peek()) {
      agenda.remove();
      now = next.at;
      next.action.run();
    }
    now = until;
  }

  void await(String what, Duration atMost, BooleanSupplier condition) {
    long deadline = now + atMost.toNanos();
    while (!condition.getAsBoolean()) {
      if (now >= deadline) {
        throw new AssertionError("within %s it did not come true that %s".formatted(atMost, what));
      }
      pass(Duration.ofMillis(1));
    }
  }

  void awaitLeaders() {
    await(
        "each group has a leader",
        Duration.ofSeconds(10),
        () ->
            leader(DECISIONS).isPresent()
                && KEYSPACES.stream().allMatch(name -> leaderOf(name).isPresent()));
  }

  /// From now on no node has room for this keyspace to grow.
  void fill(String keyspace) {
    full.add(keyspace);
  }

  /// All nodes learn of it at once.
  void drop(NodeId keyspace) {
    dropped.add(keyspace);
  }

  // ---- nodes and groups

  List<Machine> machines() {
    return machines;
  }

  Machine machine(int number) {
    return machines.get(number - 1);
  }

  List<NodeProcess> processes() {
    return machines.stream().flatMap(machine -> machine.process.stream()).toList();
  }

  Optional<NodeProcess> leaderOf(String keyspace) {
    return processes().stream()
        .filter(process -> process.keyspace(keyspace).leadsHere())
        .findFirst();
  }

  private Optional<NodeProcess> leader(long group) {
    return processes().stream()
        .filter(process -> group == DECISIONS && process.decisions.status().engine().leads())
        .findFirst();
  }

  /// A node that leads no group, or any if there is none.
  NodeProcess anyFollower() {
    return processes().getFirst();
  }

  /// The prepared transactions, as the leaders know them.
  List<Command.Prepare> prepared() {
    return KEYSPACES.stream()
        .flatMap(name ->
            leaderOf(name).stream().flatMap(process -> process.store(name).prepared().stream()))
        .toList();
  }

  /// The leader's state of a keyspace.
  String value(String keyspace, String key) {
    return leaderOf(keyspace).orElseThrow().value(keyspace, key);
  }

  final class Machine {
    private final NodeId id;
    private final List<LogRecord> disk = new ArrayList<>();
    private final MemoryDisk files = new MemoryDisk();
    private final Map<NodeId, Long> lastArrival = new LinkedHashMap<>();
    private Optional<NodeProcess> process = Optional.empty();

    Machine(NodeId id) {
      this.id = id;
    }

    Optional<NodeProcess> process() {
      return process;
    }

    /// Changes a bit of a value in a state file.
    void damage(String value) {
      for (String name : files.list()) {
        byte[] content = files.content(name);
        int at = new String(content, StandardCharsets.ISO_8859_1).indexOf(value);
        if (name.endsWith(".state") && at >= 0) {
          content[at] ^= 1;
          files.put(name, content);
          return;
        }
      }
      throw new AssertionError("the value is in no state file");
    }

    void start() {
      if (process.isEmpty()) {
        process = Optional.of(new NodeProcess(this));
        process.get().begin();
      }
    }

    void crash() {
      process.ifPresent(each -> each.over = true);
      process = Optional.empty();
    }
  }

  /// A node from its start to its crash.
  final class NodeProcess implements Scheduler, Participants {
    private final Machine machine;
    private final Node node;
    private final Group<DecisionLogMachine, DecisionLogAnswer> decisions;
    private final Map<String, Participant> keyspaces = new LinkedHashMap<>();
    private final Coordinator coordinator;
    private final Inspection inspection;
    private final TransactionRecovery recovery;
    private final Map<String, Duration> delays = new LinkedHashMap<>();
    private final Map<String, Duration> outcomeDelays = new LinkedHashMap<>();
    private boolean over;
    private boolean woken;
    private long alarm = Long.MAX_VALUE;

    NodeProcess(Machine machine) {
      this.machine = machine;
      try {
        SnapshotStore snapshots = SnapshotStore.open(machine.files);
        RecoveredState recovered = RecoveredState.from(snapshots);
        machine.disk.forEach(record -> recovered.replay(1, record));
        Ports ports =
            new Ports(
                this::send,
                new Disk(),
                snapshots,
                new BackgroundTasks(),
                random.split(),
                this::wakeUp);
        this.node = new Node(machine.id, NODE_OPTIONS, ports, recovered);
      } catch (IOException e) {
        throw new AssertionError(e);
      }
      this.decisions = node.host(DECISIONS, members, new DecisionLogMachine());
      for (int i = 0; i < KEYSPACES.size(); i++) {
        String name = KEYSPACES.get(i);
        long group = 10L + i;
        KvGroup hosted =
            KvGroup.host(
                new KvStateMachine().withSessions(),
                sessions -> node.host(group, members, sessions));
        keyspaces.put(
            name,
            new Participant(
                name,
                new NodeId(group),
                hosted,
                growth -> growth == 0 || !full.contains(name),
                new ReadReservations(hosted, this::nanoTime)));
      }
      this.coordinator =
          new Coordinator(machine.id, decisions, this, node.coordinatorLog, this, options);
      this.inspection = new Inspection(coordinator);
      this.recovery = new TransactionRecovery(coordinator);
    }

    private void begin() {
      recovery.start();
      for (NodeProcess other : processes()) {
        if (other != this) {
          node.connected(other.machine.id);
          other.ifAlive(() -> {
            other.node.disconnected(machine.id);
            other.node.connected(machine.id);
            other.wakeUp();
          });
        }
      }
      wakeUp();
    }

    NodeId id() {
      return machine.id;
    }

    /// Completes all open requests, as a node does when it is closed.
    void stop() {
      node.stop();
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
    private final class SlowParticipant extends Participant {
      private final Participant keyspace;
      private final Duration later;

      SlowParticipant(Participant keyspace, Duration later) {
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
      return node.coordinatorLog;
    }

    Group<DecisionLogMachine, DecisionLogAnswer> decisions() {
      return decisions;
    }

    Participant keyspace(String name) {
      return Objects.requireNonNull(keyspaces.get(name));
    }

    @Override
    public Optional<Participant> find(String name) {
      Optional<Participant> found = Optional.ofNullable(keyspaces.get(name));
      return Optional.ofNullable(delays.get(name))
          .<Optional<Participant>>map(later -> found.map(each -> new SlowParticipant(each, later)))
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

    // ---- ports and scheduler

    private void ifAlive(Runnable action) {
      if (!over) {
        action.run();
      }
    }

    @Override
    public void execute(Runnable action) {
      soon(1_000, () -> ifAlive(action));
    }

    @Override
    public void schedule(Duration delay, Runnable action) {
      TestCluster.this.schedule(delay, () -> ifAlive(action));
    }

    @Override
    public long nanoTime() {
      return now;
    }

    @Override
    public long wallMillis() {
      return now / 1_000_000;
    }

    @Override
    public long random(long bound) {
      return random.nextLong(bound);
    }

    private void wakeUp() {
      if (!woken) {
        woken = true;
        soon(20_000, () -> ifAlive(this::run));
      }
    }

    private void run() {
      woken = false;
      long deadline = node.run(now);
      if (deadline < alarm) {
        alarm = deadline;
        schedule(Duration.ofNanos(Math.max(0, deadline - now)), () -> ring(deadline));
      }
    }

    /// One timer is enough as long as it does not expire too late.
    private void ring(long mine) {
      if (mine == alarm) {
        alarm = Long.MAX_VALUE;
        wakeUp();
      }
    }

    private boolean send(NodeId to, Parcel frame) {
      Machine target = machines.get((int) to.value() - 1);
      Optional<NodeProcess> reached = target.process;
      if (reached.isEmpty()) {
        return false;
      }
      Parcel copy = overTheWire(frame);
      long at =
          Math.max(
              now + 50_000 + random.nextLong(500_000), machine.lastArrival.getOrDefault(to, 0L));
      machine.lastArrival.put(to, at);
      agenda.add(
          new ScheduledAction(
              at,
              planned++,
              () ->
                  reached
                      .get()
                      .ifAlive(() -> {
                        reached.get().node.inbox.received(machine.id, copy);
                        reached.get().wakeUp();
                      })));
      return true;
    }

    private final class Disk implements Ports.Log {
      @Override
      public void write(long ticket, List<LogRecord> records) {
        List<LogRecord> copy = List.copyOf(records);
        long at = Math.max(synced, now + 50_000 + random.nextLong(300_000));
        synced = at;
        agenda.add(
            new ScheduledAction(
                at,
                planned++,
                () ->
                    ifAlive(() -> {
                      machine.disk.addAll(copy);
                      node.durable(ticket);
                    })));
      }

      private long synced;
    }

    private final class BackgroundTasks implements Ports.Background {
      @Override
      public <T> void run(Callable<T> work, Consumer<T> done) {
        soon(
            2_000_000,
            () ->
                ifAlive(() -> {
                  try {
                    done.accept(work.call());
                  } catch (Exception e) {
                    throw new AssertionError(e);
                  }
                }));
      }
    }
  }

  private static Parcel overTheWire(Parcel frame) {
    ByteBuffer bytes = ByteBuffer.allocate(frame.encodedLength());
    frame.encode(bytes);
    try {
      return Parcel.decode(bytes.flip());
    } catch (MalformedParcelException e) {
      throw new AssertionError(e);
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

  static ReadSetEntry seen(KeyValue kv) {
    return new ReadSetEntry(kv.key(), Bytes.EMPTY, kv.modRevision(), 1);
  }
}
