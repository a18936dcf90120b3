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
/// @param head the key-value with a prefix of its value, which may be empty
/// @param sub see [Version#sub]
record SortEntry(KeyValue head, int sub, int valueLength) {
  /// The memory of an entry besides its key and prefix.
  static final int OVERHEAD_BYTES = 112;

  private static final int PREFIX_OVERHEAD_BYTES = 32;
  private static final int PREFIX_BYTES_MAX = 128;

  static SortEntry of(Version version, ChangeLog.View log) {
    KeyValue kv = KeysOnly.of(version, log);
    return new SortEntry(
        with(kv, copy(kv.key()), Bytes.EMPTY), version.sub(), version.length() - kv.key().length());
  }

  SortEntry withPrefix(ChangeLog.View log) {
    Bytes prefix = copy(read(log).value().slice(0, prefixLength()));
    return new SortEntry(with(head, head.key(), prefix), sub, valueLength);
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
    out.u64(head.lease()).varint(sub).varint(valueLength);
  }

  static <E extends Exception> SortEntry decode(Decoder<E> in) throws E {
    KeyValue head =
        new KeyValue(in.bytes(), in.bytes(), in.varint(), in.varint(), in.varint(), in.u64());
    return new SortEntry(head, (int) in.varint(), (int) in.varint());
  }
}
