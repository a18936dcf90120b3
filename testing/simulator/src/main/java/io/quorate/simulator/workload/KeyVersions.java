package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.checker.Nil;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// What each key was written with, by revision. A deletion counts as a value of its own, so that
/// the checker can distinguish an absent key from one that was deleted later.
final class KeyVersions {
  private final Map<Bytes, NavigableMap<Long, Object>> values = new HashMap<>();

  /// @param writes puts of one key, and txns that put or delete keys
  KeyVersions(List<RecordedRequest> writes) {
    writes.forEach(write -> add(write.request(), write.response().orElseThrow().revision()));
  }

  private void add(KvOperation op, long revision) {
    switch (op) {
      case Command.Put put -> versions(put.key()).put(revision, put.value());
      case Command.DeleteRange delete ->
          versions(delete.key()).put(revision, "deleted at " + revision);
      case Command.Txn txn -> txn.success().forEach(each -> add(each, revision));
      default -> throw new IllegalArgumentException("not a write: " + op);
    }
  }

  private NavigableMap<Long, Object> versions(Bytes key) {
    return values.computeIfAbsent(key, _ -> new TreeMap<>());
  }

  /// The value of a key at a revision.
  Object at(Bytes key, long revision) {
    Map.Entry<Long, Object> last = versions(key).floorEntry(revision);
    return last == null ? Nil.NIL : last.getValue();
  }
}
