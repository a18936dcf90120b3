package io.quorate.jta.cluster;

import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.Op;
import io.quorate.client.Transactions;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.jta.commit.Decision;
import io.quorate.jta.commit.DecisionLog;
import io.quorate.jta.commit.KeyChanges;
import io.quorate.jta.commit.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// The decision log in a cluster. Thread-safe.
public final class ClusterLog implements DecisionLog, AutoCloseable {
  private final EtcdClient client;
  private final Transactions transactions;
  private final Duration ttl;
  private final ForgottenDecisions forgotten = new ForgottenDecisions();
  private final Set<Long> ownIds = ConcurrentHashMap.newKeySet();
  private volatile Owner owner;

  private ClusterLog(EtcdClient client, Transactions transactions, Duration ttl) {
    this.client = client;
    this.transactions = transactions;
    this.ttl = ttl;
    this.owner = newOwner(LogIdentity.of(client));
  }

  /// @param transactions for those that change keyspaces
  /// @param ttl after this time others finish the transactions of an instance that has crashed
  /// @throws io.quorate.client.EtcdException if the cluster does not answer
  public static ClusterLog open(EtcdClient client, Transactions transactions, Duration ttl) {
    return new ClusterLog(client, transactions, ttl);
  }

  private Owner newOwner(LogIdentity log) {
    Owner opened = Owner.open(client, transactions, forgotten, ttl, log);
    ownIds.add(opened.id());
    return opened;
  }

  @Override
  public TransactionId begin() {
    return liveOwner().begin();
  }

  /// An owner that was taken for dead never decides again, so another one replaces it.
  private Owner liveOwner() {
    Owner current = owner;
    if (current.isAlive()) {
      return current;
    }
    synchronized (this) {
      if (!owner.isAlive()) {
        owner = newOwner(owner.log());
      }
      return owner;
    }
  }

  private synchronized void continueIn(LogIdentity log) {
    if (!log.equals(owner.log())) {
      Owner former = owner;
      owner = newOwner(log);
      former.close();
    }
  }

  @Override
  public CompletableFuture<Boolean> decide(Decision decision, KeyChanges changes) {
    Owner current = owner;
    return current.id() == decision.transaction().owner()
        ? current.decide(decision, changes)
        : CompletableFuture.completedFuture(false);
  }

  @Override
  public void forget(TransactionId transaction) {
    forgotten.add(transaction);
  }

  @Override
  public Set<TransactionId> forgotten() {
    return forgotten.undeleted();
  }

  @Override
  public boolean isOwn(TransactionId transaction) {
    return ownIds.contains(transaction.owner());
  }

  /// If the cluster was restored from a backup, this instance goes on in a new log.
  @Override
  public Content read() {
    forgotten.flush(client);
    while (true) {
      TxnResult result =
          client
              .txn(
                  Txn.when()
                      .then(
                          Op.get(LogKeys.LOG),
                          Op.get(KeyRange.prefix(LogKeys.OWNERS)),
                          Op.get(KeyRange.prefix(LogKeys.DECISIONS))))
              .orElseThrow();
      // Not before: what was read may be the backup's.
      long history = client.history();
      Optional<LogIdentity> log =
          result.found().get(0).keyValues().stream()
              .findFirst()
              .map(LogIdentity::decode)
              .filter(found -> found.isOf(history));
      if (log.isPresent()) {
        continueIn(log.get());
        return content(log.get(), result);
      }
      continueIn(LogIdentity.of(client));
    }
  }

  private static Content content(LogIdentity log, TxnResult result) {
    Set<Long> owners =
        result.found().get(1).keyValues().stream()
            .map(each -> LogKeys.ownerOf(each.key()))
            .collect(Collectors.toSet());
    List<Decision> decisions =
        result.found().get(2).keyValues().stream()
            .map(each -> DecisionFormat.decode(each))
            .toList();
    return new Content(log.id(), owners, decisions);
  }

  /// Ends the owner, so that others take over at once what is not finished.
  @Override
  public void close() {
    forgotten.flush(client);
    owner.close();
    transactions.close();
    client.close();
  }
}
