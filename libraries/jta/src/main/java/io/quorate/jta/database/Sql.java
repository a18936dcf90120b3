package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Statements on a connection.
final class Sql {
  private static final Pattern WRITING =
      Pattern.compile("\\s*(insert|update|delete|merge)\\s", Pattern.CASE_INSENSITIVE);

  private static final Pattern DROPPING =
      Pattern.compile("\\s*(drop|truncate)\\s", Pattern.CASE_INSENSITIVE);

  private static final Pattern READING =
      Pattern.compile("\\s*(select|show)\\s[^;]*;?\\s*", Pattern.CASE_INSENSITIVE);

  /// `SET LOCAL` and PostgreSQL's `SET TRANSACTION` end with the transaction.
  private static final Pattern OF_SESSION =
      Pattern.compile(
          "\\s*+(?:(use)\\b|set\\s++(?:session\\s++(authorization|characteristics|transaction)\\b"
              + "|(?:session\\s++)?(?:(role)|search_path|schema)\\b))",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern CALL =
      Pattern.compile("(?<![\\w.])([\\w.]++)[`\"]?\\s*+\\(", Pattern.UNICODE_CHARACTER_CLASS);

  /// Keywords that precede a parenthesis, and built-in functions that write nothing.
  private static final Set<String> HARMLESS =
      Set.of(
          ("select from join on using where and or not in exists any all by having union as when then else over between"
                  + " count sum min max avg coalesce nullif cast lower upper length abs round concat now")
              .split(" ", -1));

  private Sql() {}

  static void execute(Connection connection, String statement) throws SQLException {
    try (Statement execution = connection.createStatement()) {
      var unused = execution.execute(statement);
    }
  }

  /// The first value of the first row; empty if there is no row, or the value is `NULL`.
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

  /// Whether a statement drops or truncates something, as tools do that clean a schema.
  static boolean drops(String statement) {
    return DROPPING.matcher(statement).lookingAt();
  }

  /// What a statement sets for the rest of its session, of what a pool resets.
  enum SessionChange {
    NONE,
    SCHEMA,

    /// Drivers call it the catalog, or the schema.
    DATABASE,
    ROLE,

    /// The user, or the defaults of transactions.
    OTHER
  }

  static SessionChange sessionChange(String statement) {
    Matcher words = OF_SESSION.matcher(statement);
    if (!words.lookingAt()) {
      return SessionChange.NONE;
    } else if (words.group(1) != null) {
      return SessionChange.DATABASE;
    } else if (words.group(2) != null) {
      return SessionChange.OTHER;
    }
    return words.group(3) != null ? SessionChange.ROLE : SessionChange.SCHEMA;
  }

  /// Whether a statement is a query that calls no function which could write.
  static boolean onlyReads(String statement) {
    return READING.matcher(statement).matches()
        && CALL.matcher(statement)
            .results()
            .allMatch(call -> HARMLESS.contains(call.group(1).toLowerCase(Locale.ROOT)));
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

  /// The URL of a connection without its parameters, which may have a password.
  static String address(Connection connection) throws SQLException {
    return String.valueOf(connection.getMetaData().getURL()).split("[?;]", 2)[0];
  }
}
