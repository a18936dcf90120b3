package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Statements on a connection.
final class Sql {
  private static final Pattern WRITING =
      Pattern.compile("\\s*(insert|update|delete|merge)\\s", Pattern.CASE_INSENSITIVE);

  private Sql() {}

  static void execute(Connection connection, String statement) throws SQLException {
    try (Statement execution = connection.createStatement()) {
      var unused = execution.execute(statement);
    }
  }

  /// The first value of the first row; empty if there is no row, or the value is `NULL`.
  ///
  /// @param query further statements may follow it
  static Optional<String> value(Connection connection, String query) throws SQLException {
    try (Statement execution = connection.createStatement()) {
      var unused = execution.execute(query);
      ResultSet rows = execution.getResultSet();
      return rows.next() ? Optional.ofNullable(rows.getString(1)) : Optional.empty();
    }
  }

  /// Whether a statement certainly changes rows that it finds.
  static boolean writes(String statement) {
    return WRITING.matcher(statement).lookingAt();
  }

  /// A column of all rows, without `NULL`.
  static List<String> column(Connection connection, String query, String column)
      throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement execution = connection.createStatement();
        ResultSet rows = execution.executeQuery(query)) {
      while (rows.next()) {
        Optional.ofNullable(rows.getString(column)).ifPresent(values::add);
      }
    }
    return values;
  }
}
