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

  /// False while the server has been a standby, whose settings do not matter before a promotion.
  private volatile boolean isVerified;

  private Database(String name, Branches branches, ConnectionPool pool, boolean isVerified) {
    this.isVerified = isVerified;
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
    Branches branches;
    boolean isVerified;
    XAConnection xa = source.getXAConnection();
    try {
      Connection connection = xa.getConnection();
      connection.setAutoCommit(true);
      branches = branchesOf(connection);
      isVerified = verifyUnlessStandby(branches, connection);
    } finally {
      xa.close();
    }
    ConnectionPool pool = new ConnectionPool(name, source, branches, options);
    var unused = pool.call(session -> true); // while the database has a connection to spare
    return new Database(name, branches, pool, isVerified);
  }

  private static boolean verifyUnlessStandby(Branches branches, Connection connection)
      throws SQLException {
    if (branches.isStandby(connection)) {
      return false;
    }
    branches.verify(connection);
    return true;
  }

  /// Called before a branch is prepared.
  ///
  /// @throws SQLException if a standby was promoted, and could lose the branch
  void requireVerified() throws SQLException {
    if (!isVerified) {
      try {
        isVerified = pool.call(session -> verifyUnlessStandby(branches, session.connection()));
      } catch (IllegalStateException e) {
        throw new SQLException(e.getMessage(), "55000", e);
      }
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
    boolean canWrite;
    try {
      canWrite = branches.setUp(session, pool.options().answerTimeout());
    } catch (SQLException | RuntimeException e) {
      pool.discard(session);
      throw e;
    }
    return new DatabaseBranch(
        this,
        session,
        new BranchId(transaction, branches.qualifier(session, Application.local(name))),
        canWrite);
  }

  /// Keeps idle connections alive. To be called regularly.
  public void maintain() {
    pool.maintain();
  }

  @Override
  public String name() {
    return name;
  }

  /// A standby of MariaDB lists the branches of its primary. Finishing one there would break the
  /// replication. Those of this data source are at their primary, which is read-only for a while.
  @Override
  public List<BranchId> prepared() throws SQLException {
    return pool.call(session -> {
      pool.endAbandoned(session.connection());
      List<BranchId> listed = branches.prepared(session);
      return !listed.isEmpty() && branches.isStandby(session.connection())
          ? listed.stream().filter(this::isOwn).toList()
          : listed;
    });
  }

  private boolean isOwn(BranchId branch) {
    return branch.qualifier().split(":", 2)[0].equals(Application.local(name));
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
