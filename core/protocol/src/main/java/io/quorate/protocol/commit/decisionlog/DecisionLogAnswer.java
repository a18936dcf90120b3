package io.quorate.protocol.commit.decisionlog;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.commit.CommitOutcome;
import org.apiguardian.api.API;

/// The answers of a [DecisionLog].
@API(status = STABLE)
public sealed interface DecisionLogAnswer {
  /// Whether the transaction is committed.
  default boolean isCommitted() {
    return equals(new Decided(CommitOutcome.COMMITTED)) || this instanceof Completed;
  }

  /// The decision, which is final.
  record Decided(CommitOutcome outcome) implements DecisionLogAnswer {
    @Override
    public String toString() {
      return "Decided " + outcome;
    }
  }

  /// The transaction has no decision yet.
  record Undecided() implements DecisionLogAnswer {
    @Override
    public String toString() {
      return "Undecided";
    }
  }

  /// The transaction is committed, and all participants have applied that.
  record Completed() implements DecisionLogAnswer {
    @Override
    public String toString() {
      return "Completed";
    }
  }

  /// The transaction's epoch is pruned. Either the transaction was committed and all participants
  /// have applied that, or it was not committed and never will be.
  record Forgotten() implements DecisionLogAnswer {
    @Override
    public String toString() {
      return "Forgotten";
    }
  }

  /// The coordinator has the epoch that it asked for.
  record EpochTaken(long epoch) implements DecisionLogAnswer {}

  /// Epochs below this one are closed. No epoch was taken.
  record Fenced(long epoch) implements DecisionLogAnswer {}

  /// The records of epochs below this one are removed.
  record Pruned(long epoch) implements DecisionLogAnswer {}
}
