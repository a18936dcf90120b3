package io.quorate.jta;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.jta.JdbcCalls.Borrower;
import io.quorate.jta.JdbcCalls.Call;
import io.quorate.jta.JdbcCalls.Target;
import io.quorate.jta.QuorateTransactions.Work;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.MariaDbServer;
import io.quorate.jta.database.PgBouncer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.SystemTest;
import jakarta.transaction.RollbackException;
import jakarta.transaction.UserTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The same seeded calls go through a data source with one connection, and through the driver with
/// a new connection for each borrower. Results and tables must agree.
@SystemTest
final class PlainJdbcTest {
  private static final int SEEDS = Effort.amount(20, 40, 1000);
  private static final int BORROWERS = 6;

  @RegisterExtension static final QuorateServer CLUSTER = QuorateServer.start();

  private enum End {
    /// Of a borrower without a transaction.
    CLOSE,
    ROLLBACK,
    COMMIT,
    COMMIT_IN_TWO_PHASES
  }

  private record Loan(List<Call> calls, End end) {}

  @AutoClose
  private final QuorateTransactions transactions =
      QuorateTransactions.connect(CLUSTER.endpoint().toString());

  @Test
  void postgresql() throws Exception {
    try (PostgresServer server = postgres()) {
      compare(Target.POSTGRES, server, server, () -> {});
    }
  }

  /// Another client takes a backend and gives it back, so that successive calls reach different
  /// ones. It must find none of our settings.
  @Test
  void postgresql_behind_pgbouncer() throws Exception {
    try (PostgresServer server = postgres();
        PgBouncer pooler = PgBouncer.open(server);
        Connection first = pooler.connect();
        Connection second = pooler.connect()) {
      Deque<Connection> others = new ArrayDeque<>(List.of(first, second));
      first.setAutoCommit(false);
      second.setAutoCommit(false);
      Call state = new JdbcCalls(Target.POOLER, new Random(0)).state();
      String fresh = state.outcome(new Borrower(second, new ArrayDeque<>()));
      compare(
          Target.POOLER,
          server,
          pooler,
          () -> {
            assertThat(state.outcome(new Borrower(others.getFirst(), new ArrayDeque<>())))
                .isEqualTo(fresh);
            others.getLast().commit();
            others.add(others.remove());
          });
    }
  }

  @Test
  void mariadb() throws Exception {
    try (MariaDbServer server = MariaDbServer.open()) {
      server.execute("create role tenant");
      createTables(server);
      compare(Target.MARIADB, server, server, () -> {});
    }
  }

  private static PostgresServer postgres() {
    PostgresServer server = PostgresServer.open();
    createTables(server);
    server.execute(
        "create role tenant; grant usage on schema s0, s1 to tenant; grant all on t, s0.t to tenant");
    return server;
  }

  private static void createTables(DatabaseServer server) {
    server.execute("create schema s0");
    server.execute("create schema s1");
    for (String table : List.of("t", "s0.t", "s1.t")) {
      server.execute("create table %s (id int primary key, who text)".formatted(table));
    }
  }

  private void compare(
      Target target, DatabaseServer server, DatabaseServer through, Work<SQLException> betweenCalls)
      throws Exception {
    DataSource source = transactions.dataSource(target.name(), through.dataSource(), 1);
    try (Connection administrator = server.connect()) {
      for (int seed = 0; seed < SEEDS; seed++) {
        List<Loan> loans = draw(target, new Random(seed));
        List<String> plain = new ArrayList<>();
        for (Loan loan : loans) {
          plain.addAll(plainly(server, loan));
        }
        plain.addAll(takeRows(administrator));
        List<String> ours = new ArrayList<>();
        for (Loan loan : loans) {
          ours.addAll(managed(source, loan, betweenCalls));
        }
        ours.addAll(takeRows(administrator));

        assertThat(String.join("\n", ours)).as("seed %d", seed).isEqualTo(String.join("\n", plain));
      }
    }
    assertThat(server.prepared()).isEmpty();
  }

  private static List<Loan> draw(Target target, Random random) {
    JdbcCalls calls = new JdbcCalls(target, random);
    List<Loan> loans = new ArrayList<>();
    for (int i = 0; i < BORROWERS; i++) {
      End end = End.values()[random.nextInt(End.values().length)];
      loans.add(new Loan(calls.draw(end != End.CLOSE), end));
    }
    loans.add(new Loan(List.of(calls.state()), End.CLOSE));
    return loans;
  }

  private static List<String> plainly(DatabaseServer server, Loan loan) throws SQLException {
    try (Connection connection = server.connect()) {
      connection.setAutoCommit(loan.end == End.CLOSE);
      List<String> outcomes = make(loan, connection, () -> {});
      switch (loan.end) {
        case CLOSE -> {}
        case ROLLBACK -> connection.rollback();
        case COMMIT, COMMIT_IN_TWO_PHASES -> connection.commit();
      }
      return outcomes;
    }
  }

  private List<String> managed(DataSource source, Loan loan, Work<SQLException> betweenCalls)
      throws Exception {
    UserTransaction transaction = transactions.userTransaction();
    if (loan.end != End.CLOSE) {
      transaction.begin();
    }
    List<String> outcomes;
    try (Connection connection = source.getConnection()) {
      outcomes = make(loan, connection, betweenCalls);
    }
    if (loan.end == End.COMMIT_IN_TWO_PHASES) {
      transactions.keyspace("default").put(Bytes.utf8(source.toString()), Bytes.EMPTY);
    }
    try {
      switch (loan.end) {
        case CLOSE -> {}
        case ROLLBACK -> transaction.rollback();
        case COMMIT, COMMIT_IN_TWO_PHASES -> transaction.commit();
      }
    } catch (RollbackException e) {
      // The driver's commit rolls a failed transaction back without a word.
      assertThat(e).hasMessageContaining("current transaction is aborted");
    }
    return outcomes;
  }

  private static List<String> make(
      Loan loan, Connection connection, Work<SQLException> betweenCalls) throws SQLException {
    Borrower borrower = new Borrower(connection, new ArrayDeque<>());
    List<String> outcomes = new ArrayList<>();
    for (Call call : loan.calls) {
      outcomes.add(call.outcome(borrower));
      betweenCalls.run();
    }
    outcomes.add(loan.end.name());
    return outcomes;
  }

  /// The rows of all tables, which are empty afterwards.
  private static List<String> takeRows(Connection connection) throws SQLException {
    List<String> tables = new ArrayList<>();
    try (Statement statement = connection.createStatement()) {
      for (String table : List.of("t", "s0.t", "s1.t")) {
        tables.add(
            table
                + JdbcCalls.rows(
                    statement.executeQuery("select * from %s order by id".formatted(table))));
        statement.execute("delete from " + table);
      }
    }
    return tables;
  }
}
