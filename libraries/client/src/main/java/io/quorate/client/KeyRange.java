package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.client.wire.ProtoBytes;
import org.apiguardian.api.API;

/// The keys that a request is about.
///
/// @param first the first key
/// @param end the first key after the range; empty for one key only, a zero byte for no end
@API(status = STABLE)
public record KeyRange(Bytes first, Bytes end) {
  private static final Bytes LOWEST = Bytes.wrap(new byte[1]);

  /// One key.
  public static KeyRange key(Bytes key) {
    return new KeyRange(key, Bytes.EMPTY);
  }

  /// All keys that start with this prefix; no bytes are a prefix of every key.
  public static KeyRange prefix(Bytes prefix) {
    return new KeyRange(lowest(prefix), ProtoBytes.bytes(ProtoBytes.endOfPrefix(prefix)));
  }

  /// This key and all that are greater; no bytes stand for the lowest key.
  public static KeyRange from(Bytes first) {
    return new KeyRange(lowest(first), LOWEST);
  }

  /// The keys from `first`, inclusive, to `end`, exclusive.
  ///
  /// @throws IllegalArgumentException if `end` is empty
  public static KeyRange between(Bytes first, Bytes end) {
    if (end.isEmpty()) {
      throw new IllegalArgumentException("the end of a range is empty");
    }
    return new KeyRange(lowest(first), end);
  }

  /// Whether there can be at most one key.
  public boolean isOneKey() {
    return end.isEmpty();
  }

  /// Keys are never empty.
  private static Bytes lowest(Bytes key) {
    return key.isEmpty() ? LOWEST : key;
  }
}
