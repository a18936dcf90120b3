package io.quorate.server.cluster.user;

import io.quorate.bytes.Bytes;
import java.util.Comparator;

/// Keys of one keyspace, in etcd's notation.
///
/// @param key the first key
/// @param end the first key after the range; empty for one key only, a zero byte for no end
public record KeyRange(String keyspace, Bytes key, Bytes end) implements Comparable<KeyRange> {
  private static final Bytes WITHOUT_END = Bytes.wrap(new byte[1]);
  private static final Comparator<KeyRange> ORDER =
      Comparator.comparing(KeyRange::keyspace)
          .thenComparing(KeyRange::key)
          .thenComparing(KeyRange::end);

  /// One key.
  public static KeyRange oneKey(String keyspace, Bytes key) {
    return new KeyRange(keyspace, key, Bytes.EMPTY);
  }

  /// All keys, as etcd shows them for the role `root`.
  public static KeyRange all(String keyspace) {
    return new KeyRange(keyspace, Bytes.EMPTY, WITHOUT_END);
  }

  /// Whether a role can have a permission for these keys. As in etcd, an empty range is refused.
  public boolean isPermissible() {
    return !key.isEmpty() && (end.isEmpty() || hasNoEnd() || key.compareTo(end) < 0);
  }

  boolean hasNoEnd() {
    return end.equals(WITHOUT_END);
  }

  @Override
  public int compareTo(KeyRange other) {
    return ORDER.compare(this, other);
  }
}
