package io.quorate.jta.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.Op;
import io.quorate.client.Outcome;
import io.quorate.client.Txn;
import io.quorate.jta.commit.TransactionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Decisions whose branches are all committed. Many of them are replaced by [Note]s in one txn, so
/// that no transaction needs a second write. Thread-safe.
///
/// If that txn is lost, recovery finds the decisions again.
final class ForgottenDecisions {
  /// Less than the 128 operations that etcd allows.
  private static final int OPERATIONS_MAX = 120;

  private static final int TAKEN_MAX = 1000;

  /// If an instance crashes, others look up each transaction that is not deleted yet.
  private static final int WORTH_WHILE = 64;

  private final Queue<TransactionId> waiting = new ConcurrentLinkedQueue<>();

  /// Those that wait, and those whose deletion has no answer yet.
  private final Set<TransactionId> undeleted = ConcurrentHashMap.newKeySet();

  void add(TransactionId transaction) {
    if (undeleted.add(transaction)) {
      waiting.add(transaction);
    }
  }

  /// What the log may still contain.
  Set<TransactionId> undeleted() {
    return Set.copyOf(undeleted);
  }

  boolean areMany() {
    return undeleted.size() >= WORTH_WHILE;
  }

  /// The keys of decisions: one range for each series of successive transactions. It contains no
  /// other decision.
  static List<KeyRange> keys(List<TransactionId> transactions) {
    List<KeyRange> ranges = new ArrayList<>();
    Deque<TransactionId> series = new ArrayDeque<>();
    for (TransactionId each : transactions.stream().sorted().toList()) {
      if (!series.isEmpty() && !each.equals(series.getLast().next())) {
        ranges.add(keys(series));
        series.clear();
      }
      series.add(each);
    }
    if (!series.isEmpty()) {
      ranges.add(keys(series));
    }
    return ranges;
  }

  private static KeyRange keys(Deque<TransactionId> series) {
    Bytes first = LogKeys.decision(series.getFirst());
    return series.size() == 1
        ? KeyRange.key(first)
        : KeyRange.between(first, LogKeys.decision(series.getLast().next()));
  }

  /// Call [#deleted] or [#retry] afterwards.
  List<TransactionId> take(int atMost) {
    List<TransactionId> taken = new ArrayList<>();
    TransactionId next;
    while (taken.size() < atMost && (next = waiting.poll()) != null) {
      taken.add(next);
    }
    return taken;
  }

  void deleted(List<TransactionId> taken) {
    taken.forEach(undeleted::remove);
  }

  void retry(List<TransactionId> taken) {
    waiting.addAll(taken);
  }

  /// Deletes all of them now.
  void flush(EtcdClient client, Notes notes) {
    int atMost = TAKEN_MAX;
    for (int left = undeleted.size(); left > 0; ) { // not those that come meanwhile
      List<TransactionId> next = take(Math.min(left, atMost));
      List<Op> operations = new ArrayList<>(notes.about(next));
      keys(next).forEach(each -> operations.add(Op.delete(each)));
      if (operations.size() > OPERATIONS_MAX) {
        retry(next);
        atMost = next.size() / 2;
      } else if (!next.isEmpty()
          && client.txn(Txn.when().then(operations.toArray(Op[]::new))) instanceof Outcome.Done) {
        deleted(next);
        left -= next.size();
      } else {
        retry(next);
        return;
      }
    }
  }
}
