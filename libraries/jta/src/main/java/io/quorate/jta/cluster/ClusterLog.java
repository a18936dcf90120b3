package io.quorate.jta.cluster;

import static java.util.Objects.requireNonNull;

import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyRange;
import io.quorate.client.Op;
import io.quorate.client.Transactions;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.timer.Timers;
import io.quorate.jta.commit.Application;
import io.quorate.jta.commit.Decision;
import io.quorate.jta.commit.DecisionLog;
import io.quorate.jta.commit.KeyChanges;
import io.quorate.jta.commit.TransactionId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The decision log in a cluster. Thread-safe.
public final class ClusterLog implements DecisionLog, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ClusterLog.class.getName());

  /// How long transactions wait for the successor of an owner.
  private static final Duration SUCCESSION = Duration.ofSeconds(1);

  /// Under load, each note is about the transactions of so long.
  private static final Duration FLUSH_PAUSE = Duration.ofMillis(250);

  /// @param ttl after this time others finish the transactions of an instance that has crashed
  /// @param retention how long the log remembers a transaction that is finished
  public record Options(
      Application application, Duration ttl, Duration retention, InstantSource clock) {}

  private final EtcdClient client;
  private final Transactions transactions;
  private final Duration ttl;
  private final Executor background;
  private final Notes notes;
  private final ForgottenDecisions forgotten = new ForgottenDecisions();
  private final AtomicLong nextFlushNanos = new AtomicLong(System.nanoTime());
  private final Set<Long> ownIds = ConcurrentHashMap.newKeySet();
  private volatile Owner owner;

  /// Completes when the successor of an owner was opened, or when it has taken too long.
  private record Succession(Owner of, CompletableFuture<Boolean> awaited) {}

  private final AtomicReference<@Nullable Succession> succession = new AtomicReference<>();
  private volatile boolean isClosed;

  private ClusterLog(
      EtcdClient client, Transactions transactions, Options options, Executor background) {
    this.client = client;
    this.transactions = transactions;
    this.ttl = options.ttl;
    this.background = background;
    this.notes = new Notes(client, options.application.name(), options.retention, options.clock);
    this.owner = newOwner(LogIdentity.of(client));
  }

  /// @param transactions for those that change keyspaces
  /// @param background runs tasks that wait for the cluster
  /// @throws io.quorate.client.EtcdException if the cluster does not answer
  public static ClusterLog open(
      EtcdClient client, Transactions transactions, Options options, Executor background) {
    return new ClusterLog(client, transactions, options, background);
  }

  private Owner newOwner(LogIdentity log) {
    Owner opened = Owner.open(client, transactions, ttl, log);
    ownIds.add(opened.id());
    return opened;
  }

  /// An owner that was taken for dead never decides again, so another one replaces it. Until the
  /// cluster allows that, transactions begin with the old one: those in one database need no
  /// decision.
  @Override
  public TransactionId begin() {
    Owner current = owner;
    if (!current.isAlive()) {
      awaitSuccessor(current);
    }
    return owner.begin();
  }

  private void awaitSuccessor(Owner ended) {
    Succession own = new Succession(ended, new CompletableFuture<>());
    Succession present =
        requireNonNull(
            succession.updateAndGet(
                known -> known != null && known.of.equals(ended) ? known : own));
    if (present.equals(own)) {
      var unused = Timers.after(SUCCESSION, Runnable::run, () -> own.awaited.complete(false));
      inBackground(() -> {
        replaceEndedOwner();
        own.awaited.complete(true);
      });
    }
    var unused = present.awaited.join();
  }

  /// The next [#read] repeats what fails here.
  private void inBackground(Runnable task) {
    try {
      background.execute(() -> {
        try {
          task.run();
        } catch (RuntimeException e) {
          LOG.log(System.Logger.Level.DEBUG, "the cluster does not answer", e);
        }
      });
    } catch (RejectedExecutionException e) {
      // The instance is being closed.
    }
  }

  private synchronized void continueIn(LogIdentity log) {
    Owner former = owner;
    if (!isClosed && !log.equals(former.log())) {
      owner = newOwner(log);
      former.close();
    }
  }

  /// The former owner is not closed: it may still learn what became of its last batch.
  private synchronized void replaceEndedOwner() {
    try {
      if (!isClosed && !owner.isAlive()) {
        owner = newOwner(owner.log());
      }
    } catch (EtcdException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot commit transactions over several resources for now: {0}",
          e.getMessage());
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
    long due = nextFlushNanos.get();
    long now = System.nanoTime();
    if (forgotten.areMany()
        && now - due >= 0
        && nextFlushNanos.compareAndSet(due, now + FLUSH_PAUSE.toNanos())) {
      inBackground(() -> forgotten.flush(client, notes));
    }
  }

  @Override
  public Memory recall(TransactionId transaction) {
    return notes.recall(transaction);
  }

  @Override
  public void dropOldNotes(boolean allAnswer) {
    notes.dropOld(allAnswer, ownIds);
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
    forgotten.flush(client, notes);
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
      long history = client.history(LogKeys.LOG);
      Optional<LogIdentity> log =
          result.found().get(0).keyValues().stream()
              .findFirst()
              .map(LogIdentity::decode)
              .filter(found -> found.isOf(history));
      if (log.isPresent()) {
        continueIn(log.get());
        replaceEndedOwner();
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
    isClosed = true;
    forgotten.flush(client, notes);
    owner.close();
    transactions.close();
    client.close();
  }
}
