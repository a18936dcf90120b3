package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.InvariantViolation;
import io.quorate.kv.mvcc.Checkpoint;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.NodeFile;
import io.quorate.runtime.StateFiles;
import io.quorate.store.KeyFile.Durable;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.CopyRateLimit.Kind;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The files with the nodes of the keys' tree. Each snapshot appends the nodes that have changed,
/// and names the root. So a start reads no more than that. Snapshots and paused commands
/// ([ChangedPages]) are the only writers, one at a time.
///
/// The files are cleaned in the order in which they were written. When they have twice what is
/// needed, or one is damaged, a snapshot also moves the nodes that are left in the oldest ones.
final class KeyFiles {
  /// A file has this part of a segment's length.
  private static final int FILES_PER_SEGMENT = 8;

  /// Each run begins another file. So many small ones are not worth cleaning.
  private static final int SMALL_FILES_MAX = 4;

  /// The keys as a snapshot has them.
  record Saved(List<Durable> files, Checkpoint.Roots roots, long revision) {}

  private final StoreOptions options;
  private final PageCache cache;
  private final StateFiles stateFiles;
  private final Queue<StateFile> unneeded;

  /// The state files that this object has to release.
  private final Set<StateFile> used = ConcurrentHashMap.newKeySet();

  private volatile @Nullable Saved saved;

  /// The number of the last file that is known to be damaged.
  private final AtomicLong damagedUpTo = new AtomicLong(-1);

  /// The files up to this number have to go, since they may have keys that were dropped.
  private volatile long purgedUpTo = -1;

  /// The number of the last file that has got changed keys. Later files have only moved nodes.
  /// Moving a node rewrites its ancestors, which can leave as much garbage as it frees. So later
  /// files are not cleaned before the next change, or an idle store could take snapshots forever.
  private volatile long changedUpTo;

  /// Whether a snapshot was requested, and has not written the keys yet. The node tries again if it
  /// fails.
  private volatile boolean isRequested;

  /// Whether the space of a retired file was asked for since the last write began.
  private volatile boolean hasReclaimed;

  private final AtomicLong expiredViews = new AtomicLong();
  private final AtomicBoolean isWriting = new AtomicBoolean();
  private volatile boolean hasFailed;
  private volatile boolean hasRetired;
  private volatile boolean isClosed;

  // Of the thread that writes.
  private @Nullable KeyFile open;
  private @Nullable StateFile formerCopy;

  /// @param unneeded gets the files that the node's thread has to release
  KeyFiles(
      StoreOptions options, PageCache cache, StateFiles stateFiles, Queue<StateFile> unneeded) {
    this.options = options;
    this.cache = cache;
    this.stateFiles = stateFiles;
    this.unneeded = unneeded;
  }

  /// The next file that a snapshot names.
  Durable restore(long number, StateFile.Part first, StateFile.Part second) {
    KeyFile file = new KeyFile(this, number, first.file(), second.file());
    used.addAll(List.of(first.file(), second.file()));
    changedUpTo = number;

    return new Durable(file, first, second);
  }

  KeyTree restore(Saved stored) {
    saved = stored;
    return new KeyTree(stored.roots);
  }

  List<Durable> files() {
    Saved present = saved;
    return present == null ? List.of() : present.files;
  }

  /// The revision up to which the keys are in files.
  long revision() {
    Saved present = saved;
    return present == null ? 0 : present.revision;
  }

  PageCache cache() {
    return cache;
  }

  // ---- when to write, on the node's thread

  /// Whether the keys should be written: many have changed, changed ones may keep a reclaimed file
  /// open, or the files are to be cleaned.
  boolean isDue(KeyTree tree) {
    Saved present = saved;
    return tree.unwrittenMemory() > (hasReclaimed ? 0 : options.changedKeyBytes())
        || (present != null && (isToClean(present.files, present) || hasShrunk(tree, present)));
  }

  /// The cached pages of old views would keep later files open, to which their children have moved.
  void evictRetired() {
    if (hasRetired) {
      hasRetired = false;
      cache.evictIf(KeyFile::isInRetiredFile);
    }
  }

  /// Nothing else may change for a long time after a compaction has dropped most keys.
  private boolean hasShrunk(KeyTree tree, Saved present) {
    return tree.memory() < present.roots.keys().memory() / 2
        && present.roots.bytes() > fileBytes() / 4;
  }

  /// Asks for a snapshot, unless one was requested and has not written the keys yet.
  void request() {
    if (!isRequested) {
      isRequested = true;
      stateFiles.requestSnapshot();
    }
  }

  /// Lets the next snapshots move all nodes out of the present files. No write may be under way: it
  /// could put nodes of an earlier tree into a later file.
  void purge() {
    files().forEach(each -> purgedUpTo = each.file().number());
  }

  boolean isPurged() {
    return files().stream().allMatch(each -> each.file().number() > purgedUpTo);
  }

  /// Whether the last write has found no room.
  boolean hasFailed() {
    return hasFailed;
  }

  private long fileBytes() {
    return options.segmentBytes() / FILES_PER_SEGMENT;
  }

  /// Whether the oldest of these files has to go.
  private boolean isToClean(List<Durable> files, Saved present) {
    if (files.isEmpty()
        || files.getFirst().file().number() <= Math.max(damagedUpTo.get(), purgedUpTo)) {
      return !files.isEmpty();
    }
    if (files.getFirst().file().number() > changedUpTo) {
      return false;
    }
    long bytes = 0;
    for (Durable file : files) {
      bytes += file.first().length();
    }
    // The blocks around the pages count, too.
    long allowed = 2 * present.roots.bytes() + present.roots.keys().memory() / 32;
    return bytes > allowed + fileBytes() || files.size() > allowed / fileBytes() + SMALL_FILES_MAX;
  }

  // ---- writing, by one thread at a time

  /// @throws io.quorate.wal.DiskFullException if there is no room
  Saved write(Checkpoint checkpoint, long revision, Kind kind) throws IOException {
    InvariantViolation.unless(!isWriting.getAndSet(true), "two writers have the files of the keys");
    hasReclaimed = false;
    long firstFile = firstFileToKeep();
    Writer writer = new Writer(firstFile, kind);
    boolean isWritten = false;
    try {
      Checkpoint.Roots roots = checkpoint.write(writer, firstFile);
      writer.sync();
      checkpoint.durable();
      Saved written =
          new Saved(
              retireBefore(roots.oldest(), writer.files, checkpoint.keys().number()),
              roots,
              revision);
      InvariantViolation.unless(
          written.files.getFirst().file().number() <= roots.oldest().number(),
          "file %d of the keys is released, although the snapshot needs it",
          roots.oldest().number());
      if (hasChangedKeys(written)) {
        changedUpTo = written.files.getLast().file().number();
      }
      saved = written;
      open = writer.file;
      writer.created.clear();
      isWritten = true;
      isRequested = false;
      return written;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      hasFailed = !isWritten;
      writer.created.forEach(this::release);
      replaceFormerCopy(null);
      isWriting.set(false);
    }
  }

  /// A compaction keeps the revision, and changes the size of the keys.
  private boolean hasChangedKeys(Saved written) {
    Saved previous = saved;
    return previous == null
        || written.revision != previous.revision
        || written.roots.keys().memory() != previous.roots.keys().memory();
  }

  /// One snapshot moves a limited amount, unless few nodes are left, and nothing if the last one
  /// had no room.
  private long firstFileToKeep() {
    Saved present = saved;
    if (present == null) {
      return 0;
    }
    long bytesMax = 2 * fileBytes() + options.changedKeyBytes() / 2;
    boolean isSmall = present.roots.bytes() <= bytesMax;
    List<Durable> left = present.files;
    for (long moved = 0;
        !hasFailed && (isSmall || moved < bytesMax) && isToClean(left, present); ) {
      moved += left.getFirst().first().length();
      left = left.subList(1, left.size());
    }
    return left.isEmpty()
        ? present.files.getLast().file().number() + 1
        : left.getFirst().file().number();
  }

  /// @param view the number of the first view that does not need these files
  private List<Durable> retireBefore(NodeFile oldest, List<Durable> files, long view) {
    while (files.getFirst().file() != oldest) {
      Durable retired = files.removeFirst();
      retired.file().retire();
      retired.parts().forEach(part -> part.file().onReclaim(() -> reclaim(view)));
      retired.parts().forEach(part -> release(part.file()));
      hasRetired = true;
    }
    return List.copyOf(files);
  }

  /// A retired file must not be closed. A page that a command has copied during the snapshot may
  /// refer to it until a later one, so commands may still read it. Its other readers end instead,
  /// and that snapshot becomes due.
  private void reclaim(long view) {
    if (isClosed) {
      return;
    }
    hasReclaimed = true;
    if (expiredViews.getAndAccumulate(view, Math::max) == 0) {
      stateFiles.requestMaintenance();
    }
  }

  /// The views with lower numbers have expired since the last call; 0 if none has.
  long takeExpiredViews() {
    return expiredViews.get() == 0 ? 0 : expiredViews.getAndSet(0);
  }

  /// Appends the pages of one snapshot.
  private final class Writer implements Checkpoint.Output<IOException> {
    private final List<Durable> files = new ArrayList<>(KeyFiles.this.files());
    private List<NodeFile> all = files.stream().<NodeFile>map(Durable::file).toList();
    private final List<StateFile> created = new ArrayList<>();
    private final CopyRateLimit.Copy pace;
    private @Nullable KeyFile file;
    private boolean isSynced = true;

    /// If this snapshot fails, nobody knows what it has left in the open file.
    Writer(long firstFile, Kind kind) {
      pace = stateFiles.rateLimit().begin(kind, options.copiedBytesPerSecond());
      file = open != null && open.number() >= firstFile ? open : null;
      open = null;
    }

    @Override
    public long append(ByteBuffer page) throws IOException {
      return append(target(), page);
    }

    @Override
    public long append(int length, IntFunction<Bytes> parts) throws IOException {
      KeyFile target = target();
      Decoder<IOException> page = Decoder.ofParts(length, parts, IOException::new);
      long offset = -1;
      for (int left = length; left > 0; left -= StateFile.PART_BYTES) {
        long at = append(target, page.raw(Math.min(left, StateFile.PART_BYTES)).asBuffer());
        offset = offset < 0 ? at : offset;
      }
      return offset;
    }

    private long append(KeyFile target, ByteBuffer bytes) throws IOException {
      isSynced = false;
      pace.await(bytes.remaining());
      return target.append(bytes);
    }

    /// The file for the next page.
    private KeyFile target() throws IOException {
      KeyFile target = file;
      if (target == null || target.length() >= fileBytes()) {
        sync();
        long number = files.isEmpty() ? 0 : files.getLast().file().number() + 1;
        target = new KeyFile(KeyFiles.this, number, create(created), create(created));
        all = Stream.concat(all.stream(), Stream.of(target)).toList();
        file = target;
      }
      return target;
    }

    @Override
    public List<NodeFile> files() {
      return all;
    }

    void sync() throws IOException {
      if (!isSynced) {
        Durable durable = Objects.requireNonNull(file).sync();
        files.removeIf(each -> each.file() == file);
        files.add(durable);
        isSynced = true;
      }
    }
  }

  private StateFile create(List<StateFile> created) throws IOException {
    StateFile file = stateFiles.create();
    used.add(file);
    created.add(file);
    return file;
  }

  /// Writes all keys for a member of a release that does not know these files.
  KeyCopy writeCopy(Checkpoint checkpoint, long revision) throws IOException {
    hasReclaimed = false;
    try {
      StateFile file = create(new ArrayList<>());
      replaceFormerCopy(file);
      return KeyCopy.write(
          checkpoint.keys(),
          revision,
          file,
          stateFiles.rateLimit().begin(Kind.CHECKPOINT, options.copiedBytesPerSecond()));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      isRequested = false;
      releaseIfClosed();
    }
  }

  /// The copy stays until the next snapshot, or that would follow at once to free its space.
  private void replaceFormerCopy(@Nullable StateFile next) {
    if (formerCopy != null) {
      release(formerCopy);
    }
    formerCopy = next;
    releaseIfClosed();
  }

  private void release(StateFile file) {
    if (used.remove(file)) {
      unneeded.add(file);
    }
  }

  /// A snapshot may have created files after another state has replaced this one.
  private void releaseIfClosed() {
    if (isClosed) {
      used.stream().sorted((a, b) -> Long.compare(a.number(), b.number())).forEach(this::release);
    }
  }

  /// Another state has replaced this one.
  void close() {
    isClosed = true;
    files().forEach(each -> each.file().retire());
    cache.evictIf(KeyFile::isInRetiredFile);
    releaseIfClosed();
  }

  // ---- damage, found by any thread

  void damaged(KeyFile file, StateFile half, DamagedSnapshotException why) {
    damagedUpTo.accumulateAndGet(file.number(), Math::max);
    var _ = stateFiles.damaged(half, why);
  }

  /// Whether a file that is known to be damaged is still in use.
  boolean isDamaged() {
    List<Durable> present = files();
    return !present.isEmpty() && present.getFirst().file().number() <= damagedUpTo.get();
  }

  /// A node is damaged in both files, so the state is of no use.
  ///
  /// @param mayPass whether the disk has refused both reads, as it does during an outage
  void unreadable(KeyFile file, DamagedSnapshotException why, boolean mayPass) {
    if (!isClosed && files().stream().anyMatch(each -> each.file() == file)) {
      stateFiles.unusable(why, mayPass);
    }
  }
}
