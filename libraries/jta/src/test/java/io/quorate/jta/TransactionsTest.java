package io.quorate.jta;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.bytes.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadLevel;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.SystemTest;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGConnection;

/// Transactions over PostgreSQL and MariaDB, without faults.
@SystemTest
class TransactionsTest {
  @RegisterExtension static final QuorateServer CLUSTER = QuorateServer.start();

  private static PostgresServer postgres;
  private static MariaDbServer mariaDb;
  private static QuorateTransactions transactions;
  private static DataSource accounts;
  private static DataSource stock;

  @BeforeAll
  static void open() throws SQLException {
    postgres = PostgresServer.open();
    mariaDb = MariaDbServer.open();
    postgres.execute("create table accounts (id int primary key, amount int)");
    mariaDb.execute("create table stock (id int primary key, amount int)");
    transactions = QuorateTransactions.connect(CLUSTER.endpoint().toString());
    accounts = transactions.dataSource("accounts", postgres.dataSource());
    stock = transactions.dataSource("stock", mariaDb.dataSource());
  }

  @AfterAll
  static void close() {
    if (transactions != null) {
      transactions.close();
      postgres.close();
      mariaDb.close();
    }
  }

  @BeforeEach
  void fill() {
    postgres.execute("truncate accounts");
    postgres.execute("insert into accounts values (1, 100)");
    mariaDb.execute("delete from stock");
    mariaDb.execute("insert into stock values (1, 100)");
  }

  private static void execute(DataSource source, String sql) throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      var _ = statement.execute(sql);
    }
  }

  private static String amounts() {
    return postgres.execute("select amount from accounts").getFirst()
        + " and "
        + mariaDb.execute("select amount from stock").getFirst();
  }

  private static void assertNothingPrepared() {
    assertEquals(List.of(), postgres.prepared());
    assertEquals(List.of(), mariaDb.prepared());
  }

  private static void transfer() throws SQLException {
    execute(accounts, "update accounts set amount = amount - 1");
    execute(stock, "update stock set amount = amount + 1");
  }

  @Test
  void a_transaction_changes_both_databases() throws SQLException {
    transactions.run(TransactionsTest::transfer);

    assertEquals("99 and 101", amounts());
    assertNothingPrepared();
  }

  @Test
  void an_exception_rolls_both_databases_back() {
    assertThrows(
        SQLException.class,
        () ->
            transactions.run(() -> {
              transfer();
              execute(stock, "update stock set wrong = 1");
            }));

    assertEquals("100 and 100", amounts());
  }

  @Test
  void an_error_before_the_commit_rolls_both_databases_back() throws Exception {
    TransactionManager manager = transactions.transactionManager();
    manager.begin();
    transfer();
    manager.getTransaction().registerSynchronization(new FailingSynchronization());

    assertThrows(RollbackException.class, manager::commit);

    assertEquals("100 and 100", amounts());
    transactions.run(TransactionsTest::transfer); // waits for the locks
    assertEquals("99 and 101", amounts());
  }

  private static final class FailingSynchronization implements Synchronization {
    @Override
    public void beforeCompletion() {
      throw new StackOverflowError("simulated");
    }

    @Override
    public void afterCompletion(int status) {
      throw new StackOverflowError("simulated");
    }
  }

  /// A transaction that is committed by its own method stays with the thread.
  @Test
  void work_after_the_end_of_a_transaction_is_in_another_one() throws Exception {
    transactions.transactionManager().begin();
    transactions.transactionManager().getTransaction().commit();

    assertThrows(
        SQLException.class,
        () ->
            transactions.run(() -> {
              transfer();
              execute(stock, "update stock set wrong = 1");
            }));

    assertEquals("100 and 100", amounts());
  }

  @Test
  void a_constraint_that_fails_at_the_end_rolls_both_databases_back() throws SQLException {
    postgres.execute("create table numbers (number int unique deferrable initially deferred)");

    TransactionFailedException failure =
        assertThrows(
            TransactionFailedException.class,
            () ->
                transactions.run(() -> {
                  transfer();
                  execute(accounts, "insert into numbers values (1), (1)");
                }));

    assertTrue(failure.isRolledBack());
    assertEquals("100 and 100", amounts());
    assertNothingPrepared();
  }

  @Test
  void each_database_can_be_changed_alone() throws SQLException {
    transactions.run(() -> execute(accounts, "update accounts set amount = 1"));
    transactions.run(() -> execute(stock, "update stock set amount = 2"));
    execute(stock, "update stock set amount = amount + 1"); // without a transaction

    assertEquals("1 and 3", amounts());
  }

  /// A transaction uses the connection of the one before.
  @Test
  void what_a_transaction_sets_for_its_connection_ends_with_it() throws SQLException {
    for (DataSource source : List.of(accounts, stock)) {
      transactions.run(() -> {
        try (Connection connection = source.getConnection()) {
          connection.setReadOnly(true);
          connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        }
      });
      try (Connection connection = source.getConnection()) {
        assertFalse(connection.isReadOnly());
        assertNotEquals(Connection.TRANSACTION_SERIALIZABLE, connection.getTransactionIsolation());
      }
    }

    transactions.run(TransactionsTest::transfer);
    assertEquals("99 and 101", amounts());
  }

  @Test
  void a_transaction_that_a_statement_has_begun_ends_with_its_borrower() throws SQLException {
    for (DataSource source : List.of(accounts, stock)) {
      try (Connection connection = source.getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute("begin");
        statement.execute("delete from " + (source.equals(stock) ? "stock" : "accounts"));
      }
    }
    transactions.run(TransactionsTest::transfer);
    assertEquals("99 and 101", amounts());
  }

  @Test
  void the_next_borrower_has_the_role_and_database_with_which_connections_begin()
      throws SQLException {
    mariaDb.execute("create role usual");
    mariaDb.execute("create role other");
    String url = mariaDb.url(mariaDb.port()) + "&useCatalogTerm=SCHEMA&initSql=SET ROLE usual";
    DataSource source = transactions.dataSource("initial", DatabaseServer.dataSource(url), 1);
    execute(source, "set role other");
    execute(source, "use mysql");

    try (Connection next = source.getConnection()) {
      assertEquals(
          List.of("usual test"),
          JdbcCalls.rows(next.createStatement().executeQuery("select current_role(), database()")));
    }
  }

  @Test
  void a_connection_that_cannot_be_reset_is_closed() throws SQLException {
    DataSource source = transactions.dataSource("single", postgres.dataSource(), 1);
    Connection first = source.getConnection();
    int backend = first.unwrap(PGConnection.class).getBackendPID();
    first.createStatement().execute("set session characteristics as transaction read only");
    first.close();

    assertFalse(first.isValid(1));
    assertThrows(
        SQLClientInfoException.class, () -> first.setClientInfo("ApplicationName", "late"));
    try (Connection second = source.getConnection()) {
      assertNotEquals(backend, second.unwrap(PGConnection.class).getBackendPID());
      List<Runnable> later = new ArrayList<>();
      second.abort(later::add);
      try (Connection third = source.getConnection()) { // needs the only place in the pool
        later.forEach(Runnable::run);
        assertTrue(third.isValid(30));
      }
    }
  }

  @Test
  void a_large_object_does_not_reach_the_next_borrower_of_its_connection() throws Exception {
    record Stale(Blob blob, InputStream bytes) {}
    Stale stale =
        transactions.call(() -> {
          Blob blob;
          try (Connection connection = accounts.getConnection()) {
            ResultSet row =
                connection.createStatement().executeQuery("select lo_from_bytea(0, 'abc')");
            assertTrue(row.next());
            blob = row.getBlob(1);
          }
          assertEquals('a', blob.getBinaryStream().read());
          return new Stale(blob, blob.getBinaryStream());
        });

    transactions.run(() -> {
      transfer();
      assertThrows(SQLException.class, () -> stale.blob.setBytes(1, new byte[1]));
      assertThrows(IOException.class, stale.bytes::read);
      stale.bytes.close();
      stale.blob.free();
    });
    assertEquals("99 and 101", amounts());
  }

  @Test
  void a_transaction_that_waits_for_a_connection_does_not_delay_the_timeouts_of_others()
      throws Exception {
    TransactionSettings settings =
        TransactionSettings.of(CLUSTER.endpoint().toString()).withConnections(1);
    try (QuorateTransactions small = QuorateTransactions.connect(settings)) {
      DataSource source = small.dataSource("accounts", postgres.dataSource());
      TransactionManager manager = small.transactionManager();
      manager.setTransactionTimeout(3);
      manager.begin();
      execute(source, "update accounts set amount = 1");

      CompletableFuture<Void> waiting =
          CompletableFuture.runAsync(() -> {
            assertDoesNotThrow(() -> manager.setTransactionTimeout(1));
            assertThrows(
                SQLException.class,
                () -> small.run(() -> execute(source, "update accounts set amount = 2")));
          });
      waiting.get(30, TimeUnit.SECONDS);

      assertThrows(RollbackException.class, manager::commit);
    }
    assertEquals("100 and 100", amounts());
  }

  @Test
  void a_keyspace_takes_part_in_a_transaction() throws SQLException {
    TransactionalKeyspace orders = transactions.keyspace("default");
    Bytes key = Bytes.utf8("order");

    transactions.run(() -> {
      transfer();
      orders.put(key, Bytes.utf8("paid"));
      assertEquals(Optional.of(Bytes.utf8("paid")), orders.get(key));
      assertEquals(Optional.empty(), value(key));
    });

    assertEquals(Optional.of(Bytes.utf8("paid")), value(key));
    assertEquals("99 and 101", amounts());
  }

  @Test
  void a_key_that_has_changed_since_it_was_read_rolls_the_transaction_back() {
    TransactionalKeyspace orders = transactions.keyspace("default");
    Bytes key = Bytes.utf8("number");

    TransactionFailedException failure =
        assertThrows(
            TransactionFailedException.class,
            () ->
                transactions.run(() -> {
                  transfer();
                  assertEquals(Optional.empty(), orders.get(key));
                  var _ = CLUSTER.client().put(key, Bytes.utf8("1")).orElseThrow();
                  orders.put(key, Bytes.utf8("2"));
                }));

    assertTrue(failure.isRolledBack());
    assertEquals(Optional.of(Bytes.utf8("1")), value(key));
    assertEquals("100 and 100", amounts());
    assertNothingPrepared();
  }

  private static Optional<Bytes> value(Bytes key) {
    return CLUSTER.client().get(key, ReadLevel.LINEARIZABLE).keyValues().stream()
        .map(KeyValue::value)
        .findFirst();
  }

  @Test
  void connections_and_statements_do_not_work_outside_of_their_transaction() throws Exception {
    try (Connection early = accounts.getConnection();
        Statement statement = early.createStatement()) {
      assertThrows(
          SQLException.class,
          () -> transactions.run(() -> statement.execute("update accounts set amount = 1")));
    }
    PreparedStatement stale =
        transactions.call(
            () -> accounts.getConnection().prepareStatement("update accounts set amount = 2"));

    assertThrows(SQLException.class, stale::executeUpdate);
    assertTrue(stale.isClosed());
    assertEquals("100 and 100", amounts());
  }

  @Test
  void a_notification_is_sent_only_if_the_transaction_is_committed() throws SQLException {
    postgres.execute("create table once (number int unique deferrable initially deferred)");
    DataSource other = transactions.dataSource("notifications", postgres.dataSource(), 1);
    try (Connection listener = postgres.connect();
        Statement listening = listener.createStatement()) {
      listening.execute("listen orders");

      assertThrows(
          TransactionFailedException.class,
          () ->
              transactions.run(() -> {
                execute(other, "notify orders, 'refused'");
                execute(accounts, "insert into once values (1), (1)");
              }));
      transactions.run(() -> {
        execute(other, "notify orders, 'paid'");
        transfer();
      });

      assertEquals(
          "paid", listener.unwrap(PGConnection.class).getNotifications(30_000)[0].getParameter());
    }
  }

  @Test
  void mariadb_uses_the_isolation_level_and_the_database_that_a_transaction_chooses()
      throws SQLException {
    mariaDb.execute("create database elsewhere");
    mariaDb.execute("create table elsewhere.orders (id int)");

    transactions.run(() -> {
      try (Connection connection = stock.getConnection()) {
        connection.setCatalog("elsewhere");
        connection.createStatement().close(); // begins the branch
        connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        execute(stock, "insert into orders values (1)");
        assertTrue(
            mariaDb
                .execute("select trx_isolation_level from information_schema.innodb_trx")
                .contains("SERIALIZABLE"));
        assertThrows(
            SQLException.class,
            () -> connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED));
      }
    });

    assertEquals(List.of("1"), mariaDb.execute("select id from elsewhere.orders"));
  }

  @Test
  void a_branch_of_mariadb_that_has_only_read_is_not_prepared() throws SQLException {
    String prepares =
        "select variable_value from information_schema.global_status where variable_name = 'COM_XA_PREPARE'";
    List<String> before = mariaDb.execute(prepares);

    transactions.run(() -> {
      execute(stock, "select sum(amount) from stock");
      execute(accounts, "update accounts set amount = 1");
    });

    assertEquals(before, mariaDb.execute(prepares));
    assertEquals("1 and 100", amounts());
  }

  @Test
  void a_transaction_ends_with_its_manager() throws Exception {
    QuorateTransactions closing = QuorateTransactions.connect(CLUSTER.endpoint().toString());
    TransactionManager manager = closing.transactionManager();
    manager.resume(manager.suspend());
    manager.begin();
    execute(
        closing.dataSource("accounts", postgres.dataSource()), "update accounts set amount = 1");

    closing.close();

    assertThrows(RollbackException.class, manager::commit);
    assertThrows(SystemException.class, manager::begin);
    assertEquals("100 and 100", amounts());
  }

  @Test
  void a_timeout_ends_a_statement_that_waits_for_a_lock() throws Exception {
    try (Connection holder = postgres.connect();
        Statement locking = holder.createStatement()) {
      locking.execute("begin; update accounts set amount = 1");
      transactions.userTransaction().setTransactionTimeout(1);
      assertThrows(SQLException.class, () -> transactions.run(TransactionsTest::transfer));
      transactions.userTransaction().setTransactionTimeout(0);

      var _ =
          LocalCluster.await(
              "the end of the statement",
              () ->
                  Optional.of(postgres.execute("select pid from pg_locks where not granted"))
                      .filter(List::isEmpty));
    }
  }

  @Test
  void one_database_needs_no_cluster() throws Exception {
    try (QuorateServer own = QuorateServer.start();
        QuorateTransactions alone =
            QuorateTransactions.connect(
                TransactionSettings.of(own.endpoints()).withTakeover(Duration.ofSeconds(2)))) {
      DataSource source = alone.dataSource("accounts", postgres.dataSource());
      own.nodes().getFirst().stop();

      for (int second = 0; second < 4; second++) { // longer than its lease lives
        alone.run(() -> execute(source, "update accounts set amount = amount + 1"));
        Thread.sleep(1000);
      }
      own.nodes().getFirst().start();
    }
    assertEquals("104 and 100", amounts());
  }

  @Test
  void a_large_object_can_be_the_first_work_of_a_transaction() throws SQLException {
    postgres.execute("create table pictures (picture oid)");

    transactions.run(() -> {
      try (Connection connection = accounts.getConnection().getMetaData().getConnection();
          PreparedStatement insert =
              connection.prepareStatement("insert into pictures values (?)")) {
        insert.setBlob(1, new ByteArrayInputStream(new byte[3]));
        insert.executeUpdate();
      }
    });

    assertEquals(List.of("3"), postgres.execute("select length(lo_get(picture)) from pictures"));
  }

  @Test
  void no_work_follows_a_rollback_by_another_thread() throws Exception {
    TransactionManager manager = transactions.transactionManager();
    manager.begin();
    Transaction transaction = manager.getTransaction();
    CompletableFuture.runAsync(() -> assertDoesNotThrow(transaction::rollback)).join();

    assertThrows(SQLException.class, TransactionsTest::transfer);
    var _ = manager.suspend();
  }

  @Test
  void no_jdbc_object_leads_to_the_connection_of_the_driver() throws SQLException {
    for (DataSource source : List.of(accounts, stock)) {
      transactions.run(() -> {
        transfer();
        Connection connection = source.getConnection();
        PreparedStatement statement = connection.prepareStatement("select 1");
        ResultSet rows = statement.executeQuery();
        DatabaseMetaData metaData = connection.getMetaData();
        Statement ofDriver = metaData.getTables(null, null, "none", null).getStatement();

        assertSame(connection, connection.unwrap(Connection.class));
        assertSame(connection, metaData.unwrap(DatabaseMetaData.class).getConnection());
        assertTrue(ofDriver == null || connection.equals(ofDriver.getConnection()));
        assertSame(statement, statement.unwrap(Statement.class));
        assertSame(statement, rows.unwrap(ResultSet.class).getStatement());
        assertThrows(SQLException.class, rows.getStatement().getConnection()::rollback);
        connection.close();
        assertThrows(SQLException.class, metaData::getCatalogs);
      });
    }
    assertEquals("98 and 102", amounts());
  }

  @Test
  void arrays_and_cursors_work_and_do_not_lead_to_the_connection_of_the_driver()
      throws SQLException {
    transactions.run(() -> {
      execute(accounts, "declare numbers cursor for select 1");
      Connection connection = accounts.getConnection();
      Array array = connection.createArrayOf("int4", new Integer[] {1, 2});
      PreparedStatement query = connection.prepareStatement("select ?, 'numbers'::refcursor");
      query.setArray(1, array);
      ResultSet row = query.executeQuery();
      assertTrue(row.next());

      assertEquals(List.of(1, 2), List.of((Integer[]) row.getArray(1).getArray()));
      for (ResultSet each :
          List.of(
              array.getResultSet(),
              row.getObject(1, Array.class).getResultSet(),
              (ResultSet) row.getObject(2))) {
        assertSame(connection, each.getStatement().getConnection());
      }
      assertNotEquals(0, connection.unwrap(PGConnection.class).getBackendPID());
    });
  }

  @Test
  void a_result_set_from_before_a_transaction_changes_no_row_in_it() throws SQLException {
    try (Connection early = accounts.getConnection()) {
      ResultSet row =
          early
              .createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
              .executeQuery("select * from accounts");
      assertTrue(row.next());
      row.updateInt("amount", 1);

      assertThrows(SQLException.class, () -> transactions.run(row::updateRow));
    }
    assertEquals("100 and 100", amounts());
  }

  @Test
  void a_transaction_that_has_ended_is_resumed_only_by_its_synchronizations() throws Exception {
    TransactionManager manager = transactions.transactionManager();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    manager.begin();
    Transaction transaction = manager.getTransaction();
    transaction.registerSynchronization(
        new Synchronization() {
          @Override
          public void beforeCompletion() {}

          @Override
          public void afterCompletion(int status) {
            assertDoesNotThrow(() -> manager.resume(manager.suspend()));
            resumed.complete(null);
          }
        });

    manager.rollback();

    assertTrue(resumed.isDone());
    assertThrows(InvalidTransactionException.class, () -> manager.resume(transaction));
  }

  @Test
  void a_transaction_of_another_manager_is_not_resumed() throws Exception {
    try (QuorateTransactions other = QuorateTransactions.connect(CLUSTER.endpoint().toString())) {
      other.transactionManager().begin();
      Transaction foreign = other.transactionManager().suspend();

      assertThrows(
          InvalidTransactionException.class,
          () -> transactions.transactionManager().resume(foreign));
    }
  }
}
