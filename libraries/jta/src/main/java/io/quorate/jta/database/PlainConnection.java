package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.SQLException;

/// A connection outside of transactions. Closing it gives it back to the pool.
final class PlainConnection extends ConnectionHandle {
  private final Database database;
  private final CurrentTransaction current;
  private boolean hasDropped;
  private volatile boolean isReturned;

  private PlainConnection(Database database, Session session, CurrentTransaction current) {
    super(session, database.branches());
    this.database = database;
    this.current = current;
  }

  static Connection of(Database database, CurrentTransaction current) throws SQLException {
    return new PlainConnection(database, database.pool().take(), current).proxy();
  }

  @Override
  boolean isUsable() {
    return !isReturned;
  }

  @Override
  void closed() {
    isReturned = true;
    if (hasDropped) {
      database.branches().distrustSetUp();
    }
    ConnectionPool pool = database.pool();
    Session session = session();
    try {
      kind().rollbackOpenTransaction(session.connection());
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
    hasDropped = hasDropped || Sql.drops(statement);
  }
}
