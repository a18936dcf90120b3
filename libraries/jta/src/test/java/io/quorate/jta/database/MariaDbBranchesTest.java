package io.quorate.jta.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.jta.commit.Branch;
import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.TransactionId;
import io.quorate.testsupport.SystemTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

@SystemTest
final class MariaDbBranchesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final PoolOptions OPTIONS = new PoolOptions(1, TIMEOUT, TIMEOUT);
  private static final TransactionId ID = new TransactionId(1, 1, 1);

  private static final CurrentTransaction NO_TRANSACTION =
      new CurrentTransaction() {
        @Override
        public Optional<Branch> branch(Database database, Begin first) {
          return Optional.empty();
        }

        @Override
        public boolean exists() {
          return false;
        }
      };

  private static MariaDbServer server;

  @BeforeAll
  static void start() {
    server = MariaDbServer.open("innodb_lock_wait_timeout=1");
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  /// It connects every few seconds.
  @Test
  void recovery_leaves_no_rows() throws Exception {
    try (Database database = Database.open("stock", server.dataSource(), OPTIONS)) {
      commit(database.begin(ID));
      List<String> before = server.execute("select name from quorate_sessions");

      assertThat(database.prepared()).isEmpty();

      assertThat(server.execute("select name from quorate_sessions")).isEqualTo(before);
    }
  }

  @Test
  void a_database_with_a_branch_in_doubt_can_be_opened() throws Exception {
    try (Database database = Database.open("stock", server.dataSource(), OPTIONS)) {
      commit(database.begin(ID));
    }
    server.execute("insert into quorate_sessions values ('old', 0, '2001-01-01')");
    server.execute("insert into quorate_sessions values ('in doubt', 0, '2001-01-01')");
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement()) {
      for (String sql :
          new String[] {
            "xa start 'x'",
            "update quorate_sessions set branch = 1 where name = 'in doubt'",
            "xa end 'x'",
            "xa prepare 'x'"
          }) {
        statement.execute(sql);
      }
    }

    Database.open("stock", server.dataSource(), OPTIONS).close();

    assertThat(server.execute("select name from quorate_sessions where opened < '2002-01-01'"))
        .containsExactly("in doubt");
  }

  /// Flyway refuses a schema with tables, or takes it for the result of the first migration.
  @Test
  void the_schema_is_empty_until_the_first_transaction() throws SQLException {
    try (Database database = open("fresh", "root")) {
      assertThat(database.prepared()).isEmpty();
      try (Connection migration = PlainConnection.of(database, NO_TRANSACTION)) {
        assertThat(Sql.value(migration, "show tables")).isEmpty();
      }

      commit(database.begin(ID));

      assertThat(server.execute("select branch from fresh.quorate_sessions")).containsExactly("1");
    }
  }

  @Test
  void transactions_go_on_after_the_application_has_cleaned_its_schema() throws SQLException {
    try (Database database = open("cleaned", "root")) {
      commit(database.begin(ID));
      try (Connection migration = PlainConnection.of(database, NO_TRANSACTION)) {
        Sql.execute(migration, "DROP TABLE `cleaned`.`quorate_sessions`");
      }

      commit(database.begin(ID));

      assertThat(server.execute("select branch from cleaned.quorate_sessions"))
          .containsExactly("2");
    }
  }

  @Test
  void a_table_that_another_program_drops_fails_one_transaction() throws SQLException {
    try (Database database = open("dropped", "root")) {
      for (DatabaseBranch each : List.of(database.begin(ID), database.begin(ID))) {
        commit(each);
      }
      server.execute("drop table dropped.quorate_sessions");

      DatabaseBranch failing = database.begin(ID);
      assertThatThrownBy(() -> commit(failing)).hasMessageContaining("quorate_sessions");
      assertThat(database.state(new BranchId(ID, "stock:gone"), "1", true))
          .isEqualTo(BranchState.UNKNOWN);
      commit(database.begin(ID));
    }
  }

  @Test
  void a_user_that_cannot_create_the_table_is_refused_at_the_start() throws SQLException {
    server.execute("create user shop");
    server.execute("grant select, insert, update, delete on guarded.* to shop");
    assertThatThrownBy(() -> open("guarded", "shop"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("GRANT CREATE");

    server.execute(
        "grant create, select, insert, update, delete on guarded.quorate_sessions to shop");

    try (Database database = open("guarded", "shop")) {
      commit(database.begin(ID));
    }
  }

  private static Database open(String schema, String user) throws SQLException {
    server.execute("create database if not exists " + schema);
    String url =
        "jdbc:mariadb://127.0.0.1:%d/%s?user=%s&sslMode=DISABLED"
            .formatted(server.port(), schema, user);
    return Database.open(
        "stock", DatabaseServer.dataSource(url), new PoolOptions(2, TIMEOUT, TIMEOUT));
  }

  private static void commit(DatabaseBranch branch) throws SQLException {
    try {
      Sql.execute(TransactionalConnection.of(branch), "do 1");
      assertThat(branch.end()).isPresent();
      branch.commitOnePhase();
    } finally {
      branch.close();
    }
  }
}
