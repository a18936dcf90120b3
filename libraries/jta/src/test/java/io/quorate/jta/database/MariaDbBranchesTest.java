package io.quorate.jta.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.SystemTest;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

@SystemTest
final class MariaDbBranchesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final PoolOptions OPTIONS = new PoolOptions(1, TIMEOUT, TIMEOUT);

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
      List<String> before = server.execute("select name from quorate_sessions");

      assertThat(database.prepared()).isEmpty();

      assertThat(server.execute("select name from quorate_sessions")).isEqualTo(before);
    }
  }

  @Test
  void a_database_with_a_branch_in_doubt_can_be_opened() throws Exception {
    Database.open("stock", server.dataSource(), OPTIONS).close();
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
}
