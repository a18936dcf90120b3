package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/// A pooled connection to a database. Used by one thread at a time.
final class Session {
  private final XAConnection xa;
  private final Connection connection;

  /// Read from the database when the connection was opened; see [Branches#describe].
  private final String description;

  /// What the application's data source says; 0 for none.
  private final int usualTimeoutMillis;

  private final ChangedSettings settings;

  private long idleSinceNanos = System.nanoTime();
  private long branches;

  private Session(XAConnection xa, Connection connection, String description) throws SQLException {
    this.xa = xa;
    this.connection = connection;
    this.description = description;
    this.usualTimeoutMillis = connection.getNetworkTimeout();
    this.settings = new ChangedSettings(connection);
  }

  /// What a new connection is called; see [Branches#describe].
  @FunctionalInterface
  interface Description {
    String of(Connection connection) throws SQLException;
  }

  static Session open(XADataSource source, Description description) throws SQLException {
    XAConnection xa = source.getXAConnection();
    try {
      Connection connection = xa.getConnection();
      return new Session(xa, connection, description.of(connection));
    } catch (SQLException | RuntimeException e) {
      xa.close();
      throw e;
    }
  }

  Connection connection() {
    return connection;
  }

  ChangedSettings settings() {
    return settings;
  }

  String description() {
    return description;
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
    connection.setNetworkTimeout(Runnable::run, (int) atMost.toMillis());
  }

  void becomeIdle() throws SQLException {
    idleSinceNanos = System.nanoTime();
    settings.restore();
    connection.setNetworkTimeout(Runnable::run, usualTimeoutMillis);
  }

  long idleNanos() {
    return System.nanoTime() - idleSinceNanos;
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
