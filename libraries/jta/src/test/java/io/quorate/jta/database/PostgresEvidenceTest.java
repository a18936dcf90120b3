package io.quorate.jta.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.PreparedBranch;
import io.quorate.jta.commit.TransactionId;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Which servers can tell how a branch of another one has ended.
@SystemTest
final class PostgresEvidenceTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final PoolOptions OPTIONS = new PoolOptions(1, TIMEOUT, TIMEOUT);

  private long transactions;

  private PreparedBranch commit(PostgresServer server) throws SQLException {
    try (Database database = Database.open("accounts", server.dataSource(), OPTIONS)) {
      DatabaseBranch branch = database.begin(new TransactionId(1, 1, ++transactions));
      Sql.execute(TransactionalConnection.of(branch), "insert into t values (1)");
      String evidence = branch.endAndPrepare();
      branch.commit();
      branch.close();
      return new PreparedBranch("accounts", branch.id(), evidence);
    }
  }

  private static BranchState state(PreparedBranch branch, PostgresServer server)
      throws SQLException {
    try (Database database = Database.open("accounts", server.dataSource(), OPTIONS)) {
      return database.state(branch.id(), branch.evidence(), true);
    }
  }

  @Test
  void a_promoted_standby_answers_for_what_it_has_replayed_and_a_copy_for_nothing()
      throws SQLException {
    try (PostgresServer primary = PostgresServer.open()) {
      primary.execute("create table t (id int)");
      try (PostgresServer copy = primary.copy(false);
          PostgresServer standby = primary.copy(true)) {
        PreparedBranch replayed = commit(primary);
        var _ =
            LocalCluster.await(
                "replication", () -> standby.execute("select id from t").stream().findFirst());
        standby.execute("select pg_promote()");
        PreparedBranch lost = commit(primary);
        for (int i = 0; i < 5; i++) { // they use the same transaction ids
          copy.execute("insert into t values (2)");
          standby.execute("insert into t values (2)");
        }

        assertThat(state(replayed, standby)).isEqualTo(BranchState.COMMITTED);
        assertThat(state(lost, standby)).isEqualTo(BranchState.UNKNOWN);
        assertThat(state(replayed, copy)).isEqualTo(BranchState.UNKNOWN);
        assertThat(state(lost, primary)).isEqualTo(BranchState.COMMITTED);
      }
    }
  }
}
