package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;

/// The table `quorate_sessions`, which has the evidence of [MariaDbBranches]. Thread-safe.
///
/// The first branch creates it. Migration tools run earlier, and take a schema with any table for
/// one that has been set up already. They also drop all tables, so it can vanish again.
final class MariaDbSessionTable {
  private static final String COLUMNS =
      "(name char(16) primary key, branch bigint not null,"
          + " opened timestamp not null default current_timestamp) engine=InnoDB";

  /// By then nobody asks for the outcome of their last branches any more. This reads without locks.
  private static final String OLD =
      "select name from quorate_sessions where opened < now() - interval 90 day"
          + " and is_used_lock(concat('quorate-', name)) is null";

  private final String database;
  private final String name;
  private final Set<Session> withRow =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /// @param database that of new connections
  MariaDbSessionTable(String database) {
    this.database = database;
    this.name = "`%s`.quorate_sessions".formatted(database.replace("`", "``"));
  }

  /// With its database, because the application may select another one.
  String name() {
    return name;
  }

  /// Verifies that the table exists or can be created, and deletes old rows.
  void verify(Connection connection) throws SQLException {
    if (exists(connection)) {
      deleteOld(connection);
      return;
    }
    try {
      // The server checks the privileges when it prepares a statement.
      Sql.execute(
          connection,
          "prepare quorate from 'create table if not exists quorate_sessions " + COLUMNS + "'");
    } catch (SQLException e) {
      throw new IllegalStateException(
          "%s needs the table quorate_sessions. Name a database in the URL, and execute this there: GRANT CREATE, SELECT, INSERT, UPDATE, DELETE ON quorate_sessions TO %s"
              .formatted(Sql.address(connection), connection.getMetaData().getUserName()),
          e);
    }
  }

  private boolean exists(Connection connection) throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "select 1 from information_schema.tables where table_schema = ? and table_name = 'quorate_sessions'")) {
      query.setString(1, database);
      try (ResultSet rows = query.executeQuery()) {
        return rows.next();
      }
    }
  }

  /// A row may be locked by a branch that is in doubt.
  private static void deleteOld(Connection connection) throws SQLException {
    for (String name : Sql.column(connection, OLD, "name")) {
      try {
        Sql.execute(
            connection,
            "set statement innodb_lock_wait_timeout=0 for delete from quorate_sessions where name = '%s'"
                .formatted(name));
      } catch (SQLException e) {
        // A later start deletes it.
      }
    }
  }

  /// Gives a session its row, unless it is known to have one. A session is used again only after
  /// its branch has ended as decided, so a new row may count the earlier branches as done.
  ///
  /// @return false if the server is read-only, so that the session has no row
  boolean add(Session session, Duration answerTimeout) throws SQLException {
    if (withRow.contains(session)) {
      return true;
    }
    Connection connection = session.connection();
    session.limitAnswers(answerTimeout);
    if (isReadOnly(connection)) {
      session.restoreTimeout();
      return false;
    }
    if (!exists(connection)) {
      Sql.execute(connection, "create table if not exists " + name + " " + COLUMNS);
    }
    Sql.execute(
        connection,
        "insert ignore into %s (name, branch) values ('%s', %s)"
            .formatted(name, session.description(), session.branch()));
    session.restoreTimeout();
    withRow.add(session);
    return true;
  }

  static boolean isReadOnly(Connection connection) throws SQLException {
    return Sql.value(connection, "select 1 from dual where concat(@@read_only) not in ('0', 'OFF')")
        .isPresent();
  }

  /// Has [#add] check the table and the row of each session again.
  void distrust() {
    withRow.clear();
  }

  /// The number of the last committed branch of a session; empty if its row is gone.
  Optional<Long> lastBranch(Connection connection, String session) throws SQLException {
    return exists(connection)
        ? Sql.value(connection, "select branch from %s where name = '%s'".formatted(name, session))
            .map(Long::valueOf)
        : Optional.empty();
  }
}
