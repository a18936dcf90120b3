package io.quorate.jta.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.ReadOptions;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.jta.commit.DecisionLog.Memory;
import io.quorate.jta.commit.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Reads and drops the [Note]s about finished transactions.
///
/// The txn that drops notes also raises the owner's mark to their highest number. So a transaction
/// above the mark that has neither a decision nor a note has never had one. Clocks decide only how
/// long the log can tell, and never an outcome.
final class Notes {
  /// With the mark, less than the 128 operations that etcd allows.
  private static final int PAGE = 100;

  private static final int SWEEPS_PER_RETENTION = 10;

  /// Notes stay so many times longer if one of their databases may not have been looked at.
  private static final int UNSEEN_FACTOR = 24;

  private final EtcdClient client;
  private final String application;
  private final Duration retention;
  private final InstantSource clock;

  // Used by the thread of recovery.
  private Instant lastSweep;
  private boolean haveAllAnswered;

  Notes(EtcdClient client, String application, Duration retention, InstantSource clock) {
    this.client = client;
    this.application = application;
    this.retention = retention;
    this.clock = clock;
    this.lastSweep = clock.instant();
  }

  /// The operations that write notes about some transactions.
  List<Op> about(List<TransactionId> transactions) {
    List<Op> puts = new ArrayList<>();
    transactions.stream()
        .collect(Collectors.groupingBy(LogKeys::block))
        .forEach((block, some) -> {
          Note note = Note.of(some, clock.instant().truncatedTo(ChronoUnit.SECONDS), application);
          puts.add(Op.put(note.newKey(block), note.encode()));
        });
    return puts;
  }

  Memory recall(TransactionId transaction) {
    TxnResult result =
        client
            .txn(
                Txn.when()
                    .then(
                        Op.get(LogKeys.decision(transaction)),
                        Op.get(KeyRange.prefix(Bytes.utf8(LogKeys.block(transaction)))),
                        Op.get(LogKeys.dropped(transaction.owner()))))
            .orElseThrow();
    if (result.found().get(0).first().isPresent()
        || result.found().get(1).keyValues().stream()
            .anyMatch(each -> Note.decode(each).contains(transaction.number()))) {
      return Memory.COMMITTED;
    }
    return transaction.number() <= mark(result.found().get(2).first())
        ? Memory.TOO_OLD
        : Memory.UNDECIDED;
  }

  private static long mark(Optional<KeyValue> stored) {
    return stored.map(each -> Long.parseLong(each.value().toUtf8())).orElse(0L);
  }

  /// See [io.quorate.jta.commit.DecisionLog#dropOldNotes]. The first sweep of an instance comes
  /// when it has had time to add all its databases, and counts them as unseen.
  void dropOld(boolean allAnswer, Set<Long> ownIds) {
    haveAllAnswered &= allAnswer;
    Instant now = clock.instant();
    if (Duration.between(lastSweep, now).abs().compareTo(retention.dividedBy(SWEEPS_PER_RETENTION))
        < 0) {
      return;
    }
    boolean areSeen = haveAllAnswered;
    lastSweep = now;
    haveAllAnswered = allAnswer;
    KeyRange rest = LogKeys.notes();
    for (Optional<KeyValue> next = first(rest); next.isPresent(); next = first(rest)) {
      long owner = LogKeys.ownerOfNote(next.get().key());
      // Instances without a name may be of different applications.
      Predicate<Note> isOurs =
          note ->
              ownIds.contains(owner)
                  || (!application.isEmpty() && note.application().equals(application));
      dropOld(
          owner,
          note ->
              note.at()
                  .plus(retention.multipliedBy(areSeen && isOurs.test(note) ? 1 : UNSEEN_FACTOR))
                  .isBefore(now));
      rest = KeyRange.between(LogKeys.notes(owner).end(), rest.end());
    }
  }

  private Optional<KeyValue> first(KeyRange keys) {
    return client.get(keys, ReadOptions.DEFAULT.withLimit(1)).first();
  }

  /// Ends early if another instance does the same.
  private void dropOld(long owner, Predicate<Note> isOld) {
    while (true) {
      List<KeyValue> old =
          client.get(LogKeys.notes(owner), ReadOptions.DEFAULT.withLimit(PAGE)).keyValues().stream()
              .filter(each -> isOld.test(Note.decode(each)))
              .toList();
      if (old.isEmpty() || !drop(owner, old)) {
        return;
      }
    }
  }

  private boolean drop(long owner, List<KeyValue> notes) {
    Bytes key = LogKeys.dropped(owner);
    Optional<KeyValue> stored = first(KeyRange.key(key));
    long highest =
        notes.stream().mapToLong(each -> Note.decode(each).last()).reduce(mark(stored), Math::max);
    List<Op> operations =
        new ArrayList<>(List.of(Op.put(key, Bytes.utf8(String.valueOf(highest)))));
    notes.forEach(each -> operations.add(Op.delete(each.key())));
    Compare isUnchanged =
        Compare.modRevision(
            key, Compare.Relation.EQUAL, stored.map(KeyValue::modRevision).orElse(0L));
    return client
        .txn(Txn.when(isUnchanged).then(operations.toArray(Op[]::new)))
        .orElseThrow()
        .succeeded();
  }
}
