package io.quorate.wal.snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// Cuts content into blocks, in one buffer from which the operating system takes them. Many groups
/// are small, so the buffer grows with the content.
final class BlockWriter extends OutputStream {
  private static final int BYTES_FIRST = 8 << 10;
  private static final int GROWTH = 8;

  private final UnfinishedSnapshot target;
  private final CopyRateLimit.Copy pace;
  private ByteBuffer block = ByteBuffer.allocateDirect(BYTES_FIRST);

  BlockWriter(UnfinishedSnapshot target, CopyRateLimit.Copy pace) {
    this.target = target;
    this.pace = pace;
    begin();
  }

  private void begin() {
    block.clear().position(Block.HEADER_BYTES);
  }

  @Override
  public void write(int single) throws IOException {
    makeRoom();
    block.put((byte) single);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int from = offset;
    while (from < offset + length) {
      makeRoom();
      int count = Math.min(block.remaining(), offset + length - from);
      block.put(bytes, from, count);
      from += count;
    }
  }

  private void makeRoom() throws IOException {
    if (!block.hasRemaining() && block.capacity() < Block.BYTES_MAX) {
      int larger = Math.min(GROWTH * block.capacity(), Block.BYTES_MAX);
      block = ByteBuffer.allocateDirect(larger).put(block.flip());
    } else if (!block.hasRemaining()) {
      end(Block.Kind.BODY);
    }
  }

  private void end(Block.Kind kind) throws IOException {
    long offset = target.length();
    target.write(kind, Block.seal(kind, block, offset));
    pace.await(target.length() - offset);
    begin();
  }

  /// Writes what is left, and the end.
  void finish() throws IOException {
    if (block.position() > Block.HEADER_BYTES) {
      end(Block.Kind.BODY);
    }
    block.putInt(target.sum());
    end(Block.Kind.END);
  }
}
