package io.quorate.protocol.commit.decisionlog;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.TransactionId;
import java.util.List;

/// The commands to a [DecisionLog]. Each may be submitted again if its answer is lost.
public sealed interface DecisionLogCommand {
  /// A coordinator takes the epoch after `last`, which it has read. That closes its earlier epochs.
  /// If two processes use the same id, only one of them gets the epoch.
  record TakeEpoch(NodeId owner, long last) implements DecisionLogCommand {}

  /// Closes all epochs of the owner below `epoch`: their transactions that are not committed are
  /// aborted.
  record Fence(NodeId owner, long epoch) implements DecisionLogCommand {}

  /// Decides a transaction. If it is decided already, the answer is the first decision.
  ///
  /// @param participants that need to know of a commit
  record Decide(TransactionId transaction, CommitOutcome outcome, List<NodeId> participants)
      implements DecisionLogCommand {
    public Decide {
      participants = List.copyOf(participants);
    }

    @Override
    public String toString() {
      return "Decide " + outcome;
    }
  }

  /// All participants have applied the commit, so recovery need not repeat it.
  record Complete(TransactionId transaction) implements DecisionLogCommand {
    @Override
    public String toString() {
      return "Complete";
    }
  }

  /// Removes the records of the owner's closed epochs below `epoch`, up to the first epoch with a
  /// commit that is not completed.
  record Prune(NodeId owner, long epoch) implements DecisionLogCommand {}
}
