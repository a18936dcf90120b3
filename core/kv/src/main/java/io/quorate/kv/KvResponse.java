package io.quorate.kv;

import io.quorate.kv.tree.TreeAnswer;
import java.util.List;
import java.util.Optional;

/// The answer to a request that succeeded.
public sealed interface KvResponse extends KvResult {

  /// The revision for the answer's header.
  long revision();

  /// The answer to one operation of a txn, and to the same operation on its own.
  sealed interface OfOperation extends KvResponse {}

  /// The keys of a range.
  ///
  /// @param revision the store's current revision, whichever revision was read
  /// @param kvs in the order that was asked for
  /// @param more whether the limit cut keys off
  /// @param count all keys in the range at the revision that was read, whatever limit and filters
  ///   say
  record Range(long revision, List<KeyValue> kvs, boolean more, long count)
      implements OfOperation, RangeResult {

    public Range {
      kvs = isInMemory(kvs) ? List.copyOf(kvs) : kvs;
    }

    static boolean isInMemory(List<KeyValue> kvs) {
      return !(kvs instanceof LazyKeyValues);
    }

    /// Whether the answer contains its key-values. Otherwise they are read from the store on each
    /// access, which may have to wait for a disk.
    public boolean isInMemory() {
      return isInMemory(kvs);
    }

    /// Returns the answer with its key-values, so that it no longer depends on the store.
    public Range inMemory() {
      return new Range(revision, List.of(kvs.toArray(KeyValue[]::new)), more, count);
    }
  }

  /// The answer to a put.
  ///
  /// @param prevKvs the version that was replaced, if there was one and it was asked for; otherwise
  ///   empty. Reading it may have to wait for a disk
  record Put(long revision, List<KeyValue> prevKvs) implements OfOperation {

    public Put {
      prevKvs = Range.isInMemory(prevKvs) ? List.copyOf(prevKvs) : prevKvs;
    }

    public Put(long revision, Optional<KeyValue> prevKv) {
      this(revision, prevKv.stream().toList());
    }

    /// Reads the version that was replaced.
    public Optional<KeyValue> prevKv() {
      return prevKvs.isEmpty() ? Optional.empty() : Optional.of(prevKvs.getFirst());
    }
  }

  /// The answer to a deletion.
  ///
  /// @param deleted how many keys were deleted
  /// @param prevKvs the versions that were deleted, by key, if they were asked for; otherwise empty
  record DeleteRange(long revision, long deleted, List<KeyValue> prevKvs) implements OfOperation {

    public DeleteRange {
      prevKvs = Range.isInMemory(prevKvs) ? List.copyOf(prevKvs) : prevKvs;
    }
  }

  /// The answer to a txn.
  ///
  /// @param revision the store's revision after the txn; 0 for a txn inside another, whose header
  ///   etcd leaves empty
  /// @param succeeded whether all compares held
  /// @param responses one for each operation of the branch that ran
  record Txn(long revision, boolean succeeded, List<OfOperation> responses)
      implements OfOperation, TxnResult {

    public Txn {
      responses = List.copyOf(responses);
    }
  }

  /// The answer to a compaction.
  ///
  /// @param revision the store's current revision, which a compaction does not change
  record Compact(long revision) implements KvResponse {}

  /// The transaction is committed.
  record Commit(long revision) implements KvResponse {}

  /// The transaction is prepared and can be committed or aborted.
  record Prepare(long revision) implements KvResponse {}

  /// The transaction is not prepared any more.
  ///
  /// @param wasPrepared whether it was prepared before this command
  record Finish(long revision, boolean wasPrepared) implements KvResponse {}

  /// The answer to the grant of a lease.
  ///
  /// @param revision the store's current revision, which a grant does not change
  record GrantLease(long revision) implements KvResponse {}

  /// The answer to the end of a lease.
  ///
  /// @param revision that of the deletions; the current one if the lease had no keys
  record RevokeLease(long revision) implements KvResponse {}

  /// The answer to a takeover of the leases.
  ///
  /// @param revision the store's current revision, which a takeover does not change
  /// @param takeover its number, from 1
  record TakeOverLeases(long revision, long takeover) implements KvResponse {}

  /// A connection is attached to a session.
  ///
  /// @param attachment what [Command.ChangeTree] must name until another connection is attached
  record AttachTreeSession(long revision, long attachment) implements KvResponse {}

  /// The answers to changes of a tree.
  ///
  /// @param revision the one after the last request
  /// @param answers one for each request
  record ChangeTree(long revision, List<TreeAnswer> answers) implements KvResponse {

    public ChangeTree {
      answers = List.copyOf(answers);
    }
  }

  /// The answer to the deletion of unused nodes.
  record DeleteUnusedNodes(long revision) implements KvResponse {}
}
