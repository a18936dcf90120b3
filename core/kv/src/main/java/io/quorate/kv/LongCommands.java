package io.quorate.kv;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.KeyTree;
import java.util.List;

/// The commands that take long: they access many keys, or have to wait for a disk because they need
/// keys or old values from files.
final class LongCommands {
  /// To read or delete so many keys takes some milliseconds.
  static final int MANY_KEYS = 10_000;

  /// So many nodes hold many keys.
  private static final int MANY_NODES = MANY_KEYS / 8;

  private final KeyTree keys;
  private final VisitedKeys visitedKeys;
  private final NeededValues valuesInMemory;
  private final PreparedTransactions preparedTransactions;
  private final Leases leases;

  LongCommands(
      KeyTree keys,
      NeededValues valuesInMemory,
      PreparedTransactions preparedTransactions,
      Leases leases) {
    this.keys = keys;
    this.visitedKeys = new VisitedKeys(keys);
    this.valuesInMemory = valuesInMemory;
    this.preparedTransactions = preparedTransactions;
    this.leases = leases;
  }

  boolean contains(Command command) {
    return switch (command) {
      case Command.Put put -> !keys.isInMemory(put.key()) || !valuesInMemory.allMatch(put);
      case Command.DeleteRange delete -> isLong(delete);
      case Command.Txn txn -> isLong(txn);
      case Command.Commit commit -> isLong(commit.part());
      case Command.Prepare(_, _, var part) ->
          !areInMemory(part) || visitedKeys.of(part) >= MANY_KEYS;
      case Command.Finish(var transaction, var commit) -> {
        Command.Prepare prepared = preparedTransactions.get(transaction);
        yield commit && prepared != null && isLong(prepared.part());
      }
      case Command.RevokeLease(var lease) -> isLongToEnd(lease);
      case Command.ExpireLease(_, var number) -> {
        Lease lease = leases.numbered(number);
        yield lease != null && isLongToEnd(lease.id());
      }
      case Command.ChangeTree change -> isLong(change);
      case Command.Compact _,
          Command.GrantLease _,
          Command.TakeOverLeases _,
          Command.AttachTreeSession _,
          Command.EndTreeSession _,
          Command.DeleteUnusedNodes _ ->
          false;
    };
  }

  private boolean isLong(Command.ChangeTree change) {
    int count = change.requests().stream().mapToInt(request -> request.changes().size()).sum();
    return count >= MANY_KEYS || !valuesInMemory.allMatch(change);
  }

  private boolean isLong(KvOperation request) {
    return !areInMemory(request)
        || visitedKeys.of(request) >= MANY_KEYS
        || !valuesInMemory.allMatch(request);
  }

  private boolean isLong(TransactionPart part) {
    return !areInMemory(part)
        || visitedKeys.of(part) >= MANY_KEYS
        || !valuesInMemory.allKeptMatch(part.writes());
  }

  private boolean isLongToEnd(long lease) {
    return leases.keyCount(lease) >= MANY_KEYS
        || !leases.keysOf(lease).stream().allMatch(keys::isInMemory);
  }

  /// Whether no node of the keys has to be read. Both branches of a txn count.
  boolean areInMemory(KvOperation request) {
    return switch (request) {
      case Command.Put put -> keys.isInMemory(put.key());
      case Command.DeleteRange delete -> areInMemory(delete.key(), delete.rangeEnd());
      case KvOperation.Range range -> areInMemory(range.key(), range.rangeEnd());
      case Command.Txn txn -> {
        for (Compare compare : txn.compares()) {
          if (!areInMemory(compare.key(), compare.rangeEnd())) {
            yield false;
          }
        }
        yield areInMemory(txn.success()) && areInMemory(txn.failure());
      }
      case KvOperation.Empty _ -> true;
    };
  }

  private boolean areInMemory(List<? extends KvOperation> operations) {
    for (KvOperation operation : operations) {
      if (!areInMemory(operation)) {
        return false;
      }
    }
    return true;
  }

  private boolean areInMemory(TransactionPart part) {
    return areInMemory(part.writes())
        && part.readSet().stream().allMatch(read -> areInMemory(read.key(), read.rangeEnd()));
  }

  private boolean areInMemory(Bytes key, Bytes rangeEnd) {
    return KeyRange.isSingle(rangeEnd)
        ? keys.isInMemory(key)
        : keys.isInMemory(key, KeyRange.end(rangeEnd), MANY_NODES);
  }
}
