package io.quorate.verify.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/// What was written to a file since its last sync, and what was there before.
///
/// Thread-safe.
final class UnsyncedWrites {
  /// Disks write a sector completely or not at all.
  private static final int SECTOR = 512;

  /// By the key of the file, because several channels may write to it.
  private static final Map<Object, UnsyncedWrites> FILES = new ConcurrentHashMap<>();

  private record Write(FileChannel file, long offset, ByteBuffer before) {}

  /// The oldest is the first.
  private final Deque<Write> writes = new ArrayDeque<>();

  /// How many writes have become durable.
  private long durable;

  static UnsyncedWrites of(Object fileKey) {
    return FILES.computeIfAbsent(fileKey, _ -> new UnsyncedWrites());
  }

  synchronized int write(FileChannel file, ByteBuffer source, long offset) throws IOException {
    ByteBuffer before = ByteBuffer.allocate(source.remaining()); // zeros behind the end of the file
    while (before.hasRemaining() && file.read(before, offset + before.position()) > 0) {}
    int written = file.write(source, offset);
    writes.addLast(new Write(file, offset, before.clear()));
    return written;
  }

  /// The number of writes until now.
  synchronized long count() {
    return durable + writes.size();
  }

  /// A sync that began after so many writes has succeeded.
  synchronized void synced(long count) {
    while (durable < count && !writes.isEmpty()) {
      writes.removeFirst();
      durable++;
    }
  }

  /// Whether a channel is needed to undo a write.
  synchronized boolean need(FileChannel file) {
    return writes.stream().anyMatch(write -> write.file.equals(file));
  }

  /// Undoes some writes to each file, or some sectors of them.
  ///
  /// @param random if it always returns 0, all writes are undone
  static void lose(RandomGenerator random) {
    FILES.values().forEach(file -> file.loseSome(random));
  }

  private synchronized void loseSome(RandomGenerator random) {
    double share = 1 - random.nextInt(3) / 2.0; // all, half, or nothing
    while (!writes.isEmpty()) {
      Write newest = writes.removeLast();
      for (int at = 0; at < newest.before.capacity(); ) {
        int length =
            (int) Math.min(SECTOR - (newest.offset + at) % SECTOR, newest.before.capacity() - at);
        if (random.nextDouble() < share) {
          undo(newest, at, length);
        }
        at += length;
      }
    }
  }

  private static void undo(Write write, int at, int length) {
    try {
      write.file.write(write.before.slice(at, length), write.offset + at);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot undo a write", e);
    }
  }
}
