package io.quorate.checker.transaction;

import java.util.Optional;

/// What the transactions of a history read and wrote.
record Accesses(
    TransactionHistory history, Writes writes, Lists lists, Reads reads, Faults faults) {
  /// Why the history does not say clearly enough what happened, if it does not.
  Optional<String> doubt() {
    return writes.isDoubtful()
        ? Optional.of(
            "an operation of unknown outcome that may have written the same value as others")
        : lists.ambiguity();
  }

  static Accesses of(TransactionHistory history, Isolation level) {
    Writes writes = new Writes(history);
    Faults faults = new Faults(writes);
    Lists lists = new Lists(writes, faults);
    return new Accesses(history, writes, lists, new Reads(writes, lists, faults, level), faults);
  }
}
