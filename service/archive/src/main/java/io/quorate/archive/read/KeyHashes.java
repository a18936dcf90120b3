package io.quorate.archive.read;

import com.google.common.hash.Hashing;
import io.quorate.kv.KeyValue;
import java.util.HashMap;
import java.util.Map;

/// The keys of a keyspace during a verification, as hashes.
final class KeyHashes {
  private record Held(long version, long hash) {}

  private final Map<Long, Held> byKey = new HashMap<>();
  private long sum;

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

  /// The sum of the hashes of all keys.
  long sum() {
    return sum;
  }

  /// Returns whether the version can follow the one that its key had.
  boolean add(KeyValue version) {
    long key = Hashing.murmur3_128().hashBytes(version.key().asBuffer()).asLong();
    Held next = new Held(version.version(), version.isDeletion() ? 0 : hash(version));
    Held former = version.isDeletion() ? byKey.remove(key) : byKey.put(key, next);
    sum += next.hash - (former == null ? 0 : former.hash);
    return former == null
        ? version.version() == 1
        : version.isDeletion() || version.version() == former.version + 1;
  }
}
