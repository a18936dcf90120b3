package io.quorate.jta.cluster;

import io.quorate.client.KeyValue;
import io.quorate.client.decision.StoredDecision;
import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.Decision;
import io.quorate.jta.commit.PreparedBranch;
import io.quorate.jta.commit.TransactionId;

/// Translates decisions to what the cluster stores.
final class DecisionFormat {
  private DecisionFormat() {}

  static StoredDecision encode(Decision decision) {
    TransactionId id = decision.transaction();
    return new StoredDecision(
        id.log(),
        id.owner(),
        id.number(),
        decision.at(),
        decision.branches().stream()
            .map(each ->
                new StoredDecision.Branch(each.resource(), each.id().qualifier(), each.evidence()))
            .toList());
  }

  /// @throws IllegalStateException if a newer release has written it
  static Decision decode(KeyValue stored) {
    StoredDecision decision = StoredDecision.decode(stored.key(), stored.value());
    TransactionId id = new TransactionId(decision.log(), decision.owner(), decision.number());
    return new Decision(
        id,
        decision.at(),
        decision.branches().stream()
            .map(each ->
                new PreparedBranch(
                    each.database(), new BranchId(id, each.qualifier()), each.evidence()))
            .toList());
  }
}
