package io.quorate.archive.read;

import com.google.common.hash.Hashing;
import io.quorate.archive.store.ScratchFile;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.RangeSize;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reduces a history to the figures of the keys at its end, in bounded memory.
///
/// This is a hybrid hash aggregation. When memory is full, the versions of further keys go to
/// temporary files by the hash of their key, and each file is reduced in the same way afterwards.
final class LiveKeys implements Closeable {
  static final long MEMORY_BYTES = 32 << 20;

  private static final int ENTRY_BYTES = 160;
  private static final int PARTITIONS = 32;
  private static final int CHUNK_BYTES = 32 << 10;

  /// @param sum of the [#hash] of each key
  /// @param brokenAt the revision of a change that cannot follow the version before it; 0 if none
  record Figures(RangeSize size, long sum, long brokenAt) {}

  /// @param number 0 for a deletion
  private record Version(long revision, long number, long valueBytes, long hash) {}

  private static final class Partition {
    final Encoder buffer = new Encoder();
    final ScratchFile file;

    Partition(Path scratch) throws IOException {
      file = new ScratchFile(scratch);
    }

    void flush() throws IOException {
      var _ = file.append(new Encoder().u32((int) buffer.size()).raw(buffer.toBytes()).toBytes());
      buffer.clear();
    }
  }

  private final Path scratch;
  private final long baseRevision;
  private final long memoryBytes;
  private final Map<Bytes, Version> last = new HashMap<>();
  private final Deque<Partition> waiting = new ArrayDeque<>();
  private final List<Partition> partitions = new ArrayList<>();
  private long usedBytes;
  private int round;
  private long brokenAt;

  /// @param baseRevision a version up to this revision needs none before it
  LiveKeys(Path scratch, long baseRevision, long memoryBytes) {
    this.scratch = scratch;
    this.baseRevision = baseRevision;
    this.memoryBytes = memoryBytes;
  }

  static long hash(KeyValue version) {
    return Hashing.murmur3_128()
        .newHasher()
        .putInt(version.key().length())
        .putBytes(version.key().asBuffer())
        .putBytes(version.value().asBuffer())
        .putLong(version.createRevision())
        .putLong(version.modRevision())
        .putLong(version.version())
        .putLong(version.lease())
        .hash()
        .asLong();
  }

  void add(KeyValue change) throws IOException {
    add(
        change.key(),
        new Version(change.modRevision(), change.version(), change.value().length(), hash(change)));
  }

  private void add(Bytes key, Version next) throws IOException {
    Version former = last.replace(key, next);
    if (former == null && usedBytes >= memoryBytes) {
      spill(key, next);
      return;
    }
    if (former == null) {
      last.put(Bytes.wrap(key.toArray()), next); // without the buffer of its block
      usedBytes += ENTRY_BYTES + key.length();
    }
    long before = former == null ? 0 : former.number;
    // The restore of a znode raises its version with a second write in the same revision.
    boolean isRaised =
        former != null && former.revision == next.revision && before > 0 && next.number > before;
    boolean follows = next.number == 0 ? before > 0 : next.number == before + 1 || isRaised;
    if (!follows && next.revision > baseRevision && brokenAt == 0) {
      brokenAt = next.revision;
    }
  }

  private void spill(Bytes key, Version version) throws IOException {
    while (partitions.size() < PARTITIONS) {
      partitions.add(new Partition(scratch));
      waiting.push(partitions.getLast());
    }
    int hash = Hashing.murmur3_32_fixed(round).hashBytes(key.asBuffer()).asInt();
    Partition partition = partitions.get(Math.floorMod(hash, PARTITIONS));
    partition
        .buffer
        .bytes(Bytes.wrap(key.toArray()))
        .varint(version.revision)
        .varint(version.number)
        .varint(version.valueBytes)
        .u64(version.hash);
    if (partition.buffer.size() >= CHUNK_BYTES) {
      partition.flush();
    }
  }

  /// To be called once, after the last change.
  Figures finish() throws IOException {
    long keys = 0;
    long valueBytes = 0;
    long sum = 0;
    while (true) {
      for (Version version : last.values()) {
        if (version.number > 0) {
          keys++;
          valueBytes += version.valueBytes;
          sum += version.hash;
        }
      }
      if (waiting.isEmpty()) {
        return new Figures(new RangeSize(keys, valueBytes), sum, brokenAt);
      }
      reduce(waiting.pop());
    }
  }

  private void reduce(Partition partition) throws IOException {
    last.clear();
    partitions.clear();
    usedBytes = 0;
    round++;
    try (ScratchFile file = partition.file) {
      partition.flush();
      for (long offset = 0; offset < file.length(); ) {
        int length = file.read(offset, Integer.BYTES).asBuffer().getInt();
        Decoder<IOException> in =
            Decoder.of(file.read(offset + Integer.BYTES, length), IOException::new);
        while (!in.atEnd()) {
          add(in.bytes(), new Version(in.varint(), in.varint(), in.varint(), in.u64()));
        }
        offset += Integer.BYTES + (long) length;
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (Partition partition : waiting) {
      partition.file.close();
    }
  }
}
