package io.quorate.kv.plan;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KeyRange;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.tree.Tree;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The checks that etcd makes before it processes a request, in etcd's order. The first failed
/// check determines the error.
///
/// A compaction needs no check. All methods are pure functions.
public final class RequestCheck {
  /// etcd's default for the number of operations in a txn.
  public static final int OPS_MAX = 128;

  /// etcd's default for the size of an encoded request, in bytes.
  public static final int REQUEST_BYTES_MAX = 3 * 512 * 1024;

  private static final Optional<KvError> VALID = Optional.empty();

  private RequestCheck() {}

  public static Optional<KvError> check(KvOperation.Range range) {
    if (range.key().isEmpty()) {
      return Optional.of(KvError.EMPTY_KEY);
    }
    boolean sortable =
        range.sortOrder() != SortOrder.UNRECOGNIZED
            && range.sortTarget() != SortTarget.UNRECOGNIZED;
    return sortable ? VALID : Optional.of(KvError.INVALID_SORT_OPTION);
  }

  public static Optional<KvError> check(Command.Put put) {
    if (put.key().isEmpty()) {
      return Optional.of(KvError.EMPTY_KEY);
    }
    if (put.ignoreValue() && !put.value().isEmpty()) {
      return Optional.of(KvError.VALUE_PROVIDED);
    }
    if (put.ignoreLease() && put.lease() != 0) {
      return Optional.of(KvError.LEASE_PROVIDED);
    }
    return put.key().equals(Tree.MARKER) ? Optional.of(KvError.RESERVED_KEY) : VALID;
  }

  public static Optional<KvError> check(Command.DeleteRange delete) {
    return delete.key().isEmpty() ? Optional.of(KvError.EMPTY_KEY) : VALID;
  }

  /// Checks a txn with all its operations.
  ///
  /// @param opsMax the maximum number of compares or operations in one list. A nested txn may use
  ///   what the longest list of its parent leaves. Txns nested more than 200 deep always have too
  ///   many
  public static Optional<KvError> check(Command.Txn txn, int opsMax) {
    Optional<KvError> refused = checkOps(txn, opsMax, 1);
    if (refused.isPresent()) {
      return refused;
    }
    boolean unique = writesKeysOnce(txn.success()) && writesKeysOnce(txn.failure());
    return unique ? VALID : Optional.of(KvError.DUPLICATE_KEY);
  }

  /// Checks a transaction's part in one keyspace by the rules for a txn.
  ///
  /// @param opsMax the maximum number of entries in the read set, and of writes
  public static Optional<KvError> check(TransactionPart part, int opsMax) {
    if (Math.max(part.readSet().size(), part.writes().size()) > opsMax) {
      return Optional.of(KvError.TOO_MANY_OPS);
    }
    if (part.readSet().stream().anyMatch(read -> read.key().isEmpty())) {
      return Optional.of(KvError.EMPTY_KEY);
    }
    return check(new Command.Txn(List.of(), List.copyOf(part.writes()), List.of()), opsMax);
  }

  private static boolean writesKeysOnce(List<KvOperation> ops) {
    return ops.isEmpty()
        || (ops.size() == 1 && !(ops.getFirst() instanceof Command.Txn))
        || Writes.of(ops).isPresent();
  }

  private static Optional<KvError> checkOps(Command.Txn txn, int opsMax, int depth) {
    int longest =
        Math.max(txn.compares().size(), Math.max(txn.success().size(), txn.failure().size()));
    if (longest > opsMax || depth > KvCodec.DEPTH_MAX) {
      return Optional.of(KvError.TOO_MANY_OPS);
    }
    for (Compare compare : txn.compares()) {
      if (compare.key().isEmpty()) {
        return Optional.of(KvError.EMPTY_KEY);
      }
    }
    Optional<KvError> refused = checkEach(txn.success(), opsMax - longest, depth);
    return refused.isPresent() ? refused : checkEach(txn.failure(), opsMax - longest, depth);
  }

  private static Optional<KvError> checkEach(List<KvOperation> ops, int nestedOpsMax, int depth) {
    for (KvOperation op : ops) {
      Optional<KvError> refused =
          switch (op) {
            case KvOperation.Range range -> check(range);
            case Command.Put put -> check(put);
            case Command.DeleteRange delete -> check(delete);
            case Command.Txn nested -> checkOps(nested, nestedOpsMax, depth + 1);
            case KvOperation.Empty _ -> Optional.of(KvError.KEY_NOT_FOUND);
          };
      if (refused.isPresent()) {
        return refused;
      }
    }
    return VALID;
  }

  /// The keys that a list of operations may write, whichever branches run.
  ///
  /// The rule is exactly etcd's, including its gaps: a key that a nested txn puts may be deleted by
  /// a later one, and a deletion from a key to the end of all keys covers nothing.
  private record Writes(Set<Bytes> puts, KeyRangeSet deletes) {

    /// Empty if a key is put twice or put and deleted.
    static Optional<Writes> of(List<KvOperation> ops) {
      Writes writes = new Writes(new LinkedHashSet<>(), new KeyRangeSet());
      for (KvOperation op : ops) {
        if (op instanceof Command.DeleteRange delete) {
          writes.deletes.add(delete.key(), literalEnd(delete));
        }
      }
      for (KvOperation op : ops) {
        if (op instanceof Command.Txn nested && !writes.addNested(nested)) {
          return Optional.empty();
        }
      }
      for (KvOperation op : ops) {
        if (op instanceof Command.Put put && !writes.addPut(put.key())) {
          return Optional.empty();
        }
      }
      return Optional.of(writes);
    }

    private boolean addNested(Command.Txn txn) {
      Optional<Writes> success = of(txn.success());
      if (success.isEmpty()) {
        return false;
      }
      Optional<Writes> failure = of(txn.failure());
      if (failure.isEmpty()) {
        return false;
      }
      for (Bytes key : success.get().puts) {
        if (!addPut(key)) {
          return false;
        }
      }
      for (Bytes key : failure.get().puts) {
        // Only one of the two branches will run.
        boolean inOtherBranch = success.get().puts.contains(key);
        if (isDeleted(key) || (!puts.add(key) && !inOtherBranch)) {
          return false;
        }
      }
      deletes.addAll(success.get().deletes);
      deletes.addAll(failure.get().deletes);
      return true;
    }

    private boolean addPut(Bytes key) {
      return !isDeleted(key) && puts.add(key);
    }

    private boolean isDeleted(Bytes key) {
      return deletes.contains(key);
    }

    // The end exactly as in the request: the zero byte that means "no end" is treated as an end
    // before
    // every key.
    private static Bytes literalEnd(Command.DeleteRange delete) {
      return KeyRange.isSingle(delete.rangeEnd())
          ? KeyMap.successor(delete.key())
          : delete.rangeEnd();
    }
  }
}
