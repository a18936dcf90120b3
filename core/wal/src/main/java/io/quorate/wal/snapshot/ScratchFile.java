package io.quorate.wal.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.wal.Disk;
import io.quorate.wal.DiskFile;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/// Temporary blocks with checksums, in a file that is deleted at once and never synced. The file is
/// also closed when nobody refers to it any more. One thread at a time may use it.
///
/// All scratch files of a disk together take at most half of the space that is free beyond
/// [#RESERVED_BYTES], so they do not make writes fail. If writes need the space later, they are
/// closed like other [PinnedFiles].
public final class ScratchFile implements AutoCloseable {
  /// Each block follows its length and its checksum.
  public static final int HEADER_BYTES = 8;

  static final long RESERVED_BYTES = 128 << 20;

  /// Space is claimed in such steps.
  private static final int CLAIM_BYTES = 1 << 20;

  /// All scratch files count as the pinned files of this group.
  private static final long GROUP = -1;

  private final Disk disk;
  private final DeletedFiles deleted;
  private final DiskFile file;
  private final String path;
  private final AtomicLong claimed = new AtomicLong();
  private final Cleaner.Cleanable closing;
  private volatile boolean isClosed;
  private long length;

  /// Limits what a damaged length can allocate.
  private int longest;

  private final PinnedFiles.Pin pin =
      new PinnedFiles.Pin() {
        @Override
        public long group() {
          return GROUP;
        }

        @Override
        public long bytes() {
          return isClosed ? 0 : claimed.get();
        }

        @Override
        public void reclaim() {
          // The owner may be claiming space, so its claim stays until it closes this object.
          StateFile.close(file);
        }
      };

  private ScratchFile(Disk disk, DeletedFiles deleted, String name) throws IOException {
    this.disk = disk;
    this.deleted = deleted;
    this.path = disk.path(name);
    this.file = disk.create(name);
    this.closing = StateFile.CLEANER.register(this, closing(file, deleted, claimed));
  }

  private static Runnable closing(DiskFile file, DeletedFiles deleted, AtomicLong claimed) {
    return () -> {
      StateFile.close(file);
      deleted.addScratch(-claimed.get());
    };
  }

  static ScratchFile create(Disk disk, DeletedFiles deleted, String name) throws IOException {
    ScratchFile scratch = new ScratchFile(disk, deleted, name);
    try {
      disk.delete(name);
      deleted.pinned().opened(name, scratch.pin);
      deleted.pinned().deleted(name);
      return scratch;
    } catch (IOException e) {
      scratch.close();
      throw e;
    }
  }

  /// The offset of the next block that is appended.
  public long length() {
    return length;
  }

  /// After a failure, the file must be closed.
  public void append(Bytes block) throws IOException {
    ByteBuffer framed = ByteBuffer.allocate(HEADER_BYTES + block.length());
    block.writeTo(framed.putInt(block.length()).putInt(checksum(block, length)));
    try {
      claimUpTo(length + framed.capacity());
      file.write(framed.flip(), length);
      length += framed.capacity();
      longest = Math.max(longest, block.length());
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  private void claimUpTo(long end) throws IOException {
    while (claimed.get() < end) {
      claimed.addAndGet(CLAIM_BYTES);
      long total = deleted.addScratch(CLAIM_BYTES);
      deleted.free();
      long usable = disk.usable();
      if (total > usable - RESERVED_BYTES) {
        throw new IOException("only %d MiB are free in %s".formatted(usable >> 20, disk.path("")));
      }
    }
  }

  /// @throws IOException also if the block is not what was appended
  public Bytes read(long offset) throws IOException {
    try {
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
      file.read(header, offset);
      byte[] body = new byte[Math.clamp(header.getInt(0), 0, longest)];
      file.read(ByteBuffer.wrap(body), offset + HEADER_BYTES);
      Bytes block = Bytes.wrap(body);
      if (checksum(block, offset) != header.getInt(Integer.BYTES)) {
        throw new IOException("%s is damaged at byte %d".formatted(path, offset));
      }
      return block;
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  /// Neither zeros nor a block of another offset have a valid one.
  private static int checksum(Bytes block, long offset) {
    return ~(block.crc32c() ^ Long.hashCode(offset));
  }

  @Override
  public void close() {
    isClosed = true;
    closing.clean();
  }
}
