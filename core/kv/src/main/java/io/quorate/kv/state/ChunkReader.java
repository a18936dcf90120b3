package io.quorate.kv.state;

import io.quorate.bytes.Bytes;
import io.quorate.kv.MalformedSnapshotException;
import java.nio.ByteBuffer;
import java.util.Iterator;

/// Reads pieces of any length from a sequence of chunks.
final class ChunkReader {
  private final Iterator<Bytes> chunks;
  private Bytes rest = Bytes.EMPTY;

  ChunkReader(Iterator<Bytes> chunks) {
    this.chunks = chunks;
  }

  /// Returns true if no byte is left.
  boolean atEnd() {
    while (rest.isEmpty() && chunks.hasNext()) {
      rest = chunks.next();
    }
    return rest.isEmpty();
  }

  /// Returns the next `length` bytes, without a copy if they are in one chunk. Memory is only
  /// allocated for bytes that exist, so a wrong length does no harm.
  ///
  /// @throws MalformedSnapshotException if fewer are left
  Bytes take(int length) throws MalformedSnapshotException {
    Bytes first = takeSome(length);
    if (first.length() == length) {
      return first;
    }
    ByteBuffer joined = ByteBuffer.allocate(Math.max(64, first.length()));
    first.writeTo(joined);
    while (joined.position() < length) {
      Bytes next = takeSome(length - joined.position());
      if (next.isEmpty()) {
        throw new MalformedSnapshotException("snapshot ends too early");
      }
      joined = withRoomFor(next.length(), joined);
      next.writeTo(joined);
    }
    return Bytes.wrap(joined.array(), 0, length);
  }

  private Bytes takeSome(int lengthMax) {
    int length = atEnd() ? 0 : Math.min(lengthMax, rest.length());
    Bytes taken = rest.slice(0, length);
    rest = rest.slice(length, rest.length() - length);
    return taken;
  }

  private static ByteBuffer withRoomFor(int length, ByteBuffer buffer) {
    if (buffer.remaining() >= length) {
      return buffer;
    }
    int doubled = (int) Math.min(Integer.MAX_VALUE - 8L, 2L * buffer.capacity());
    int capacity = Math.max(doubled, Math.addExact(buffer.position(), length));
    return ByteBuffer.allocate(capacity).put(buffer.flip());
  }
}
