package io.quorate.protocol.commit.decisionlog;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The decisions of transactions, as a state machine to be replicated. The first decision about a
/// transaction is final.
///
/// A coordinator numbers its transactions within an epoch, which it takes when it starts. One
/// entry, a fence, closes all earlier epochs of a coordinator: their transactions that are not
/// committed are aborted. Time never closes an epoch.
///
/// | command | before | after |
/// | --- | --- | --- |
/// | `TakeEpoch(n1, 2)` | `n1` has epoch 2 | `n1` has epoch 3; what is undecided in epoch 2 is aborted |
/// | `Decide(n1/3/17, commit)` | undecided | committed |
/// | `Decide(n1/3/17, abort)` | committed | committed: the answer is commit |
/// | `Complete(n1/3/17)` | committed | completed: participants need not be told any more |
/// | `Prune(n1, 3)` | records of epochs 1 and 2 | none; `n1/2/5` is answered as forgotten |
///
/// A commit is kept until all participants have applied it. Without its record a participant that
/// is still prepared would be told to abort.
public final class DecisionLog {
  /// The record of a transaction.
  public sealed interface Entry {
    record Committed(List<NodeId> participants) implements Entry {
      public Committed {
        participants = List.copyOf(participants);
      }
    }

    record Aborted() implements Entry {}

    /// Committed, and applied by all participants.
    record Completed() implements Entry {}
  }

  /// The complete state, for snapshots.
  ///
  /// @param fences the lowest epoch of each owner that is not closed
  /// @param floors the lowest epoch of each owner that is not pruned
  public record Contents(
      SortedMap<NodeId, Long> fences,
      SortedMap<NodeId, Long> floors,
      SortedMap<TransactionId, Entry> entries) {}

  /// The lowest epoch of each owner that is not closed: the one that it has taken last, unless
  /// another process has closed it.
  private final SortedMap<NodeId, Long> fences;

  /// The lowest epoch of each owner that is not pruned.
  private final SortedMap<NodeId, Long> floors;

  private final TreeMap<TransactionId, Entry> entries;

  public DecisionLog() {
    this.fences = new TreeMap<>();
    this.floors = new TreeMap<>();
    this.entries = new TreeMap<>();
  }

  /// Restores the state of a snapshot.
  public DecisionLog(Contents contents) {
    this.fences = new TreeMap<>(contents.fences());
    this.floors = new TreeMap<>(contents.floors());
    this.entries = new TreeMap<>(contents.entries());
  }

  /// A copy of the state.
  public Contents contents() {
    return new Contents(new TreeMap<>(fences), new TreeMap<>(floors), new TreeMap<>(entries));
  }

  public DecisionLogAnswer apply(DecisionLogCommand command) {
    return switch (command) {
      case DecisionLogCommand.TakeEpoch(var owner, var last) -> takeEpoch(owner, last);
      case DecisionLogCommand.Fence(var owner, var epoch) -> fence(owner, epoch);
      case DecisionLogCommand.Decide decide -> decide(decide);
      case DecisionLogCommand.Complete(var transaction) -> forget(transaction);
      case DecisionLogCommand.Prune(var owner, var epoch) -> prune(owner, epoch);
    };
  }

  private DecisionLogAnswer takeEpoch(NodeId owner, long last) {
    if (openEpoch(owner) != last) {
      return new DecisionLogAnswer.Fenced(openEpoch(owner));
    }
    fence(owner, last + 1);
    return new DecisionLogAnswer.EpochTaken(last + 1);
  }

  private DecisionLogAnswer fence(NodeId owner, long epoch) {
    if (epoch > openEpoch(owner)) {
      fences.put(owner, epoch);
      transactionsBefore(owner, epoch).values().removeIf(Entry.Aborted.class::isInstance);
    }
    return new DecisionLogAnswer.Fenced(openEpoch(owner));
  }

  private DecisionLogAnswer decide(DecisionLogCommand.Decide decide) {
    DecisionLogAnswer known = read(decide.transaction());
    if (!(known instanceof DecisionLogAnswer.Undecided)) {
      return known;
    }
    entries.put(
        decide.transaction(),
        switch (decide.outcome()) {
          case COMMITTED -> new Entry.Committed(decide.participants());
          case ABORTED -> new Entry.Aborted();
        });
    return new DecisionLogAnswer.Decided(decide.outcome());
  }

  private DecisionLogAnswer forget(TransactionId transaction) {
    if (entries.get(transaction) instanceof Entry.Committed) {
      entries.put(transaction, new Entry.Completed());
    }
    return read(transaction);
  }

  private DecisionLogAnswer prune(NodeId owner, long epoch) {
    SortedMap<TransactionId, Entry> closed =
        transactionsBefore(owner, Math.min(epoch, openEpoch(owner)));
    long floor =
        closed.entrySet().stream()
            .filter(each -> each.getValue() instanceof Entry.Committed)
            .mapToLong(each -> each.getKey().epoch())
            .min()
            .orElse(Math.min(epoch, openEpoch(owner)));
    if (floor > floor(owner)) {
      floors.put(owner, floor);
      transactionsBefore(owner, floor).clear();
    }
    return new DecisionLogAnswer.Pruned(floor(owner));
  }

  private SortedMap<TransactionId, Entry> transactionsBefore(NodeId owner, long epoch) {
    return entries.subMap(
        new TransactionId(owner, Long.MIN_VALUE, Long.MIN_VALUE),
        new TransactionId(owner, epoch, Long.MIN_VALUE));
  }

  // ---- queries

  /// The decision about a transaction.
  public DecisionLogAnswer read(TransactionId transaction) {
    return switch (entries.get(transaction)) {
      case Entry.Committed _ -> new DecisionLogAnswer.Decided(CommitOutcome.COMMITTED);
      case Entry.Aborted _ -> new DecisionLogAnswer.Decided(CommitOutcome.ABORTED);
      case Entry.Completed _ -> new DecisionLogAnswer.Completed();
      case null -> withoutRecord(transaction);
    };
  }

  private DecisionLogAnswer withoutRecord(TransactionId transaction) {
    if (transaction.epoch() < floor(transaction.owner())) {
      return new DecisionLogAnswer.Forgotten();
    }
    return transaction.epoch() < openEpoch(transaction.owner())
        ? new DecisionLogAnswer.Decided(CommitOutcome.ABORTED)
        : new DecisionLogAnswer.Undecided();
  }

  /// The lowest epoch of this owner that is not closed; 0 if it has taken none.
  public long openEpoch(NodeId owner) {
    return fences.getOrDefault(owner, 0L);
  }

  private long floor(NodeId owner) {
    return floors.getOrDefault(owner, 0L);
  }

  /// The commits that are not completed, and their participants.
  public SortedMap<TransactionId, List<NodeId>> unfinished() {
    SortedMap<TransactionId, List<NodeId>> unfinished = new TreeMap<>();
    for (Map.Entry<TransactionId, Entry> each : entries.entrySet()) {
      if (each.getValue() instanceof Entry.Committed(var participants)) {
        unfinished.put(each.getKey(), participants);
      }
    }
    return unfinished;
  }

  /// The owners of transactions with a record, and the last epoch of each with such a transaction.
  /// Takes time in proportion to the number of owners.
  public SortedMap<NodeId, Long> lastEpochs() {
    SortedMap<NodeId, Long> epochs = new TreeMap<>();
    TransactionId last = entries.isEmpty() ? null : entries.lastKey();
    while (last != null) {
      epochs.put(last.owner(), last.epoch());
      last = entries.lowerKey(new TransactionId(last.owner(), Long.MIN_VALUE, Long.MIN_VALUE));
    }
    return epochs;
  }
}
