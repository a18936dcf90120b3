package io.quorate.jta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.DatabaseTransaction;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.jta.database.TcpProxy;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.SystemTest;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.RollbackException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Transactions over PostgreSQL and MariaDB whose connections fail.
@SystemTest
class FaultsTest {
  @RegisterExtension static final QuorateServer CLUSTER = QuorateServer.start();

  private static PostgresServer postgres;
  private static MariaDbServer mariaDb;

  private TcpProxy toPostgres;
  private TcpProxy toMariaDb;
  private QuorateTransactions transactions;
  private DataSource accounts;
  private DataSource stock;

  @BeforeAll
  static void startServers() {
    postgres = PostgresServer.open("wal_writer_delay=10s"); // so that a crash loses something
    mariaDb = MariaDbServer.open();
    postgres.execute("create table accounts (id int primary key, amount int)");
    mariaDb.execute("create table stock (id int primary key, amount int)");
  }

  @AfterAll
  static void stopServers() {
    if (postgres != null) {
      postgres.close();
    }
    if (mariaDb != null) {
      mariaDb.close();
    }
  }

  @BeforeEach
  void connect() throws SQLException {
    postgres.execute("truncate accounts");
    postgres.execute("insert into accounts values (1, 100)");
    mariaDb.execute("delete from stock");
    mariaDb.execute("insert into stock values (1, 100)");
    toPostgres = new TcpProxy(postgres.port());
    toMariaDb = new TcpProxy(mariaDb.port());
    transactions =
        QuorateTransactions.connect(
            TransactionSettings.of(CLUSTER.endpoint().toString())
                .withTakeover(Duration.ofSeconds(2)));
    accounts = transactions.dataSource("accounts", postgres.dataSource(toPostgres.port()));
    stock = transactions.dataSource("stock", mariaDb.dataSource(toMariaDb.port()));
  }

  @AfterEach
  void disconnect() {
    transactions.close();
    toPostgres.close();
    toMariaDb.close();
  }

  private static void execute(DataSource source, String sql) throws SQLException {
    try (Connection connection = source.getConnection();
        PreparedStatement statement = connection.prepareStatement(sql)) {
      var _ = statement.execute();
    }
  }

  private void transfer() throws SQLException {
    execute(accounts, "update accounts set amount = amount - 1");
    execute(stock, "update stock set amount = amount + 1");
  }

  private static String amounts() {
    return postgres.execute("select amount from accounts").getFirst()
        + " and "
        + mariaDb.execute("select amount from stock").getFirst();
  }

  private static void assertFinished(String amounts) {
    assertEquals(amounts, amounts());
    assertEquals(List.of(), postgres.prepared());
    assertEquals(List.of(), mariaDb.prepared());
  }

  private static void awaitNothingPrepared() {
    var _ =
        LocalCluster.await(
            "the end of all branches",
            () ->
                postgres.prepared().isEmpty() && mariaDb.prepared().isEmpty()
                    ? Optional.of(true)
                    : Optional.empty());
  }

  @Test
  void a_session_of_PostgreSQL_that_ends_before_the_commit_changes_nothing() throws SQLException {
    toPostgres.beforeNext("COMMIT PREPARED", postgres::endSessions);

    transactions.run(this::transfer);

    assertFinished("99 and 101");
  }

  @Test
  void a_lost_answer_of_PostgreSQL_to_the_commit_is_looked_up() throws SQLException {
    toPostgres.beforeNext("COMMIT PREPARED", toPostgres::loseAnswers);

    transactions.run(this::transfer);

    assertFinished("99 and 101");
  }

  /// The server keeps the session, and with it the branch: it answers to others that the branch
  /// does not exist.
  @Test
  void a_half_open_connection_to_MariaDB_at_the_commit_loses_nothing() throws SQLException {
    toMariaDb.beforeNext("XA COMMIT", toMariaDb::halfOpen);

    transactions.run(this::transfer);

    assertFinished("99 and 101");
  }

  @Test
  void a_lost_answer_of_MariaDB_to_the_commit_is_looked_up() throws SQLException {
    toMariaDb.beforeNext("XA COMMIT", toMariaDb::loseAnswers);

    transactions.run(this::transfer);

    assertFinished("99 and 101");
  }

  @Test
  void a_lost_answer_to_a_prepare_rolls_the_transaction_back() {
    for (TcpProxy proxy : List.of(toPostgres, toMariaDb)) {
      proxy.beforeNext(
          proxy == toPostgres ? "PREPARE TRANSACTION" : "XA PREPARE", proxy::loseAnswers);

      TransactionFailedException failure =
          assertThrows(TransactionFailedException.class, () -> transactions.run(this::transfer));

      assertTrue(failure.isRolledBack());
      awaitNothingPrepared();
      assertFinished("100 and 100");
    }
  }

  @Test
  void an_error_that_the_application_ignores_rolls_the_transaction_back() {
    TransactionFailedException failure =
        assertThrows(
            TransactionFailedException.class,
            () ->
                transactions.run(() -> {
                  transfer();
                  assertThrows(
                      SQLException.class,
                      () -> execute(accounts, "insert into accounts values (1, 1)"));
                }));

    assertTrue(failure.isRolledBack());
    awaitNothingPrepared();
    assertFinished("100 and 100");
  }

  @Test
  void a_lost_answer_to_the_commit_of_a_single_database_is_looked_up() throws SQLException {
    toPostgres.beforeNext("COMMIT", toPostgres::loseAnswers);
    transactions.run(() -> execute(accounts, "update accounts set amount = 1"));
    toMariaDb.beforeNext("XA COMMIT", toMariaDb::loseAnswers);
    transactions.run(() -> execute(stock, "update stock set amount = 1"));

    assertFinished("1 and 1");
  }

  @Test
  void a_lost_commit_of_a_single_database_rolls_the_transaction_back() {
    toPostgres.beforeNext("COMMIT", toPostgres::halfOpen);
    assertThrows(
        TransactionFailedException.class,
        () -> transactions.run(() -> execute(accounts, "update accounts set amount = 1")));
    toMariaDb.beforeNext("XA COMMIT", toMariaDb::halfOpen);
    assertThrows(
        TransactionFailedException.class,
        () -> transactions.run(() -> execute(stock, "update stock set amount = 1")));

    assertFinished("100 and 100");
  }

  @Test
  void a_transaction_that_only_reads_in_one_database_leaves_nothing_there() throws SQLException {
    transactions.run(() -> {
      execute(accounts, "select * from accounts");
      execute(stock, "update stock set amount = 1");
    });

    assertFinished("100 and 1");
  }

  @Test
  void the_locks_of_a_half_open_session_are_released() throws SQLException {
    for (TcpProxy proxy : List.of(toPostgres, toMariaDb)) {
      assertThrows(
          SQLException.class,
          () ->
              transactions.run(() -> {
                transfer();
                proxy.halfOpen();
                transfer();
              }));

      transactions.run(this::transfer); // waits for the locks
    }

    assertFinished("98 and 102");
  }

  @Test
  void a_transaction_that_takes_too_long_is_rolled_back() throws Exception {
    transactions.transactionManager().setTransactionTimeout(1);
    transactions.transactionManager().begin();
    transfer();
    execute(stock, "update stock set amount = 1");
    var _ =
        LocalCluster.await(
            "the end of the transaction",
            () ->
                transactions.synchronizationRegistry().getRollbackOnly()
                    ? Optional.of(true)
                    : Optional.empty());

    assertThrows(SQLException.class, this::transfer);
    assertThrows(RollbackException.class, () -> transactions.transactionManager().commit());
    assertFinished("100 and 100");
  }

  @Test
  void the_decision_of_an_administrator_is_reported() {
    toPostgres.beforeNext(
        "COMMIT PREPARED",
        () -> {
          String id = postgres.prepared().getFirst();
          postgres.execute("rollback prepared '%s'".formatted(id));
        });

    TransactionFailedException failure =
        assertThrows(TransactionFailedException.class, () -> transactions.run(this::transfer));

    assertEquals(HeuristicMixedException.class, failure.getCause().getClass());
    List<DatabaseTransaction> listed = DatabaseTransaction.list(CLUSTER.client());
    assertEquals(List.of("accounts", "stock"), listed.getFirst().databases());
    BranchInDoubt found =
        LocalCluster.await("a report", () -> transactions.inDoubt().stream().findFirst());
    assertEquals("accounts", found.database());
    assertEquals(1, transactions.statistics().inDoubt());
    assertFinished("100 and 101");
  }

  /// After a crash, PostgreSQL uses the ids of transactions again that were not on the disk yet.
  @Test
  void a_single_commit_that_a_crash_has_lost_is_not_reported() {
    CompletableFuture<Void> crash =
        toPostgres.beforeNext(
            "COMMIT",
            () -> {
              postgres.kill();
              postgres.start();
              for (int i = 0; i < 10; i++) {
                postgres.execute("insert into accounts values (%d, 1)".formatted(-i));
              }
            });

    assertThrows(
        TransactionFailedException.class,
        () -> transactions.run(() -> execute(accounts, "update accounts set amount = 1")));

    crash.join();
    assertEquals(List.of("100"), postgres.execute("select amount from accounts where id = 1"));
  }

  @Test
  void close_waits_for_a_commit_that_is_under_way() throws SQLException {
    CompletableFuture<List<String>> left = closeBefore("PREPARE TRANSACTION", () -> {});

    transactions.run(this::transfer);

    assertEquals(List.of(), left.join());
    assertFinished("99 and 101");
  }

  @Test
  void close_waits_for_databases_that_the_commit_has_not_awaited() throws SQLException {
    transactions.close();
    transactions =
        QuorateTransactions.connect(
            TransactionSettings.of(CLUSTER.endpoints()).withoutAwaitingDatabases());
    accounts = transactions.dataSource("accounts", postgres.dataSource(toPostgres.port()));
    stock = transactions.dataSource("stock", mariaDb.dataSource());
    CompletableFuture<List<String>> left = closeBefore("COMMIT PREPARED", () -> {});

    transactions.run(this::transfer);

    assertEquals(List.of(), left.join());
    assertFinished("99 and 101");
  }

  @Test
  void close_rolls_back_what_a_failed_commit_has_prepared() {
    CompletableFuture<List<String>> left =
        closeBefore("PREPARE TRANSACTION", toPostgres::loseAnswers);

    assertThrows(TransactionFailedException.class, () -> transactions.run(this::transfer));

    assertEquals(List.of(), left.join());
    assertFinished("100 and 100");
  }

  /// The interrupt comes while the decision is on its way to the cluster, for one more second.
  @Test
  void close_finishes_a_commit_whose_thread_was_interrupted() throws SQLException {
    transactions.close();
    try (TcpProxy toCluster = new TcpProxy(CLUSTER.endpoint().port())) {
      transactions =
          QuorateTransactions.connect(TransactionSettings.of("127.0.0.1:" + toCluster.port()));
      accounts = transactions.dataSource("accounts", postgres.dataSource());
      stock = transactions.dataSource("stock", mariaDb.dataSource());
      Thread worker = Thread.currentThread();
      toCluster.beforeNext(
          "stock",
          () -> {
            worker.interrupt();
            new CompletableFuture<>().completeOnTimeout(true, 1, TimeUnit.SECONDS).join();
          });

      assertThrows(RuntimeException.class, () -> transactions.run(this::transfer));
      transactions.close();

      assertTrue(Thread.interrupted());
      assertFinished("99 and 101");
    }
  }

  /// Delays a request to PostgreSQL for a second, while an interrupted thread closes the manager.
  ///
  /// @return what is prepared there when `close` has returned
  private CompletableFuture<List<String>> closeBefore(String request, Runnable fault) {
    CompletableFuture<List<String>> left = new CompletableFuture<>();
    toPostgres.beforeNext(
        request,
        () -> {
          fault.run();
          left.completeAsync(
              () -> {
                Thread.currentThread().interrupt();
                transactions.close();
                assertTrue(Thread.interrupted());
                return postgres.prepared();
              },
              Thread.ofPlatform()::start);
          left.copy().completeOnTimeout(List.of(), 1, TimeUnit.SECONDS).join();
        });
    return left;
  }
}
