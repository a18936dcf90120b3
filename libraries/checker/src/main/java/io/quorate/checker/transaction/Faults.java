package io.quorate.checker.transaction;

import java.util.Optional;

/// The first faults that can be seen without any order of the transactions.
final class Faults {
  private final Writes writes;

  /// A fault that every level from `read-committed` forbids.
  private Optional<Explanation> read = Optional.empty();

  /// A fault that every level forbids: no order of the appends gives these lists.
  private Optional<Explanation> list = Optional.empty();

  Faults(Writes writes) {
    this.writes = writes;
  }

  /// The fault that a level forbids, if there is one.
  Optional<Explanation> at(Isolation level) {
    return level.implies(Isolation.READ_COMMITTED) ? list.or(() -> read) : list;
  }

  /// A step has read a value that no transaction wrote that counts.
  void unwritten(int step, Object value) {
    if (writes.history.isPart()) {
      return;
    }
    Object key = writes.history.label(step);
    int number = writes.history.values.find(writes.history.stepKey[step], value);
    int failed = writes.failedWriter(number);
    if (failed == Writes.NONE) {
      read("%s read %s from %s, but nobody wrote that.", writes.by(step), value, key);
    } else {
      read(
          "%s read %s from %s, but the transaction of process %d that wrote it failed.",
          writes.by(step), value, key, writes.history.process[writes.transactionOf[failed]]);
    }
  }

  /// A transaction has read what it may not read.
  void read(String format, Object... parts) {
    if (read.isEmpty()) {
      read = Optional.of(new Explanation(writes.history).say(format, parts));
    }
  }

  /// No order of the appends explains the lists that transactions have read.
  void list(String format, Object... parts) {
    if (list.isEmpty()) {
      list = Optional.of(new Explanation(writes.history).say(format, parts));
    }
  }
}
