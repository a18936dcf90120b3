package io.quorate.kv;

import io.quorate.kv.mvcc.KeyMap;

/// The commands that take long: they access many keys, or have to wait for a disk because they need
/// old values.
final class LongCommands {
  /// To read or delete so many keys takes some milliseconds.
  static final int MANY_KEYS = 10_000;

  private final VisitedKeys visitedKeys;
  private final NeededValues valuesInMemory;
  private final PreparedTransactions preparedTransactions;
  private final Leases leases;

  LongCommands(
      KeyMap keys,
      NeededValues valuesInMemory,
      PreparedTransactions preparedTransactions,
      Leases leases) {
    this.visitedKeys = new VisitedKeys(keys);
    this.valuesInMemory = valuesInMemory;
    this.preparedTransactions = preparedTransactions;
    this.leases = leases;
  }

  boolean contains(Command command) {
    return switch (command) {
      case Command.Put put -> !valuesInMemory.allMatch(put);
      case Command.DeleteRange delete -> isLong(delete);
      case Command.Txn txn -> isLong(txn);
      case Command.Commit commit -> isLong(commit.part());
      case Command.Prepare(_, _, var part) -> visitedKeys.of(part) >= MANY_KEYS;
      case Command.Finish(var transaction, var commit) -> {
        Command.Prepare prepared = preparedTransactions.get(transaction);
        yield commit && prepared != null && isLong(prepared.part());
      }
      case Command.RevokeLease(var lease) -> leases.keyCount(lease) >= MANY_KEYS;
      case Command.ExpireLease(_, var number) -> {
        Lease lease = leases.numbered(number);
        yield lease != null && leases.keyCount(lease.id()) >= MANY_KEYS;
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
    return visitedKeys.of(request) >= MANY_KEYS || !valuesInMemory.allMatch(request);
  }

  private boolean isLong(TransactionPart part) {
    return visitedKeys.of(part) >= MANY_KEYS || !valuesInMemory.allKeptMatch(part.writes());
  }
}
