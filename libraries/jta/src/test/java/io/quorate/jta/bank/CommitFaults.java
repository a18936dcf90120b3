package io.quorate.jta.bank;

import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.TcpProxy;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.LocalCluster;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;

/// Single transactions over two databases, each of which fails in a way that has led to lost money
/// or locks. PostgreSQL is the first database of all of them.
public final class CommitFaults implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final TransactionManager transactions;
  private final Account first;
  private final Account postgres;
  private final Account readers;
  private final Account mariadb;

  /// What is left of a transaction that adds a row to both databases.
  ///
  /// @param answer `committed`, or the exception of the commit
  /// @param first whether the first database has changed
  /// @param second whether the second database has changed
  /// @param inDoubt prepared transactions that are not finished within 20 seconds
  /// @param forEver those that are not finished either when the server gives up lost sessions
  public record Result(String answer, boolean first, boolean second, int inDoubt, int forEver) {}

  /// @param first a PostgreSQL server
  /// @param postgres another one
  public CommitFaults(
      BankManager manager, DatabaseServer first, DatabaseServer postgres, DatabaseServer mariadb)
      throws Exception {
    this.transactions = manager.transactions();
    this.first = new Account(manager, "first", first, "");
    this.postgres = new Account(manager, "postgres", postgres, "");
    this.readers = new Account(manager, "readers", postgres, "&readOnly=true");
    this.mariadb = new Account(manager, "mariadb", mariadb, "");
    for (DatabaseServer server : List.of(first, postgres, mariadb)) {
      server.execute("create table bookings (id int)");
    }
    postgres.execute("create table names (name int unique deferrable initially deferred)");
  }

  /// The server ends the session between prepare and commit, as in a restart.
  public Result sessionEnded() throws Exception {
    postgres.proxy.beforeNext("COMMIT", postgres.server::endSessions);
    return addToBoth(postgres);
  }

  /// The connection is lost between prepare and commit, and the server does not notice it. MariaDB
  /// then tells other sessions that the transaction is unknown.
  public Result connectionHalfOpen() throws Exception {
    mariadb.proxy.beforeNext("COMMIT", mariadb.proxy::halfOpen);
    return addToBoth(mariadb);
  }

  /// A read-only connection. PostgreSQL's driver prepares its transaction, and says that there is
  /// nothing to finish.
  public Result readOnly() throws Exception {
    return run(
        postgres,
        () -> {
          first.add();
          readers.execute("select id from bookings");
        });
  }

  /// The database refuses to prepare, because a deferred constraint is violated.
  public Result prepareRefused() throws Exception {
    return run(
        postgres,
        () -> {
          first.add();
          postgres.execute("insert into names values (1), (1)");
        });
  }

  /// An administrator rolls the prepared transaction back before it is committed.
  public Result rolledBackByAdministrator() throws Exception {
    DatabaseServer server = postgres.server;
    Set<String> before = new HashSet<>(server.prepared());
    postgres.proxy.beforeNext(
        "COMMIT",
        () ->
            server.prepared().stream()
                .filter(id -> !before.contains(id))
                .forEach(id -> server.execute("rollback prepared '%s'".formatted(id))));
    return addToBoth(postgres);
  }

  private Result addToBoth(Account second) throws Exception {
    return run(
        second,
        () -> {
          first.add();
          second.add();
        });
  }

  private interface Work {
    void run() throws SQLException;
  }

  private Result run(Account second, Work work) throws Exception {
    List<Account> both = List.of(first, second);
    List<Integer> before = both.stream().map(Account::value).toList();
    List<Set<String>> prepared =
        both.stream().map(account -> Set.copyOf(account.server.prepared())).toList();
    String answer = commit(work);
    int inDoubt = awaitEnd(both, prepared);
    if (inDoubt > 0) {
      second.proxy.cut();
    }
    int forEver = awaitEnd(both, prepared);
    return new Result(
        answer, first.value() != before.get(0), second.value() != before.get(1), inDoubt, forEver);
  }

  private String commit(Work work) throws Exception {
    transactions.begin();
    try {
      work.run();
    } catch (SQLException e) {
      transactions.rollback();
      throw e;
    }
    try {
      transactions.commit();
      return "committed";
    } catch (Exception e) {
      return e.getClass().getSimpleName();
    } finally {
      if (transactions.getStatus() != Status.STATUS_NO_TRANSACTION) {
        transactions.suspend();
      }
    }
  }

  /// @return the number of transactions that have not ended in time
  private static int awaitEnd(List<Account> accounts, List<Set<String>> before) {
    try {
      return LocalCluster.await(
          "the end of a transaction",
          PATIENCE,
          () -> Optional.of(inDoubt(accounts, before)).filter(count -> count == 0));
    } catch (CheckFailedException e) {
      return inDoubt(accounts, before);
    }
  }

  private static int inDoubt(List<Account> accounts, List<Set<String>> before) {
    int count = 0;
    for (int i = 0; i < accounts.size(); i++) {
      Set<String> now = new HashSet<>(accounts.get(i).server.prepared());
      now.removeAll(before.get(i));
      count += now.size();
    }
    return count;
  }

  @Override
  public void close() {
    List.of(first, postgres, readers, mariadb).forEach(account -> account.proxy.close());
  }

  private static final class Account {
    private final DatabaseServer server;
    private final TcpProxy proxy;
    private final DataSource source;

    Account(BankManager manager, String name, DatabaseServer server, String options)
        throws Exception {
      this.server = server;
      this.proxy = new TcpProxy(server.port());
      this.source = manager.dataSource(name, server.url(proxy.port()) + options);
    }

    void add() throws SQLException {
      execute("insert into bookings values (1)");
    }

    void execute(String sql) throws SQLException {
      try (Connection connection = source.getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute(sql);
      }
    }

    int value() {
      return Integer.parseInt(server.execute("select count(*) from bookings").get(0));
    }
  }
}
