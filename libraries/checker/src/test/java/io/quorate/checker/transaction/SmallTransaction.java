package io.quorate.checker.transaction;

import io.quorate.checker.Operation;
import io.quorate.checker.transaction.TransactionHistory.Outcome;
import java.util.List;

/// A transaction of a small history.
///
/// @param steps with the answers of reads, if it committed
record SmallTransaction(long process, List<Step> steps, Outcome outcome, int call, int end) {
  boolean committed() {
    return outcome == Outcome.COMMITTED;
  }

  boolean failed() {
    return outcome == Outcome.FAILED;
  }

  boolean precedesInTime(SmallTransaction other) {
    return end != Operation.NEVER && end < other.call;
  }

  boolean precedesInSession(SmallTransaction other) {
    return process == other.process && call < other.call;
  }

  static List<Step> writes(List<SmallTransaction> transactions) {
    return transactions.stream()
        .flatMap(each -> each.steps.stream())
        .filter(each -> each.kind() != Step.Kind.READ)
        .toList();
  }

  /// Whether one of the transactions has read a write.
  static boolean isRead(Step write, List<SmallTransaction> transactions) {
    return transactions.stream()
        .filter(SmallTransaction::committed)
        .flatMap(each -> each.steps.stream())
        .filter(each -> each.kind() == Step.Kind.READ && each.key().equals(write.key()))
        .anyMatch(each ->
            each.value() instanceof List<?> list
                ? list.contains(write.value())
                : each.value().equals(write.value()));
  }
}
