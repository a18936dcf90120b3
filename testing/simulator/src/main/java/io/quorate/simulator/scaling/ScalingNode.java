package io.quorate.simulator.scaling;

import io.quorate.bytes.Parcel;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.simulator.event.Alarm;
import io.quorate.simulator.event.EventQueue;
import io.quorate.simulator.event.LinkState;
import io.quorate.simulator.event.Transport;
import io.quorate.wal.LogRecord;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// A production node whose runs take processor time and whose syncs take disk time.
///
/// A run handles the inputs that have arrived before it begins, and its outputs leave when it ends.
/// Meanwhile further inputs wait for the next run, and records wait for the next sync. A busy
/// processor or disk therefore handles larger batches.
final class ScalingNode implements Ports.Network, Ports.Log, Ports.Background {
  private final NodeId id;
  private final CostModel costs;
  private final EventQueue queue;
  private final Function<NodeId, ScalingNode> others;
  private final RandomGenerator delays;
  private final Node node;

  // The processor.
  private boolean occupied;
  private boolean woken;
  private final List<Runnable> arrived = new ArrayList<>();
  private final List<Runnable> leaving = new ArrayList<>();
  private long messagesOfRun;
  private long commandsOfRun;
  private long freeAt;

  private final Alarm alarm;

  // The network.
  private final Transport transport;
  private final Map<NodeId, LinkState> links = new TreeMap<>();

  // The disk.
  private boolean syncing;
  private long written;

  // Usage.
  private long messages;
  private long syncs;
  private long busyNanos;

  /// @param others finds the receivers of messages
  ScalingNode(
      NodeId id,
      NodeOptions options,
      CostModel costs,
      EventQueue queue,
      Function<NodeId, ScalingNode> others,
      SplittableRandom random) {
    this.id = id;
    this.costs = costs;
    this.queue = queue;
    this.others = others;
    this.delays = random.split();
    this.alarm = new Alarm(queue::now, queue::after, this::wakeUp);
    this.transport = new Transport(queue, delays, costs.network());
    try {
      SnapshotStore snapshots = SnapshotStore.open(new MemoryDisk());
      Ports ports = new Ports(this, this, snapshots, this, random, this::wakeUp);
      this.node = new Node(id, options, ports, new RecoveredState());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Member host(int group, List<NodeId> members) {
    CommandCounter counter = new CommandCounter(group, () -> commandsOfRun++);
    return new Member(this, node.host(group + 1L, Configuration.of(members), counter), counter);
  }

  /// Connects to all nodes that share a group with it.
  void connect() {
    for (NodeId peer : node.members()) {
      if (!peer.equals(id)) {
        node.connected(peer);
      }
    }
  }

  /// The connections to and from a peer are lost.
  void disconnect(NodeId peer) {
    arrives(() -> node.disconnected(peer));
  }

  NodeId id() {
    return id;
  }

  ResourceUsage usage() {
    return new ResourceUsage(messages, syncs, busyNanos - Math.max(0, freeAt - queue.now()));
  }

  // ---- the processor

  private void wakeUp() {
    woken = true;
    if (!occupied) {
      occupied = true;
      queue.after(0, this::run);
    }
  }

  private void run() {
    woken = false;
    messagesOfRun = 0;
    commandsOfRun = 0;
    List<Runnable> taken = List.copyOf(arrived);
    arrived.clear();
    taken.forEach(Runnable::run);
    alarm.set(node.run(queue.now()));
    long nanos = costs.ofRun(messagesOfRun, commandsOfRun);
    busyNanos += nanos;
    freeAt = queue.now() + nanos;
    queue.after(nanos, this::endRun);
  }

  private void endRun() {
    List<Runnable> done = List.copyOf(leaving);
    leaving.clear();
    done.forEach(Runnable::run);
    if (woken) {
      run();
    } else {
      occupied = false;
    }
  }

  /// Runs an action when the current run ends.
  void afterRun(Runnable action) {
    leaving.add(action);
  }

  private void arrives(Runnable action) {
    arrived.add(action);
    wakeUp();
  }

  @Override
  public <T> void run(Callable<T> work, Consumer<T> done) {
    afterRun(() -> {
      T result = call(work);
      arrives(() -> done.accept(result));
    });
  }

  private static <T> T call(Callable<T> work) {
    try {
      return work.call();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  // ---- the network

  @Override
  public boolean send(NodeId to, Parcel frame) {
    int count = PeerCodec.decode(frame).size();
    messages += count;
    messagesOfRun += count;
    ScalingNode receiver = others.apply(to);
    LinkState link = links.computeIfAbsent(to, _ -> new LinkState());
    Runnable arrive = () -> receiver.receive(id, frame, count);
    afterRun(() -> transport.send(link, arrive, () -> {}));
    return true;
  }

  private void receive(NodeId from, Parcel frame, int count) {
    arrives(() -> {
      messagesOfRun += count;
      node.received(from, frame);
    });
  }

  // ---- the disk

  @Override
  public void write(long ticket, List<LogRecord> records) {
    afterRun(() -> {
      written = ticket;
      if (!syncing) {
        sync();
      }
    });
  }

  private void sync() {
    syncing = true;
    syncs++;
    long upTo = written;
    queue.after(
        costs.syncNanos() / 2 + delays.nextLong(costs.syncNanos() + 1),
        () -> {
          syncing = false;
          node.durable(upTo);
          if (written > upTo) {
            sync();
          }
        });
  }
}
