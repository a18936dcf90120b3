package io.quorate.archive.read;

import io.quorate.archive.store.ObjectReader;
import io.quorate.archive.store.ObjectStore;
import io.quorate.archive.store.ScratchFile;
import io.quorate.bytes.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// Fetches each point once and as a whole, for readers of all keyspaces. A request for each of
/// their links would take hundreds of times longer.
final class PointCache implements ObjectReader, Closeable {
  private static final int CHUNK_BYTES = 1 << 20;

  /// The parts of one object in the file.
  private final class Cached {
    private final Map<Long, Long> offsets = new HashMap<>();
    private final Map<Long, Integer> lengths = new HashMap<>();

    synchronized Bytes read(String name, long chunk, int from, int count) throws IOException {
      if (!offsets.containsKey(chunk)) {
        Bytes bytes = store.read(name, chunk * CHUNK_BYTES, CHUNK_BYTES);
        lengths.put(chunk, bytes.length());
        offsets.put(chunk, file.append(bytes));
      }
      int left = Math.max(0, Objects.requireNonNull(lengths.get(chunk)) - from);
      return file.read(Objects.requireNonNull(offsets.get(chunk)) + from, Math.min(count, left));
    }
  }

  private final ObjectStore store;
  private final ScratchFile file;
  private final Map<String, Cached> objects = new ConcurrentHashMap<>();

  PointCache(ObjectStore store, Path scratch) throws IOException {
    this.store = store;
    this.file = new ScratchFile(scratch);
  }

  @Override
  public Bytes read(String name, long offset, int length) throws IOException {
    if (store.isLocal()) {
      return store.read(name, offset, length);
    }
    Cached object = objects.computeIfAbsent(name, _ -> new Cached());
    ByteBuffer result = ByteBuffer.allocate(length);
    while (result.hasRemaining()) {
      long at = offset + result.position();
      Bytes part =
          object.read(name, at / CHUNK_BYTES, (int) (at % CHUNK_BYTES), result.remaining());
      if (part.isEmpty()) {
        break;
      }
      part.writeTo(result);
    }
    return Bytes.wrap(result.array(), 0, result.position());
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
