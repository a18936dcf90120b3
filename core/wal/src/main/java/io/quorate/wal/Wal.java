package io.quorate.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The write-ahead log of a node, shared by its groups: a sequence of records in segment files.
///
/// [#append] writes a batch with one positional write and one sync. The records are durable when it
/// returns. [#open] replays the durable records. It distinguishes an incomplete last batch from
/// damage by the rules in [LogRecovery].
///
/// The log is passive and has no thread: one thread at a time may call [#append] and [#close]
/// ([LogWriter] is such a thread). The other methods may be called by any.
///
/// After a failed write or sync every later call throws. A failed sync is never repeated: the
/// kernel may have dropped the data that it could not write, and would then report success.
///
/// When the disk is full, the next segment cannot be created. The log reports that ([#full]) and
/// continues in the current segment, whose rest is the reserve. Pending records use it first. The
/// last quarter ([#reserveExhausted]) is for records that must not be refused, such as votes: the
/// caller has to refuse all others. The log owns its disk. It closes the disk when it is closed,
/// and when it cannot be created or opened.
public final class Wal implements AutoCloseable {
  /// The first segment is short, so that a node is ready before the first long one has been
  /// written.
  private static final int FIRST_SEGMENT_BYTES = 4 << 20;

  /// This fraction of a segment is reserved for records that must not be refused.
  private static final int KEPT_PART = 4;

  private final Segments segments;
  private final BatchFormat format;
  private final int batchBytesMax;
  private ByteBuffer buffer;

  private Segment current;
  private Position next;
  private int chain;
  private volatile Position end;

  /// The free bytes of the current segment without the reserved fraction. Negative when the
  /// reserved fraction is in use.
  private volatile long left;

  /// See [#endSegment].
  private volatile long endedSegment;

  private volatile boolean defersSpare;

  private @Nullable DiskFailureException failure;
  private boolean closed;

  private Wal(Segments segments, WalOptions options, Segment current, Position end, int chain) {
    this.segments = segments;
    this.format = new BatchFormat(segments.identity());
    this.batchBytesMax = options.batchBytesMax();
    this.buffer = ByteBuffer.allocateDirect(Math.min(batchBytesMax, 64 << 10));
    this.current = current;
    this.next = end;
    this.end = end;
    this.chain = chain;
    this.left = left();
  }

  /// Whether the directory holds a log. The readable leftovers of an interrupted [#create] are not
  /// a log.
  ///
  /// @throws DiskFailureException if the directory cannot be read
  public static boolean exists(Disk disk) {
    try {
      if (disk.list().contains(ManifestFile.NAME)) {
        return true;
      }
      for (long number : Segment.numbers(disk)) {
        try (DiskFile file = disk.open(Segment.name(number))) {
          if (!Segment.isBlank(file)) {
            return true;
          }
        }
      }
      return false;
    } catch (UnreadableException _) {
      return true;
    } catch (IOException e) {
      throw DiskFailureException.opening(disk.path(""), e);
    }
  }

  /// The identity of the log in this directory, if there is one. If the manifest is damaged, the
  /// identity is read from a segment.
  ///
  /// @throws DamagedLogException if neither holds a valid identity
  /// @throws DiskFailureException if the directory cannot be read
  public static Optional<Identity> identity(Disk disk) {
    if (!exists(disk)) {
      return Optional.empty();
    }
    try {
      return Optional.of(identityIn(disk));
    } catch (IOException e) {
      throw DiskFailureException.opening(disk.path(""), e);
    }
  }

  private static Identity identityIn(Disk disk) throws IOException {
    try {
      ManifestFile.Loaded loaded = ManifestFile.load(disk);
      loaded.file().close();
      return loaded.manifest().identity();
    } catch (DamagedLogException damage) {
      return Salvage.identity(disk).orElseThrow(() -> damage);
    }
  }

  /// Passes all readable records of a log, damaged or not, to `visitor` in the order in which they
  /// were written. Records may be missing between any two of them, so the result is only a hint.
  ///
  /// @throws DiskFailureException if the disk fails
  public static void salvage(Disk disk, RecordVisitor visitor) {
    try {
      Salvage.visit(disk, visitor);
    } catch (IOException e) {
      throw DiskFailureException.opening(disk.path(""), e);
    }
  }

  /// Replaces a damaged log by a new one that holds only these records. After a crash there is
  /// either the old or the new log.
  ///
  /// @param identity of both logs
  /// @param records the first segment becomes long enough for all of them
  /// @throws DiskFailureException if the disk fails or is full
  public static void replace(
      Disk disk, Identity identity, WalOptions options, List<LogRecord> records) {
    try {
      long number = lastSegment(disk) + 1;
      Position start = new Position(number, Segment.HEADER_BYTES);
      long length = records.stream().mapToLong(LogRecord::storedLength).sum();
      ByteBuffer batch = ByteBuffer.allocate(Math.toIntExact(length + BatchHeader.OVERHEAD));
      new BatchFormat(identity).encode(records, start, start, 0, batch);
      batch.flip();
      int bytes = Math.max(options.segmentBytes(), Segment.HEADER_BYTES + batch.limit());
      try (Segment segment = Segment.create(disk, number, identity, bytes)) {
        segment.file().write(batch, start.offset());
        segment.file().sync();
      }
      Position end = start.plus(batch.limit());
      Manifest manifest = new Manifest(identity, options.segmentBytes(), number, number, end);
      ManifestFile.replace(disk, manifest).close();
    } catch (IOException e) {
      throw new DiskFailureException(disk.path(""), "cannot replace the log", e);
    }
  }

  /// The highest number of a segment, present or missing. A blank one in the place of a missing one
  /// would look like the end of the log.
  private static long lastSegment(Disk disk) throws IOException {
    List<Long> numbers = Segment.numbers(disk);
    long present = numbers.isEmpty() ? 0 : numbers.getLast();
    try {
      ManifestFile.Loaded loaded = ManifestFile.load(disk);
      loaded.file().close();
      return Math.max(present, loaded.manifest().last());
    } catch (DamagedLogException _) {
      return present;
    }
  }

  /// Creates an empty log.
  ///
  /// @param identity of the new log, with a new random incarnation
  /// @throws IllegalStateException if there is a log
  /// @throws DiskFailureException if the disk fails or is full
  public static Wal create(Disk disk, Identity identity, WalOptions options) {
    try {
      if (exists(disk)) {
        throw new IllegalStateException(disk.path("") + " already holds a log");
      }
      return createIn(disk, identity, options);
    } catch (IOException e) {
      throw closing(disk, new DiskFailureException(disk.path(""), "cannot create the log", e));
    } catch (RuntimeException e) {
      throw closing(disk, e);
    }
  }

  private static Wal createIn(Disk disk, Identity identity, WalOptions options) throws IOException {
    List<String> leftovers = new ArrayList<>(Segment.unfinished(disk));
    Segment.numbers(disk).forEach(number -> leftovers.add(Segment.name(number)));
    Segment.discard(disk, leftovers);
    int firstBytes = Math.min(options.segmentBytes(), FIRST_SEGMENT_BYTES);
    Segment first = Segment.create(disk, 1, identity, firstBytes);
    Position start = new Position(1, Segment.HEADER_BYTES);
    Manifest manifest = new Manifest(identity, options.segmentBytes(), 1, 1, start);
    try {
      ManifestFile file = ManifestFile.create(disk, manifest);
      Segments segments = new Segments(disk, options.background(), file, manifest, null);
      segments.requestSpare();
      return new Wal(segments, options, first, start, 0);
    } catch (IOException e) {
      first.close();
      throw e;
    }
  }

  private static RuntimeException closing(Disk disk, RuntimeException failure) {
    try {
      disk.close();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
    return failure;
  }

  /// Opens a log and passes all its records to `visitor`. Reads the whole log.
  ///
  /// @throws DamagedLogException if a record that may have been acknowledged is altered or missing
  /// @throws ForeignLogException if the log, or one of its files, belongs to another node
  /// @throws UnsupportedLogException if it was written by a newer program
  /// @throws DiskFailureException if the disk fails
  public static OpenedLog open(
      Disk disk, WalOptions options, long clusterId, long nodeId, RecordVisitor visitor) {
    try {
      ManifestFile.Loaded loaded = ManifestFile.load(disk);
      try {
        return open(disk, options, loaded, clusterId, nodeId, visitor);
      } catch (IOException | RuntimeException e) {
        loaded.file().close();
        throw e;
      }
    } catch (IOException e) {
      throw closing(disk, DiskFailureException.opening(disk.path(""), e));
    } catch (RuntimeException e) {
      throw closing(disk, e);
    }
  }

  private static OpenedLog open(
      Disk disk,
      WalOptions options,
      ManifestFile.Loaded loaded,
      long clusterId,
      long nodeId,
      RecordVisitor visitor)
      throws IOException {
    Manifest manifest = loaded.manifest();
    Identity identity = manifest.identity();
    if (identity.clusterId() != clusterId || identity.nodeId() != nodeId) {
      throw new ForeignLogException(
          loaded.file().path(),
          identity.toString(),
          "node %x of cluster %x".formatted(nodeId, clusterId));
    }
    LogRecovery.Found found = new LogRecovery(disk, manifest, visitor).replay();
    TailRepair.Repaired repaired = new TailRepair(disk, loaded, found).run();
    Segments segments =
        new Segments(
            disk, options.background(), loaded.file(), repaired.segments(), repaired.spare());
    segments.requestSpare();
    Wal wal = new Wal(segments, options, repaired.tail(), found.end(), found.chain());
    return new OpenedLog(wal, repaired.cut());
  }

  public Identity identity() {
    return segments.identity();
  }

  /// The durable end of the log.
  public Position position() {
    return end;
  }

  /// Whether there was no space for the next segment. Until [#retrySpare] succeeds, only records
  /// that must not be refused should be appended.
  public boolean full() {
    return segments.full();
  }

  /// Whether the disk is full and only the part of the reserve that is kept for votes is free.
  public boolean reserveExhausted() {
    return reserveExhausted(0);
  }

  /// As [#reserveExhausted], after the given number of pending bytes has been appended.
  boolean reserveExhausted(long underWay) {
    return left < underWay && segments.full();
  }

  private long left() {
    return current.bytes() - next.offset() - current.bytes() / KEPT_PART;
  }

  /// Tries again, in the background, to create a missing next segment if there may be room for it
  /// now. Call this periodically while the log is [#full].
  public void retrySpare() {
    segments.retrySpare();
  }

  /// Deletes, in the background, all segments before `segment`. Their records must not be needed
  /// any more.
  ///
  /// @throws IllegalArgumentException if that segment holds no durable record yet
  public void dropBefore(long segment) {
    segments.dropBefore(segment);
  }

  /// Reports a failure of the disk during the creation or deletion of a segment, which otherwise
  /// shows only at the next [#append]. May be called by any thread.
  ///
  /// @throws DiskFailureException if there was one
  public void requireHealthy() {
    segments.requireHealthy();
  }

  /// The oldest segment whose file exists.
  public long firstSegment() {
    return segments.firstOnDisk();
  }

  /// Writes no further batch into this segment, so that it can be deleted before it is full. Does
  /// nothing without a spare, because the rest of the segment is the reserve then.
  ///
  /// @param savesSpace whether the next spare waits until this segment is deleted, so that the log
  ///   does not grow. It waits at most until the following segment is half full
  /// @return whether there is a spare
  public boolean endSegment(long segment, boolean savesSpace) {
    boolean hasSpare = segments.hasSpare();
    if (hasSpare) {
      defersSpare = savesSpace;
      endedSegment = segment;
    }
    return hasSpare;
  }

  /// The length of a segment, which the log keeps from its creation on.
  public int segmentBytes() {
    return segments.segmentBytes();
  }

  /// Whether a segment has room for this record.
  public boolean fits(LogRecord record) {
    return record.storedLength() <= recordBytesMax();
  }

  private long recordBytesMax() {
    return (long) segments.segmentBytes() - Segment.HEADER_BYTES - BatchHeader.OVERHEAD;
  }

  /// Returns how many bytes a record takes in the log.
  ///
  /// @throws IllegalArgumentException if it is longer than a segment has room for
  public long storedLength(LogRecord record) {
    long length = record.storedLength();
    long max = recordBytesMax();
    if (length > max) {
      throw new IllegalArgumentException(
          "a record of %d bytes exceeds the limit of %d in segments of %d bytes"
              .formatted(length, max, segments.segmentBytes()));
    }
    return length;
  }

  /// Makes `records` durable, in this order, after all that were appended before.
  ///
  /// They form one batch with one write and one sync, unless they exceed the limit of a batch or a
  /// segment. In that case a crash before this method returns may keep only the first of them.
  ///
  /// @return where each of them is
  /// @throws IllegalArgumentException if a record does not fit into a segment; nothing was written
  /// @throws DiskFailureException if the disk failed, now or before. It is unknown which of
  ///   `records` are durable, and the log accepts no more
  public List<RecordLocation> append(List<LogRecord> records) {
    return append(records, () -> false);
  }

  /// As [#append(List)], but can wait for free space when the reserve is used up.
  ///
  /// @param waitForSpace see [Segments#take]
  List<RecordLocation> append(List<LogRecord> records, BooleanSupplier waitForSpace) {
    requireUsable();
    for (LogRecord record : records) {
      storedLength(record);
    }
    List<RecordLocation> locations = new ArrayList<>(records.size());
    int from = 0;
    while (from < records.size()) {
      int to = from + 1;
      long length = records.get(from).storedLength() + BatchHeader.OVERHEAD;
      int max = Math.min(batchBytesMax, segments.segmentBytes() - Segment.HEADER_BYTES);
      while (to < records.size() && length + records.get(to).storedLength() <= max) {
        length += records.get(to).storedLength();
        to++;
      }
      writeBatch(records.subList(from, to), (int) length, waitForSpace, locations);
      from = to;
    }
    return locations;
  }

  /// Reads durable records again, and verifies them. Blocks. A failure does not stop the log.
  ///
  /// @throws IOException if one is damaged, or its segment has been deleted
  public List<LogRecord> read(List<RecordLocation> locations) throws IOException {
    return RecordReader.read(segments.disk(), identity(), locations);
  }

  private void requireUsable() {
    if (closed) {
      throw new IllegalStateException("the log is closed");
    }
    if (failure != null) {
      throw new DiskFailureException(failure.file(), "the log stopped after a failure", failure);
    }
    segments.requireHealthy();
  }

  private void writeBatch(
      List<LogRecord> records,
      int length,
      BooleanSupplier waitForSpace,
      List<RecordLocation> locations) {
    boolean isEnded =
        current.number() == endedSegment
            && next.offset() > Segment.HEADER_BYTES
            && segments.hasSpare();
    if (isEnded || length > current.bytes() - next.offset()) {
      startNextSegment(waitForSpace);
    }
    ByteBuffer target = bufferOf(length);
    int lastChecksum = format.encode(records, next, end, chain, target);
    target.flip();
    BatchFormat.locate(target, 0, next, locations);
    try {
      current.file().write(target, next.offset());
      current.file().sync();
    } catch (IOException | RuntimeException e) {
      throw fail(
          new DiskFailureException(
              current.path(), "writing or syncing at byte " + next.offset() + " failed", e));
    }
    boolean first = next.offset() == Segment.HEADER_BYTES;
    chain = lastChecksum;
    next = next.plus(length);
    end = next;
    left = left();
    if (first) {
      segments.started(end, isEnded && defersSpare);
    }
    if (next.offset() > current.bytes() / 2) {
      segments.requestDeferredSpare();
    }
  }

  private void startNextSegment(BooleanSupplier waitForSpace) {
    Segment previous = current;
    try {
      current = segments.take(waitForSpace);
      next = new Position(current.number(), Segment.HEADER_BYTES);
      previous.close();
    } catch (DiskFailureException e) {
      throw fail(e);
    } catch (IOException e) {
      throw fail(new DiskFailureException(previous.path(), "closing failed", e));
    }
  }

  private DiskFailureException fail(DiskFailureException cause) {
    failure = cause;
    return cause;
  }

  /// The reused buffer, grown if need be; a single record beyond the bytes of a batch gets its own.
  private ByteBuffer bufferOf(int length) {
    if (length > batchBytesMax) {
      return ByteBuffer.allocateDirect(length);
    }
    if (length > buffer.capacity()) {
      buffer = ByteBuffer.allocateDirect(Math.min(batchBytesMax, 2 * length));
    }
    return buffer;
  }

  /// Closes the files, after writing down where the log ends: a log that was closed shows any later
  /// loss as damage. A log that failed is only closed.
  ///
  /// @throws DiskFailureException if that fails; what was appended is durable nevertheless
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    Segment last = current;
    try (segments;
        last) {
      if (failure == null) {
        segments.noteEnd(end);
      }
    } catch (IOException e) {
      throw new DiskFailureException(last.path(), "closing the log failed", e);
    }
  }
}
