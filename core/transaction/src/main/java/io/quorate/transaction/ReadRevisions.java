package io.quorate.transaction;

import io.quorate.kv.ReadSetEntry;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.transaction.TransactionResult.AbortReason;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Aborts a transaction that has read in another history of its keyspace, or at a revision that the
/// keyspace has not reached. It was restored from a backup since, or has lost its data, so its keys
/// can look unchanged although they are others.
///
/// A keyspace does not check that when it executes a command: all members have to execute it in the
/// same way, and those of earlier releases do not check it. The check need not be part of the
/// command, because the history of a keyspace never changes while this process runs. But a replica
/// that has just started may not have applied yet that it was replaced
/// ([io.quorate.runtime.session.Sessions#commandsAfterLoss]). So the first answer of each keyspace
/// must be linearizable.
///
/// Used on the node's thread.
final class ReadRevisions {
  private final Map<String, Long> histories;
  private final Set<NodeId> upToDate;
  private final Runnable reached;
  private final Consumer<AbortReason> refused;
  private int unanswered;

  private ReadRevisions(
      int branches,
      Map<String, Long> histories,
      Set<NodeId> upToDate,
      Runnable reached,
      Consumer<AbortReason> refused) {
    this.unanswered = branches;
    this.histories = histories;
    this.upToDate = upToDate;
    this.reached = reached;
    this.refused = refused;
  }

  /// Calls one of the two actions, once.
  ///
  /// @param histories see [Transaction#histories]
  /// @param upToDate the keyspaces whose replica here knows the present history. Grows
  static void check(
      List<Branch> branches,
      Map<String, Long> histories,
      Set<NodeId> upToDate,
      Runnable reached,
      Consumer<AbortReason> refused) {
    List<Branch> reading =
        branches.stream().filter(branch -> !branch.part().readSet().isEmpty()).toList();
    if (reading.isEmpty()) {
      reached.run();
      return;
    }
    ReadRevisions revisions =
        new ReadRevisions(reading.size(), histories, upToDate, reached, refused);
    reading.forEach(branch ->
        revisions.check(
            branch,
            upToDate.contains(branch.participant().id())
                ? Consistency.SERIALIZABLE
                : Consistency.LINEARIZABLE));
  }

  /// Mostly this node's replica has reached the revision. Otherwise it may only be behind.
  private void check(Branch branch, Consistency consistency) {
    Participant keyspace = branch.participant();
    keyspace.hasReached(
        consistency,
        histories.getOrDefault(keyspace.name(), 0L),
        newestRevision(branch),
        outcome -> {
          switch (outcome) {
            case Outcome.Done(var hasReached, _) when hasReached -> {
              if (keyspace instanceof LocalParticipant) {
                upToDate.add(keyspace.id());
              }
              if (--unanswered == 0) {
                reached.run();
              }
            }
            case Outcome.Done<?> _ when consistency.equals(Consistency.SERIALIZABLE) ->
                check(branch, Consistency.LINEARIZABLE);
            case Outcome.Done<?> _ -> refuse(AbortReason.Unavailable.restored(keyspace.name()));
            case Outcome.Refused(var reason) ->
                refuse(AbortReason.Unavailable.keyspace(keyspace, reason));
            case Outcome.Unknown(_) ->
                refuse(AbortReason.Unavailable.keyspace(keyspace, Outcome.Reason.NO_LEADER));
          }
        });
  }

  private static long newestRevision(Branch branch) {
    return branch.part().readSet().stream().mapToLong(ReadSetEntry::revision).max().orElse(0);
  }

  private void refuse(AbortReason reason) {
    if (unanswered > 0) {
      unanswered = -1;
      refused.accept(reason);
    }
  }
}
