package io.quorate.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.jta.commit.TransactionId;
import io.quorate.jta.database.Database;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PgBouncer;
import io.quorate.jta.database.PoolOptions;
import io.quorate.jta.database.PostgresServer;
import io.quorate.jta.xa.XaCalls;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.SystemTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Data sources at servers on which clients can only read.
@SystemTest
final class StandbyTest {
  @RegisterExtension static final QuorateServer CLUSTER = QuorateServer.start();

  @AutoClose
  private final QuorateTransactions transactions =
      QuorateTransactions.connect(CLUSTER.endpoint().toString());

  private static List<String> execute(DataSource source, String sql) throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      return statement.execute(sql) ? JdbcCalls.rows(statement.getResultSet()) : List.of();
    }
  }

  private void inTwoPhases(DataSource source, String sql) throws SQLException {
    transactions.run(() -> {
      execute(source, sql);
      transactions.keyspace("default").put(Bytes.utf8(source.toString()), Bytes.EMPTY);
    });
  }

  private void assertOnlyReads(DataSource source) throws SQLException {
    assertThat(execute(source, "select id from t")).containsExactly("7");
    assertThat(transactions.call(() -> execute(source, "select id from t"))).containsExactly("7");
    inTwoPhases(source, "select sqrt(id) from t");
    assertThatThrownBy(() -> inTwoPhases(source, "delete from t"))
        .hasMessageMatching("(?is).*read.only.*");
  }

  @Test
  void postgresql_is_read_and_after_its_promotion_written() throws Exception {
    try (PostgresServer primary = PostgresServer.open()) {
      primary.execute("create table t (id int); insert into t values (7)");
      try (PostgresServer standby = primary.copy(true);
          PgBouncer pooler = PgBouncer.open(standby)) {
        DataSource direct = transactions.dataSource("direct", standby.dataSource(), 1);
        DataSource pooled = transactions.dataSource("pooled", pooler.dataSource(), 1);
        assertOnlyReads(direct);
        assertOnlyReads(pooled);

        standby.execute("select pg_promote()");
        inTwoPhases(direct, "update t set id = id + 1");
        inTwoPhases(pooled, "update t set id = id + 1");

        assertThat(standby.execute("select id from t")).containsExactly("9");
      }
    }
  }

  /// A replica lists the branches of its primary as this server does.
  @Test
  void recovery_at_a_read_only_mariadb_sees_only_the_branches_of_its_data_source()
      throws Exception {
    Duration timeout = Duration.ofSeconds(30);
    PoolOptions options = new PoolOptions(1, timeout, timeout);
    try (MariaDbServer server = MariaDbServer.open();
        Connection session = server.connect()) {
      String xid = "'%s','stock:1',%d".formatted(new TransactionId(1, 1, 1), XaCalls.FORMAT);
      for (String verb : List.of("start", "end", "prepare")) {
        session.createStatement().execute("xa %s %s".formatted(verb, xid));
      }
      server.execute("set global read_only = 1");
      try (Database primary = Database.open("stock", server.dataSource(), options);
          Database replica = Database.open("reports", server.dataSource(), options)) {
        assertThat(primary.prepared()).hasSize(1);
        assertThat(replica.prepared()).isEmpty();
      }
    }
  }

  @Test
  void mariadb_is_read_and_its_settings_matter_once_it_is_writable() throws Exception {
    try (MariaDbServer server = MariaDbServer.open("innodb_flush_log_at_trx_commit=2")) {
      server.execute("create table t select 7 as id");
      server.execute("set global read_only = 1");
      DataSource source = transactions.dataSource("replica", server.dataSource(), 1);
      assertOnlyReads(source);
      assertThat(server.execute("show tables")).containsExactly("t");

      server.execute("set global read_only = 0");
      assertThatThrownBy(() -> inTwoPhases(source, "update t set id = 8"))
          .hasMessageContaining("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
      server.execute("set global innodb_flush_log_at_trx_commit = 1");
      inTwoPhases(source, "update t set id = id + 2");

      assertThat(server.execute("select id from t")).containsExactly("9");
    }
  }
}
