package io.quorate.protocol.walk;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event;
import io.quorate.protocol.Input;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Timer;
import io.quorate.protocol.Write;
import io.quorate.protocol.scenario.Disk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// A few servers, their disks, and the messages between them, with random events. A message arrives
/// in any order, twice or never. Writes become durable one by one or together, and their
/// completions arrive much later. Timers expire late. Reads of evicted entries end late, twice or
/// never. Servers crash at any moment and keep a part of an unfinished write. All of this is far
/// more frequent than in a real cluster, so that rare combinations become common. The invariants
/// are in [Decisions] and in the protocol's [Rules].
public final class RandomWalk {
  /// Small limits, so that logs contain many cases.
  public static final Duration ELECTION_TIMEOUT = Duration.ofMillis(100);

  public static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(10);
  public static final int MESSAGE_BYTES = 100;
  public static final int WINDOW_BYTES = 300;

  /// With more messages under way, little would happen to each of them.
  private static final int UNDER_WAY_MAX = 50;

  private static final int INPUTS_MAX = 6;

  /// @param life counts the disks that the sender has lost
  private record Packet(NodeId from, NodeId to, Message message, int life) {}

  /// The frequency of each event, from 0 to 1, different in each walk: some combinations need a
  /// walk in which another event never happens.
  private record Mood(
      double loss,
      double duplication,
      double disorder,
      double crashes,
      double timers,
      double writes,
      double requests,
      double snapshots,
      double evictions,
      double changes) {
    static final Mood NONE = new Mood(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    /// Members change in every other walk, with fewer faults, since otherwise no leader would last
    /// long enough, and in all walks with lost disks.
    static Mood random(SplittableRandom random, boolean disksAreLost) {
      boolean changing = random.nextBoolean() || disksAreLost;
      double share = changing ? 0.2 : 1;
      return new Mood(
          share * random.nextDouble(0.4),
          random.nextDouble(0.3),
          random.nextDouble(),
          share * random.nextDouble(0.02),
          share * random.nextDouble(0.02, 0.1),
          random.nextDouble(0.1, 0.9),
          random.nextDouble(0.02, 0.3),
          random.nextDouble(0.1),
          random.nextBoolean() ? random.nextDouble() : 0,
          changing ? random.nextDouble(0.4) : 0);
    }
  }

  private static final class Server {
    final NodeId id;
    final Disk disk;

    /// The milliseconds that pass on its clock in a second.
    final int clockPerMille;

    Optional<Engine> engine = Optional.empty();

    /// Messages arrive only between servers on the same side.
    int side;

    /// The disk is full: messages with entries are lost, but the server votes.
    boolean full;

    /// Writes that are not durable yet.
    final ArrayDeque<Effect.Persist> writing = new ArrayDeque<>();

    /// All durable writes, in order.
    final List<Write> written = new ArrayList<>();

    /// Evicted entries that were read, and that the engine has not received yet.
    final List<Input.EntriesRead> reading = new ArrayList<>();

    /// The last durable write; the server may not know of its completion yet.
    long completed;

    final Map<Timer, Long> timers = new EnumMap<>(Timer.class);
    final List<Input> inputs = new ArrayList<>();

    /// The last entry that the state machine has applied.
    long applied;

    /// The disk is lost. The server is down until it is rebuilt from the others.
    Optional<Rebuild> rebuild = Optional.empty();

    int life;

    /// The last snapshot request, if it needs one.
    Optional<Event.SnapshotNeeded> needed = Optional.empty();

    Server(NodeId id, Disk disk, int clockPerMille) {
      this.id = id;
      this.disk = disk;
      this.clockPerMille = clockPerMille;
    }

    void store(Write write) {
      disk.write(write);
      written.add(write);
    }

    long clock(long worldTime) {
      return worldTime * clockPerMille / 1000;
    }

    /// The real time in which this much time passes on the server's clock.
    long worldTime(long delay) {
      return (delay * 1000 + clockPerMille - 1) / clockPerMille;
    }
  }

  private final SplittableRandom random;
  private final boolean leases;
  private final boolean quiesces;

  /// How often a disk is lost, from 0 to 1.
  private double losses;

  private Mood mood;
  private final List<Server> servers = new ArrayList<>();
  private final List<Packet> network = new ArrayList<>();
  private final Rules rules;
  private final Decisions decisions = new Decisions();

  /// The highest commit index when a read began, by the number of the read.
  private final Map<Long, Long> reads = new HashMap<>();

  private long now;
  private long commands;
  private long installed;
  private long logReads;
  private long changes;
  private long readsByLease;
  private long quiescences;
  private long rebuilt;

  /// A group of this size, and two servers that may join.
  public RandomWalk(long seed, int size, Rules rules) {
    this.random = new SplittableRandom(seed);
    this.mood = Mood.random(random, rules.rebuild().isPresent());
    this.rules = rules;
    this.leases = rules.driftWithLeases().isPresent();
    this.quiesces = rules.quiesces();
    this.losses = rules.rebuild().isPresent() ? random.nextDouble(0.02) : 0;
    int drift = rules.driftWithLeases().orElse(0);
    Configuration founders = group(size);
    for (NodeId id : group(size + 2).voters()) {
      Configuration known = founders.isMember(id) ? founders : Configuration.UNKNOWN;
      int off = drift == 0 || random.nextBoolean() ? -drift : drift;
      Server server = new Server(id, rules.disk(id, known), 1000 + off);
      servers.add(server);
      start(server);
    }
  }

  private static Configuration group(int size) {
    return Configuration.of(LongStream.rangeClosed(1, size).mapToObj(NodeId::new).toList());
  }

  // ---- by chance

  public void go(int steps) {
    for (int step = 0; step < steps; step++) {
      if (random.nextInt(150) == 0) {
        divide();
      }
      Server server = servers.get(random.nextInt(servers.size()));
      if (server.engine.isPresent()) {
        happenTo(server);
      } else if (server.rebuild.isPresent()) {
        rebuild(server, servers.get(random.nextInt(servers.size())));
      } else if (random.nextInt(20) == 0) {
        start(server);
      }
      if (losses > 0 && random.nextDouble() < losses) {
        loseDisk(server);
      }
      if (leases && random.nextInt(4) == 0) {
        anyLeaderReads();
      }
    }
  }

  /// A leader, or a server that still believes to be one.
  private void anyLeaderReads() {
    Server server = servers.get(random.nextInt(servers.size()));
    if (server.engine.filter(engine -> engine.status().leads()).isPresent()) {
      read(server);
      step(server);
    }
  }

  private void happenTo(Server server) {
    if (random.nextDouble() < mood.crashes) {
      crash(server);
      return;
    }
    if (random.nextDouble() < mood.writes) {
      write(server, random.nextInt(1, 4));
    }
    for (int i = random.nextInt(INPUTS_MAX); i > 0; i--) {
      happenAtOnceTo(server);
    }
    step(server);
    if (random.nextDouble() < mood.evictions) {
      evict(server);
    }
  }

  private void happenAtOnceTo(Server server) {
    if (random.nextDouble() < mood.timers) {
      runOut(server);
    }
    if (random.nextDouble() < mood.writes) {
      complete(server);
    }
    if (random.nextDouble() < mood.requests) {
      if (random.nextInt(3) == 0) {
        read(server);
      } else {
        propose(server);
      }
    }
    if (random.nextDouble() < mood.snapshots) {
      if (random.nextBoolean()) {
        takeSnapshot(server);
      } else {
        fetchSnapshot(server);
      }
    }
    if (server.engine.orElseThrow().status().leads() && random.nextDouble() < mood.changes) {
      if (random.nextInt(losses > 0 ? 3 : 50) == 0) {
        transfer(server);
      } else {
        change(server);
      }
    }
    if (!server.reading.isEmpty() && random.nextDouble() < mood.writes) {
      endRead(server);
    }
    deliver(server);
  }

  /// Separates the servers into two sides, or connects them again.
  private void divide() {
    int sides = random.nextBoolean() ? 1 : 2;
    if (quiesces) {
      servers.forEach(this::noticesSilence);
    }
    servers.forEach(server -> server.side = random.nextInt(sides));
    if (leases) {
      servers.forEach(this::losesConnections);
    }
    if (losses > 0) {
      servers.forEach(server -> server.full = random.nextInt(3) == 0);
    }
  }

  /// The servers were on two sides and could not exchange messages. From now on they can, at least
  /// for a moment.
  private void noticesSilence(Server server) {
    server.engine.ifPresent(engine -> {
      servers.stream()
          .filter(other -> other.side != server.side || other.engine.isEmpty())
          .filter(other -> engine.livenessDependencies().contains(other.id))
          .forEach(other -> server.inputs.add(new Input.Unresponsive(other.id)));
      servers.forEach(other -> server.inputs.add(new Input.Connected(other.id)));
    });
  }

  private void losesConnections(Server server) {
    if (server.engine.isPresent()) {
      servers.stream()
          .filter(other -> other.side != server.side)
          .forEach(other -> server.inputs.add(new Input.Disconnected(other.id)));
    }
  }

  private void send(Server from, NodeId to, Message message) {
    Server target = servers.stream().filter(s -> s.id.equals(to)).findFirst().orElseThrow();
    boolean taken = !target.full || !message.carriesEntries();
    if (from.side == target.side && taken && random.nextDouble() >= mood.loss) {
      connect(from, target);
      network.add(new Packet(from.id, to, message, from.life));
    }
    if (random.nextDouble() < mood.loss / 20) {
      from.inputs.add(random.nextBoolean() ? new Input.Disconnected(to) : new Input.Connected(to));
    }
    if (network.size() > UNDER_WAY_MAX) {
      network.remove(random.nextInt(network.size()));
    }
  }

  private void deliver(Server server) {
    List<Packet> arriving = network.stream().filter(p -> p.to.equals(server.id)).toList();
    if (!arriving.isEmpty()) {
      boolean oldest = random.nextDouble() >= mood.disorder;
      Packet packet = arriving.get(oldest ? 0 : random.nextInt(arriving.size()));
      if (random.nextDouble() >= mood.duplication) {
        network.remove(packet); // or else it will arrive again
      }
      server.inputs.add(new Input.Deliver(packet.from, packet.message));
    }
  }

  private void propose(Server server) {
    List<Content> proposed = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      commands++;
      Bytes payload = Bytes.utf8("c" + commands + ".".repeat(random.nextInt(60)));
      proposed.add(new Content.Command(new RequestId(server.id.value(), commands), payload));
    }
    server.inputs.add(new Input.Propose(proposed));
  }

  private void read(Server server) {
    long number = reads.size() + 1L;
    reads.put(number, decisions.committed());
    server.inputs.add(new Input.Read(number));
  }

  /// Adds or removes a member, changes its vote, or replaces the whole configuration.
  private void change(Server server) {
    Engine.Status status = server.engine.orElseThrow().status();
    Configuration current = status.configuration();
    boolean anything = random.nextBoolean();
    NodeId touched = servers.get(random.nextInt(servers.size())).id;
    List<NodeId> voters = new ArrayList<>();
    List<NodeId> learners = new ArrayList<>();
    for (Server each : servers) {
      if (anything || each.id.equals(touched)) {
        switch (random.nextInt(3)) {
          case 0 -> voters.add(each.id);
          case 1 -> learners.add(each.id);
          default -> {}
        }
      } else if (current.voters().contains(each.id)) {
        voters.add(each.id);
      } else if (current.learners().contains(each.id)) {
        learners.add(each.id);
      }
    }
    if (!voters.isEmpty()) {
      changes++;
      server.inputs.add(
          new Input.ChangeMembers(
              new RequestId(server.id.value(), changes),
              Configuration.of(voters).withLearners(learners),
              status.commitIndex(),
              random.nextBoolean()));
    }
  }

  private void transfer(Server server) {
    changes++;
    NodeId target = servers.get(random.nextInt(servers.size())).id;
    server.inputs.add(new Input.TransferLeadership(changes, target));
  }

  /// Lets the timer that is due first expire, with some delay.
  private void runOut(Server server) {
    server.timers.entrySet().stream()
        .min(Map.Entry.comparingByValue())
        .ifPresent(first -> {
          long late =
              random.nextInt(4) == 0 ? random.nextLong(leases ? 20_000_000 : 200_000_000) : 0;
          now = Math.max(now, first.getValue()) + late;
          server.inputs.add(new Input.Expired(first.getKey()));
          server.timers.remove(first.getKey());
        });
  }

  // ---- evicted entries

  /// Often asks for more than is committed or durable. The disk must have what leaves the memory.
  private void evict(Server server) {
    Engine engine = server.engine.orElseThrow();
    long first = engine.evictedIndex() + 1;
    Write inMemory = engine.retainedLog();
    engine.evict(first + random.nextInt(10));
    long last = engine.evictedIndex();
    if (last >= first) {
      Write evicted = rules.read(List.of(inMemory), first, last);
      InvariantViolation.unless(
          last <= engine.status().commitIndex()
              && evicted.equals(rules.read(server.written, first, last)),
          "%s has evicted %s too early",
          engine.status(),
          evicted);
    }
  }

  private void beginRead(Server server, NodeId member, long first) {
    Engine engine = server.engine.orElseThrow();
    if (first > engine.status().baseIndex()) {
      long last = Math.min(engine.evictedIndex(), first + random.nextInt(8));
      server.reading.add(new Input.EntriesRead(member, rules.read(server.written, first, last)));
      logReads++;
    }
  }

  private void endRead(Server server) {
    int position = random.nextInt(server.reading.size());
    if (random.nextDouble() >= mood.loss) {
      server.inputs.add(server.reading.get(position));
    }
    if (random.nextDouble() >= mood.duplication) {
      server.reading.remove(position);
    }
  }

  // ---- snapshots

  /// Takes a snapshot of a durable state. The log on the disk is cut later, or never.
  private void takeSnapshot(Server server) {
    Engine engine = server.engine.orElseThrow();
    long index = server.applied;
    if (index > server.disk.newest().index() && rules.isDurable(engine, index)) {
      engine
          .snapshotHead(index)
          .ifPresent(head -> {
            server.disk.snapshot(head);
            server.inputs.add(new Input.Snapshotted(index, random.nextInt(10)));
          });
    } else if (random.nextBoolean() && server.writing.isEmpty()) {
      rules.drop(server.disk, engine);
    }
  }

  /// The snapshot of any server, if it reaches far enough.
  private void fetchSnapshot(Server server) {
    if (server.needed.isEmpty()) {
      return;
    }
    Server source = servers.get(random.nextInt(servers.size()));
    SnapshotHead head = source.disk.newest();
    if (head.index() >= server.needed.get().atLeast()) {
      server.needed = Optional.empty();
      server.disk.snapshot(head);
      server.inputs.add(
          new Input.SnapshotReceived(
              head, source.engine.filter(_ -> random.nextBoolean()).map(Engine::epoch)));
    }
  }

  // ---- disks

  /// Completes the oldest writes, and carries out the effects that waited for them.
  private void write(Server server, int count) {
    for (int i = 0; i < count && !server.writing.isEmpty(); i++) {
      Effect.Persist persist = server.writing.remove();
      server.store(persist.write());
      server.completed = persist.number();
      carryOut(server, persist.then());
    }
  }

  private void complete(Server server) {
    if (server.completed > 0) {
      server.inputs.add(new Input.Persisted(server.completed));
      server.completed = 0;
    }
  }

  private void crash(Server server) {
    for (int kept = random.nextInt(4); kept > 0 && !server.writing.isEmpty(); kept--) {
      Write write = server.writing.remove().write();
      server.store(kept > 1 || random.nextBoolean() ? write : rules.part(write, random));
    }
    server.writing.clear();
    server.reading.clear();
    server.timers.clear();
    server.inputs.clear();
    server.completed = 0;
    server.engine = Optional.empty();
    rules.crashed(server.id);
    decisions.crashed(server.id);
  }

  private void start(Server server) {
    server.engine = Optional.of(server.disk.start());
    server.applied = server.disk.newest().index();
    server.needed = Optional.empty();
    decisions.begins(server.id, server.applied);
    step(server);
  }

  // ---- lost disks

  /// Usually a server without which the others can still commit. Otherwise many walks would not
  /// end.
  private void loseDisk(Server server) {
    boolean first = servers.stream().allMatch(each -> each.rebuild.isEmpty());
    if (server.rebuild.isEmpty() && (canSpare(server) || (first && random.nextInt(10) == 0))) {
      if (server.engine.isPresent()) {
        crash(server);
      }
      server.life++;
      server.written.clear();
      changes++;
      RequestId request = new RequestId(server.id.value(), changes);
      server.rebuild = Optional.of(new Rebuild(server.id, rules.rebuild().orElseThrow(), request));
      network.removeIf(packet -> packet.to.equals(server.id));
    }
  }

  /// A node that connects again replaces its earlier connection. Messages that it sent before it
  /// lost its disk do not arrive after that.
  private void connect(Server from, Server to) {
    if (from.life > 0) {
      network.removeIf(packet ->
          packet.from.equals(from.id) && packet.to.equals(to.id) && packet.life < from.life);
    }
  }

  /// Requests the state of one peer, and a snapshot if the needed index is known.
  ///
  /// @return whether the rebuild is complete
  private boolean rebuild(Server server, Server peer) {
    Rebuild rebuild = server.rebuild.orElseThrow();
    if (peer == server || peer.side != server.side) {
      return false;
    }
    connect(server, peer);
    if (peer.engine.isPresent() || peer.rebuild.isPresent()) {
      rebuild.answered(peer.id, peer.engine);
    }
    peer.engine
        .filter(engine -> engine.status().leads() && rebuild.awaitsDecision())
        .ifPresent(leader -> {
          Engine.Status status = leader.status();
          Configuration members = status.configuration().withoutOutgoing();
          peer.inputs.add(
              new Input.ChangeMembers(rebuild.request(), members, status.commitIndex(), true));
        });
    OptionalLong atLeast = rebuild.atLeast();
    if (atLeast.isEmpty() || peer.engine.isEmpty()) {
      return false;
    }
    if (peer.disk.newest().index() < atLeast.getAsLong()) {
      takeSnapshot(peer);
    }
    SnapshotHead head = peer.disk.newest();
    if (head.index() < atLeast.getAsLong()) {
      if (random.nextInt(20) == 0) {
        rebuild.forgetAnswers();
      }
      return false;
    }
    server.disk.rebuild(rebuild.highestEpoch(), head);
    rules.rebuilt(server.id, server.disk);
    server.rebuild = Optional.empty();
    rebuilt++;
    start(server);
    return true;
  }

  /// A server has reported these entries as committed.
  private void noteDecided(Event.Committed committed) {
    for (Server server : servers) {
      if (server.rebuild.isPresent()) {
        Rebuild rebuild = server.rebuild.get();
        long index = committed.firstIndex();
        for (Content content : committed.contents()) {
          if (rebuild.awaitsDecision()
              && content instanceof Content.Membership(var id, _)
              && id.equals(rebuild.request())) {
            rebuild.decided(index);
          }
          index++;
        }
      }
    }
  }

  /// Whether all configurations that may be in force have quorums among the servers that have not
  /// lost their disks.
  private boolean canSpare(Server server) {
    Set<NodeId> others =
        servers.stream()
            .filter(each -> each != server && each.rebuild.isEmpty())
            .map(each -> each.id)
            .collect(Collectors.toSet());
    List<Configuration> needed =
        servers.stream()
            .flatMap(each -> each.engine.stream())
            .flatMap(engine -> rules.needed(engine).stream())
            .filter(members -> !members.equals(Configuration.UNKNOWN))
            .toList();
    return !needed.isEmpty()
        && needed.stream().allMatch(members -> rules.canDecide(members, others::contains));
  }

  // ---- steps

  private void step(Server server) {
    Engine engine = server.engine.orElseThrow();
    List<Input> inputs = List.copyOf(server.inputs);
    server.inputs.clear();
    Engine.Status before = engine.status();
    boolean wasQuiescent = !engine.livenessDependencies().isEmpty();
    boolean waitsForNothing = !engine.needsWriteCompletions() && areCompletions(inputs);
    List<Effect> effects = engine.step(server.clock(now), inputs);
    InvariantViolation.unless(
        !waitsForNothing || effects.isEmpty(), "%s did not await %s", engine.status(), inputs);
    quiescences += !wasQuiescent && !engine.livenessDependencies().isEmpty() ? 1 : 0;
    rules.check(engine);
    decisions.proposed(inputs, before.leads() ? before.epoch() : engine.status().epoch());
    decisions.known(engine.status().commitIndex());
    readsByLease += readsAnsweredAtOnce(inputs, effects);
    carryOut(server, effects);
  }

  private static boolean areCompletions(List<Input> inputs) {
    return !inputs.isEmpty() && inputs.stream().allMatch(Input.Persisted.class::isInstance);
  }

  /// Reads that were confirmed in the step in which they began. If a round takes more than one
  /// step, no other node was asked.
  private static long readsAnsweredAtOnce(List<Input> inputs, List<Effect> effects) {
    return effects.stream()
        .filter(effect ->
            effect instanceof Effect.Emit(Event.ReadConfirmed(var number, _))
                && inputs.contains(new Input.Read(number)))
        .count();
  }

  private void carryOut(Server server, List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Send(var to, var message) -> {
          rules.mayLeave(message, to, server.disk);
          send(server, to, message);
        }
        case Effect.Persist persist -> server.writing.add(persist);
        case Effect.Emit(Event.Committed committed) -> {
          decisions.decided(server.id, committed);
          noteDecided(committed);
          server.applied = committed.lastIndex();
        }
        case Effect.Emit(Event.EntriesNeeded(var member, var first)) ->
            beginRead(server, member, first);
        case Effect.Emit(Event.SnapshotNeeded needed) -> server.needed = Optional.of(needed);
        case Effect.Emit(Event.SnapshotInstalled(var head)) -> {
          decisions.begins(server.id, head.index());
          server.applied = head.index();
          installed++;
        }
        case Effect.Emit(Event.ReadConfirmed(var number, var index)) ->
            decisions.read(number, index, reads.getOrDefault(number, 0L));
        case Effect.Emit _ -> {}
        case Effect.Arm(var timer, var atLeast, var atMost) ->
            server.timers.put(
                timer,
                now + server.worldTime(random.nextLong(atLeast.toNanos(), atMost.toNanos() + 1)));
        case Effect.Disarm(var timer) -> server.timers.remove(timer);
      }
    }
  }

  // ---- without faults

  /// All servers run, messages arrive in order, writes are quick, and time passes.
  public void recover(Duration time) {
    mood = Mood.NONE;
    losses = 0;
    if (quiesces) {
      servers.forEach(this::noticesSilence);
    }
    servers.forEach(server -> {
      server.side = 0;
      server.full = false;
    });
    servers.stream()
        .filter(server -> server.engine.isEmpty() && server.rebuild.isEmpty())
        .forEach(this::start);
    long end = now + time.toNanos();
    while (true) {
      for (Server server : servers) {
        var _ =
            server.rebuild.isPresent() && servers.stream().anyMatch(peer -> rebuild(server, peer));
      }
      rest();
      Optional<Server> next = servers.stream().min(Comparator.comparingLong(RandomWalk::due));
      if (due(next.orElseThrow()) > end) {
        return;
      }
      runOutOnTime(next.get());
    }
  }

  private static long due(Server server) {
    return server.timers.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
  }

  private void runOutOnTime(Server server) {
    long due = due(server);
    now = Math.max(now, due);
    for (Timer timer : Timer.values()) {
      if (server.timers.getOrDefault(timer, Long.MAX_VALUE) == due) {
        server.timers.remove(timer);
        server.inputs.add(new Input.Expired(timer));
      }
    }
    step(server);
  }

  private void rest() {
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Server server : servers) {
        write(server, Integer.MAX_VALUE);
        complete(server);
        fetchSnapshotOfLeader(server);
        server.inputs.addAll(server.reading);
        server.reading.clear();
        List<Packet> arriving = network.stream().filter(p -> p.to.equals(server.id)).toList();
        network.removeAll(arriving);
        arriving.forEach(p -> server.inputs.add(new Input.Deliver(p.from, p.message)));
        if (server.engine.isEmpty()) {
          server.inputs.clear();
        } else if (!server.inputs.isEmpty()) {
          step(server);
          moved = true;
        }
      }
    }
  }

  private void fetchSnapshotOfLeader(Server server) {
    server.needed.ifPresent(needed -> {
      server.needed = Optional.empty();
      SnapshotHead head =
          servers.stream()
              .filter(source -> source.id.equals(needed.source()))
              .findFirst()
              .map(source -> source.disk.newest())
              .orElseThrow();
      server.disk.snapshot(head);
      server.inputs.add(new Input.SnapshotReceived(head));
    });
  }

  /// Whether there is a leader, no change is under way, and all members hold the same log and know
  /// that it is committed.
  public boolean isSettled() {
    Optional<Server> lost =
        servers.stream().filter(server -> server.rebuild.isPresent()).findFirst();
    if (lost.isPresent()) {
      return !canSpare(lost.get()); // so nothing can be decided, and it cannot come back
    }
    List<Engine> engines = servers.stream().map(server -> server.engine.orElseThrow()).toList();
    List<Engine.Status> leaders =
        engines.stream().map(Engine::status).filter(Engine.Status::leads).toList();
    if (leaders.size() != 1) {
      return false;
    }
    Engine.Status leader = leaders.getFirst();
    long ends =
        engines.stream()
            .filter(engine -> leader.configuration().isMember(engine.status().self()))
            .map(rules::end)
            .distinct()
            .count();
    return ends == 1
        && !leader.configuration().isJoint()
        && leader.configurationIndex() <= leader.commitIndex();
  }

  /// The status of all servers.
  @Override
  public String toString() {
    return servers.stream()
        .map(server -> server.engine.map(Engine::status).map(Object::toString).orElse("down"))
        .collect(Collectors.joining("\n"));
  }

  /// How often a server installed a snapshot of another.
  public long installed() {
    return installed;
  }

  /// How often a server read evicted entries.
  public long logReads() {
    return logReads;
  }

  /// How often a server took part again after it had lost its disk.
  public long rebuilt() {
    return rebuilt;
  }

  /// How often a server became quiescent.
  public long quiescences() {
    return quiescences;
  }

  public long readsByLease() {
    return readsByLease;
  }

  public Decisions decisions() {
    return decisions;
  }
}
