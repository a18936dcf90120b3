package io.quorate.transaction;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import org.apiguardian.api.API;

/// A transaction that an operator has ended.
///
/// @param reason the operator's name and reason
/// @param wallMillis when, by the clock of the node that was asked
/// @param answer of the decision log: abort, unless the transaction was committed
@API(status = STABLE)
public record Resolution(
    TransactionId transaction, String reason, long wallMillis, DecisionLogAnswer answer) {
  /// @deprecated use [#reason]
  @Deprecated
  public String word() {
    return reason;
  }
}
