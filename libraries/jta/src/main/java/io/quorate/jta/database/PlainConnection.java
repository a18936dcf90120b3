package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.SQLException;

/// A connection outside of transactions. Closing it gives it back to the pool.
final class PlainConnection extends ConnectionHandle {
  private final ConnectionPool pool;
  private final Session session;

  private PlainConnection(ConnectionPool pool, Session session) {
    super(session);
    this.pool = pool;
    this.session = session;
  }

  static Connection of(ConnectionPool pool) throws SQLException {
    return new PlainConnection(pool, pool.take()).proxy();
  }

  @Override
  boolean isUsable() {
    return true;
  }

  @Override
  void closed() {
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
}
