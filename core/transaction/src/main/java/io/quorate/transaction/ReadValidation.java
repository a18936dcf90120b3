package io.quorate.transaction;

import io.quorate.kv.KvResult;
import io.quorate.runtime.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Commits a transaction that writes nothing: asks each keyspace whether all that was read there is
/// unchanged. It locks nothing and writes no log entry.
///
/// Each keyspace is asked after the last read, so there was a moment, the last read, at which all
/// that was read held.
///
/// Used on the node's thread.
final class ReadValidation {
  private final List<Branch> branches;
  private final Consumer<TransactionResult> reply;
  private int unanswered;

  /// @param reply called once
  ReadValidation(List<Branch> branches, Consumer<TransactionResult> reply) {
    this.branches = branches;
    this.reply = reply;
    this.unanswered = branches.size();
  }

  void begin() {
    if (branches.isEmpty()) {
      reply.accept(new TransactionResult.Committed(Optional.empty(), new TreeMap<>()));
    }
    for (Branch branch : branches) {
      branch
          .participant()
          .validate(branch.part(), outcome -> validated(branch.participant(), outcome));
    }
  }

  private void validated(Participant keyspace, Outcome<Optional<KvResult>> outcome) {
    switch (outcome) {
      case Outcome.Done(var refusal, _) when refusal.isEmpty() -> {
        if (--unanswered == 0) {
          reply.accept(new TransactionResult.Committed(Optional.empty(), new TreeMap<>()));
        }
      }
      case Outcome.Done(var refusal, _) ->
          abort(TransactionResult.AbortReason.of(keyspace, refusal.get()));
      case Outcome.Refused(var reason) ->
          abort(TransactionResult.AbortReason.Unavailable.keyspace(keyspace, reason));
      case Outcome.Unknown(_) ->
          abort(
              TransactionResult.AbortReason.Unavailable.keyspace(
                  keyspace, Outcome.Reason.NO_LEADER));
    }
  }

  private void abort(TransactionResult.AbortReason reason) {
    if (unanswered > 0) {
      unanswered = -1;
      reply.accept(new TransactionResult.Aborted(reason));
    }
  }
}
