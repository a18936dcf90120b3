package io.quorate.runtime;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.memory.Share;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.node.Ports;
import io.quorate.runtime.node.Writes;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.wal.LogRecord;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;

/// Three nodes that host the same groups, in one thread and in a time of their own: messages arrive
/// at once, and so do records on the disk, and work in the background is done at once. Counts what
/// that takes.
final class Trio {
  static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  private record Way(NodeId from, NodeId to) {}

  private record Packet(NodeId from, NodeId to, Parcel frame) {}

  /// Counts how often its node has asked whether it is tidy, which is done for each group that a
  /// run looks at.
  static final class Counted implements StateMachine<Integer> {
    private final Notes notes = new Notes();
    int looks;
    int maintenanceSteps;
    boolean otherwise;

    @Override
    public Integer apply(long index, Bytes command) {
      return notes.apply(index, command);
    }

    @Override
    public Execution<Integer> begin(long index, Bytes command) {
      return notes.begin(index, command);
    }

    @Override
    public long fingerprint(Integer result) {
      return otherwise ? -result : result;
    }

    @Override
    public boolean runMaintenance() {
      looks++;
      maintenanceSteps = Math.max(0, maintenanceSteps - 1);
      return maintenanceSteps > 0;
    }

    @Override
    public View view() {
      return notes.view();
    }

    @Override
    public Runnable load(InputStream in) throws IOException {
      return notes.load(in);
    }
  }

  private final class Member implements Ports.Network, Ports.Log, Ports.Background {
    final NodeId id;
    final Node node;
    final List<Group<Counted, Integer>> groups = new ArrayList<>();
    final List<Counted> states = new ArrayList<>();
    final ArrayDeque<Runnable> works = new ArrayDeque<>();
    boolean woken = true;
    long deadline;
    long ticket;
    long writes;

    Member(NodeId id, List<EngineKind> engines, int count, NodeOptions options) {
      this.id = id;
      try {
        Ports ports =
            new Ports(
                this,
                this,
                SnapshotStore.open(new MemoryDisk()),
                this,
                new SplittableRandom(id.value()),
                () -> woken = true);
        this.node = new Node(id, options, ports, new RecoveredState());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      for (int group = 1; group <= count; group++) {
        Counted state = new Counted();
        states.add(state);
        EngineKind engine = engines.get(group % engines.size());
        groups.add(node.host(group, engine, Configuration.of(NODES), state));
      }
    }

    @Override
    public boolean send(NodeId to, Parcel frame) {
      if (cut.contains(to) || cut.contains(id) || lost.contains(new Way(id, to))) {
        return false;
      }
      network.add(new Packet(id, to, frame));
      return true;
    }

    @Override
    public void write(long upTo, List<LogRecord> records) {
      ticket = upTo;
      writes++;
      woken = true;
    }

    @Override
    public boolean full() {
      return full.contains(id);
    }

    @Override
    public boolean reserveExhausted() {
      return spent.contains(id);
    }

    @Override
    public long segment() {
      return 1;
    }

    @Override
    public void dropBefore(long segment) {}

    @Override
    public <T> void run(Callable<T> work, Consumer<T> done) {
      woken = true;
      works.add(() -> {
        try {
          done.accept(work.call());
        } catch (Exception e) {
          throw new AssertionError(e);
        }
      });
    }

    void run() {
      while (!busy.contains(id) && !works.isEmpty()) {
        works.remove().run();
      }
      if (!stalled.contains(id)) {
        node.durable(ticket);
      }
      woken = false;
      deadline = node.run(now);
    }
  }

  private final Map<NodeId, Member> members = new HashMap<>();
  private final ArrayDeque<Packet> network = new ArrayDeque<>();
  private final Set<NodeId> cut = new HashSet<>();
  private final Set<Way> lost = new HashSet<>();
  private final Set<NodeId> full = new HashSet<>();
  private final Set<NodeId> spent = new HashSet<>();
  private final Set<NodeId> stalled = new HashSet<>();
  private final Set<NodeId> busy = new HashSet<>();
  private long now;
  private long messages;

  /// @param engines by which the groups are ordered in turns
  Trio(List<EngineKind> engines, int groups) {
    this(engines, groups, _ -> NodeOptions.DEFAULT);
  }

  Trio(List<EngineKind> engines, int groups, Function<NodeId, NodeOptions> options) {
    for (NodeId id : NODES) {
      members.put(id, new Member(id, engines, groups, options.apply(id)));
    }
  }

  /// One more group on this node only.
  Group<Counted, Integer> host(NodeId on, long group, EngineKind engine, Configuration members) {
    return member(on).node.host(group, engine, members, new Counted());
  }

  /// Lets time pass and delivers everything that is due.
  Trio pass(Duration time) {
    long end = now + time.toNanos();
    while (true) {
      settle();
      long next = end;
      for (Member member : members.values()) {
        next = Math.min(next, member.deadline);
      }
      if (next >= end) {
        now = end;
        return this;
      }
      now = Math.max(now + 1, next);
      for (NodeId id : NODES) {
        Member member = members.get(id);
        if (member != null && member.deadline <= now) {
          member.run();
        }
      }
    }
  }

  private void settle() {
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Packet packet = network.poll(); packet != null; packet = network.poll()) {
        Member to = members.get(packet.to);
        if (to != null) {
          messages += PeerCodec.decode(packet.frame).size();
          to.node.inbox.received(packet.from, packet.frame);
          to.woken = true;
        }
      }
      for (NodeId id : NODES) {
        Member member = members.get(id);
        if (member != null && member.woken) {
          member.run();
          moved = true;
        }
      }
    }
  }

  private Member member(NodeId id) {
    return Optional.ofNullable(members.get(id)).orElseThrow();
  }

  /// The node fails, and its peers are not informed.
  void vanish(NodeId id) {
    members.remove(id);
  }

  /// From now on its state machines do something else than the others'.
  void doesOtherwise(NodeId id) {
    member(id).states.forEach(state -> state.otherwise = true);
  }

  /// The other nodes receive this message from it.
  void hear(NodeId from, PeerMessage message) {
    for (Member member : members.values()) {
      if (!member.id.equals(from)) {
        PeerCodec codec = new PeerCodec();
        codec.add(message);
        network.add(new Packet(from, member.id, codec.finish()));
      }
    }
  }

  void disconnect(NodeId id) {
    for (Member member : members.values()) {
      member.node.disconnected(id);
      member.woken = true;
    }
  }

  /// Closes the connection on which `from` sends to `to`. The one in the other direction stays.
  ///
  /// @param noticed whether `to` is informed, too
  void lose(NodeId from, NodeId to, boolean noticed) {
    lost.add(new Way(from, to));
    member(from).node.disconnected(to);
    member(from).woken = true;
    if (noticed) {
      member(to).node.disconnected(from);
      member(to).woken = true;
    }
  }

  /// `from` has connected to `to` again. Only the dialing node is informed.
  void dialAgain(NodeId from, NodeId to) {
    lost.remove(new Way(from, to));
    member(from).node.connected(to);
    member(from).woken = true;
  }

  void cut(NodeId id) {
    cut.add(id);
  }

  void heal() {
    cut.clear();
  }

  /// From now on nothing becomes durable there.
  void stall(NodeId id) {
    stalled.add(id);
  }

  /// So many writes wait for the stalled disk that the node reads no more messages.
  void crowd(NodeId id) {
    for (int i = 0; i < Writes.WAITING_MAX; i++) {
      member(id).node.coordinatorLog.adopt(new TreeMap<>(), true, () -> {});
    }
  }

  /// What was written meanwhile becomes durable, and so does what follows.
  void resume(NodeId id) {
    stalled.remove(id);
    member(id).woken = true;
  }

  /// From now on nothing is completed in the background there.
  void occupy(NodeId id) {
    busy.add(id);
  }

  /// What has waited for the background is done.
  void relieve(NodeId id) {
    busy.remove(id);
    member(id).woken = true;
  }

  /// Its log has no room but the reserve.
  void fill(NodeId id) {
    full.add(id);
  }

  /// Its log has no room, not even for what others have decided.
  void spend(NodeId id) {
    full.add(id);
    spent.add(id);
  }

  void free(NodeId id) {
    full.remove(id);
    spent.remove(id);
  }

  /// The node that considers itself the leader of this group.
  Optional<NodeId> leader(int group) {
    return NODES.stream()
        .filter(members::containsKey)
        .filter(id -> groups(id).get(group - 1).status().engine().leads())
        .findFirst();
  }

  List<Group<Counted, Integer>> groups(NodeId id) {
    return member(id).groups;
  }

  /// The state of this node's first group.
  Counted state(NodeId id) {
    return member(id).states.getFirst();
  }

  /// How often runs of this node have looked at a group until now.
  long looks(NodeId id) {
    return member(id).states.stream().mapToLong(state -> state.looks).sum();
  }

  long writes(NodeId id) {
    return member(id).writes;
  }

  /// The bytes in an account of this node.
  long bytes(NodeId id, Share share) {
    return member(id).node.memory.of(share).bytes();
  }

  /// The number of tasks that wait for the background of this node.
  int backgroundTasks(NodeId id) {
    return member(id).works.size();
  }

  void drop(NodeId id, long group) {
    member(id).node.drop(group);
  }

  long now() {
    return now;
  }

  long messages() {
    return messages;
  }
}
