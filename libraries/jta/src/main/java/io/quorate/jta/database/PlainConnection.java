package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.SQLException;

/// A connection outside of transactions. Closing it gives it back to the pool.
final class PlainConnection extends ConnectionHandle {
  private final ConnectionPool pool;
  private final CurrentTransaction current;

  private PlainConnection(ConnectionPool pool, Session session, CurrentTransaction current) {
    super(session);
    this.pool = pool;
    this.current = current;
  }

  static Connection of(ConnectionPool pool, CurrentTransaction current) throws SQLException {
    return new PlainConnection(pool, pool.take(), current).proxy();
  }

  @Override
  boolean isUsable() {
    return true;
  }

  @Override
  void closed() {
    Session session = session();
    try {
      Connection connection = session.connection();
      if (!connection.getAutoCommit()) {
        connection.rollback();
        connection.setAutoCommit(true);
      }
      pool.release(session);
    } catch (SQLException e) {
      pool.discard(session);
    }
  }

  /// The work would survive a rollback of the transaction.
  @Override
  void beforeWork(String statement) throws SQLException {
    if (current.exists()) {
      throw new SQLException(
          "this connection was taken before the transaction began, and is not part of it: get another one from the data source",
          "25000");
    }
  }
}
