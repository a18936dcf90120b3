package io.quorate.wal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The segment files of the log. Keeps one blank segment as a spare, so that the writer can switch
/// to it without waiting, and deletes old segments.
///
/// A segment is created only when the durable end of the log is in the newest one, so there is at
/// most one spare. The background executor creates files while it holds this object's lock. It
/// deletes files without the lock, since that takes long. The writer takes the lock only if the
/// spare is not ready.
final class Segments implements AutoCloseable {
  /// After so many skipped attempts the spare is tried although the free space has not grown: a
  /// raised user quota is not visible in it.
  private static final int RETRIES_PASSED_MAX = 60;

  private final Disk disk;
  private final Executor background;
  private final Identity identity;
  private final int segmentBytes;
  private final ManifestFile manifest;
  private final AtomicReference<@Nullable Segment> spare;
  private final AtomicBoolean isSpareDeferred = new AtomicBoolean();

  /// Held while old segments are deleted, which takes long; taken before this object's lock.
  private final Object deletion = new Object();

  // In the newest segment that holds a durable batch.
  private volatile Position durable;
  private volatile boolean full;
  private volatile long firstOnDisk;
  private volatile @Nullable DiskFailureException failure;

  // Guarded by this object's lock.
  private long first;
  private long last;
  private boolean closed;

  /// For how many segments the disk reported room before the last attempt that failed.
  private long roomWhenFull;

  private int retriesPassed;

  /// Segments that are not needed any more, but could not be deleted because the disk was full.
  /// Guarded by `deletion`.
  private final List<String> undeleted = new ArrayList<>();

  Segments(
      Disk disk,
      Executor background,
      ManifestFile file,
      Manifest manifest,
      @Nullable Segment spare) {
    this.disk = disk;
    this.background = background;
    this.manifest = file;
    this.identity = manifest.identity();
    this.segmentBytes = manifest.segmentBytes();
    this.first = manifest.first();
    this.firstOnDisk = first;
    this.last = manifest.last();
    this.durable = manifest.durable();
    this.spare = new AtomicReference<>(spare);
  }

  Disk disk() {
    return disk;
  }

  Identity identity() {
    return identity;
  }

  int segmentBytes() {
    return segmentBytes;
  }

  /// Returns false for a failed log, so that the next batch is not held back and reports the
  /// failure.
  boolean full() {
    return full && failure == null;
  }

  boolean hasSpare() {
    return spare.get() != null;
  }

  /// The files of all earlier segments are durably deleted.
  long firstOnDisk() {
    return firstOnDisk;
  }

  private synchronized long first() {
    return first;
  }

  /// Throws if a background task has failed.
  void requireHealthy() {
    DiskFailureException failed = failure;
    if (failed != null) {
      throw failed;
    }
  }

  /// Called after the first durable batch of a segment. Requests the next spare.
  ///
  /// @param defersSpare until all earlier segments are deleted, or [#requestDeferredSpare]
  void started(Position end, boolean defersSpare) {
    durable = end;
    isSpareDeferred.set(defersSpare);
    if (!defersSpare) {
      requestSpare();
    }
  }

  void requestDeferredSpare() {
    if (isSpareDeferred.compareAndSet(true, false)) {
      requestSpare();
    }
  }

  /// If there is no room for the spare, the log counts as full at once, before the attempt to
  /// create it has failed. The attempt takes long, and under load the reserve would be used up
  /// meanwhile.
  void requestSpare() {
    if (spare.get() == null) {
      if (disk.usable() < segmentBytes) {
        full = true;
      }
      background.execute(this::prepareOrFill);
    }
  }

  void retrySpare() {
    if (spare.get() == null && (full || !isSpareDeferred.get())) {
      background.execute(this::prepareIfRoom);
    }
  }

  /// Returns the spare. Creates it first if it is not ready.
  ///
  /// @param waitForSpace called repeatedly while the disk is full: waits a moment, and returns
  ///   false to give up
  Segment take(BooleanSupplier waitForSpace) {
    if (spare.get() == null) {
      prepareOrFill();
      while (full() && waitForSpace.getAsBoolean()) {
        retrySpare();
      }
    }
    Segment ready = spare.getAndSet(null);
    return ready != null ? ready : takeNow();
  }

  private synchronized Segment takeNow() {
    requireHealthy();
    String path = disk.path(Segment.name(last + 1));
    try {
      prepare();
    } catch (DiskFullException e) {
      throw new DiskFailureException(
          path, "the disk is full and the reserve, the rest of the last segment, is used up", e);
    } catch (IOException e) {
      throw new DiskFailureException(path, "cannot create a segment", e);
    }
    Segment ready = spare.getAndSet(null);
    if (ready == null) {
      throw new IllegalStateException("the last segment is empty, so no other one is needed");
    }
    return ready;
  }

  private synchronized void prepareOrFill() {
    long room = room(); // before the attempt, because space may be freed during it
    try {
      prepare();
    } catch (DiskFullException _) {
      full = true;
      roomWhenFull = room;
      retriesPassed = 0;
    } catch (IOException e) {
      fail(disk.path(Segment.name(last + 1)), "cannot create a segment", e);
    }
  }

  private long room() {
    return disk.free() / segmentBytes;
  }

  /// Avoids useless attempts: each takes all free space for a moment, which others may need.
  private synchronized void prepareIfRoom() {
    long room = room();
    if (!full || room > roomWhenFull || (room > 0 && ++retriesPassed >= RETRIES_PASSED_MAX)) {
      prepareOrFill();
    }
  }

  private synchronized void prepare() throws IOException {
    if (closed || failure != null) {
      return;
    }
    if (last > durable.segment()) {
      full = false;
      return;
    }
    Segment made = Segment.create(disk, last + 1, identity, segmentBytes);
    try {
      manifest.write(new Manifest(identity, segmentBytes, first, last + 1, durable));
    } catch (IOException e) {
      // The manifest may name the segment already, so the file must stay.
      made.close();
      throw endOfManifest(e);
    }
    last++;
    spare.set(made);
    full = false;
  }

  /// Deletes the segments before `number` in the background.
  void dropBefore(long number) {
    if (number > durable.segment()) {
      throw new IllegalArgumentException(
          "segment %d is not durable yet, only segments up to %d are"
              .formatted(number, durable.segment()));
    }
    background.execute(() -> drop(number));
  }

  private void drop(long number) {
    synchronized (deletion) {
      try {
        undeleted.addAll(forget(number));
        Segment.discard(disk, undeleted);
        undeleted.clear();
        firstOnDisk = first();
      } catch (DiskFullException _) {
        // They are deleted with the next ones, or at the next start.
      } catch (IOException e) {
        failToDrop(e);
      }
    }
    roomChanged();
  }

  /// The log cannot be used after the manifest could not be written or synced, even if the reason
  /// was a full disk.
  private IOException endOfManifest(IOException cause) {
    return new IOException("writing " + manifest.path() + ": " + cause.getMessage(), cause);
  }

  /// Removes the segments before this one from the manifest.
  ///
  /// @return their files
  private synchronized List<String> forget(long number) throws IOException {
    if (closed || failure != null || number <= first) {
      return List.of();
    }
    try {
      manifest.write(new Manifest(identity, segmentBytes, number, last, durable));
    } catch (IOException e) {
      throw endOfManifest(e);
    }
    List<String> old = new ArrayList<>();
    for (; first < number; first++) {
      old.add(Segment.name(first));
    }
    return Collections.unmodifiableList(old);
  }

  private synchronized void failToDrop(IOException cause) {
    fail(manifest.path(), "cannot delete old segments", cause);
  }

  private synchronized void roomChanged() {
    boolean endsDeferral = firstOnDisk == durable.segment() && isSpareDeferred.getAndSet(false);
    if (full || endsDeferral) {
      prepareOrFill();
    }
  }

  private void fail(String path, String what, IOException cause) {
    failure = new DiskFailureException(path, what, cause);
  }

  /// Records in the manifest that the log is durable up to `end`, so that the next start can detect
  /// every loss.
  synchronized void noteEnd(Position end) {
    if (failure != null) {
      return;
    }
    try {
      manifest.write(new Manifest(identity, segmentBytes, first, last, end));
    } catch (IOException e) {
      throw new DiskFailureException(manifest.path(), "cannot record the end of the log", e);
    }
  }

  /// Closes the spare, the manifest and the disk.
  @Override
  public void close() throws IOException {
    synchronized (deletion) {
      closeNow();
    }
  }

  private synchronized void closeNow() throws IOException {
    closed = true;
    try (disk;
        manifest) {
      Segment unused = spare.getAndSet(null);
      if (unused != null) {
        unused.close();
      }
    }
  }
}
