package io.quorate.jta.commit;

import java.time.Instant;
import java.util.List;

/// The decision to commit a transaction. There are no decisions to roll back: a transaction without
/// a decision is rolled back when its owner has ended.
///
/// @param at by the coordinator's clock, for people only
/// @param branches all branches that are prepared
public record Decision(TransactionId transaction, Instant at, List<PreparedBranch> branches) {
  public Decision {
    branches = List.copyOf(branches);
  }
}
