package io.quorate.kv.range;

import io.quorate.kv.KeyValue;
import io.quorate.kv.LazyKeyValues;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.Version;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.ObjIntConsumer;

/// Versions that are read from the log on each access, so that a long answer takes little memory
/// before it is built.
public final class StoredKeyValues extends AbstractList<KeyValue>
    implements LazyKeyValues, RandomAccess {
  private final List<Version> versions;
  private final ChangeLog.View log;

  /// @param versions must not change any more
  StoredKeyValues(List<Version> versions, ChangeLog.View log) {
    this.versions = versions;
    this.log = log;
  }

  /// The length of all keys and values together. Reads none of them.
  @Override
  public long bytes() {
    long sum = 0;
    for (Version version : versions) {
      sum += version.length();
    }
    return sum;
  }

  @Override
  public int size() {
    return versions.size();
  }

  @Override
  public KeyValue get(int index) {
    return log.read(versions.get(index));
  }

  /// The length of the longest key with its value.
  public int longest() {
    return versions.stream().mapToInt(Version::length).max().orElse(0);
  }

  /// See `ResponseSize.forEachLength`.
  public void forEachLength(ObjIntConsumer<KeyValue> action) {
    for (Version version : versions) {
      KeyValue kv = KeysOnly.of(version, log);
      action.accept(kv, version.length() - kv.key().length());
    }
  }
}
