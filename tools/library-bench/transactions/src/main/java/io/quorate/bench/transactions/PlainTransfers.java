package io.quorate.bench.transactions;

import io.quorate.jta.bank.Bank;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

/// Transfers without a transaction manager: the client itself prepares and commits them in both
/// databases, one after the other, and writes no decision. So a crash can leave them half done.
/// This is what the databases and their driver cost any manager.
final class PlainTransfers {
  /// In the place of the manager's name.
  static final String NAME = "NONE";

  private final List<String> urls;

  /// Each element has a connection to every database.
  private final Deque<List<Connection>> idle = new ConcurrentLinkedDeque<>();

  PlainTransfers(List<String> urls) {
    this.urls = urls;
  }

  private List<Connection> connect() throws SQLException {
    List<Connection> opened = new ArrayList<>();
    for (String url : urls) {
      opened.add(DriverManager.getConnection(url));
    }
    return opened;
  }

  Bank.Outcome transfer(long id, int from, int to, int amount) {
    try {
      List<Connection> used = idle.poll();
      List<Connection> both = used == null ? connect() : used;
      for (Connection connection : both) {
        connection.setAutoCommit(false);
      }
      Bank.change(both.get(0), id, from, -amount);
      Bank.change(both.get(1), id, to, amount);
      for (Connection connection : both) {
        execute(connection, "PREPARE TRANSACTION 'transfer-%d'".formatted(id));
        connection.setAutoCommit(true);
      }
      for (Connection connection : both) {
        execute(connection, "COMMIT PREPARED 'transfer-%d'".formatted(id));
      }
      idle.push(both);
      return Bank.Outcome.COMMITTED;
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      var _ = statement.execute(sql);
    }
  }
}
