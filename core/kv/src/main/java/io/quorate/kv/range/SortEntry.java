package io.quorate.kv.range;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.Version;

/// A version while it is sorted. It has copies of its bytes, so it keeps no page in memory, and the
/// result needs no lookup in the key tree.
///
/// Many values begin alike, or are equal. So in a sort by value, an entry tells where its value
/// departs from a *pivot*, which is the same for all entries, and has the bytes from there on.
///
/// @param head the key-value with a part of its value, which may be empty; with all of a short one
/// @param sub see [Version#sub]
/// @param shared the length of the common prefix of the value and the pivot
/// @param side -1, 0 or 1 as the value is less than the pivot, equal to it, or greater
record SortEntry(KeyValue head, int sub, int valueLength, int shared, int side) {
  /// The memory of an entry besides its key and prefix.
  static final int OVERHEAD_BYTES = 112;

  private static final int PREFIX_OVERHEAD_BYTES = 32;
  private static final int PREFIX_BYTES_MAX = 128;

  static SortEntry of(Version version, ChangeLog.View log) {
    KeyValue kv = KeysOnly.of(version, log);
    return new SortEntry(
        with(kv, copy(kv.key()), Bytes.EMPTY),
        version.sub(),
        version.length() - kv.key().length(),
        0,
        0);
  }

  SortEntry withPrefix(ChangeLog.View log, Bytes pivot) {
    Bytes value = read(log).value();
    int common = value.commonPrefixLength(pivot);
    int from = isShort() ? 0 : common;
    Bytes prefix = copy(value.slice(from, Math.min(valueLength - from, PREFIX_BYTES_MAX)));
    int order = Integer.signum(value.compareTo(pivot));
    return new SortEntry(with(head, head.key(), prefix), sub, valueLength, common, order);
  }

  private boolean isShort() {
    return valueLength <= PREFIX_BYTES_MAX;
  }

  /// Compares the values of entries [#withPrefix]. Reads them if the prefixes do not tell.
  int compareValue(SortEntry other, ChangeLog.View log) {
    if (side != other.side) {
      return side - other.side;
    }
    if (shared != other.shared) {
      return side * (other.shared - shared); // the value that shares more is nearer to the pivot
    }
    Bytes prefix = prefix();
    int byPrefix = prefix.compareTo(other.prefix());
    if (byPrefix != 0) {
      return byPrefix;
    }
    return Math.min(valueLength, other.valueLength) == shared + prefix.length()
        ? valueLength - other.valueLength
        : read(log).value().compareTo(other.read(log).value());
  }

  private Bytes prefix() {
    return isShort() ? head.value().slice(shared, valueLength - shared) : head.value();
  }

  private int prefixLength() {
    return Math.min(valueLength, PREFIX_BYTES_MAX);
  }

  private static Bytes copy(Bytes bytes) {
    return Bytes.wrap(bytes.toArray());
  }

  private static KeyValue with(KeyValue kv, Bytes key, Bytes value) {
    return new KeyValue(
        key, value, kv.createRevision(), kv.modRevision(), kv.version(), kv.lease());
  }

  /// The key-value with all of its value.
  KeyValue read(ChangeLog.View log) {
    return head.value().length() == valueLength ? head : log.read(head.modRevision(), sub);
  }

  /// @param hasPrefix whether the entry has a prefix, or will get one
  int memory(boolean hasPrefix) {
    return OVERHEAD_BYTES
        + head.key().length()
        + (hasPrefix ? PREFIX_OVERHEAD_BYTES + prefixLength() : 0);
  }

  void encode(Encoder out) {
    out.bytes(head.key()).bytes(head.value());
    out.varint(head.createRevision()).varint(head.modRevision()).varint(head.version());
    out.u64(head.lease()).varint(sub).varint(valueLength).varint(shared).u8(side + 1);
  }

  static <E extends Exception> SortEntry decode(Decoder<E> in) throws E {
    KeyValue head =
        new KeyValue(in.bytes(), in.bytes(), in.varint(), in.varint(), in.varint(), in.u64());
    return new SortEntry(
        head, (int) in.varint(), (int) in.varint(), (int) in.varint(), in.u8() - 1);
  }
}
