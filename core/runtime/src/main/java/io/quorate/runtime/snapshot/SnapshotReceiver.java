package io.quorate.runtime.snapshot;

import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.replica.Replica;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches another member's snapshot for a running replica, one [SnapshotFetch] at a time.
///
/// Owned by the node's thread.
public final class SnapshotReceiver implements SnapshotFetch.Client {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);

  private final Replica<?, ?> replica;
  private final Node node;
  private final Snapshots snapshots;
  private final SnapshotFiles files;
  private Optional<SnapshotFetch> fetch = Optional.empty();

  /// When a snapshot may be fetched again after a failure.
  private long fetchAgainAt;

  /// How many sources were stuck since the last snapshot was fetched.
  private int fetchTimeouts;

  SnapshotReceiver(Replica<?, ?> replica, Node node, Snapshots snapshots, SnapshotFiles files) {
    this.replica = replica;
    this.node = node;
    this.snapshots = snapshots;
    this.files = files;
  }

  boolean isFetching() {
    return fetch.isPresent();
  }

  /// The index of the snapshot that is arriving; 0 before its first block, and without a fetch.
  long arrivingIndex() {
    return fetch.isPresent() ? fetch.get().index() : 0;
  }

  /// Ends the fetch of a snapshot that covers no more than is applied: the replica could continue
  /// by the log after all.
  void endSupersededFetch() {
    if (fetch.isPresent() && fetch.get().isSuperseded(replica.state.appliedIndex())) {
      endFetch();
    }
  }

  void endStuckFetch() {
    endFetchIf(current -> current.isStuck(node.now()));
  }

  /// The replica's log ends too early to be continued, so it needs a snapshot.
  public void needed(NodeId source, long atLeast, long now) {
    if (!node.replicas.hosts(replica)) {
      return;
    }
    endFetchIf(current -> !current.isFrom(source) && current.isStuck(now));
    if (fetch.isEmpty() && now - fetchAgainAt >= 0) {
      LOG.info(
          "{}: fetching a snapshot that reaches {} from {}",
          node.names.of(replica.group),
          atLeast,
          node.names.of(source));
      fetch =
          Optional.of(
              new SnapshotFetch(
                  this,
                  node.ports.snapshots(),
                  node.options,
                  node.fetchRateLimit,
                  source,
                  atLeast,
                  fetchTimeouts,
                  now));
    }
    fetch.ifPresent(current -> current.askAgain(now));
  }

  public void connected(NodeId peer) {
    fetch.filter(current -> current.isFrom(peer)).ifPresent(SnapshotFetch::reconnected);
  }

  public void arrived(NodeId from, PeerMessage.SnapshotBlock block) {
    fetch.filter(current -> current.isFrom(from)).ifPresent(current -> current.arrived(block));
  }

  public void unavailable(NodeId from, PeerMessage.SnapshotUnavailable answer) {
    fetch
        .filter(current -> current.isFrom(from) && current.waitsFor(answer.index()))
        .ifPresent(_ -> interruptFetch());
  }

  /// Ends a fetch from a source that does not answer.
  private void endFetchIf(Predicate<SnapshotFetch> isInVain) {
    if (fetch.filter(isInVain).isPresent()) {
      fetchTimeouts++;
      interruptFetch();
    }
  }

  /// The leader will name a source again.
  private void interruptFetch() {
    fetch.ifPresent(SnapshotFetch::interrupt);
    fetch = Optional.empty();
    files.deleteUnneeded();
  }

  void endFetch() {
    fetch.ifPresent(SnapshotFetch::abandon);
    fetch = Optional.empty();
    files.deleteUnneeded();
  }

  long nextDeadline() {
    return fetch.isPresent() ? fetch.get().nextDeadline() : Long.MAX_VALUE;
  }

  void due(long now) {
    if (fetch.isPresent()) {
      fetch.get().due(now);
    }
  }

  @Override
  public long group() {
    return replica.group;
  }

  @Override
  public void send(NodeId to, PeerMessage message) {
    node.outbox.send(to, message);
  }

  @Override
  public <T> void background(Callable<T> work, Consumer<T> done) {
    node.background(work, done);
  }

  @Override
  public Runnable load(InputStream content, List<StateFile.Part> parts) throws IOException {
    return snapshots.load(content, parts);
  }

  @Override
  public void fetched(Snapshot snapshot, SnapshotMetadata facts, Runnable state) {
    Optional<Engine.Epoch> sourceEpoch = fetch.flatMap(SnapshotFetch::sourceEpoch);
    fetch = Optional.empty();
    fetchTimeouts = 0;
    if (snapshots.received(snapshot)) {
      LOG.info("{}: got a snapshot at {}", node.names.of(replica.group), snapshot.index());
      replica.fetched(facts, state, sourceEpoch);
    }
  }

  /// The leader names a source with every heartbeat. If the disk is full, for example, each attempt
  /// would cost that source a part of the snapshot. So the next attempt waits.
  @Override
  public void failed(String why) {
    fetchAgainAt = node.now() + SnapshotFetch.sourceTimeoutNanos(node.options);
    LOG.warn("{}: cannot fetch a snapshot: {}", node.names.of(replica.group), why);
    fetch = Optional.empty();
    files.makeRoom();
  }
}
