package io.quorate.runtime.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.replica.Replica;
import io.quorate.runtime.snapshot.SnapshotPolicy.Format;
import io.quorate.wal.snapshot.FileReference;
import io.quorate.wal.snapshot.Snapshot;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the snapshots of a replica to the members that ask for them, block by block.
///
/// Owned by the node's thread.
public final class SnapshotSender {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

  /// A member that fetches a snapshot may need so many times as long for a block as for the last
  /// one.
  private static final int BLOCK_TIMES = 4;

  private final Replica<?, ?> replica;
  private final Node node;
  private final Snapshots snapshots;
  private final SnapshotFiles files;
  private final GroupStateFiles stateFiles;

  /// Since when members have asked in vain because they may be unable to read state files.
  private final Map<NodeId, Long> unreadableSince = new HashMap<>();

  /// Until then a member that has requested blocks may request more.
  private long sendingUntil;

  private Optional<Snapshot> lastSent = Optional.empty();

  /// When members have requested blocks last.
  private final Map<NodeId, Long> askedAt = new HashMap<>();

  /// Members for which blocks are being read. They repeat their requests while the disk stalls.
  private final Set<NodeId> readingFor = new HashSet<>();

  SnapshotSender(
      Replica<?, ?> replica,
      Node node,
      Snapshots snapshots,
      SnapshotFiles files,
      GroupStateFiles stateFiles) {
    this.replica = replica;
    this.node = node;
    this.snapshots = snapshots;
    this.files = files;
    this.stateFiles = stateFiles;
  }

  /// Whether a member is fetching a snapshot.
  boolean isSending() {
    return node.now() < sendingUntil;
  }

  Optional<Snapshot> beingSent() {
    return lastSent.filter(_ -> isSending());
  }

  /// A member requests blocks. One of an earlier release may not be able to read this replica's
  /// snapshots. Members of its own release can help it: the leader names another source after a
  /// while.
  public void asked(NodeId from, PeerMessage.SnapshotRequest request) {
    replica.requestStep(); // takes a snapshot if one is wanted now
    if (!replica.consistency.understands(from)) {
      node.outbox.send(from, request.refusal());
      return;
    }
    Optional<Snapshot> found =
        files
            .all()
            .filter(snapshot -> canRead(from, snapshot))
            .filter(snapshot ->
                request.index() == 0
                    ? snapshot.index() >= request.atLeast()
                    : snapshot.index() == request.index())
            .findFirst();
    if (found.isPresent()) {
      unreadableSince.remove(from);
      send(from, found.get(), request.offset());
    } else {
      needsCompleteSnapshot(from, request.atLeast());
      long applied = replica.state.appliedIndex();
      if (applied >= request.atLeast() && applied > snapshots.index()) {
        snapshots.requestForMember(Format.PRESENT_FILES);
      }
      node.outbox.send(from, request.refusal());
    }
  }

  private boolean canRead(NodeId member, Snapshot snapshot) {
    int version = node.versions.of(member);
    return snapshot.files().isEmpty()
        || version >= PeerMessage.Version.PAGED_KEYS
        || (version >= PeerMessage.Version.STATE_FILES && snapshots.isInFormerFormat(snapshot));
  }

  /// If a member of an earlier release has found no snapshot only because it cannot read state
  /// files, the next one is complete, or in their former format. A member of the earliest release
  /// never says so. So one whose release is still unknown after an election timeout counts as old.
  private void needsCompleteSnapshot(NodeId from, long atLeast) {
    if (files
        .all()
        .noneMatch(snapshot -> snapshot.index() >= atLeast && !canRead(from, snapshot))) {
      return;
    }
    if (node.versions.of(from) >= PeerMessage.Version.STATE_FILES) {
      snapshots.requestForMember(Format.FORMER_FILES);
      return;
    }
    long firstAskedAt = unreadableSince.computeIfAbsent(from, _ -> node.now());
    long timeout = node.options.engineOptions().electionTimeout().toNanos();
    if (node.versions.isBefore(PeerMessage.Version.STATE_FILES, from)
        || node.now() - firstAskedAt > timeout) {
      unreadableSince.remove(from);
      snapshots.requestForMember(Format.COMPLETE);
    }
  }

  /// Each block may take a member as long as it needs, for example on a slow network. So the next
  /// snapshot waits for several times as long as it has taken for the last one.
  private void send(NodeId to, Snapshot snapshot, long offset) {
    long now = node.now();
    long timeout = SnapshotFetch.sourceTimeoutNanos(node.options);
    long last = offset == 0 ? now : askedAt.getOrDefault(to, now);
    askedAt.put(to, now);
    lastSent = Optional.of(snapshot);
    sendingUntil = Math.max(sendingUntil, now + Math.max(timeout, BLOCK_TIMES * (now - last)));
    if (!readingFor.add(to)) {
      return;
    }
    files.read(
        snapshot,
        () -> read(snapshot, offset),
        read -> {
          readingFor.remove(to);
          read.ifPresentOrElse(
              blocks -> send(to, snapshot, offset, blocks), () -> cannotSend(to, snapshot, offset));
        });
  }

  private void send(NodeId to, Snapshot snapshot, long offset, Bytes blocks) {
    Optional<Engine.Epoch> epoch =
        node.versions.of(to) > 0 ? Optional.of(replica.engine.epoch()) : Optional.empty();
    node.outbox.send(
        to, new PeerMessage.SnapshotBlock(replica.group, snapshot.index(), offset, blocks, epoch));
    if (offset + blocks.length() == snapshot.totalBytes()) {
      node.events.accept(new NodeEvent.SnapshotSent(replica.group, to, snapshot.index()));
    }
  }

  /// The snapshot is damaged, and no other member may have one. So this replica takes another. If
  /// that would need the same damaged state file, it has to be repaired before.
  private void cannotSend(NodeId to, Snapshot damaged, long offset) {
    node.outbox.send(to, new PeerMessage.SnapshotUnavailable(replica.group, damaged.index()));
    Optional<FileReference> file = damaged.fileAt(offset).filter(files::isUsed);
    if (file.isPresent()) {
      Optional<String> name = Optional.of(file.get().name());
      replica.betweenCommands(() -> replica.stateMachine.checkFiles(name));
    } else if (!snapshots.isTaking() && files.newest().equals(Optional.of(damaged))) {
      snapshots.requestForMember(Format.PRESENT_FILES);
    }
  }

  /// Returns nothing if the snapshot is damaged or cannot be read at the moment. A peer may also
  /// request blocks that do not exist.
  private Optional<Bytes> read(Snapshot snapshot, long offset) {
    try {
      return Optional.of(
          node.ports
              .snapshots()
              .blocks(snapshot, offset, node.options.engineOptions().maxMessageBytes()));
    } catch (IOException e) {
      LOG.warn("cannot send a snapshot of {}: {}", node.names.of(replica.group), e.getMessage());
      snapshot
          .fileAt(offset)
          .filter(_ -> !replica.stateMachine.repairsFiles())
          .ifPresent(this::verify);
      return Optional.empty();
    }
  }

  /// The peer may also have requested a wrong offset.
  private void verify(FileReference file) {
    try {
      node.ports.snapshots().verify(file);
    } catch (IOException e) {
      var _ = stateFiles.damaged(file.name(), e);
    }
  }
}
