package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.rebuild.CopyVerdict;
import io.quorate.runtime.rebuild.DiskRebuild;
import io.quorate.runtime.recovery.LineageException;
import io.quorate.runtime.recovery.StoppedNode;
import io.quorate.runtime.recovery.Storage;
import io.quorate.runtime.recovery.WriteFilter;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.WalOptions;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A machine of a [CopiedCluster]. It runs a node or a disk rebuild, with the handshakes of
/// production, and a supervisor starts the next process when one ends.
final class CopiedMachine {
  private static final WalOptions LOG =
      new WalOptions(Runnable::run).withBatchBytesMax(16 << 10).withSegmentBytes(64 << 10);

  final NodeId id;
  final Map<Long, Group<Texts, Boolean>> groups = new TreeMap<>();
  final Map<Long, Texts> states = new TreeMap<>();
  MemoryDisk disk = new MemoryDisk();

  /// Counts the ends of processes, so that their pending actions are dropped.
  int life;

  private final CopiedCluster world;
  private @Nullable Node node;
  private @Nullable DiskRebuild rebuild;
  private boolean isOn;
  private long dueAt;

  /// The commands that were applied.
  static final class Texts implements StateMachine<Boolean> {
    final List<String> all = new ArrayList<>();

    /// Later entries are ignored.
    long lastIndex = Long.MAX_VALUE;

    @Override
    public Boolean apply(long index, Bytes command) {
      return index <= lastIndex && all.add(command.toUtf8());
    }

    @Override
    public View view() {
      byte[] lines = String.join("\n", all).getBytes(StandardCharsets.UTF_8);
      return out -> out.write(lines);
    }

    @Override
    public Runnable load(InputStream in) throws IOException {
      String lines = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return () -> {
        all.clear();
        lines.lines().forEach(all::add);
      };
    }
  }

  CopiedMachine(NodeId id, CopiedCluster world) {
    this.id = id;
    this.world = world;
  }

  boolean runs() {
    return node != null || rebuild != null;
  }

  boolean hasResumed() {
    return node != null && node.resumption().isPresent();
  }

  /// What the log of the machine tells the operator, while it is an older copy.
  Optional<CopyVerdict> verdict() {
    return Optional.ofNullable(rebuild).flatMap(DiskRebuild::verdict);
  }

  List<Long> ownGroups() {
    return world.groups.keySet().stream()
        .filter(group -> world.groups.get(group).isMember(id))
        .toList();
  }

  boolean hasAppliedInAllGroups(String text) {
    return ownGroups().stream()
        .allMatch(
            group -> states.containsKey(group) && states.get(group).all.contains(group + text));
  }

  /// Those of the commands that belong to a group of this machine, and are not applied here.
  Set<String> lacks(Set<String> commands) {
    Set<String> missing = new TreeSet<>(commands);
    missing.removeIf(command -> !ownGroups().contains(groupOf(command)));
    states.values().forEach(state -> state.all.forEach(missing::remove));
    return missing;
  }

  static long groupOf(String command) {
    return Long.parseLong(command.substring(0, command.indexOf('/')));
  }

  void start() {
    isOn = true;
    if (runs()) {
      return;
    }
    try {
      SnapshotStore store = SnapshotStore.open(disk);
      switch (open(disk, store).forStart(disk, WriteFilter.ALL_COMMANDS)) {
        case Storage.Intact intact -> startNode(intact);
        case Storage.Damaged(var damage) -> {
          store.beginRebuild();
          rebuild =
              new DiskRebuild(
                  id,
                  world.options,
                  damage,
                  new TreeSet<>(world.members.members()),
                  disk,
                  LOG,
                  store,
                  _ -> Optional.empty(),
                  this::send,
                  this::background,
                  this::wakeUp,
                  world.random.nextLong());
        }
      }
      wakeUp();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Storage open(MemoryDisk from, SnapshotStore store) throws IOException {
    Identity identity = new Identity(1, id.value(), id.value());
    return Storage.open(from, store, identity, LOG, world.options.snapshots().keptBytes(), _ -> {});
  }

  /// Opens a disk of this machine as the commands for a stopped server do.
  StoppedNode openStopped(MemoryDisk from) throws IOException {
    return StoppedNode.of((Storage.Intact) open(from, SnapshotStore.open(from)));
  }

  private void startNode(Storage.Intact intact) {
    Ports.Log log =
        new Ports.Log() {
          @Override
          public void write(long ticket, List<LogRecord> records) {
            later(() -> {
              Objects.requireNonNull(node).located(intact.wal().append(records));
              node.durable(ticket);
            });
          }

          @Override
          public List<LogRecord> read(List<RecordLocation> locations) throws IOException {
            return intact.wal().read(locations);
          }
        };
    Ports ports =
        new Ports(
            this::send,
            log,
            intact.snapshots(),
            this::background,
            new SplittableRandom(world.random.nextLong()),
            this::wakeUp);
    node = new Node(id, world.options, ports, intact.recovery());
    node.recordStart(id.value(), 0);
    hostGroups();
    node.startUpgrade();
  }

  /// Hosts the groups that the running node lacks.
  void hostGroups() {
    for (long group : ownGroups()) {
      if (node != null && !groups.containsKey(group)) {
        Texts state = new Texts();
        states.put(group, state);
        groups.put(group, node.host(group, world.groups.get(group), state));
      }
    }
  }

  /// Whether each replica knows that it votes.
  boolean votesInAllGroups() {
    return groups.values().stream()
        .allMatch(group -> group.status().engine().configuration().isVoter(id));
  }

  void kill() {
    isOn = false;
    life++;
    node = null;
    rebuild = null;
    groups.clear();
    states.clear();
    disk.restart();
    world.disconnect(this);
  }

  /// One step of virtual time.
  void tick(long now) {
    if (isOn && world.random.nextInt(20) == 0) {
      start();
    }
    if (now < dueAt) {
      return;
    }
    dueAt = Long.MAX_VALUE;
    boolean hasEnded;
    try {
      long deadline = node != null ? node.run(now) : rebuild != null ? rebuild.run(now) : dueAt;
      dueAt = Math.min(dueAt, deadline);
      hasEnded = rebuild != null && rebuild.isComplete();
    } catch (LineageException _) {
      hasEnded = true;
    }
    if (hasEnded) {
      kill();
      isOn = true;
    }
  }

  Introduction introduction(NodeId peer) {
    return node != null
        ? node.introductionTo(peer)
        : Objects.requireNonNull(rebuild).introduction();
  }

  /// Calls `admitted` later, unless the peer is refused.
  void admit(NodeId peer, Introduction said, Runnable admitted) {
    Consumer<Optional<String>> verdict =
        refusal -> {
          if (refusal.isEmpty()
              && (node == null || node.followClusterVersion(said.clusterVersion()).isEmpty())) {
            later(admitted);
          }
        };
    if (node != null && node.checkIntroduction(peer, peer.value(), said, true).isEmpty()) {
      node.meet(peer, peer.value(), verdict);
    } else if (rebuild != null && rebuild.objection(said).isEmpty()) {
      rebuild.meet(peer, peer.value(), verdict);
    }
  }

  void connected(NodeId peer) {
    tell(running -> running.connected(peer), waiting -> waiting.connected(peer));
  }

  void disconnected(NodeId peer) {
    tell(running -> running.disconnected(peer), _ -> {});
  }

  void receive(NodeId from, Parcel frame) {
    later(() ->
        tell(running -> running.received(from, frame), waiting -> waiting.received(from, frame)));
  }

  private void tell(Consumer<Node> running, Consumer<DiskRebuild> waiting) {
    Optional.ofNullable(node).ifPresent(running);
    Optional.ofNullable(rebuild).ifPresent(waiting);
    wakeUp();
  }

  private boolean send(NodeId to, Parcel frame) {
    return world.send(id, to, frame);
  }

  private <T> void background(Callable<T> work, Consumer<T> done) {
    later(() -> {
      FutureTask<T> task = new FutureTask<>(work);
      task.run();
      if (task.state() == Future.State.FAILED) {
        throw new IllegalStateException(task.exceptionNow());
      }
      done.accept(task.resultNow());
    });
  }

  private void later(Runnable action) {
    int then = life;
    world.later(() -> {
      if (life == then) {
        action.run();
      }
    });
  }

  private void wakeUp() {
    dueAt = 0;
  }
}
