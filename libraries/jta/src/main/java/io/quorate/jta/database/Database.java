package io.quorate.jta.database;

import io.quorate.jta.commit.Application;
import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.Resource;
import io.quorate.jta.commit.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/// A database that takes part in transactions. Thread-safe.
public final class Database implements Resource, AutoCloseable {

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
  /// @param name see [Application#resource]
  /// @throws IllegalStateException if the database does not allow prepared transactions. The
  ///   message names the statement that corrects it
  public static Database open(String name, XADataSource source, PoolOptions options)
      throws SQLException {
    Branches branches = branchesOf(source);
    ConnectionPool pool = new ConnectionPool(name, source, branches, options);
    var unused = pool.call(session -> true); // while the database has a connection to spare
    return new Database(name, branches, pool);
  }

  private static Branches branchesOf(XADataSource source) throws SQLException {
    XAConnection xa = source.getXAConnection();
    try {
      Connection connection = xa.getConnection();
      connection.setAutoCommit(true);
      Branches branches = branchesOf(connection);
      branches.verify(connection);
      return branches;
    } finally {
      xa.close();
    }
  }

  private static Branches branchesOf(Connection connection) throws SQLException {
    return switch (connection.getMetaData().getDatabaseProductName()) {
      case "PostgreSQL" -> new PostgresBranches();
      case "MariaDB" -> new MariaDbBranches(Sql.value(connection, "select database()").orElse(""));
      default -> new XaBranches();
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
      branches.setUp(session, pool.options().answerTimeout());
    } catch (SQLException | RuntimeException e) {
      pool.discard(session);
      throw e;
    }
    return new DatabaseBranch(
        this,
        session,
        new BranchId(transaction, branches.qualifier(session, Application.local(name))));
  }

  /// Keeps idle connections alive. To be called regularly.
  public void maintain() {
    pool.maintain();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<BranchId> prepared() throws SQLException {
    return pool.call(session -> {
      pool.endAbandoned(session.connection());
      return branches.prepared(session);
    });
  }

  @Override
  public void commit(BranchId branch) throws SQLException {
    finish(branch, branches::commit);
  }

  @Override
  public void rollback(BranchId branch) throws SQLException {
    finish(branch, branches::rollback);
  }

  @FunctionalInterface
  private interface End {
    void execute(Session session, BranchId branch) throws SQLException;
  }

  private void finish(BranchId branch, End end) throws SQLException {
    var unused =
        pool.call(session -> {
          try {
            end.execute(session, branch);
          } catch (SQLException e) {
            // The session of a branch that has ended may be working on another one.
            if (!branches.prepared(session).contains(branch)
                || !branches.endSessionOf(session.connection(), branch)) {
              throw e;
            }
            end.execute(session, branch);
          }
          return true;
        });
  }

  @Override
  public BranchState state(BranchId branch, String evidence, boolean wasPrepared)
      throws SQLException {
    return pool.call(session -> branches.state(session, branch, evidence, wasPrepared));
  }

  @Override
  public void close() {
    pool.close();
  }
}
