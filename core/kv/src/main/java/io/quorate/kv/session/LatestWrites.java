package io.quorate.kv.session;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The revisions at which a session has last written each key.
///
/// Only a few keys are known, by their hash. All others count as written when the last forgotten
/// one was. So a revision can be too high, which makes a read wait longer, but never too low.
///
/// @param others the highest revision at which any other key was written
/// @param byKey revisions by the CRC-32C of the key, all higher than `others`
public record LatestWrites(long others, SortedMap<Integer, Long> byKey) {
  /// The size of the dependencies that clients send is bounded by this.
  public static final int KEYS_MAX = 8;

  static final LatestWrites NONE = new LatestWrites(0, new TreeMap<>());

  /// @throws IllegalArgumentException if there are too many keys, or a revision is too low
  public LatestWrites {
    byKey = Collections.unmodifiableSortedMap(new TreeMap<>(byKey));
    long least = others;
    if (others < 0
        || byKey.size() > KEYS_MAX
        || byKey.values().stream().anyMatch(revision -> revision <= least)) {
      throw new IllegalArgumentException("invalid writes: %d, %s".formatted(others, byKey));
    }
  }

  LatestWrites with(Bytes key, long revision) {
    SortedMap<Integer, Long> next = new TreeMap<>(byKey);
    next.merge(key.crc32c(), revision, Math::max);
    return of(others, next);
  }

  LatestWrites with(Command.DeleteRange deletion, long revision) {
    return deletion.rangeEnd().isEmpty()
        ? with(deletion.key(), revision)
        : of(Math.max(others, revision), byKey);
  }

  /// Forgets the oldest writes if there are too many.
  private static LatestWrites of(long others, SortedMap<Integer, Long> byKey) {
    long forgotten =
        byKey.values().stream()
            .sorted(Collections.reverseOrder())
            .skip(KEYS_MAX)
            .findFirst()
            .orElse(0L);
    long least = Math.max(others, forgotten);
    SortedMap<Integer, Long> kept = new TreeMap<>(byKey);
    kept.values().removeIf(revision -> revision <= least);
    return new LatestWrites(least, kept);
  }

  /// The highest revision at which any key was written.
  long highest() {
    return byKey.values().stream().mapToLong(Long::longValue).reduce(others, Math::max);
  }

  /// The highest revision at which a key was written that this request accesses.
  long of(KvOperation request) {
    return switch (request) {
      case KvOperation.Range range -> of(range.key(), range.rangeEnd());
      case Command.Put put -> of(put.key(), Bytes.EMPTY);
      case Command.DeleteRange delete -> of(delete.key(), delete.rangeEnd());
      case Command.Txn txn ->
          LongStream.concat(
                  txn.compares().stream()
                      .mapToLong(compare -> of(compare.key(), compare.rangeEnd())),
                  Stream.of(txn.success(), txn.failure()).flatMap(List::stream).mapToLong(this::of))
              .reduce(0, Math::max);
      case KvOperation.Empty _ -> 0;
    };
  }

  private long of(Bytes key, Bytes rangeEnd) {
    return rangeEnd.isEmpty() ? byKey.getOrDefault(key.crc32c(), others) : highest();
  }
}
