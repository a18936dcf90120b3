package io.quorate.runtime;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.MalformedParcelException;
import io.quorate.bytes.Parcel;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Event.TransferRefused;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.protocol.raft.RaftMessage.AppendAccepted;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import io.quorate.protocol.raft.RaftMessage.PreVote;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.wal.LogRecord;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/// Node 1 under test. The test acts as the other nodes, the disk and the clock. Sent messages are
/// kept until the next input. Writes complete at once, unless the disk is made slow.
final class TestNode {
  static final long GROUP = 7;
  static final NodeId SELF = new NodeId(1);
  static final NodeId TWO = new NodeId(2);
  static final NodeId THREE = new NodeId(3);

  private record Write(long ticket, List<LogRecord> records) {}

  private record Stored(long segment, int number, LogRecord record) {
    RecordLocation location() {
      return new RecordLocation(segment, number, 0, 0);
    }
  }

  private record Work<T>(Callable<T> work, Consumer<T> done) implements Supplier<Runnable> {
    void run() {
      get().run();
    }

    /// Does the work and returns an action for the node's thread.
    @Override
    public Runnable get() {
      try {
        T result = work.call();
        return () -> done.accept(result);
      } catch (Exception e) {
        return () -> {
          throw new AssertionError(e);
        };
      }
    }
  }

  record Sent(NodeId to, PeerMessage message) {}

  private final int voters;
  private final NodeOptions options;
  private final Supplier<Notes> stateMachine;
  private final SplittableRandom lives = new SplittableRandom(1);
  private final MemoryDisk files = new MemoryDisk();
  private final List<Stored> disk = new ArrayList<>();
  private int recordsPerSegment = Integer.MAX_VALUE;
  private int recordBytesMax = Integer.MAX_VALUE;
  private int recordsWritten;
  private final ArrayDeque<Work<?>> works = new ArrayDeque<>();
  private Optional<Interleaving> interleaving = Optional.empty();
  private final ArrayDeque<Write> writing = new ArrayDeque<>();
  private final Set<NodeId> unreachable = new HashSet<>();
  private final Set<NodeId> backlogged = new HashSet<>();
  private final List<Sent> sent = new ArrayList<>();
  private final List<NodeEvent> observed = new ArrayList<>();
  private int frames;
  private boolean slow;
  private boolean full;
  private boolean spent;
  private boolean woken;
  private long now;
  private Node node;
  private Group<Notes, Integer> group;

  private TestNode(int voters, NodeOptions options, Supplier<Notes> stateMachine) {
    this.voters = voters;
    this.options = options;
    this.stateMachine = stateMachine;
    this.node = newNode();
    this.group = host(node);
    run();
  }

  static EntryId id(long term, long index) {
    return new EntryId(term, index);
  }

  static Entry entry(long term, long index, Content content) {
    return new Entry(term, index, content);
  }

  /// A node at its first start, in a group with this number of voters: 1, 2, ...
  static TestNode of(int voters) {
    return of(voters, NodeOptions.DEFAULT);
  }

  /// A node that is to join a group.
  static TestNode joining() {
    return of(0, NodeOptions.DEFAULT);
  }

  static TestNode of(int voters, NodeOptions options) {
    return of(voters, options, Notes::new);
  }

  static TestNode of(int voters, NodeOptions options, Supplier<Notes> stateMachine) {
    return new TestNode(voters, options, stateMachine);
  }

  private Node newNode() {
    try {
      SnapshotStore snapshots =
          SnapshotStore.open(interleaving.isPresent() ? Interleaving.disk(files) : files);
      RecoveredState recovery = RecoveredState.from(snapshots);
      snapshots.deleteUnneededFiles();
      disk.forEach(stored -> recovery.replay(stored.location(), stored.record));
      Ports ports =
          new Ports(
              new ToPeers(),
              new ToDisk(),
              snapshots,
              new InBackground(),
              lives.split(),
              () -> woken = true,
              observed::add);
      return new Node(SELF, options, ports, recovery);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private Group<Notes, Integer> host(Node host) {
    return host.host(GROUP, voters(), stateMachine.get());
  }

  private Configuration voters() {
    if (voters == 0) {
      return Configuration.UNKNOWN;
    }
    return Configuration.of(LongStream.rangeClosed(1, voters).mapToObj(NodeId::new).toList());
  }

  /// Crashes while the disk writes: it has got so many records more, from the first on.
  TestNode crashAfterRecords(int count) {
    List<LogRecord> records = writing.stream().flatMap(write -> write.records.stream()).toList();
    write(records.subList(0, Math.min(count, records.size())));
    return crash();
  }

  /// Crashes, and starts again after another process has appended these records.
  TestNode crashAndAppend(LogRecord... records) {
    write(List.of(records));
    return crash();
  }

  /// Loses everything but what is durable, and starts again.
  TestNode crash() {
    crashWithoutRunning().run();
    return this;
  }

  TestNode crashWithoutRunning() {
    writing.clear();
    works.clear();
    sent.clear();
    node = newNode();
    group = host(node);
    return this;
  }

  // What happens to it

  TestNode receive(NodeId from, PeerMessage... messages) {
    PeerCodec codec = new PeerCodec();
    for (PeerMessage message : messages) {
      codec.add(message);
    }
    return receive(from, codec.finish());
  }

  TestNode receive(NodeId from, RaftMessage message) {
    return receive(from, new PeerMessage.Protocol(GROUP, message));
  }

  TestNode receive(NodeId from, Parcel frame) {
    sent.clear();
    node.received(from, frame);
    run();
    return this;
  }

  /// A frame comes, and the node runs only once.
  TestNode receiveInOneRun(NodeId from, RaftMessage message) {
    return receiveInOneRun(from, new PeerMessage.Protocol(GROUP, message));
  }

  TestNode receiveInOneRun(NodeId from, PeerMessage... messages) {
    PeerCodec codec = new PeerCodec();
    for (PeerMessage message : messages) {
      codec.add(message);
    }
    sent.clear();
    node.received(from, codec.finish());
    node.run(now);
    return this;
  }

  TestNode pass(Duration time) {
    sent.clear();
    now += time.toNanos();
    run();
    return this;
  }

  /// Time passes, and the node runs only once.
  TestNode passInOneRun(Duration time) {
    now += time.toNanos();
    node.run(now);
    return this;
  }

  /// The node runs once, and this time passes after the run has begun.
  TestNode runSlowly(Duration time) {
    long end = now + time.toNanos();
    node.run(() -> {
      long reading = now;
      now = end;
      return reading;
    });
    now = end;
    return this;
  }

  CompletableFuture<Outcome<Integer>> submit(String text) {
    return submit(Bytes.utf8(text));
  }

  CompletableFuture<Outcome<Integer>> submit(Bytes command) {
    CompletableFuture<Outcome<Integer>> outcome = submitLater(command);
    sent.clear();
    run();
    return outcome;
  }

  /// The node does not run yet.
  CompletableFuture<Outcome<Integer>> submitLater(Bytes command) {
    return group.submit(command);
  }

  CompletableFuture<Outcome<List<String>>> query(Consistency consistency) {
    CompletableFuture<Outcome<List<String>>> outcome = group.query(consistency, Notes::texts);
    sent.clear();
    run();
    return outcome;
  }

  /// Queries the first state with this number of notes.
  CompletableFuture<Outcome<List<String>>> queryWhen(Consistency consistency, int notes) {
    CompletableFuture<Outcome<List<String>>> outcome =
        group.queryWhen(consistency, state -> state.texts().size() >= notes, Notes::texts);
    sent.clear();
    run();
    return outcome;
  }

  /// How old the state may be, now.
  Staleness staleness() {
    CompletableFuture<Outcome<Staleness>> outcome = new CompletableFuture<>();
    group.queryWhen(
        Consistency.SERIALIZABLE, _ -> true, (_, staleness) -> staleness, outcome::complete);
    run();
    return ((Outcome.Done<Staleness>) outcome.join()).result();
  }

  /// From now on writes wait for [#sync].
  TestNode slow() {
    slow = true;
    return this;
  }

  TestNode sync() {
    sent.clear();
    complete();
    run();
    return this;
  }

  /// Completes the oldest pending write, if there is one.
  TestNode syncFirst() {
    sent.clear();
    if (!writing.isEmpty()) {
      completeFirst();
    }
    run();
    return this;
  }

  /// What was written becomes durable, and the node does not learn of it.
  TestNode syncWithoutRunning() {
    complete();
    return this;
  }

  TestNode full(boolean value) {
    full = value;
    return this;
  }

  /// Nothing is left for entries.
  TestNode spent(boolean value) {
    spent = value;
    return full(value);
  }

  TestNode disconnect(NodeId peer) {
    unreachable.add(peer);
    return this;
  }

  /// The connection to a peer has no room for frames, until [#connect] is called.
  TestNode backlog(NodeId peer) {
    backlogged.add(peer);
    return disconnect(peer);
  }

  TestNode connect(NodeId peer) {
    backlogged.remove(peer);
    unreachable.remove(peer);
    return this;
  }

  CompletableFuture<Outcome<Optional<ChangeRefused.Reason>>> change(Configuration target) {
    var outcome = group.changeMembers(target, status().commitIndex(), false);
    sent.clear();
    run();
    return outcome;
  }

  CompletableFuture<Outcome<Optional<ChangeRefused.Reason>>> objectionTo(Configuration target) {
    var outcome = group.objectionTo(target, status().commitIndex(), false);
    sent.clear();
    run();
    return outcome;
  }

  CompletableFuture<Outcome<Optional<TransferRefused.Reason>>> transfer(NodeId target) {
    var outcome = group.transferLeadership(target);
    sent.clear();
    run();
    return outcome;
  }

  // Roles

  /// Wins an election and commits the opening of its term.
  TestNode asLeader() {
    if (voters == 1) {
      pass(Duration.ZERO);
    } else {
      pass(options.engineOptions().electionTimeout().multipliedBy(2));
      long term = status().epoch() + 1;
      receive(TWO, new PreVote(term, true));
      receive(TWO, new Vote(term, true));
      acknowledge(TWO);
    }
    return this;
  }

  /// Acknowledges the whole log for one follower, which commits it in a group of three.
  TestNode acknowledge(NodeId follower) {
    Engine.Status status = status();
    return receive(follower, new AppendAccepted(status.epoch(), status.lastIndex()));
  }

  /// A follower confirms that this node leads, so that reads may be answered.
  TestNode confirm(NodeId follower) {
    long round =
        sentTo(follower).stream()
            .filter(PeerMessage.Protocol.class::isInstance)
            .map(message -> ((PeerMessage.Protocol) message).message())
            .filter(Heartbeat.class::isInstance)
            .mapToLong(message -> ((Heartbeat) message).round())
            .max()
            .orElseThrow();
    return receive(follower, new HeartbeatReply(status().epoch(), round));
  }

  TestNode asFollowerOf(NodeId leader, long epoch) {
    return receive(leader, new Heartbeat(epoch, 0, 0));
  }

  /// The leader of this epoch appends entries and commits everything.
  TestNode replicate(NodeId leader, long epoch, Content... contents) {
    Engine.Status status = status();
    long index = status.lastIndex();
    List<Entry> entries = new ArrayList<>();
    for (Content content : contents) {
      entries.add(new Entry(epoch, ++index, content));
    }
    EntryId previous = new EntryId(lastTerm, status.lastIndex());
    lastTerm = epoch;
    return receive(leader, new AppendEntries(epoch, previous, entries, index));
  }

  private long lastTerm;

  // What it did and what it is

  List<PeerMessage> sentTo(NodeId peer) {
    return sent.stream().filter(s -> s.to.equals(peer)).map(Sent::message).toList();
  }

  /// The messages of this kind that left for a peer.
  <M extends PeerMessage> List<M> sentTo(NodeId peer, Class<M> kind) {
    return sentTo(peer).stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /// The messages of the protocol, of this kind, that left for a peer.
  <M extends RaftMessage> List<M> raftSentTo(NodeId peer, Class<M> kind) {
    return sentTo(peer, PeerMessage.Protocol.class).stream()
        .map(PeerMessage.Protocol::message)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  /// The events since the last call.
  List<NodeEvent> observed() {
    List<NodeEvent> copy = List.copyOf(observed);
    observed.clear();
    return copy;
  }

  Duration now() {
    return Duration.ofNanos(now);
  }

  int frames() {
    return frames;
  }

  long leadersSeen() {
    return group.status().leadersSeen();
  }

  Engine.Status status() {
    return group.status().engine();
  }

  Node node() {
    return node;
  }

  Group<Notes, Integer> group() {
    return group;
  }

  List<LogRecord> disk() {
    return disk.stream().map(Stored::record).toList();
  }

  /// The first segment of the log that is still there.
  long firstSegment() {
    return disk.getFirst().segment;
  }

  /// After the next restart, background tasks run in parallel.
  TestNode interleaved(long seed) {
    interleaving = Optional.of(new Interleaving(seed));
    return this;
  }

  TestNode recordBytesMax(int bytes) {
    recordBytesMax = bytes;
    return this;
  }

  TestNode recordsPerSegment(int count) {
    recordsPerSegment = count;
    return this;
  }

  /// The files of its snapshots, without copies.
  List<String> snapshots() {
    return files.list().stream().filter(name -> !name.endsWith(".copy")).toList();
  }

  MemoryDisk files() {
    return files;
  }

  // The world around it

  void run() {
    do {
      woken = false;
      node.run(now);
      if (!slow) {
        complete();
      }
      doWorks();
    } while (woken);
  }

  /// Runs as [#run], but leaves what there is for the background.
  void runWithoutWorks() {
    do {
      woken = false;
      node.run(now);
      complete();
    } while (woken);
  }

  /// Runs until there is work for the background, and leaves it there.
  void beginWorks() {
    while (works.isEmpty()) {
      node.run(now);
      complete();
    }
  }

  /// What the background does is done, and the node does not run yet.
  TestNode endWorks() {
    doWorks();
    return this;
  }

  /// What the background was asked for first is done, and the rest is not.
  TestNode endFirstWork() {
    works.removeFirst().run();
    runWithoutWorks();
    return this;
  }

  /// What the background was asked for last is done before the rest.
  TestNode endLastWork() {
    works.removeLast().run();
    node.run(now);
    return this;
  }

  /// What the background was asked for first takes longer than all the rest.
  TestNode endAllButFirstWork() {
    runWithoutWorks();
    while (works.size() > 1) {
      works.removeLast().run();
      runWithoutWorks();
    }
    return this;
  }

  private void doWorks() {
    interleaving.ifPresent(together -> together.run(works));
    while (!works.isEmpty()) {
      works.remove().run();
    }
  }

  private long segment() {
    return 1L + recordsWritten / recordsPerSegment;
  }

  private void complete() {
    while (!writing.isEmpty()) {
      completeFirst();
    }
  }

  private void completeFirst() {
    Write write = writing.remove();
    write(write.records);
    node.durable(write.ticket);
  }

  private void write(List<LogRecord> records) {
    for (LogRecord record : records) {
      disk.add(new Stored(segment(), recordsWritten, record));
      node.located(List.of(disk.getLast().location()));
      recordsWritten++;
    }
  }

  private final class ToPeers implements Ports.Network {
    @Override
    public boolean send(NodeId to, Parcel frame) {
      if (unreachable.contains(to)) {
        return false;
      }
      frames++;
      PeerCodec.decode(overTheWire(frame)).forEach(message -> sent.add(new Sent(to, message)));
      return true;
    }

    @Override
    public boolean isBacklogged(NodeId to) {
      return backlogged.contains(to);
    }
  }

  private final class ToDisk implements Ports.Log {
    @Override
    public void write(long ticket, List<LogRecord> records) {
      writing.add(new Write(ticket, List.copyOf(records)));
    }

    @Override
    public List<LogRecord> read(List<RecordLocation> locations) throws IOException {
      List<LogRecord> records = new ArrayList<>();
      for (RecordLocation location : locations) {
        records.add(
            disk.stream()
                .filter(stored -> stored.location().equals(location))
                .findFirst()
                .orElseThrow(() -> new IOException("deleted: " + location))
                .record);
      }
      return records;
    }

    /// The records of most tests have a few bytes.
    @Override
    public long segmentBytes() {
      return 32L * recordsPerSegment;
    }

    @Override
    public boolean fits(LogRecord record) {
      return record.content().encodedLength() <= recordBytesMax;
    }

    @Override
    public boolean full() {
      return full;
    }

    @Override
    public boolean reserveExhausted() {
      return spent;
    }

    @Override
    public long segment() {
      return TestNode.this.segment();
    }

    @Override
    public void dropBefore(long segment) {
      disk.removeIf(stored -> stored.segment < segment);
    }
  }

  private final class InBackground implements Ports.Background {
    @Override
    public <T> void run(Callable<T> work, Consumer<T> done) {
      works.add(new Work<>(work, done));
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
}
