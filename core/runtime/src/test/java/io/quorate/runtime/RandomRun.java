package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.codec.PeerMessage.SnapshotBlock;
import io.quorate.runtime.codec.PeerMessage.SnapshotRequest;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/// A node that follows random leaders, played by the test, while segments of its log are dropped
/// and it crashes. What the node applies must be what the leaders have committed.
abstract class RandomRun {
  static final Configuration MEMBERS = Configuration.of(List.of(SELF, TWO, THREE));

  private static final int RUNS = 60;
  private static final int STEPS = 300;

  final SplittableRandom random;
  final TestNode node;

  /// What has happened, for the message of a failure.
  final List<String> done = new ArrayList<>();

  NodeId leader = TWO;
  long committed;
  private int ports;

  /// @param options of the node
  RandomRun(long seed, NodeOptions options) {
    random = new SplittableRandom(seed);
    node = TestNode.of(3, options).recordsPerSegment(random.nextInt(1, 8)).slow();
  }

  /// Makes a run with each of some seeds.
  static void runAll(LongFunction<RandomRun> ofSeed) throws IOException {
    for (int seed = 0; seed < RUNS; seed++) {
      RandomRun run = ofSeed.apply(seed);
      try {
        run.run();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed %d: %s".formatted(seed, run.done), e);
      }
    }
  }

  private void run() throws IOException {
    note();
    for (int i = 0; i < STEPS; i++) {
      step();
      check();
    }
  }

  /// The leader adds a command to its log.
  abstract void note();

  /// The leader's log.
  abstract List<Content> log();

  abstract SnapshotHead head(long index);

  abstract Engine.Epoch epoch();

  /// Another leader replaces the present one.
  abstract void changeLeader();

  /// The leader commits more of its log.
  abstract void commit();

  /// The leader sends a part of its log.
  abstract void replicate();

  /// The leader says that its log begins later.
  ///
  /// @param atLeast the node needs a snapshot up to there
  abstract void offerSnapshot(long atLeast);

  /// Notes what the node has acknowledged.
  abstract void heard();

  /// After a crash, checks that the node still has what it has acknowledged.
  abstract void askAfterCrash();

  private void step() throws IOException {
    switch (random.nextInt(20)) {
      case 0 -> changeLeader();
      case 1, 2, 3 -> {
        for (int i = random.nextInt(1, 12); i > 0; i--) {
          note();
        }
      }
      case 4, 5 -> commit();
      case 6, 7, 8, 9, 10 -> replicate();
      case 11 -> {
        if (committed > 0) {
          offerSnapshot(random.nextLong(1, committed + 1));
          heard();
          answer();
        }
      }
      case 12, 13, 14 -> {
        for (int i = random.nextInt(1, 6); i > 0; i--) {
          node.node().locate(new NodeId(9), List.of(new HostPort("h", 1000 + ++ports % 60000)));
          node.run();
        }
        done.add("others write");
      }
      case 15, 16, 17, 18 -> {
        done.add("sync");
        if (random.nextBoolean()) {
          node.sync();
        } else {
          node.syncFirst();
        }
        heard();
        answer();
      }
      default -> {
        done.add("crash");
        node.crashAfterRecords(random.nextBoolean() ? 0 : random.nextInt(6));
        node.sync();
        askAfterCrash();
      }
    }
  }

  /// Sends a block of a snapshot if the node has asked for one.
  private void answer() throws IOException {
    List<SnapshotRequest> asked = node.sentTo(leader, SnapshotRequest.class);
    if (asked.isEmpty() || asked.getLast().atLeast() > committed) {
      return;
    }
    long index = asked.getLast().index();
    if (index == 0) {
      index = random.nextLong(asked.getLast().atLeast(), committed + 1);
    }
    SnapshotStore store = SnapshotStore.open(new MemoryDisk());
    Notes notes = new Notes();
    for (Content content : log().subList(0, (int) index)) {
      if (content instanceof Content.Command(_, var payload)) {
        notes.apply(1, payload);
      }
    }
    SnapshotMetadata facts = new SnapshotMetadata(head(index), 0, 0);
    Snapshot made = store.write(GROUP, index, facts.encode(), notes.view()::writeTo);
    Optional<Engine.Epoch> epoch = random.nextBoolean() ? Optional.of(epoch()) : Optional.empty();
    long offset = asked.getLast().offset();
    done.add("block of " + index + " at " + offset);
    int bytes = random.nextBoolean() ? 1 : 1 << 20;
    SnapshotBlock block =
        new SnapshotBlock(GROUP, index, offset, store.blocks(made, offset, bytes), epoch);
    if (random.nextInt(3) == 0) {
      node.receiveInOneRun(leader, block);
    } else {
      node.receive(leader, block);
      heard();
      answer();
    }
  }

  private void check() {
    var asked = node.group().query(Consistency.SERIALIZABLE, Notes::texts);
    node.node().run(node.now().toNanos());
    if (!(asked.join() instanceof Outcome.Done<List<String>>(var texts, _))) {
      return;
    }
    List<String> all = new ArrayList<>();
    for (Content content : log().subList(0, (int) committed)) {
      if (content instanceof Content.Command(_, var payload)) {
        all.add(payload.toUtf8());
      }
    }
    assertThat(all.subList(0, Math.min(texts.size(), all.size()))).isEqualTo(texts);
  }
}
