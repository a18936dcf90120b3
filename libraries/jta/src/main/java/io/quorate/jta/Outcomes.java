package io.quorate.jta;

import jakarta.transaction.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/// Counts how transactions have ended. Thread-safe.
final class Outcomes {
  private final LongAdder committed = new LongAdder();
  private final LongAdder rolledBack = new LongAdder();
  private final LongAdder unknown = new LongAdder();

  /// @param status of [Status]
  void add(int status) {
    LongAdder count =
        switch (status) {
          case Status.STATUS_COMMITTED -> committed;
          case Status.STATUS_ROLLEDBACK -> rolledBack;
          default -> unknown;
        };
    count.increment();
  }

  TransactionStatistics statistics(List<BranchInDoubt> inDoubt) {
    Instant now = Instant.now();
    return new TransactionStatistics(
        committed.sum(),
        rolledBack.sum(),
        unknown.sum(),
        inDoubt.size(),
        inDoubt.stream()
            .map(each -> Duration.between(each.since(), now))
            .max(Duration::compareTo)
            .orElse(Duration.ZERO));
  }
}
