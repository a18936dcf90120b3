package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.wal.memory.MemoryDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/// Simulates a cluster whose disks are copied one after the other, and later replaced by the
/// copies.
///
/// It does not use [Machine], whose invariants require that a disk keeps what was durable. The rule
/// here is weaker: a cluster that serves again has each command that a member had applied when its
/// disk was copied, and each that was applied after the restore.
public final class RestoredVolumes {
  private static final Rule KEPT = new Rule("RestoredWritesAreKept");
  private static final Rule SERVES = new Rule("RestoredClustersServe");
  private static final long TICK_NANOS = 5_000_000;
  private static final int ELECTION_TICKS = 30;

  public enum Story {
    /// All disks are copied at different moments.
    ALL_COPIES,
    /// One member keeps its disk and goes on running.
    MAJORITY,
    /// Only one member gets its copy back.
    ONE_COPY,
    /// The member that is copied last gets no entries of one group.
    LAGGING,

    /// Copies of the same moment start first, and accept commands.
    FORK
  }

  final Random random;
  final NodeOptions options;
  final Configuration members;
  private final Story story;
  private final List<CopiedMachine> machines = new ArrayList<>();
  private final Map<NodeId, MemoryDisk> copies = new TreeMap<>();
  private final Set<Set<NodeId>> connections = new HashSet<>();
  private final Set<String> required = new TreeSet<>();

  /// The node that neither sends nor receives messages of group 1.
  private Optional<NodeId> lagging = Optional.empty();

  private List<Runnable> pending = new ArrayList<>();
  private long now;
  private int commands;

  private RestoredVolumes(long seed, Story story) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.story = story;
    this.options =
        NodeOptions.DEFAULT
            .withEngine(random.nextBoolean() ? new EngineKind.Raft() : new EngineKind.MultiPaxos())
            .withEngineOptions(
                EngineOptions.DEFAULT.withTimeouts(
                    Duration.ofNanos(ELECTION_TICKS * TICK_NANOS), Duration.ofMillis(30)));
    int size = random.nextBoolean() ? 3 : 5;
    this.members = Configuration.of(LongStream.rangeClosed(1, size).mapToObj(NodeId::new).toList());
    members.members().forEach(id -> machines.add(new CopiedMachine(id, this)));
    Collections.shuffle(machines, random);
  }

  /// @throws Violation if a rule is broken
  public static void run(long seed, Story story) {
    RestoredVolumes world = new RestoredVolumes(seed, story);
    world.machines.forEach(CopiedMachine::start);
    SERVES.require(world.serves(), "the new cluster does not serve");
    world.copyDisks();
    world.restore();
    world.check();
  }

  private void copyDisks() {
    CopiedMachine last = machines.getLast();
    if (story == Story.LAGGING) {
      lagging = Optional.of(last.id);
    }
    for (CopiedMachine machine : machines) {
      if (story != Story.FORK || machine == last) {
        write();
      }
      requireStateOf(machine);
      copies.put(machine.id, machine.disk.copy());
    }
    write();
    lagging = Optional.empty();
  }

  private void restore() {
    List<CopiedMachine> restored =
        machines.subList(
            0,
            switch (story) {
              case ONE_COPY -> 1;
              case MAJORITY -> machines.size() - 1;
              case ALL_COPIES, LAGGING, FORK -> machines.size();
            });
    machines.stream().skip(restored.size()).forEach(this::requireStateOf);
    restored.forEach(CopiedMachine::kill);
    for (CopiedMachine machine : restored) {
      machine.disk = copies.get(machine.id);
      for (int starts = random.nextInt(3); starts > 0; starts--) {
        machine.start();
        pass(random.nextInt(ELECTION_TICKS));
        machine.kill();
      }
    }
    if (story == Story.FORK) {
      machines.subList(0, machines.size() - 1).forEach(CopiedMachine::start);
      write();
      machines.forEach(this::requireStateOf);
    }
    restored.forEach(CopiedMachine::start);
    for (int crashes = random.nextInt(4); crashes > 0; crashes--) {
      pass(random.nextInt(4 * ELECTION_TICKS));
      CopiedMachine victim = machines.get(random.nextInt(machines.size()));
      victim.kill();
      pass(random.nextInt(6 * ELECTION_TICKS));
      victim.start();
    }
  }

  private void check() {
    if (!serves()) {
      SERVES.require(story == Story.FORK, "the restored cluster does not serve");
      return;
    }
    for (CopiedMachine machine : machines) {
      Set<String> missing = new TreeSet<>(required);
      machine.states.values().forEach(state -> state.all.forEach(missing::remove));
      KEPT.require(missing.isEmpty(), "node %s lacks the commands %s", machine.id, missing);
      KEPT.require(
          story != Story.ONE_COPY || !machine.hasResumed(), "a single copy has kept its log");
    }
  }

  /// A command may be applied before it is durable on the same node.
  private void requireStateOf(CopiedMachine machine) {
    machine.states.values().forEach(state -> required.addAll(state.all));
    pass(2);
  }

  /// Whether all members apply a new command in each group within some time.
  private boolean serves() {
    for (int attempt = 0; attempt < 60; attempt++) {
      String text = submit();
      pass(ELECTION_TICKS);
      if (machines.stream()
          .allMatch(each ->
              CopiedMachine.GROUPS.stream()
                  .allMatch(group ->
                      each.states.containsKey(group)
                          && each.states.get(group).all.contains(group + text)))) {
        return true;
      }
    }
    return false;
  }

  private void write() {
    for (int left = 8 + random.nextInt(8); left > 0; left--) {
      var _ = submit();
      pass(ELECTION_TICKS / 2);
    }
  }

  private String submit() {
    String text = "/" + ++commands;
    machines
        .getFirst()
        .groups
        .forEach((number, group) -> group.submit(Bytes.utf8(number + text), _ -> {}));
    return text;
  }

  private void pass(int ticks) {
    for (int i = 0; i < ticks; i++) {
      now += TICK_NANOS;
      List<Runnable> due = pending;
      pending = new ArrayList<>();
      due.forEach(Runnable::run);
      for (CopiedMachine machine : machines) {
        machine.tick(now);
        dial(machine, machines.get(random.nextInt(machines.size())));
      }
    }
  }

  // ---- the network

  private void dial(CopiedMachine from, CopiedMachine to) {
    if (from == to || !from.runs() || !to.runs() || connections.contains(Set.of(from.id, to.id))) {
      return;
    }
    int lives = from.life + to.life;
    AtomicInteger verdicts = new AtomicInteger();
    Runnable admitted =
        () -> {
          if (verdicts.incrementAndGet() == 2
              && lives == from.life + to.life
              && connections.add(Set.of(from.id, to.id))) {
            from.connected(to.id);
            to.connected(from.id);
          }
        };
    to.admit(from.id, from.introduction(to.id), admitted);
    from.admit(to.id, to.introduction(from.id), admitted);
  }

  void disconnect(CopiedMachine ended) {
    for (CopiedMachine other : machines) {
      if (other != ended && connections.remove(Set.of(ended.id, other.id))) {
        other.disconnected(ended.id);
      }
    }
  }

  boolean send(NodeId from, NodeId to, Parcel frame) {
    if (!connections.contains(Set.of(from, to))) {
      return false;
    }
    boolean isCut = lagging.filter(node -> node.equals(from) || node.equals(to)).isPresent();
    List<PeerMessage> messages =
        PeerCodec.decode(frame).stream()
            .filter(
                each -> !(isCut && each instanceof PeerMessage.OfGroup lost && lost.group() == 1))
            .toList();
    if (!messages.isEmpty()) {
      PeerCodec codec = new PeerCodec();
      messages.forEach(codec::add);
      machines.stream()
          .filter(each -> each.id.equals(to))
          .findFirst()
          .orElseThrow()
          .receive(from, codec.finish());
    }
    return true;
  }

  void later(Runnable action) {
    pending.add(action);
  }
}
