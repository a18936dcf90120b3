package io.quorate.jta;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Transactions;
import io.quorate.jta.cluster.ClusterLog;
import io.quorate.jta.cluster.LeaderFirst;
import io.quorate.jta.commit.ActiveTransactions;
import io.quorate.jta.commit.Coordinator;
import io.quorate.jta.commit.Parallel;
import io.quorate.jta.commit.Recovery;
import io.quorate.jta.database.Database;
import io.quorate.jta.database.PoolOptions;
import io.quorate.jta.database.TransactionalDataSource;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.UserTransaction;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.apiguardian.api.API;

/// Transactions over several databases.
///
/// ```java
/// try (QuorateTransactions transactions = QuorateTransactions.connect("127.0.0.1:2379")) {
///   DataSource accounts = transactions.dataSource("accounts", postgres);
///   DataSource stock = transactions.dataSource("stock", mariadb);
///   transactions.run(() -> {
///     // work with connections of both
///   });
/// }
/// ```
///
/// A transaction is committed when its decision is in the replicated log of the cluster. So any
/// instance of the application finishes what another one has left behind, if it has data sources
/// with the same names. Thread-safe.
@API(status = STABLE)
public final class QuorateTransactions implements AutoCloseable {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  private final TransactionSettings settings;
  private final EtcdClient client;
  private final ClusterLog log;
  private final ExecutorService threads;
  private final Timeouts timeouts;
  private final Recovery recovery;
  private final RecoveryThread recoveryThread;
  private final Manager manager;
  private final List<Database> databases = new CopyOnWriteArrayList<>();

  private QuorateTransactions(TransactionSettings settings) {
    this.settings = settings;
    ThreadFactory daemons = QuorateTransactions::daemon;
    List<Endpoint> endpoints = LeaderFirst.order(settings.endpoints());
    this.client = EtcdClient.of(endpoints, REQUEST_TIMEOUT);
    this.log =
        ClusterLog.open(
            client, Transactions.of(endpoints, settings.commitTimeout()), settings.takeover());
    this.threads = Executors.newCachedThreadPool(daemons);
    this.timeouts = new Timeouts(daemons);
    ActiveTransactions active = new ActiveTransactions();
    this.recovery = new Recovery(log, active);
    this.recoveryThread = new RecoveryThread(recovery);
    this.manager =
        new Manager(
            new Coordinator(
                log,
                recovery,
                active,
                new Parallel(threads),
                new Coordinator.Options(settings.commitTimeout(), settings.awaitsDatabases())),
            timeouts,
            settings.timeout());
    recoveryThread.start();
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "quorate-transactions");
    thread.setDaemon(true);
    return thread;
  }

  /// Connects with the default settings.
  ///
  /// @param endpoints the nodes of the cluster, such as `10.0.0.1:2379,10.0.0.2:2379`
  /// @throws io.quorate.client.EtcdException if the cluster does not answer
  public static QuorateTransactions connect(String endpoints) {
    return connect(TransactionSettings.of(endpoints));
  }

  /// @throws io.quorate.client.EtcdException if the cluster does not answer
  public static QuorateTransactions connect(TransactionSettings settings) {
    return new QuorateTransactions(settings);
  }

  /// Adds a database. Its connections take part in the transaction of the thread that gets them;
  /// without a transaction they commit automatically. The data source has its own pool.
  ///
  /// @param name identifies the database for all instances of the application, and for ever: up to
  ///   40 letters, digits, `_`, `.` and `-`
  /// @throws SQLException if there is no connection
  /// @throws IllegalStateException if the database does not allow what transactions need. The
  ///   message names the statement that corrects it
  public DataSource dataSource(String name, XADataSource source) throws SQLException {
    if (databases.stream().anyMatch(each -> each.name().equals(name))) {
      throw new IllegalArgumentException("there is a data source %s already".formatted(name));
    }
    Database database =
        Database.open(
            name,
            source,
            new PoolOptions(settings.connections(), settings.timeout(), settings.commitTimeout()));
    databases.add(database);
    recovery.add(database);
    return new TransactionalDataSource(database, manager);
  }

  /// A keyspace of the cluster that takes part in transactions. Only Quorate has keyspaces, not
  /// etcd.
  ///
  /// @param name such as `default`
  public TransactionalKeyspace keyspace(String name) {
    return new TransactionalKeyspace(manager, client.inKeyspace(name), name);
  }

  /// What a transaction does.
  @FunctionalInterface
  public interface Work<E extends Exception> {
    void run() throws E;
  }

  /// As [Work], with a result.
  @FunctionalInterface
  public interface Computation<T, E extends Exception> {
    T run() throws E;
  }

  /// Runs work in a transaction, and commits it. An exception of the work rolls it back. If the
  /// thread has a transaction already, the work is part of that.
  ///
  /// @throws TransactionFailedException if it is not committed
  public <E extends Exception> void run(Work<E> work) throws E {
    var unused =
        this.<Boolean, E>call(() -> {
          work.run();
          return true;
        });
  }

  /// As [#run], with a result.
  ///
  /// @throws TransactionFailedException if it is not committed
  public <T, E extends Exception> T call(Computation<T, E> work) throws E {
    boolean isOwn = manager.current().filter(JtaTransaction::isOpen).isEmpty();
    if (isOwn) {
      begin();
    }
    T result;
    try {
      result = work.run();
    } catch (Throwable e) {
      if (isOwn) {
        manager.rollback();
      } else {
        manager.setRollbackOnly();
      }
      throw e;
    }
    if (isOwn) {
      commit();
    }
    return result;
  }

  private void begin() {
    try {
      manager.begin();
    } catch (NotSupportedException | SystemException e) {
      throw new TransactionFailedException(e);
    }
  }

  private void commit() {
    try {
      manager.commit();
    } catch (RollbackException
        | HeuristicMixedException
        | HeuristicRollbackException
        | SystemException e) {
      throw new TransactionFailedException(e);
    }
  }

  /// For applications, and for Spring's `JtaTransactionManager`.
  public UserTransaction userTransaction() {
    return manager;
  }

  /// For frameworks: it also suspends and resumes transactions.
  public TransactionManager transactionManager() {
    return manager;
  }

  /// For frameworks such as Hibernate.
  public TransactionSynchronizationRegistry synchronizationRegistry() {
    return new SynchronizationRegistry(manager);
  }

  /// Counts the transactions of this instance, for metrics.
  public TransactionStatistics statistics() {
    return manager.outcomes().statistics(inDoubt());
  }

  /// The branches that this instance has tried to finish without success. They hold locks, or
  /// someone has ended them by hand.
  public List<BranchInDoubt> inDoubt() {
    return recovery.inDoubt().stream()
        .map(each ->
            new BranchInDoubt(
                each.branch().toString(), each.resource(), each.since(), each.reason()))
        .toList();
  }

  /// Closes all data sources. Transactions that are not committed are rolled back.
  @Override
  public void close() {
    recoveryThread.close();
    timeouts.close();
    databases.forEach(Database::close);
    threads.shutdown();
    log.close();
  }
}
