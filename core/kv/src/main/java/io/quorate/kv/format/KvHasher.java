package io.quorate.kv.format;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.zip.CRC32C;

/// Computes etcd's hash of the key space: the CRC-32C of the word "key" followed by the
/// [record][EtcdRecord] of each version, ordered by revision.
///
/// Versions that the last compaction has made obsolete do not count. Neither does a deletion at
/// exactly its revision, which older etcd releases drop.
public final class KvHasher {
  private static final byte[] NAME = "key".getBytes(StandardCharsets.UTF_8);

  /// After so many changes it is checked whether the caller still wants the hash.
  private static final int CHECKED = 1024;

  private final CRC32C crc = new CRC32C();
  private final Encoder out = new Encoder();

  private KvHasher() {}

  public static int hash(KeyMap keys, ChangeLog.View log, long compactRevision, long hashRevision) {
    // If a compaction at `hashRevision` would keep nothing, etcd includes everything in the hash.
    boolean keepsAny = keepsAny(keys, hashRevision);
    KvHasher hasher = new KvHasher();
    hasher.crc.update(NAME, 0, NAME.length);
    Iterator<LoggedChange> changes = log.from(0);
    int count = 0;
    while (changes.hasNext()) {
      LoggedChange change = changes.next();
      if (change.kv().modRevision() > hashRevision) {
        break;
      }
      if (count++ % CHECKED == 0) {
        keys.checkNotCancelled();
      }
      if (counts(change, keys, compactRevision, hashRevision, keepsAny)) {
        hasher.update(change);
      }
    }
    return (int) hasher.crc.getValue();
  }

  private static boolean keepsAny(KeyMap keys, long revision) {
    boolean[] keepsAny = {false};
    keys.visit(
        Bytes.EMPTY,
        Bytes.EMPTY,
        newest -> {
          keepsAny[0] = newest.visibleAt(revision) != null;
          return !keepsAny[0];
        });
    return keepsAny[0];
  }

  private static boolean counts(
      LoggedChange change, KeyMap keys, long compactRevision, long hashRevision, boolean keepsAny) {
    long revision = change.kv().modRevision();
    Version newest = keys.get(change.kv().key());
    Version version =
        newest == null ? null : newest.findNeeded(revision, change.sub(), compactRevision);
    if (newest == null || version == null) {
      return false;
    }
    if (revision > compactRevision) {
      return true;
    }
    Version last = newest.newestUpTo(hashRevision);
    boolean isKept = last != null && last.age() == version.age() && !version.isDeletion();
    return isKept || (!keepsAny && !(version.isDeletion() && revision == compactRevision));
  }

  private void update(LoggedChange change) {
    KeyValue kv = change.kv();
    out.clear();
    EtcdRecord.writeKey(kv, change.sub(), out);
    EtcdRecord.writeValue(kv, out);
    crc.update(out.asBuffer());
  }
}
