package io.quorate.kv;

import io.quorate.bytes.Bytes;

/// One version of a key.
///
/// As in etcd, a deletion has only a key and the revision of the deletion. Its version is 0, which
/// no living key has.
///
/// @param key never empty
/// @param createRevision the revision of the put that created the key
/// @param modRevision the revision of this version
/// @param version the number of puts since the key was created, from 1; 0 for a deletion
/// @param lease the lease to which the key is attached, 0 for none
public record KeyValue(
    Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {

  /// About how much a version takes in addition to its key and value.
  private static final int OVERHEAD = 48;

  /// Creates the record of the deletion of `key`.
  public static KeyValue deletion(Bytes key, long revision) {
    return new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0);
  }

  public boolean isDeletion() {
    return version == 0;
  }

  /// The size of this version in a store, as quotas count it.
  public long footprint() {
    return footprint(key.length() + value.length());
  }

  /// The [#footprint()] of a version whose key and value have this length together.
  public static long footprint(int length) {
    return (long) OVERHEAD + length;
  }

  /// The [#footprint()] of a version with this key and value.
  public static long footprint(Bytes key, Bytes value) {
    return footprint(key.length() + value.length());
  }

  /// Returns the same version without its value.
  public KeyValue withoutValue() {
    return value.isEmpty()
        ? this
        : new KeyValue(key, Bytes.EMPTY, createRevision, modRevision, version, lease);
  }
}
