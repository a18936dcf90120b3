package io.quorate.bench.transactions;

import io.agroal.api.configuration.AgroalConnectionPoolConfiguration.ExceptionSorter;
import java.sql.SQLException;

/// Tells Agroal which errors end a connection: those of the SQL standard's class 08, and the ends
/// that PostgreSQL announces.
final class ConnectionErrors implements ExceptionSorter {
  @Override
  public boolean isFatal(SQLException e) {
    String state = e.getSQLState();
    return state == null || state.startsWith("08") || state.startsWith("57P");
  }
}
