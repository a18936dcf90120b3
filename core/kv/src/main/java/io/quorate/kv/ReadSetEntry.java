package io.quorate.kv;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;

/// A range of keys that a transaction has read at a revision.
///
/// The entry is unchanged if the range has as many keys as before and none was modified since. This
/// also detects added and deleted keys: a deletion leaves too few keys, unless another key was
/// added, and that one is too new. For example, after a read of `a` to `d` at revision 7 that found
/// 2 keys:
///
/// | change | keys in the range | newest modification | |
/// | --- | --- | --- | --- |
/// | none, or a compaction | 2 | 7 or less | unchanged |
/// | `b` is written | 2 | 8 | changed |
/// | `b` is deleted | 1 | 7 or less | changed |
/// | `b` is deleted, `c` is created | 2 | 9 | changed |
///
/// @param rangeEnd empty: the key alone; a single zero byte: all keys from `key` on; otherwise the
///   exclusive end
/// @param revision the store's revision at the time of the read
/// @param count the number of keys found, 0 or more
public record ReadSetEntry(Bytes key, Bytes rangeEnd, long revision, long count) {

  /// The entry for a read of one key.
  public static ReadSetEntry of(Bytes key, KvResponse.Range found) {
    return new ReadSetEntry(key, Bytes.EMPTY, found.revision(), found.count());
  }

  public boolean isUnchangedIn(KeyMap keys) {
    if (KeyRange.isSingle(rangeEnd)) {
      Version version = keys.living(key);
      return version == null ? count == 0 : count == 1 && version.revision() <= revision;
    }
    Bytes end = KeyRange.end(rangeEnd);
    if (keys.count(key, end) != count) {
      return false;
    }
    boolean[] holds = {true};
    keys.visitLiving(key, end, version -> holds[0] = version.revision() <= revision);
    return holds[0];
  }
}
