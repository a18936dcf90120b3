package io.quorate.jta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.jta.database.TcpProxy;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.SystemTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;

/// What databases must allow.
@SystemTest
class SettingsOfDatabasesTest {
  @RegisterExtension static final QuorateServer CLUSTER = QuorateServer.start();

  private static QuorateTransactions connect() {
    return QuorateTransactions.connect(CLUSTER.endpoint().toString());
  }

  private static void execute(DataSource source, String sql) throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      var _ = statement.execute(sql);
    }
  }

  private static void assertCorrection(String statement, DatabaseServer server) {
    try (server;
        QuorateTransactions transactions = connect()) {
      IllegalStateException refusal =
          assertThrows(
              IllegalStateException.class,
              () -> transactions.dataSource("accounts", server.dataSource()));

      assertTrue(refusal.getMessage().contains(statement), refusal.getMessage());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "max_prepared_transactions=0, ALTER SYSTEM SET max_prepared_transactions = 100",
    "fsync=off, ALTER SYSTEM SET fsync = on",
    "full_page_writes=off, ALTER SYSTEM SET full_page_writes = on"
  })
  void the_statement_that_corrects_postgresql_is_named(String setting, String correction) {
    assertCorrection(correction, PostgresServer.open(setting));
  }

  @Test
  void the_statement_that_corrects_mariadb_is_named() {
    assertCorrection(
        "SET GLOBAL innodb_flush_log_at_trx_commit = 1",
        MariaDbServer.open("innodb-flush-log-at-trx-commit=2"));
    assertCorrection("SET GLOBAL sync_binlog = 1", MariaDbServer.open("log-bin", "sync-binlog=0"));
  }

  @Test
  void ordinary_users_of_the_databases_suffice() throws SQLException {
    try (PostgresServer postgres = PostgresServer.open();
        MariaDbServer mariaDb = MariaDbServer.open();
        TcpProxy toPostgres = new TcpProxy(postgres.port());
        TcpProxy toMariaDb = new TcpProxy(mariaDb.port());
        QuorateTransactions transactions = connect()) {
      postgres.execute("create role shop login");
      postgres.execute("create table accounts (amount int)");
      postgres.execute("grant all on accounts to shop");
      mariaDb.execute("create table stock (amount int)");
      mariaDb.execute("create user shop");
      mariaDb.execute("grant select, insert, update, delete, create on test.* to shop");
      PGXADataSource ofPostgres = (PGXADataSource) postgres.dataSource(toPostgres.port());
      ofPostgres.setUser("shop");
      MariaDbDataSource ofMariaDb = (MariaDbDataSource) mariaDb.dataSource(toMariaDb.port());
      ofMariaDb.setUser("shop");
      DataSource accounts = transactions.dataSource("accounts", ofPostgres);
      DataSource stock = transactions.dataSource("stock", ofMariaDb);

      for (TcpProxy proxy : List.of(toPostgres, toMariaDb)) {
        proxy.beforeNext(proxy == toPostgres ? "COMMIT PREPARED" : "XA COMMIT", proxy::halfOpen);
        transactions.run(() -> {
          execute(accounts, "insert into accounts values (1)");
          execute(stock, "insert into stock values (1)");
        });
      }

      assertEquals(List.of("2"), postgres.execute("select count(*) from accounts"));
      assertEquals(List.of("2"), mariaDb.execute("select count(*) from stock"));
    }
  }
}
