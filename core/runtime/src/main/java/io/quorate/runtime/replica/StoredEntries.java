package io.quorate.runtime.replica;

import io.quorate.protocol.Engine;
import io.quorate.protocol.Event;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Write;
import io.quorate.runtime.codec.GroupCopy.Position;
import io.quorate.runtime.codec.LogEntries;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.HeldEntries;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.log.EntryMemory;
import io.quorate.runtime.log.LogReads;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.recovery.EntryIndex;
import io.quorate.runtime.recovery.EntryIndex.Extent;
import io.quorate.runtime.recovery.LogSummary;
import io.quorate.runtime.snapshot.Snapshots;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.LogRecord;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves the entries of one replica between its engine and the node's log: writes them, evicts them
/// when they are applied, and reads them back.
///
/// Only committed entries are evicted, so a read never races with their replacement. It can race
/// with the deletion of their segment, which is harmless. Entries that are really damaged are
/// replaced by a snapshot.
///
/// Owned by the node's thread.
final class StoredEntries implements LogReads.Source {
  private static final Logger LOG = LoggerFactory.getLogger(StoredEntries.class);
  private static final long READ_BYTES_MAX = 1 << 20;

  /// An eviction moves the entries that stay, so it waits until it frees one for each so many of
  /// them.
  private static final int MOVES_PER_EVICTION_MAX = 64;

  private final NodeContext context;
  private final Writes writes;
  private final EntryMemory memory;
  private final LogReads reads;
  private final long group;
  private final Engine engine;
  private final Mailbox mailbox;
  private final ApplyQueue applyQueue;
  private final HeldEntries held;
  private final EntryIndex index;
  private final Snapshots snapshots;
  private long chargedBytes;

  /// Nothing is evicted while [#readAll] is under way.
  private boolean isPinned;

  private long lastDamagedIndex;

  StoredEntries(NodeContext context, NodeLog log, GroupState state, Snapshots snapshots) {
    this.context = context;
    this.writes = log.writes();
    this.memory = log.entryMemory();
    this.reads = log.reads();
    this.group = state.group();
    this.engine = state.engine();
    this.mailbox = state.mailbox();
    this.applyQueue = state.applyQueue();
    this.held = state.heldEntries();
    this.index = state.entryIndex();
    this.snapshots = snapshots;
  }

  /// Adds the records of a write to the node's log.
  void write(Write write, List<LogRecord> records) {
    LogEntries entries = LogEntries.of(write);
    int from = 0;
    for (LogRecord record : records) {
      LogEntries part = entries.slice(from, from + RecordCodec.entryCount(record));
      from += part.size();
      writes.add(record, location -> index.add(part, location));
    }
  }

  /// Frees memory after a step. A leader keeps what its followers have not acknowledged, while the
  /// cache has room.
  void evict(Engine.Status status) {
    long applied = applyQueue.appliedIndex();
    long evicted = engine.evictedIndex();
    if (evicted < applied && !isPinned) {
      long end = Math.min(applied, engine.lowestMatchIndex());
      if (end < applied && memory.isCacheFull()) {
        end = Math.max(end, applied - (applied - evicted) / 2);
      }
      if ((end - evicted) * MOVES_PER_EVICTION_MAX >= status.commitIndex() - end) {
        engine.evict(end);
      }
    }
    held.release(Math.min(engine.evictedIndex(), applied));
    index.dropUpTo(status.baseIndex());
    charge();
  }

  /// Charges the index to its account while the group is hosted.
  void charge() {
    long bytes = mailbox.isOpen() ? index.memory() : 0;
    if (bytes != chargedBytes) {
      memory.indexChanged(bytes - chargedBytes);
      chargedBytes = bytes;
    }
  }

  void needed(Event.EntriesNeeded need) {
    reads.request(this, need.member(), need.first());
  }

  @Override
  public void send(NodeId member, long first, Consumer<List<Extent>> done) {
    if (!mailbox.isOpen() || first <= engine.status().baseIndex()) {
      done.accept(List.of());
      return;
    }
    long bytesMax = Math.min(READ_BYTES_MAX, context.options().engineOptions().windowBytes());
    List<Extent> extents = index.find(first, engine.evictedIndex(), bytesMax);
    if (extents.isEmpty()) { // a start had no memory for so long an index
      snapshots.replaceEntries(
          engine.evictedIndex() - index.countBackFrom(engine.evictedIndex(), Long.MAX_VALUE));
      done.accept(extents);
      return;
    }
    read(
        extents,
        entries -> {
          entries.ifPresent(its -> mailbox.add(new Input.EntriesRead(member, its.toWrite())));
          done.accept(entries.isPresent() ? extents : List.of());
        });
  }

  @Override
  public boolean hasAcknowledged(NodeId member, long last) {
    return engine.matchIndex(member) >= last;
  }

  /// Gets all entries after the base, as they are when `done` is called, or nothing if some cannot
  /// be read.
  void readAll(Consumer<Optional<Write>> done) {
    long base = engine.status().baseIndex();
    long evicted = engine.evictedIndex();
    if (base == evicted) {
      done.accept(Optional.of(engine.retainedLog()));
      return;
    }
    isPinned = true;
    read(
        index.find(base + 1, evicted, Long.MAX_VALUE),
        entries -> {
          isPinned = false;
          done.accept(
              entries
                  .filter(its -> its.size() == evicted - base)
                  .map(its -> its.between(engine.status().baseIndex() + 1, evicted))
                  .map(its ->
                      its.followedBy(List.of(LogEntries.of(engine.retainedLog()))).toWrite()));
        });
  }

  /// Describes the log as it is now, with the last of the evicted entries. Reads them when the
  /// result is called.
  Consumer<Consumer<LogSummary>> summarize() {
    Engine.Status status = engine.status();
    LogSummary ofMemory = LogSummary.of(engine);
    LogEntries inMemory = LogEntries.of(engine.retainedLog());
    long evicted = engine.evictedIndex();
    long base =
        Math.max(status.baseIndex(), evicted - index.countBackFrom(evicted, READ_BYTES_MAX));
    Position before = new Position(engine.epochAt(base), base);
    return done ->
        read(
            index.find(base + 1, evicted, Long.MAX_VALUE),
            entries ->
                done.accept(
                    entries
                        .map(its ->
                            new LogSummary(status, before, its.followedBy(List.of(inMemory))))
                        .orElse(ofMemory)));
  }

  private void read(List<Extent> extents, Consumer<Optional<LogEntries>> done) {
    if (extents.isEmpty()) {
      done.accept(Optional.empty());
      return;
    }
    reads.read(
        group,
        extents,
        result -> {
          if (result instanceof LogReads.Failed(var cause) && isDamage(extents, cause)) {
            damaged(extents, cause);
          }
          done.accept(
              result instanceof LogReads.Read(var entries) && mailbox.isOpen()
                  ? Optional.of(entries)
                  : Optional.empty());
        });
  }

  /// The segment may have been deleted if the entries were dropped or copied meanwhile. And a
  /// process at its limit of open files may succeed later.
  private boolean isDamage(List<Extent> extents, IOException cause) {
    List<Extent> present =
        index.find(extents.getFirst().first(), extents.getLast().last(), Long.MAX_VALUE);
    return mailbox.isOpen() && present.equals(extents) && !(cause instanceof DiskFullException);
  }

  private void damaged(List<Extent> extents, IOException cause) {
    if (extents.getFirst().first() > lastDamagedIndex) {
      lastDamagedIndex = extents.getLast().last();
      LOG.warn(
          "{}: cannot read old entries from the log: {}. No data is lost, and a snapshot replaces them. Check the disk",
          context.names().of(group),
          cause.getMessage());
      reads.damageFound();
    }
    snapshots.replaceEntries(extents.getLast().last());
  }
}
