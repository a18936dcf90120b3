package io.quorate.wal.snapshot;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.wal.Disk;
import io.quorate.wal.DiskFile;
import io.quorate.wal.WriteMeter;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// A file that holds a part of a group's state besides its snapshots. It is only appended to.
/// Snapshots name the files that they need ([Part]).
///
/// The file consists of pages. Each page is a block with a checksum, or several consecutive blocks
/// if it is long, so damage is found when the page is read. A [Seal] binds the block to this file.
///
/// Only the run of a node that has created a file appends to it. The file is closed when nobody
/// refers to this object any more. If it is deleted before, its pages can still be read. Only the
/// files of Quorate's key-value store can be taken from their readers.
@API(status = STABLE)
public final class StateFile {
  static final String SUFFIX = ".state";

  /// Consecutive pages of this length, and one more of any length, can be read as one page.
  @API(status = INTERNAL)
  public static final int PART_BYTES = Block.BODY_BYTES_MAX;

  private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.state");

  /// Small pages are written together, so many bytes at once.
  private static final int WRITE_BYTES = 128 << 10;

  /// Their buffer has room for this number of pages like the first one, and grows so far.
  private static final int GROWTH = 8;

  /// A buffer that some file has left at its [#sync]. Hundreds of files take turns to write a few
  /// pages, and would each allocate their own.
  private static final AtomicReference<byte @Nullable []> SPARE_BUFFER = new AtomicReference<>();

  /// State files and snapshots are synced after so many bytes. The syncs of the log, and of other
  /// nodes on the same disk, wait behind each of these syncs, so they have to be short.
  static final long BYTES_PER_SYNC = 1 << 20;

  static final Cleaner CLEANER = Cleaner.create();

  /// The beginning of a file, durable.
  ///
  /// @param length in bytes
  /// @param sum checksum over the checksums of its blocks
  public record Part(StateFile file, long length, int sum) {
    FileReference reference() {
      return new FileReference(file.group, file.number, length, file.digestAt(length));
    }

    /// What is wrong if the file is missing, or ends before this part does. Reads nothing.
    @API(status = INTERNAL)
    public Optional<DamagedSnapshotException> shortage() {
      long size;
      try {
        size = file.file.size();
      } catch (IOException _) {
        return Optional.empty(); // the next read finds out what is wrong with the disk
      } finally {
        Reference.reachabilityFence(file);
      }
      String problem =
          file.file instanceof MissingFile
              ? "the file is missing"
              : "the file ends here, and should have %d bytes".formatted(length);
      return size < length
          ? Optional.of(new DamagedSnapshotException(file.path, size, problem))
          : Optional.empty();
    }

    /// Whether the file goes on behind this part, as it may after a crash or a failed write.
    @API(status = INTERNAL)
    public boolean hasMoreInFile() throws IOException {
      try {
        return file.file.size() > length;
      } finally {
        Reference.reachabilityFence(file);
      }
    }

    /// Finds the pages that are left if the file is damaged. A page of more than 256 KiB comes in
    /// several parts.
    ///
    /// @return where the last one ends
    @API(status = INTERNAL)
    public long salvage(PageVisitor pages) throws IOException {
      try {
        return new IntactBlocks(file.file, file.path, file.seal, length).visit(pages);
      } finally {
        Reference.reachabilityFence(file); // it must not be closed meanwhile
      }
    }

    /// Checks what is between two pages, or behind the last one.
    ///
    /// @throws DamagedSnapshotException if that is not a sequence of intact pages
    public void check(long from, long to) throws IOException {
      for (long offset = from; offset < to; ) {
        int bytes = (int) Math.min(Block.BYTES_MAX, length - offset);
        offset += Block.decode(file.bytes(offset, bytes), file.path, offset, file.seal).length();
      }
    }
  }

  /// Gets the pages that are left of a damaged file.
  @API(status = INTERNAL)
  public interface PageVisitor {
    /// @param endOfLast where the last page has ended; before `offset` if something is damaged
    ///   between them
    void visit(long offset, Bytes page, long endOfLast) throws IOException;
  }

  /// The end of the file that is not written yet. When it was written, the next one takes its
  /// buffer, so readers hold the lock of the file. Until then, bytes that a reader may know of do
  /// not change.
  private record Tail(long offset, ByteBuffer blocks) {}

  private final Disk disk;
  private final long group;
  private final long number;
  private final String path;
  private final Seal seal;
  private final DiskFile file;
  private final boolean isWritable;
  private final WriteMeter meter;

  /// See [Block#addTo].
  private long digest;

  /// The digests of the parts that are durable, by their lengths.
  private final NavigableMap<Long, Long> digests = new ConcurrentSkipListMap<>();

  private volatile Tail tail;

  private long synced;

  /// Whether the name of the file is durable.
  private boolean isNamed;

  /// What is durable after a failed sync is unknown, so nothing more is written.
  private boolean hasFailed;

  private volatile @Nullable Runnable onReclaim;
  private volatile boolean isReclaimed;

  final PinnedFiles.Pin pin =
      new PinnedFiles.Pin() {
        @Override
        public long group() {
          return group;
        }

        @Override
        public long bytes() {
          return onReclaim == null || digests.isEmpty() ? 0 : digests.lastKey();
        }

        @Override
        public void reclaim() {
          Optional.ofNullable(onReclaim).ifPresent(Runnable::run);
        }
      };

  private StateFile(
      Disk disk,
      long group,
      long number,
      DiskFile file,
      long length,
      boolean isWritable,
      WriteMeter meter) {
    this.disk = disk;
    this.group = group;
    this.number = number;
    this.path = disk.path(name(group, number));
    this.seal = Seal.of(group, number);
    this.file = file;
    this.isWritable = isWritable;
    this.meter = meter;
    this.tail = new Tail(length, ByteBuffer.allocate(0));
    CLEANER.register(this, () -> close(file));
  }

  static void close(DiskFile file) {
    try {
      file.close();
    } catch (IOException _) {
      // What is needed of it was synced.
    }
  }

  /// @param meter counts the syncs
  /// @throws io.quorate.wal.DiskFullException if there is no room
  static StateFile create(Disk disk, long group, long number, WriteMeter meter) throws IOException {
    return new StateFile(disk, group, number, disk.create(name(group, number)), 0, true, meter);
  }

  /// Opens a part of a file for reading. If the file is missing, all its pages are damaged.
  static Part open(Disk disk, FileReference part) throws IOException {
    DiskFile file = disk.contains(part.name()) ? disk.open(part.name()) : new MissingFile();
    StateFile opened =
        new StateFile(
            disk, part.group(), part.number(), file, Long.MAX_VALUE, false, new WriteMeter());
    return opened.part(part.length(), part.digest());
  }

  /// The name of a group's file with this number.
  @API(status = INTERNAL)
  public static String name(long group, long number) {
    return "%016x-%016x%s".formatted(group, number, SUFFIX);
  }

  /// Matches the names of state files: the group, and the number of the file, in hexadecimal.
  static Matcher matcher(String name) {
    return NAME.matcher(name);
  }

  /// The number of the file. Another file of this node never gets the same one.
  public long number() {
    return number;
  }

  /// The name of the file.
  public String name() {
    return name(group, number);
  }

  // ---- reclaiming

  /// Subjects the file to the bounds of the [PinnedFiles] once it is deleted.
  ///
  /// @param action calls [#reclaim], or makes the readers let go of the file. Runs on any thread
  @API(status = INTERNAL)
  public void onReclaim(Runnable action) {
    onReclaim = action;
  }

  /// Closes a deleted file. Reads throw a [ReclaimedFileException], also those under way.
  @API(status = INTERNAL)
  public void reclaim() {
    isReclaimed = true;
    close(file);
  }

  @API(status = INTERNAL)
  public boolean isReclaimed() {
    return isReclaimed;
  }

  /// To be called after a read. Closing truncates the file, which must not look like damage.
  private void requireNotReclaimed() throws ReclaimedFileException {
    if (isReclaimed) {
      throw new ReclaimedFileException(path);
    }
  }

  // ---- writing

  /// Appends a page of any length. It is not durable before [#sync]. Only one thread at a time may
  /// append and sync.
  ///
  /// @return the offset to read it from
  /// @throws io.quorate.wal.DiskFullException if there is no room; the page may be appended again
  ///   later
  public long append(ByteBuffer page) throws IOException {
    int from = page.position();
    long offset = -1;
    do {
      int length = Math.min(page.limit() - from, Block.BODY_BYTES_MAX);
      ByteBuffer target = room(Block.HEADER_BYTES + length);
      int start = target.position();
      long at = tail.offset + start;
      target.put(start + Block.HEADER_BYTES, page, from, length);
      target.position(start + Block.HEADER_BYTES + length);
      added(target, start, Block.seal(Block.Kind.PAGE, target, start, at));
      from += length;
      offset = offset < 0 ? at : offset;
    } while (from < page.limit());
    return offset;
  }

  /// Appends a block of another member's file, which has the same offset there.
  ///
  /// @param block without a [Seal]
  void appendBlock(ByteBuffer block) throws IOException {
    ByteBuffer target = room(block.remaining());
    int start = target.position();
    added(target.put(block.duplicate()), start, Block.checksum(block));
  }

  /// Adds the block at `start` to the digest, and gives it the [Seal].
  private void added(ByteBuffer target, int start, int checksum) {
    digest = Block.addTo(digest, checksum);
    target.putInt(start + Block.CHECKSUM_AT, checksum ^ seal.bits());
  }

  /// The tail, with room for so many bytes more.
  private ByteBuffer room(int bytes) throws IOException {
    if (!isWritable || hasFailed) {
      throw new IOException(path + " cannot be written any more");
    }
    if (tail.blocks.position() + bytes > WRITE_BYTES) {
      write();
    }
    if (tail.blocks.remaining() < bytes) {
      ByteBuffer old = tail.blocks;
      int needed = old.position() + bytes;
      tail = new Tail(tail.offset, emptyBuffer(needed).put(old.duplicate().flip()));
    }
    return tail.blocks;
  }

  private static ByteBuffer emptyBuffer(int needed) {
    byte[] last = SPARE_BUFFER.getAndSet(null);
    return last != null && last.length >= needed
        ? ByteBuffer.wrap(last)
        : ByteBuffer.allocate(Math.max(needed, Math.min(GROWTH * needed, WRITE_BYTES)));
  }

  private void write() throws IOException {
    Tail written = tail;
    if (written.blocks.position() > 0) {
      file.write(written.blocks.duplicate().flip(), written.offset);
      synchronized (this) {
        tail = new Tail(length(), written.blocks.duplicate().clear());
      }
      if (length() - synced >= BYTES_PER_SYNC) {
        syncFile();
      }
    }
  }

  private void syncFile() throws IOException {
    long begun = System.nanoTime();
    hasFailed = true;
    file.sync();
    if (!isNamed) {
      disk.sync();
      isNamed = true;
    }
    hasFailed = false;
    meter.wrote(tail.offset - synced, System.nanoTime() - begun);
    synced = tail.offset;
  }

  /// The length of everything that was appended.
  long length() {
    return tail.offset + tail.blocks.position();
  }

  /// The digest of everything that was appended.
  long digest() {
    return digest;
  }

  private long digestAt(long length) {
    return Optional.ofNullable(digests.get(length))
        .orElseThrow(
            () -> new IllegalArgumentException("%s was not synced at %d".formatted(path, length)));
  }

  /// Makes everything durable that was appended. After a failure nothing more can be appended, and
  /// what was appended since the last sync has to go into another file.
  ///
  /// @return what is durable now
  /// @throws io.quorate.wal.DiskFullException if there is no room
  @SuppressWarnings("ByteBufferBackingArray") // the whole array is reused
  public Part sync() throws IOException {
    var _ = room(0);
    write();
    syncFile();
    InvariantViolation.unless(
        synced == length(), "%s is synced up to %d of %d bytes", path, synced, length());
    if (tail.blocks.capacity() > 0) {
      byte[] buffer = tail.blocks.array();
      tail = new Tail(tail.offset, ByteBuffer.allocate(0));
      if (buffer.length <= WRITE_BYTES) {
        SPARE_BUFFER.set(buffer);
      }
    }
    return part(length(), digest);
  }

  private Part part(long length, long itsDigest) {
    digests.put(length, itsDigest);
    return new Part(this, length, (int) itsDigest);
  }

  // ---- reading

  /// Reads a page. May be called by any thread, also while others are appended, and also after the
  /// file was deleted.
  ///
  /// @param length of the page
  /// @throws DamagedSnapshotException if it is not what was written, or the disk cannot read it
  /// @throws IOException if the file is closed, as happens when a thread is interrupted while it
  ///   reads
  public Bytes read(long offset, int length) throws IOException {
    if (length <= Block.BODY_BYTES_MAX) {
      return block(offset, length);
    }
    ByteBuffer page = ByteBuffer.allocate(length);
    long at = offset;
    while (page.hasRemaining()) {
      Bytes part = block(at, Math.min(page.remaining(), Block.BODY_BYTES_MAX));
      part.writeTo(page);
      at += Block.HEADER_BYTES + part.length();
    }
    return Bytes.wrap(page.array());
  }

  /// As [#read], but only the block with this position of the page.
  ///
  /// @return the bytes of that block from the position on
  @API(status = INTERNAL)
  public Bytes readPart(long offset, int length, int position) throws IOException {
    int blocks = position / PART_BYTES;
    Bytes part =
        block(
            offset + (long) blocks * Block.BYTES_MAX,
            Math.min(PART_BYTES, length - blocks * PART_BYTES));
    int at = position % PART_BYTES;
    return part.slice(at, part.length() - at);
  }

  /// Where the next page begins.
  @API(status = INTERNAL)
  public static long end(long offset, int length) {
    int before = Math.max(0, length - 1) / Block.BODY_BYTES_MAX;
    return offset + length + (before + 1L) * Block.HEADER_BYTES;
  }

  private Bytes block(long offset, int length) throws IOException {
    if (offset < 0) {
      throw new DamagedSnapshotException(path, offset, "the offset is outside of the file");
    }
    ByteBuffer read = bytes(offset, Block.HEADER_BYTES + length);
    Block block = Block.decode(read, path, offset, seal);
    if (block.kind() != Block.Kind.PAGE || block.bytes().remaining() != length) {
      throw new DamagedSnapshotException(
          path, offset, "no page of %d bytes begins here".formatted(length));
    }
    return Bytes.wrap(read.array(), read.arrayOffset() + Block.HEADER_BYTES, length);
  }

  private ByteBuffer bytes(long offset, int length) throws IOException {
    try {
      if (offset >= tail.offset) {
        synchronized (this) {
          Tail unwritten = tail;
          if (offset >= unwritten.offset) {
            return copy(unwritten, offset, length);
          }
        }
      }
      ByteBuffer read = BlockFiles.read(file, path, offset, length);
      requireNotReclaimed();
      return read;
    } catch (IOException e) {
      requireNotReclaimed();
      throw e;
    } finally {
      Reference.reachabilityFence(this); // the file must not be closed meanwhile
    }
  }

  /// A copy, so that a page does not keep its neighbours in memory.
  private static ByteBuffer copy(Tail from, long offset, int length) {
    int at = (int) Math.min(offset - from.offset, from.blocks.capacity());
    ByteBuffer copy = ByteBuffer.allocate(Math.min(length, from.blocks.capacity() - at));
    return copy.put(0, from.blocks, at, copy.capacity());
  }

  @Override
  public String toString() {
    return path;
  }
}
