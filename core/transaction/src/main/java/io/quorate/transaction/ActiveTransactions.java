package io.quorate.transaction;

import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/// The transactions over several keyspaces that this node coordinates. Gives each an id in the
/// node's epoch.
///
/// The node takes an epoch by an entry in the decision log. That closes its earlier epochs: what is
/// undecided there is aborted. The first epoch has a random number: a cluster that is created
/// again, or restored from a backup, has the same members, and an operator may still have an id
/// from before. After about [TransactionOptions#epochLength] transactions, when all of them are
/// decided, it takes the next epoch, so that the decision log can remove the decisions of the
/// earlier ones.
///
/// Used on the node's thread.
final class ActiveTransactions {
  private static final long FIRST_EPOCH_MAX = 1L << 48;

  /// How long new transactions wait at the end of an epoch until all others are decided.
  private static final Duration EPOCH_END_MAX = Duration.ofMillis(100);

  /// By this part of its length an epoch goes on if that is not enough.
  private static final int EXTENSION = 10;

  /// An epoch has at most so many times its length: the decision log keeps all of its transactions.
  private static final int LENGTHS_MAX = 10;

  /// A transaction that has no epoch yet.
  ///
  /// @param since when its commit was requested, in nanoseconds
  private record Pending(
      List<Branch> branches,
      Transaction transaction,
      Consumer<TransactionResult> reply,
      long since) {}

  private final CoordinatorContext context;
  private final Map<TransactionId, ActiveTransaction> active = new LinkedHashMap<>();

  /// The first one was requested first. Others may have waited longer for reservations.
  private final PriorityQueue<Pending> pending =
      new PriorityQueue<>(Comparator.comparingLong(Pending::since));

  private OptionalLong epoch = OptionalLong.empty();
  private long sequence;

  /// After this transaction the epoch ends.
  private long lastSequence;

  private boolean isEnding;
  private boolean takingEpoch;

  ActiveTransactions(CoordinatorContext context) {
    this.context = context;
  }

  int size() {
    return active.size() + pending.size();
  }

  /// @param since when the commit was requested, in nanoseconds
  void begin(
      List<Branch> branches,
      Transaction transaction,
      long since,
      Consumer<TransactionResult> reply) {
    Pending next = new Pending(branches, transaction, reply, since);
    pending.add(next);
    beginPending();
    if (!pending.isEmpty()) {
      context.scheduler().schedule(timeLeft(next), this::abortOverdue);
    }
  }

  private void beginPending() {
    if (sequence >= lastSequence
        && active.values().stream().noneMatch(ActiveTransaction::isUndecided)) {
      epoch = OptionalLong.empty();
    }
    if (epoch.isEmpty() && !pending.isEmpty()) {
      takeEpoch();
    }
    while (epoch.isPresent() && sequence < lastSequence && !pending.isEmpty()) {
      begin(pending.remove(), epoch.getAsLong());
    }
    if (epoch.isPresent() && !pending.isEmpty() && !isEnding) {
      isEnding = true;
      context.scheduler().schedule(EPOCH_END_MAX, this::extendEpoch);
    }
  }

  /// The epoch goes on for a while if it could not end because some transactions wait for the votes
  /// of a keyspace, which may have no leader. Others need not wait for that.
  private void extendEpoch() {
    isEnding = false;
    long length = context.options().epochLength();
    if (sequence >= lastSequence
        && lastSequence < LENGTHS_MAX * length
        && active.values().stream()
            .filter(ActiveTransaction::isUndecided)
            .allMatch(ActiveTransaction::awaitsVotes)) {
      lastSequence += Math.ceilDiv(length, EXTENSION);
    }
    beginPending();
  }

  private void begin(Pending next, long inEpoch) {
    TransactionId id = new TransactionId(context.self(), inEpoch, ++sequence);
    TransactionMetadata metadata =
        new TransactionMetadata(
            context.scheduler().wallMillis(),
            next.branches.stream().map(branch -> branch.participant().name()).toList(),
            Protocol.DECISION_LOG);
    Consumer<TransactionResult> reply = next.reply; // the timer below must not keep what is written
    ActiveTransaction transaction =
        new ActiveTransaction(
            id,
            metadata,
            next.branches,
            next.transaction.answer(),
            context,
            result -> answer(id, result, reply),
            this::beginPending,
            () -> active.remove(id));
    active.put(id, transaction);
    context.scheduler().schedule(timeLeft(next), transaction::answerUnknown);
    transaction.begin();
  }

  /// If the transaction was aborted by another node, that may have closed the whole epoch.
  private void answer(
      TransactionId id, TransactionResult result, Consumer<TransactionResult> reply) {
    if (result instanceof TransactionResult.Aborted(TransactionResult.AbortReason.Unavailable _)
        && epoch.equals(OptionalLong.of(id.epoch()))) {
      readOpenEpoch(outcome -> {
        if (outcome instanceof Outcome.Done<Long>(var open, _)
            && open > id.epoch()
            && epoch.equals(OptionalLong.of(id.epoch()))) {
          epoch = OptionalLong.empty();
        }
      });
    }
    reply.accept(result);
  }

  // ---- transactions that wait for an epoch

  private void abortOverdue() {
    while (!pending.isEmpty() && !timeLeft(pending.element()).isPositive()) {
      pending.remove().reply.accept(noEpoch());
    }
  }

  private Duration timeLeft(Pending transaction) {
    return context
        .options()
        .answerWithin()
        .minusNanos(context.scheduler().nanoTime() - transaction.since);
  }

  private static TransactionResult noEpoch() {
    return new TransactionResult.Aborted(
        new TransactionResult.AbortReason.Unavailable("the decision log cannot be reached"));
  }

  // ---- epochs

  private void readOpenEpoch(Consumer<Outcome<Long>> reply) {
    context
        .decisions()
        .query(Consistency.LINEARIZABLE, state -> state.log().openEpoch(context.self()), reply);
  }

  private void takeEpoch() {
    if (takingEpoch) {
      return;
    }
    takingEpoch = true;
    readOpenEpoch(outcome -> {
      if (outcome instanceof Outcome.Done<Long>(var last, _)) {
        if (last == 0) {
          takeFirstEpoch();
        } else {
          takeEpochAfter(last);
        }
      } else {
        epochNotTaken();
      }
    });
  }

  private void takeFirstEpoch() {
    long closed = 1 + context.scheduler().random(FIRST_EPOCH_MAX);
    context.submit(
        new DecisionLogCommand.Fence(context.self(), closed),
        outcome -> {
          if (outcome instanceof Outcome.Done(DecisionLogAnswer.Fenced(var last), _)) {
            takeEpochAfter(last);
          } else {
            epochNotTaken();
          }
        });
  }

  private void takeEpochAfter(long last) {
    context.submit(
        new DecisionLogCommand.TakeEpoch(context.self(), last),
        outcome -> {
          if (outcome instanceof Outcome.Done(DecisionLogAnswer.EpochTaken(var taken), _)) {
            epochTaken(taken);
          } else {
            epochNotTaken();
          }
        });
  }

  /// If another node has closed an epoch, transactions of it may still be undecided here. They ask
  /// the decision log for their outcome, which must not be removed before.
  private void epochTaken(long taken) {
    takingEpoch = false;
    epoch = OptionalLong.of(taken);
    sequence = 0;
    lastSequence = context.options().epochLength();
    long oldestUndecided =
        active.values().stream()
            .filter(ActiveTransaction::isUndecided)
            .mapToLong(transaction -> transaction.id().epoch())
            .min()
            .orElse(taken);
    context.submit(new DecisionLogCommand.Prune(context.self(), oldestUndecided), _ -> {});
    beginPending();
  }

  private void epochNotTaken() {
    takingEpoch = false;
    List<Pending> refused = List.copyOf(pending);
    pending.clear();
    refused.forEach(each -> each.reply.accept(noEpoch()));
  }
}
