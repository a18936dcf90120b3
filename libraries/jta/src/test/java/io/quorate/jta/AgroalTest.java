package io.quorate.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.jta.database.TcpProxy;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.SystemTest;
import jakarta.transaction.RollbackException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGConnection;

/// An application's own pools.
@SystemTest
final class AgroalTest {
  @RegisterExtension static final QuorateServer CLUSTER = QuorateServer.start();

  @AutoClose private static PostgresServer postgres;
  @AutoClose private static MariaDbServer mariaDb;

  @AutoClose private QuorateTransactions transactions;
  @AutoClose private TcpProxy proxy;
  @AutoClose private AgroalDataSource accounts;
  @AutoClose private AgroalDataSource stock;

  @BeforeAll
  static void start() {
    postgres = PostgresServer.open();
    mariaDb = MariaDbServer.open();
    postgres.execute("create schema tenant; create table t (id int)");
    mariaDb.execute("create table t (id int)");
  }

  @BeforeEach
  void connect() throws Exception {
    postgres.execute("delete from t");
    mariaDb.execute("delete from t");
    transactions = QuorateTransactions.connect(CLUSTER.endpoint().toString());
    proxy = new TcpProxy(postgres.port());
    accounts = pool("accounts", postgres.url(proxy.port()));
    stock = pool("stock", mariaDb.url(mariaDb.port()));
  }

  private AgroalDataSource pool(String name, String url) throws SQLException {
    XADataSource source = DatabaseServer.dataSource(url);
    XaResourceManager database =
        transactions.register(
            name,
            () -> {
              XAConnection connection = source.getXAConnection();
              return new RecoveryConnection(connection.getXAResource(), connection::close);
            });
    NarayanaTransactionIntegration integration =
        new NarayanaTransactionIntegration(
            database.transactionManager(), transactions.synchronizationRegistry());
    return AgroalDataSource.from(
        new AgroalDataSourceConfigurationSupplier()
            .connectionPoolConfiguration(pool ->
                pool.maxSize(1)
                    .transactionIntegration(integration)
                    .connectionFactoryConfiguration(factory ->
                        factory.connectionProviderClass(source.getClass()).jdbcUrl(url))));
  }

  private void insert(int id) throws SQLException {
    for (DataSource source : List.of(accounts, stock, accounts)) {
      try (Connection connection = source.getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute("insert into t values (%d)".formatted(id));
      }
    }
  }

  private static void assertRows(String id) {
    assertThat(postgres.execute("select id from t")).containsExactly(id, id);
    assertThat(mariaDb.execute("select id from t")).containsExactly(id);
    assertThat(postgres.prepared()).isEmpty();
    assertThat(mariaDb.prepared()).isEmpty();
  }

  @Test
  void both_databases_change_or_neither() throws SQLException {
    transactions.run(() -> insert(1));
    assertThatThrownBy(() ->
            transactions.run(() -> {
              insert(2);
              throw new IllegalStateException("simulated");
            }))
        .hasMessage("simulated");

    assertRows("1");
  }

  @Test
  void a_branch_is_committed_although_its_connection_is_lost() throws SQLException {
    proxy.beforeNext("COMMIT PREPARED", postgres::endSessions);

    transactions.run(() -> insert(3));

    assertRows("3");
  }

  @Test
  void a_transaction_that_can_only_be_rolled_back_commits_nothing() throws SQLException {
    transactions.run(() -> insert(4));
    assertThatThrownBy(() ->
            transactions.run(() -> {
              transactions.userTransaction().setRollbackOnly();
              catchThrowable(() -> insert(5));
              catchThrowable(() -> insert(5));
            }))
        .isInstanceOf(TransactionFailedException.class);

    assertRows("4");
  }

  @Test
  void an_error_of_postgresql_that_the_application_catches_rolls_both_back() throws SQLException {
    transactions.run(() -> insert(6));
    assertThatThrownBy(() ->
            transactions.run(() -> {
              insert(7);
              catchThrowable(
                  () -> accounts.getConnection().createStatement().execute("select 1 / 0"));
            }))
        .hasCauseInstanceOf(RollbackException.class);

    assertRows("6");
  }

  @Test
  void what_keeps_agroal_from_replacing_the_pool_of_a_data_source() throws SQLException {
    transactions.run(() -> {
      try (Connection connection = accounts.getConnection()) {
        connection.setSchema("tenant");
        assertThat(connection.getMetaData().getConnection())
            .isNotSameAs(connection)
            .isInstanceOf(PGConnection.class);
        assertThatThrownBy(() -> connection.setReadOnly(true)).hasMessageContaining("enlisted");
      }
    });

    try (Connection next = accounts.getConnection()) {
      assertThat(next.getSchema()).isEqualTo("tenant");
    }
  }
}
