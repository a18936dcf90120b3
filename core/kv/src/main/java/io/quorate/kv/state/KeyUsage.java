package io.quorate.kv.state;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.Version;

/// The space that versions of one key take, as quotas count it ([KeyValue#footprint()]).
///
/// @param liveBytes of the current version; 0 if the key is deleted
/// @param oldVersions the number of replaced versions and tombstones
/// @param historyBytes of the old versions
public record KeyUsage(Bytes key, long liveBytes, long oldVersions, long historyBytes) {
  /// The usage of a single change. The key is copied, because it may share its array with the
  /// value.
  public static KeyUsage of(KeyValue change) {
    return of(Bytes.wrap(change.key().toArray()), change.isDeletion(), change.footprint(), 0, 0);
  }

  static KeyUsage ofAllVersions(Version newest) {
    return of(
        newest.key(),
        newest.isDeletion(),
        KeyValue.footprint(newest.length()),
        newest.age(),
        newest.olderLength() + newest.age() * KeyValue.footprint(0));
  }

  private static KeyUsage of(
      Bytes key, boolean isDeleted, long newestBytes, long olderVersions, long olderBytes) {
    return isDeleted
        ? new KeyUsage(key, 0, olderVersions + 1, olderBytes + newestBytes)
        : new KeyUsage(key, newestBytes, olderVersions, olderBytes);
  }

  public boolean isLive() {
    return liveBytes > 0;
  }

  /// Adds later versions of the same key, which turn the current version into history.
  public KeyUsage followedBy(KeyUsage later) {
    return new KeyUsage(
        key,
        later.liveBytes,
        oldVersions + (isLive() ? 1 : 0) + later.oldVersions,
        historyBytes + liveBytes + later.historyBytes);
  }
}
