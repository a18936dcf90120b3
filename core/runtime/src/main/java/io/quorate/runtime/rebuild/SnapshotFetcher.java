package io.quorate.runtime.rebuild;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.node.Ports;
import io.quorate.runtime.rebuild.RebuildGroups.MissingSnapshot;
import io.quorate.runtime.snapshot.FetchRateLimit;
import io.quorate.runtime.snapshot.SnapshotFetch;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches the snapshots that a node needs to rebuild its disk: one at a time, each from one peer.
/// If that peer does not have it, the next one is asked.
final class SnapshotFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetcher.class);

  private final RebuildGroups groups;
  private final StoredStates states;
  private final SnapshotStore store;
  private final NodeOptions options;
  private final BiPredicate<NodeId, PeerMessage> network;
  private final Ports.Background background;
  private final LongConsumer nextRequest;
  private final FetchRateLimit rateLimit;
  private Optional<Fetch> current = Optional.empty();

  /// The peer that has sent the last snapshot.
  private Optional<NodeId> lastSource = Optional.empty();

  /// How many peers were asked for a snapshot since the last one arrived.
  private int sourcesTried;

  /// How many of them were stuck since the last snapshot arrived.
  private int timeouts;

  /// The indexes of snapshots that were not [accepted][RebuildGroups#accepts]. Their sources are
  /// asked for later ones: a new member may still have a snapshot from before it was added.
  private final Map<Source, Long> refused = new ConcurrentHashMap<>();

  private record Source(NodeId peer, long group) {}

  /// @param groups are told which snapshots have arrived, and so are `states`
  /// @param network returns false if a message was certainly not sent
  /// @param nextRequest sets the delay before the next call of [#request], in nanoseconds. It is
  ///   called when a snapshot has arrived or could not be stored
  SnapshotFetcher(
      RebuildGroups groups,
      StoredStates states,
      SnapshotStore store,
      NodeOptions options,
      BiPredicate<NodeId, PeerMessage> network,
      Ports.Background background,
      LongConsumer nextRequest) {
    this.groups = groups;
    this.states = states;
    this.store = store;
    this.options = options;
    this.network = network;
    this.background = background;
    this.nextRequest = nextRequest;
    this.rateLimit = new FetchRateLimit(options.snapshots().fetchBytesPerSecond());
  }

  /// Whether each of these peers was asked for the missing snapshot in vain.
  boolean hasTriedAll(Collection<NodeId> peers) {
    return current.isEmpty() && sourcesTried >= peers.size();
  }

  /// Asks the same peers again, from the first one.
  void startOver() {
    sourcesTried = 0;
  }

  /// Requests the next missing snapshot, or repeats a request whose answer seems to be lost.
  void request(Collection<NodeId> peers, long now) {
    if (current.isPresent()) {
      current.get().askAgain(now);
    } else {
      groups
          .missingSnapshot()
          .ifPresent(missing -> current = Optional.of(new Fetch(missing, nextSource(peers), now)));
    }
  }

  /// Peers may be former members that never answer, and each of them costs seconds. So the peer
  /// that has sent the last snapshot is asked first.
  private NodeId nextSource(Collection<NodeId> peers) {
    List<NodeId> sources = new ArrayList<>(peers);
    lastSource.ifPresent(peer -> {
      sources.remove(peer);
      sources.addFirst(peer);
    });
    NodeId source = sources.get(sourcesTried % sources.size());
    sourcesTried++;
    return source;
  }

  void connected(NodeId peer) {
    current.filter(fetch -> fetch.source.equals(peer)).ifPresent(it -> it.blocks.reconnected());
  }

  void arrived(NodeId from, PeerMessage.SnapshotBlock block) {
    current.ifPresent(fetch -> fetch.arrived(from, block));
  }

  void unavailable(NodeId from, PeerMessage.SnapshotUnavailable answer) {
    current.ifPresent(fetch -> fetch.unavailable(from, answer));
  }

  /// Whether a part of a snapshot of this group has arrived, and the rest may follow.
  boolean isReceiving(long group) {
    return current.filter(fetch -> fetch.group() == group && !fetch.blocks.waitsFor(0)).isPresent();
  }

  /// Requests further blocks if the rate limit allows it.
  void due(long now) {
    current.ifPresent(fetch -> fetch.blocks.due(now));
  }

  /// When to call [#due] again.
  long nextDeadline() {
    return current.map(fetch -> fetch.blocks.nextDeadline()).orElse(Long.MAX_VALUE);
  }

  /// What it waits for.
  @Override
  public String toString() {
    return current.map(Fetch::toString).orElse("a peer that has the snapshots");
  }

  /// Fetches a snapshot from one peer.
  private final class Fetch implements SnapshotFetch.Client {
    private final MissingSnapshot missing;
    private final NodeId source;
    private final SnapshotFetch blocks;

    /// Whether the last message could not be sent.
    private boolean isUnreachable;

    Fetch(MissingSnapshot missing, NodeId source, long now) {
      this.missing = missing;
      this.source = source;
      long atLeast =
          Math.max(
              missing.atLeast(),
              refused.getOrDefault(new Source(source, missing.group()), -1L) + 1);
      this.blocks =
          new SnapshotFetch(this, store, options, rateLimit, source, atLeast, timeouts, now);
    }

    void arrived(NodeId from, PeerMessage.SnapshotBlock block) {
      if (blocks.isFrom(from) && block.group() == group()) {
        blocks.arrived(block);
      }
    }

    void unavailable(NodeId from, PeerMessage.SnapshotUnavailable answer) {
      if (blocks.isFrom(from) && answer.group() == group() && blocks.waitsFor(answer.index())) {
        giveUp();
      }
    }

    /// A peer that is not connected may be a former member, and never answer. So nobody waits for
    /// it unless it has begun to send the snapshot.
    void askAgain(long now) {
      if (isUnreachable && blocks.waitsFor(0)) {
        giveUp();
      } else if (blocks.isStuck(now)) {
        timeouts++;
        giveUp();
      } else {
        blocks.askAgain(now);
      }
    }

    private void giveUp() {
      blocks.interrupt();
      current = Optional.empty();
    }

    @Override
    public long group() {
      return missing.group();
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
      isUnreachable = !network.test(to, message);
    }

    @Override
    public <T> void background(Callable<T> work, Consumer<T> done) {
      background.run(work, done);
    }

    @Override
    public Optional<String> objectionTo(SnapshotHead head) {
      if (groups.accepts(group(), source, head)) {
        return Optional.empty();
      }
      refused.put(new Source(source, group()), head.index());
      return Optional.of("that node is not known to be a member");
    }

    /// The state is not needed here: the node reads the snapshot when it starts.
    @Override
    public Runnable load(InputStream content, List<StateFile.Part> files) {
      return () -> {};
    }

    @Override
    public void fetched(Snapshot snapshot, SnapshotMetadata metadata, Runnable state) {
      LOG.info(
          "disk rebuild: got a snapshot of group {} at {} from {}",
          group(),
          snapshot.index(),
          source);
      groups.fetched(group(), metadata.head(), blocks.sourceEpoch());
      states.received(snapshot);
      lastSource = Optional.of(source);
      sourcesTried = 0;
      timeouts = 0;
      current = Optional.empty();
      nextRequest.accept(0);
    }

    @Override
    public void failed(String why) {
      LOG.warn("disk rebuild: gave up a snapshot of group {} from {}: {}", group(), source, why);
      current = Optional.empty();
      nextRequest.accept(
          SnapshotFetch.sourceTimeoutNanos(options)); // the disk may be full for a while
    }

    @Override
    public String toString() {
      return "a snapshot of group %d that reaches %d, from %s"
          .formatted(group(), missing.atLeast(), source);
    }
  }
}
