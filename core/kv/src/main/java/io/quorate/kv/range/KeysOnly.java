package io.quorate.kv.range;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.LazyKeyValues;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.Version;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/// Versions without their values. Each element is created on access.
public final class KeysOnly extends AbstractList<KeyValue> implements LazyKeyValues, RandomAccess {
  private final List<Version> versions;
  private final ChangeLog.View log;

  /// @param versions must not change any more
  KeysOnly(List<Version> versions, ChangeLog.View log) {
    this.versions = versions;
    this.log = log;
  }

  /// Returns a version without its value. The log is only read for older versions of a key.
  public static KeyValue of(Version version, ChangeLog.View log) {
    return version.isNewest() ? of(version) : log.read(version).withoutValue();
  }

  /// Returns the newest version of a key without its value.
  static KeyValue of(Version newest) {
    return new KeyValue(
        newest.key(),
        Bytes.EMPTY,
        newest.createRevision(),
        newest.revision(),
        newest.version(),
        newest.lease());
  }

  /// The length of all keys together. Reads no file.
  @Override
  public long bytes() {
    long sum = 0;
    for (Version version : versions) {
      sum += version.keyLength();
    }
    return sum;
  }

  @Override
  public int size() {
    return versions.size();
  }

  @Override
  public KeyValue get(int index) {
    return of(versions.get(index), log);
  }
}
