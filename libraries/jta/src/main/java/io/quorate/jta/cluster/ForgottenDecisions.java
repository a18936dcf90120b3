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

/// Decisions whose branches are all committed. They are deleted together with a later batch of
/// decisions, so that no transaction needs a second write, or by [#flush]. Thread-safe.
///
/// Successive transactions need only one operation. So it is worth while to wait for some more.
///
/// If a deletion is lost, recovery finds the decision again.
final class ForgottenDecisions {
  private static final int TXN_MAX = 100;

  /// If an instance crashes, others look up each transaction that is not deleted yet.
  private static final int WORTH_WHILE = 30;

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

  /// As [#take], or none if only a few wait.
  List<TransactionId> takeMany(int atMost) {
    return undeleted.size() < WORTH_WHILE ? List.of() : take(atMost);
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
  void flush(EtcdClient client) {
    List<TransactionId> next = take(TXN_MAX);
    while (!next.isEmpty()) {
      Op[] deletions = keys(next).stream().map(Op::delete).toArray(Op[]::new);
      if (!(client.txn(Txn.when().then(deletions)) instanceof Outcome.Done)) {
        retry(next);
        return;
      }
      deleted(next);
      next = take(TXN_MAX);
    }
  }
}
