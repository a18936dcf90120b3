package io.quorate.jta.database;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.Resource;
import io.quorate.jta.commit.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/// A database that takes part in transactions. Thread-safe.
public final class Database implements Resource, AutoCloseable {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,40}");

  private final String name;
  private final Branches branches;
  private final ConnectionPool pool;

  private Database(String name, Branches branches, ConnectionPool pool) {
    this.name = name;
    this.branches = branches;
    this.pool = pool;
  }

  /// Connects, and verifies the settings of the database.
  ///
  /// @throws IllegalArgumentException if the name is malformed
  /// @throws IllegalStateException if the database does not allow prepared transactions. The
  ///   message names the statement that corrects it
  public static Database open(String name, XADataSource source, PoolOptions options)
      throws SQLException {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a data source cannot be named \"%s\": use up to 40 letters, digits, '_', '.' and '-'"
              .formatted(name));
    }
    Branches branches = branchesOf(source);
    ConnectionPool pool = new ConnectionPool(name, source, branches, options);
    return new Database(name, branches, pool);
  }

  private static Branches branchesOf(XADataSource source) throws SQLException {
    XAConnection xa = source.getXAConnection();
    try {
      Connection connection = xa.getConnection();
      Branches branches = branchesOf(connection.getMetaData().getDatabaseProductName());
      branches.verify(connection);
      return branches;
    } finally {
      xa.close();
    }
  }

  private static Branches branchesOf(String product) {
    return switch (product) {
      case "PostgreSQL" -> new PostgresBranches();
      case "MariaDB" -> new MariaDbBranches();
      default -> throw new IllegalArgumentException("%s is not supported".formatted(product));
    };
  }

  Branches branches() {
    return branches;
  }

  ConnectionPool pool() {
    return pool;
  }

  /// Begins a branch on a connection of its own.
  DatabaseBranch begin(TransactionId transaction) throws SQLException {
    Session session = pool.take();
    try {
      BranchId id = new BranchId(transaction, branches.qualifier(session, name));
      branches.begin(session, id);
      return new DatabaseBranch(this, session, id);
    } catch (SQLException | RuntimeException e) {
      pool.discard(session);
      throw e;
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<BranchId> prepared() throws SQLException {
    return call(connection -> {
      pool.endAbandoned(connection);
      return branches.prepared(connection);
    });
  }

  @Override
  public void commit(BranchId branch) throws SQLException {
    var unused =
        call(connection -> {
          branches.commit(connection, branch);
          return true;
        });
  }

  @Override
  public void rollback(BranchId branch) throws SQLException {
    var unused =
        call(connection -> {
          try {
            branches.rollback(connection, branch);
          } catch (SQLException e) {
            if (!branches.endSessionOf(connection, branch)) {
              throw e;
            }
            branches.rollback(connection, branch);
          }
          return true;
        });
  }

  @Override
  public BranchState state(BranchId branch, String evidence, boolean wasPrepared)
      throws SQLException {
    return call(connection -> branches.state(connection, branch, evidence, wasPrepared));
  }

  @FunctionalInterface
  private interface Call<A> {
    A on(Connection connection) throws SQLException;
  }

  /// On a new connection, so that neither a full pool nor a broken connection matters.
  private <A> A call(Call<A> call) throws SQLException {
    Session session = pool.open();
    try {
      session.limitAnswers(pool.options().answerTimeout());
      return call.on(session.connection());
    } finally {
      session.close();
    }
  }

  @Override
  public void close() {
    pool.close();
  }
}
