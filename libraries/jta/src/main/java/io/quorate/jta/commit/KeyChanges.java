package io.quorate.jta.commit;

import io.quorate.bytes.Bytes;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a transaction has read from keyspaces of the cluster, and what it is going to write there
/// together with its decision. Used by one thread at a time.
public final class KeyChanges {
  /// @param keyspace its name
  public record Key(String keyspace, Bytes key) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int byKeyspace = keyspace.compareTo(other.keyspace);
      return byKeyspace == 0 ? key.compareTo(other.key) : byKeyspace;
    }
  }

  /// The values as they must still be when the transaction is decided; empty for missing keys.
  private final SortedMap<Key, Optional<Bytes>> reads = new TreeMap<>();

  /// Empty for deletions.
  private final SortedMap<Key, Optional<Bytes>> writes = new TreeMap<>();

  public SortedMap<Key, Optional<Bytes>> reads() {
    return reads;
  }

  public SortedMap<Key, Optional<Bytes>> writes() {
    return writes;
  }

  public boolean isEmpty() {
    return reads.isEmpty() && writes.isEmpty();
  }
}
