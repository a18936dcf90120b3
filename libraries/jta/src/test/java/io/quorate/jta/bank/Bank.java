package io.quorate.jta.bank;

import io.quorate.jta.database.DatabaseServer;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/// Transfers between accounts in two databases. Each transfer leaves its ID in both.
public final class Bank {
  public static final int ACCOUNTS = 100;
  public static final int BALANCE = 1000;

  /// What the application was told about a transfer.
  public enum Outcome {
    COMMITTED,
    ROLLED_BACK,
    UNKNOWN
  }

  private final TransactionManager transactions;
  private final DataSource first;
  private final DataSource second;

  public Bank(BankManager manager, DataSource first, DataSource second) {
    this.transactions = manager.transactions();
    this.first = first;
    this.second = second;
  }

  /// Creates the accounts of one database.
  public static void open(DatabaseServer server) {
    server.execute("create table transfers (id bigint primary key)");
    server.execute("create table accounts (id int primary key, balance int not null)");
    String accounts =
        IntStream.range(0, ACCOUNTS)
            .mapToObj(id -> "(%d, %d)".formatted(id, BALANCE))
            .collect(Collectors.joining(","));
    server.execute("insert into accounts values " + accounts);
  }

  /// The money in both databases.
  public static long sum(List<DatabaseServer> servers) {
    return servers.stream()
        .mapToLong(
            server -> Long.parseLong(server.execute("select sum(balance) from accounts").get(0)))
        .sum();
  }

  /// Moves money from the first database to the second, or back if the amount is negative.
  public Outcome transfer(long id, int from, int to, int amount) {
    try {
      transactions.begin();
      try {
        change(first, id, from, -amount);
        change(second, id, to, amount);
      } catch (SQLException | RuntimeException e) {
        transactions.rollback();
        return Outcome.ROLLED_BACK;
      }
      transactions.commit();
      return Outcome.COMMITTED;
    } catch (RollbackException e) {
      return Outcome.ROLLED_BACK;
    } catch (Exception e) {
      leave();
      return Outcome.UNKNOWN;
    }
  }

  private static void change(DataSource source, long id, int account, int amount)
      throws SQLException {
    try (Connection connection = source.getConnection()) {
      change(connection, id, account, amount);
    }
  }

  /// What a transfer changes in one database.
  public static void change(Connection connection, long id, int account, int amount)
      throws SQLException {
    try (PreparedStatement update =
            connection.prepareStatement("update accounts set balance = balance + ? where id = ?");
        PreparedStatement insert =
            connection.prepareStatement("insert into transfers values (?)")) {
      update.setInt(1, amount);
      update.setInt(2, account);
      update.executeUpdate();
      insert.setLong(1, id);
      insert.executeUpdate();
    }
  }

  /// After a failure, the next transfer of this thread needs a thread without a transaction.
  private void leave() {
    try {
      if (transactions.getStatus() != Status.STATUS_NO_TRANSACTION) {
        transactions.suspend();
      }
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
