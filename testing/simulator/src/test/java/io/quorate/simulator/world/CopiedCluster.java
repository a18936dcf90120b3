package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A simulated cluster whose disks can be replaced by older copies. It has two groups on all
/// members, and two that are placed on some of them.
///
/// It does not use [Machine], whose invariants require that a disk keeps what was durable.
final class CopiedCluster {
  static final int ELECTION_TICKS = 30;
  private static final long TICK_NANOS = 5_000_000;

  final Random random;
  final NodeOptions options;
  final Configuration members;
  final SortedMap<Long, Configuration> groups = new TreeMap<>();

  /// In a random order.
  final List<CopiedMachine> machines = new ArrayList<>();

  /// The commands that a client knows to be executed.
  final Set<String> acknowledged = new TreeSet<>();

  /// The node that neither sends nor receives messages of group 1.
  Optional<NodeId> lagging = Optional.empty();

  private final Set<Set<NodeId>> connections = new HashSet<>();
  private List<Runnable> pending = new ArrayList<>();
  private long now;
  private int commands;

  /// @param replicasMin of a placed group, which has three at most
  CopiedCluster(long seed, int replicasMin) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    SnapshotOptions frequent =
        new SnapshotOptions(1 << 20, 2 + random.nextInt(12), 0, 0, 8, 1 << 20);
    this.options =
        NodeOptions.DEFAULT
            .withEngine(random.nextBoolean() ? new EngineKind.Raft() : new EngineKind.MultiPaxos())
            .withSnapshots(random.nextBoolean() ? frequent : SnapshotOptions.DEFAULT)
            .withEngineOptions(
                EngineOptions.DEFAULT.withTimeouts(
                    Duration.ofNanos(ELECTION_TICKS * TICK_NANOS), Duration.ofMillis(30)));
    int size = 3 + random.nextInt(3);
    this.members = Configuration.of(LongStream.rangeClosed(1, size).mapToObj(NodeId::new).toList());
    members.members().forEach(id -> machines.add(new CopiedMachine(id, this)));
    for (long group = 1; group <= 4; group++) {
      int replicas = group <= 2 ? size : random.nextInt(replicasMin, 4);
      groups.put(group, Configuration.of(some(replicas).stream().map(each -> each.id).toList()));
    }
    Collections.shuffle(machines, random);
  }

  /// Founds one more group on three members.
  void createGroup() {
    groups.put(
        groups.lastKey() + 1, Configuration.of(some(3).stream().map(each -> each.id).toList()));
    machines.forEach(CopiedMachine::hostGroups);
  }

  /// So many machines, in a random order.
  List<CopiedMachine> some(int count) {
    List<CopiedMachine> all = new ArrayList<>(machines);
    Collections.shuffle(all, random);
    return all.subList(0, count);
  }

  /// Whether these machines apply a new command in each of their groups within some time.
  boolean serves(List<CopiedMachine> expected) {
    for (int attempt = 0; attempt < 60; attempt++) {
      String text = submit(_ -> true);
      pass(ELECTION_TICKS);
      if (expected.stream().allMatch(each -> each.hasAppliedInAllGroups(text))) {
        return true;
      }
    }
    return false;
  }

  /// Clients write to all groups for a while.
  void write() {
    write(_ -> true);
  }

  void write(LongPredicate isUsed) {
    for (int left = 8 + random.nextInt(8); left > 0; left--) {
      var _ = submit(isUsed);
      pass(ELECTION_TICKS / 2);
    }
  }

  /// Each command is the number of its group, followed by the text that is returned.
  private String submit(LongPredicate isUsed) {
    String text = "/" + ++commands;
    for (long group : groups.keySet()) {
      machines.stream()
          .flatMap(machine -> Stream.ofNullable(machine.groups.get(group)))
          .filter(_ -> isUsed.test(group))
          .findFirst()
          .ifPresent(replica ->
              replica.submit(
                  Bytes.utf8(group + text),
                  outcome -> {
                    if (outcome instanceof Outcome.Done) {
                      acknowledged.add(group + text);
                    }
                  }));
    }
    return text;
  }

  void pass(int ticks) {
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
