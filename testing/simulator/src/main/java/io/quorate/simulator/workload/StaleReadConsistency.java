package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.checker.HistoryRecorder;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.simulator.world.Rule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A stale read must still return a state that existed: the content of the store at the revision of
/// the answer, or at the one that it has asked for, according to the writes in the log.
final class StaleReadConsistency {
  private static final Rule RULE = Rule.of(StaleReadConsistency.class);

  private final NavigableMap<Bytes, KeyValue> pairs = new TreeMap<>();

  private StaleReadConsistency() {}

  static void require(HistoryRecorder history) {
    List<RecordedRequest> writes = RecordedRequest.writes(history);
    StaleReadConsistency keys = new StaleReadConsistency();
    List<RecordedRequest> byRevision = new ArrayList<>(RecordedRequest.staleReads(history));
    byRevision.sort(Comparator.comparingLong(StaleReadConsistency::revisionRead));
    int done = 0;
    for (RecordedRequest read : byRevision) {
      while (done < writes.size() && revision(writes.get(done)) <= revisionRead(read)) {
        keys.write(writes.get(done++));
      }
      keys.require(read);
    }
  }

  private static long revision(RecordedRequest asked) {
    return asked.response().orElseThrow().revision();
  }

  private static long revisionRead(RecordedRequest read) {
    long asked = ((KvOperation.Range) read.request()).revision();
    return asked > 0 ? asked : revision(read);
  }

  private void require(RecordedRequest read) {
    KvOperation.Range range = (KvOperation.Range) read.request();
    List<KeyValue> held = List.copyOf(range(range.key(), range.rangeEnd()).values());
    List<KeyValue> seen = ((KvResponse.Range) read.response().orElseThrow()).kvs();
    RULE.require(held.equals(seen), "%s, but the store held %s", read, held);
  }

  private void write(RecordedRequest asked) {
    if (asked.request() instanceof Command.Txn txn) {
      boolean succeeded = ((KvResponse.Txn) asked.response().orElseThrow()).succeeded();
      (succeeded ? txn.success() : txn.failure()).forEach(op -> write(op, revision(asked)));
    } else {
      write(asked.request(), revision(asked));
    }
  }

  private void write(KvOperation op, long revision) {
    switch (op) {
      case Command.Put put ->
          pairs.compute(
              put.key(),
              (key, old) ->
                  old == null
                      ? new KeyValue(key, put.value(), revision, revision, 1, put.lease())
                      : new KeyValue(
                          key,
                          put.ignoreValue() ? old.value() : put.value(),
                          old.createRevision(),
                          revision,
                          old.version() + 1,
                          put.lease()));
      case Command.DeleteRange delete -> range(delete.key(), delete.rangeEnd()).clear();
      case KvOperation.Range _, KvOperation.Empty _ -> {}
      case Command.Txn _ -> throw new IllegalArgumentException("no workload asks for " + op);
    }
  }

  private NavigableMap<Bytes, KeyValue> range(Bytes from, Bytes end) {
    return end.isEmpty()
        ? pairs.subMap(from, true, from, true)
        : pairs.subMap(from, true, from.compareTo(end) < 0 ? end : from, false);
  }
}
