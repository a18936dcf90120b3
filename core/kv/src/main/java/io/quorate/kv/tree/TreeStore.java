package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;

/// What a [Tree] needs of the store that holds its keys.
public interface TreeStore extends TreeSource {
  /// The revision of the changes that are being made.
  long nextRevision();

  /// The last revision with changes, including those of the present command.
  long lastRevision();

  /// The next change gets another revision.
  void finishRevision();

  /// Whether there are neither keys nor transactions that may write some.
  boolean isEmpty();

  /// Whether any key begins with [Tree#QUOTAS]. Takes no search.
  boolean hasQuotas();

  /// Creates a lease.
  ///
  /// @return whether there was none with this id
  boolean grantLease(long id, long ttlSeconds);

  /// @param lease the one to attach the key to; 0 for none
  void put(Bytes key, Bytes value, long lease);

  /// Writes an existing key without a lease, and lets its version jump to a higher one.
  void putWithVersion(Bytes key, Bytes value, long version);

  /// Deletes a key if it exists.
  void delete(Bytes key);

  /// Deletes the keys from `from` to `end`, exclusive.
  void delete(Bytes from, Bytes end);
}
