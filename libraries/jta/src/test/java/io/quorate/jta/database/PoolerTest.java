package io.quorate.jta.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.TransactionId;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Branches on backends of PostgreSQL that other programs use, too.
@SystemTest
final class PoolerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final PoolOptions OPTIONS = new PoolOptions(1, TIMEOUT, TIMEOUT);
  private static final TransactionId ID = new TransactionId(1, 1, 1);

  @AutoClose private static PostgresServer server;
  @AutoClose private static PgBouncer pooler;

  @BeforeAll
  static void start() throws IOException {
    server = PostgresServer.open();
    server.execute("create table t (id int)");
    pooler = PgBouncer.open(server);
  }

  @Test
  void a_backend_that_serves_another_program_is_not_ended() throws SQLException {
    try (Database database = Database.open("accounts", pooler.dataSource(), OPTIONS);
        Connection other = pooler.connect()) {
      Session session = database.pool().take();
      Optional<String> backend = Sql.value(session.connection(), "select pg_backend_pid()");
      other.setAutoCommit(false);
      assertThat(Sql.value(other, "select pg_backend_pid()")).isEqualTo(backend);

      database.pool().discard(session);
      assertThat(database.prepared()).isEmpty(); // ends abandoned sessions

      assertThat(Sql.value(other, "select pg_backend_pid()")).isEqualTo(backend);
    }
  }

  @Test
  void an_isolation_level_holds_for_its_transaction_and_for_no_other() throws SQLException {
    try (Database database = Database.open("accounts", pooler.dataSource(), OPTIONS);
        Connection other = pooler.connect()) {
      DatabaseBranch branch = database.begin(ID);
      Connection ours = TransactionalConnection.of(branch);
      ours.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
      other.setAutoCommit(false);

      assertThat(Sql.value(other, "show transaction_isolation")).hasValue("read committed");
      assertThat(Sql.value(ours, "show transaction_isolation")).hasValue("serializable");
      branch.close();
    }
  }

  @Test
  void a_backend_is_ours_until_it_is_reset() throws SQLException {
    try (Connection kept = server.connect();
        Connection reset = server.connect();
        Connection recovery = server.connect()) {
      String ofKept = PostgresBackend.claim(kept).orElseThrow();
      String ofReset = PostgresBackend.claim(reset).orElseThrow();
      Sql.execute(reset, "discard all");

      assertThat(PostgresBackend.end(recovery, ofReset)).isFalse();
      assertThat(PostgresBackend.end(recovery, ofKept)).isTrue();
      assertThat(reset.isValid(30)).isTrue();
    }
  }

  @Test
  void the_evidence_names_the_server_that_has_executed_the_branch() throws SQLException {
    try (Database database = Database.open("accounts", pooler.dataSource(), OPTIONS)) {
      DatabaseBranch branch = database.begin(ID);
      server.execute("select pg_stat_reset_shared('bgwriter')"); // as a crash does
      Sql.execute(TransactionalConnection.of(branch), "insert into t values (1)");
      String evidence = branch.endAndPrepare();
      branch.commit();
      branch.close();

      assertThat(database.state(branch.id(), evidence, false)).isEqualTo(BranchState.COMMITTED);
    }
  }

  @Test
  void a_statement_that_waits_for_a_lock_ends_with_its_branch() throws SQLException {
    try (Database database = Database.open("accounts", pooler.dataSource(), OPTIONS);
        Connection holder = server.connect()) {
      Sql.execute(holder, "begin; lock table t");
      DatabaseBranch branch = database.begin(ID);
      Connection connection = TransactionalConnection.of(branch);
      CompletableFuture<Void> work =
          CompletableFuture.runAsync(() ->
              assertThrows(SQLException.class, () -> Sql.execute(connection, "delete from t")));
      awaitWaiting(1);

      branch.close();

      awaitWaiting(0);
      work.join();
    }
  }

  private static void awaitWaiting(int count) {
    var _ =
        LocalCluster.await(
            count + " waiting statements",
            () ->
                Optional.of(server.execute("select pid from pg_locks where not granted"))
                    .filter(waiting -> waiting.size() == count));
  }
}
