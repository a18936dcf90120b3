package io.quorate.jta.commit;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The replicated log of decisions.
///
/// A coordinator decides as an owner: a random id that ends with a lease. The end is an entry in
/// the log, after which the log accepts no decision of this owner. If an owner has ended and the
/// log has no decision for one of its transactions, there will never be one. This depends on no
/// clock.
public interface DecisionLog {
  /// The id of a new transaction, of the current owner. Works without the cluster.
  TransactionId begin();

  /// Writes a decision, and in the same moment the changes of keyspaces.
  ///
  /// @return true when the decision is durable; false when it certainly never was and never will
  ///   be. The future does not end while neither is known, and fails if that will never be known
  CompletableFuture<Boolean> decide(Decision decision, KeyChanges changes);

  /// Replaces a decision by a short note, some time later. All of its branches were seen to be
  /// committed, but a failover of a database can make one prepared again.
  void forget(TransactionId transaction);

  /// What the log remembers of a transaction.
  enum Memory {
    COMMITTED,

    /// It has no decision, and has never had one.
    UNDECIDED,

    /// The log has dropped notes about transactions of that time.
    TOO_OLD
  }

  Memory recall(TransactionId transaction);

  /// Drops the notes of [#forget] that are older than the retention. To be called regularly.
  ///
  /// @param allAnswer whether all databases of this instance have just listed their branches. Notes
  ///   stay longer while one of them may have a branch that needs its note
  void dropOldNotes(boolean allAnswer);

  /// Those that this instance has forgotten, as long as [#read] may still find their decisions.
  Set<TransactionId> forgotten();

  /// Whether an id is of an owner that this instance is or was.
  boolean isOwn(TransactionId transaction);

  /// What the log contains now.
  Content read();

  /// @param log the random id of this log
  /// @param owners those that may decide
  record Content(long log, Set<Long> owners, List<Decision> decisions) {
    public Content {
      owners = Set.copyOf(owners);
      decisions = List.copyOf(decisions);
    }
  }
}
