package io.quorate.kv;

import java.util.ArrayList;
import java.util.List;

/// The part of a transaction that concerns one keyspace: what it has read and what it writes there.
public record TransactionPart(List<ReadSetEntry> readSet, List<KvOperation.Write> writes) {
  public TransactionPart {
    readSet = List.copyOf(readSet);
    writes = List.copyOf(writes);
  }

  /// Whether this part or the request may write keys that the other one accesses.
  public boolean conflictsWith(KvOperation other) {
    List<KeyAccess> others = KeyAccess.of(other);
    return KeyAccess.of(this).stream()
        .anyMatch(access -> others.stream().anyMatch(access::conflictsWith));
  }

  /// Returns a request that accesses the same keys. It must not be executed.
  public KvOperation accesses() {
    List<KvOperation> reads = new ArrayList<>();
    readSet.forEach(each -> reads.add(new KvOperation.Range(each.key(), each.rangeEnd())));
    List<KvOperation> changes = new ArrayList<>();
    for (KvOperation.Write write : writes) {
      changes.add(
          switch (write) {
            case Command.Put put -> new Command.DeleteRange(put.key());
            case Command.DeleteRange delete -> delete;
          });
    }
    return new Command.Txn(List.of(), reads, changes);
  }
}
