package io.quorate.runtime.rebuild;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.SnapshotBlock;
import io.quorate.runtime.codec.PeerMessage.SnapshotRequest;
import io.quorate.runtime.node.Ports;
import io.quorate.runtime.recovery.Damage;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the intact snapshots of a damaged disk to peers that rebuild theirs, too. Each may have
/// the snapshot that the other one waits for. Members that run get none: they would conclude that
/// this node runs.
///
/// A node with a damaged log sends none. It says that it lacks a value even if its snapshot is
/// older than the command that wrote it. A peer that repeated this command would get a lost value.
final class IntactSnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(IntactSnapshots.class);

  private final Map<Long, SnapshotHead> heads;
  private final SnapshotStore store;
  private final int blockBytes;
  private final BiConsumer<NodeId, PeerMessage> network;
  private final Ports.Background background;
  private final Set<NodeId> rebuilding = new HashSet<>();

  /// Peers for which blocks are being read. They repeat their requests while the disk stalls.
  private final Set<NodeId> readingFor = new HashSet<>();

  IntactSnapshots(
      Damage damage,
      SnapshotStore store,
      int blockBytes,
      BiConsumer<NodeId, PeerMessage> network,
      Ports.Background background) {
    this.heads = damage.log().isPresent() ? Map.of() : damage.intactSnapshots();
    this.store = store;
    this.blockBytes = blockBytes;
    this.network = network;
    this.background = background;
  }

  /// A peer rebuilds its disk. It says so each time that no member has sent it a snapshot.
  void rebuilds(NodeId peer) {
    rebuilding.add(peer);
  }

  /// The peer may have completed its rebuild.
  void connected(NodeId peer) {
    rebuilding.remove(peer);
  }

  /// @param version of the peer. An earlier release may be unable to read the snapshot
  void requested(NodeId from, int version, SnapshotRequest request) {
    if (!rebuilding.contains(from) || version < PeerMessage.Version.PAGED_KEYS || !has(request)) {
      network.accept(from, request.refusal());
    } else if (readingFor.add(from)) {
      background.run(
          () -> read(request),
          answer -> {
            readingFor.remove(from);
            network.accept(from, answer);
          });
    }
  }

  private boolean has(SnapshotRequest request) {
    return Optional.ofNullable(heads.get(request.group()))
        .map(SnapshotHead::index)
        .filter(
            index -> request.index() == 0 ? index >= request.atLeast() : index == request.index())
        .isPresent();
  }

  private PeerMessage read(SnapshotRequest request) {
    try {
      for (Snapshot snapshot : store.newest()) {
        if (snapshot.group() == request.group()) {
          return new SnapshotBlock(
              request.group(),
              snapshot.index(),
              request.offset(),
              store.blocks(snapshot, request.offset(), blockBytes));
        }
      }
    } catch (IOException e) {
      LOG.warn("cannot send a snapshot of group {}: {}", request.group(), e.getMessage());
    }
    return request.refusal();
  }
}
