package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;

/// A pooled connection to a database. Used by one thread at a time.
final class Session {
  /// A connection that was idle for longer is tested before it is used.
  private static final Duration TRUSTED = Duration.ofMillis(500);

  private static final int TEST_SECONDS = 3;
  private final XAConnection xa;
  private final Connection connection;

  /// Read from the database when the connection was opened; see [Branches#describe].
  private final String description;

  /// What the application's data source says; 0 for none, and -1 if the driver has no timeouts.
  private final int usualTimeoutMillis;

  private final SessionSettings settings;

  /// The statements that the application has not closed, with the view that has made each.
  private final Map<Statement, ConnectionHandle> statements =
      Collections.synchronizedMap(new IdentityHashMap<>());

  private final long openedNanos = System.nanoTime();
  private long idleSinceNanos = openedNanos;
  private long branches;
  private boolean hasUsedOtherRole;

  private Session(XAConnection xa, Connection connection, String description, Branches kind)
      throws SQLException {
    this.xa = xa;
    this.connection = connection;
    this.description = description;
    this.usualTimeoutMillis = networkTimeout(connection);
    this.settings = new SessionSettings(connection, kind);
  }

  /// What a session is used for.
  enum Purpose {
    APPLICATION,

    /// It has no branches and no description, and nobody changes its settings.
    RECOVERY
  }

  static Session open(XADataSource source, Branches kind, Purpose purpose) throws SQLException {
    XAConnection xa = source.getXAConnection();
    try {
      Connection connection = xa.getConnection();
      connection.setAutoCommit(true); // whatever the URL says
      if (purpose == Purpose.RECOVERY) {
        return new Session(xa, connection, "", kind);
      }
      Session session = new Session(xa, connection, kind.describe(connection), kind);
      session.settings.readFreshValues();
      return session;
    } catch (SQLException | RuntimeException e) {
      xa.close();
      throw e;
    }
  }

  Connection connection() {
    return connection;
  }

  XAResource xa() throws SQLException {
    return xa.getXAResource();
  }

  private static int networkTimeout(Connection connection) throws SQLException {
    try {
      return connection.getNetworkTimeout();
    } catch (SQLFeatureNotSupportedException e) {
      return -1;
    }
  }

  void opened(Statement statement, ConnectionHandle by) {
    statements.put(statement, by);
  }

  void close(Statement statement) throws SQLException {
    statements.remove(statement);
    statement.close();
  }

  void closeStatements(Predicate<ConnectionHandle> isOf) throws SQLException {
    for (Map.Entry<Statement, ConnectionHandle> each : snapshotOfStatements()) {
      if (isOf.test(each.getValue())) {
        close(each.getKey());
      }
    }
  }

  /// Cancels what the application is executing. Any thread may call this.
  void cancelStatements() {
    for (Map.Entry<Statement, ConnectionHandle> each : snapshotOfStatements()) {
      try {
        each.getKey().cancel();
      } catch (SQLException | RuntimeException e) {
        // The statement or its connection is closed.
      }
    }
  }

  private List<Map.Entry<Statement, ConnectionHandle>> snapshotOfStatements() {
    List<Map.Entry<Statement, ConnectionHandle>> all = new ArrayList<>();
    statements.forEach((statement, by) -> all.add(Map.entry(statement, by)));
    return all;
  }

  SessionSettings settings() {
    return settings;
  }

  String description() {
    return description;
  }

  /// The role with which the last branch has ended its work.
  void noteRole(String role) {
    hasUsedOtherRole = !settings.isFresh(Setting.ROLE, role);
  }

  boolean hasUsedOtherRole() {
    return hasUsedOtherRole;
  }

  /// Counts the branches of this connection, from 1.
  long nextBranch() {
    return ++branches;
  }

  /// The number of the last branch.
  long branch() {
    return branches;
  }

  /// Limits how long each answer may take. Otherwise a connection whose packets are lost would keep
  /// its thread for a quarter of an hour.
  void limitAnswers(Duration atMost) throws SQLException {
    setTimeout((int) atMost.toMillis());
  }

  private void setTimeout(int millis) throws SQLException {
    if (usualTimeoutMillis >= 0) {
      connection.setNetworkTimeout(Runnable::run, millis);
    }
  }

  /// Returns to auto-commit, and commits nothing with that. The connection becomes writable before,
  /// because pgjdbc can turn a read-only connection into a read-only backend at this moment.
  void leaveTransaction() throws SQLException {
    if (!connection.getAutoCommit()) {
      connection.rollback();
      settings.reset(Setting.READ_ONLY);
      connection.setAutoCommit(true);
    }
  }

  /// Gives the connection the state of a fresh one.
  ///
  /// @throws SQLException if that is not possible
  void becomeIdle() throws SQLException {
    idleSinceNanos = System.nanoTime();
    closeStatements(any -> true);
    leaveTransaction();
    settings.resetAll();
    connection.clearWarnings();
    restoreTimeout();
  }

  /// Undoes [#limitAnswers].
  void restoreTimeout() throws SQLException {
    setTimeout(usualTimeoutMillis);
  }

  long idleNanos() {
    return System.nanoTime() - idleSinceNanos;
  }

  boolean isOlderThan(Duration age) {
    return System.nanoTime() - openedNanos > age.toNanos();
  }

  /// Asks the database, unless the session was used a moment ago.
  boolean isUsable() {
    try {
      return idleNanos() < TRUSTED.toNanos() || connection.isValid(TEST_SECONDS);
    } catch (SQLException e) {
      return false;
    }
  }

  /// Has the next [#isUsable] ask the database.
  void distrust() {
    idleSinceNanos = System.nanoTime() - TRUSTED.toNanos();
  }

  /// Closes the connection without waiting for the database.
  void abort() {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException | RuntimeException e) {
      // It is closed below.
    }
    close();
  }

  void close() {
    try {
      xa.close();
    } catch (SQLException | RuntimeException e) {
      // The connection is broken, which ends it, too.
    }
  }
}
