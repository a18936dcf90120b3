package io.quorate.wal.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.wal.DiskFile;
import io.quorate.wal.UnreadableException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/// Finds what is left of a damaged [StateFile]. The checksum of a block covers its offset, so a
/// block can be recognized wherever the damage before it ends.
final class IntactBlocks {
  private static final int SECTOR = 4096;
  private static final int CHUNK_BYTES = 4 * Block.BYTES_MAX;

  private final DiskFile file;
  private final String path;
  private final Seal seal;
  private final long length;

  IntactBlocks(DiskFile file, String path, Seal seal, long length) {
    this.seal = seal;
    this.file = file;
    this.path = path;
    this.length = length;
  }

  /// See [StateFile.Part#salvage].
  long visit(StateFile.PageVisitor visitor) throws IOException {
    long end = 0;
    long offset = 0;
    // One buffer for all chunks: each array of this size would start a marking, and grow the heap.
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, length));
    while (offset < length) {
      int size = (int) Math.min(CHUNK_BYTES, length - offset);
      ByteBuffer chunk = readable(offset, buffer.slice(0, size));
      boolean isLast = offset + size == length;
      int at = 0;
      while (isLast ? at < size : size - at >= Block.BYTES_MAX) {
        Optional<Block> block = intact(chunk.slice(at, size - at), offset + at);
        if (block.isPresent()) {
          ByteBuffer page = block.get().bytes().duplicate();
          visitor.visit(offset + at, Bytes.copyOf(page, page.remaining()), end);
          end = offset + at + block.get().length();
        }
        at += block.map(Block::length).orElse(1);
      }
      offset += at;
    }
    return end;
  }

  private Optional<Block> intact(ByteBuffer bytes, long offset) throws IOException {
    if (bytes.remaining() < Block.HEADER_BYTES || !Block.mayBeginPage(bytes)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Block.decode(bytes, path, offset, seal));
    } catch (DamagedSnapshotException _) {
      return Optional.empty();
    }
  }

  /// Reads a part of the file. What cannot be read, or is missing, is zero.
  private ByteBuffer readable(long offset, ByteBuffer chunk) throws IOException {
    int size = chunk.capacity();
    Arrays.fill(chunk.array(), chunk.arrayOffset(), chunk.arrayOffset() + size, (byte) 0);
    try {
      file.readTwice(chunk, offset);
    } catch (UnreadableException _) {
      for (int at = 0; at < size; ) {
        int rest = SECTOR - (int) ((offset + at) % SECTOR); // a sector cannot be read in parts
        int length = Math.min(rest, size - at);
        try {
          file.read(chunk.slice(at, length), offset + at);
        } catch (UnreadableException _) {
          // Its blocks are lost.
        }
        at += length;
      }
    }
    return chunk.clear();
  }
}
