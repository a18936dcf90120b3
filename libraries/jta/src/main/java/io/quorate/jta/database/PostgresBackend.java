package io.quorate.jta.database;

import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/// Proves that a backend process of PostgreSQL serves one of our connections, before it is ended.
///
/// Its pid is no proof, because a pooler lends the backend to other programs. A pooler that does so
/// between transactions must announce a pid of its own to the driver, in order to route cancel
/// requests. One that does so between sessions resets the backend, which releases advisory locks.
final class PostgresBackend {
  private static final SecureRandom RANDOM = new SecureRandom();

  private PostgresBackend() {}

  /// Marks the backend of a new connection with an advisory lock.
  ///
  /// @return the key of the lock; empty if the backend may serve other connections, too
  static Optional<String> claim(Connection connection) throws SQLException {
    Optional<String> pid = announcedPid(connection);
    if (pid.isEmpty()) {
      return Optional.empty();
    }
    String key = String.valueOf(RANDOM.nextLong() >>> 1);
    return Sql.value(
            connection,
            "select pg_try_advisory_lock(%s)::text where pg_backend_pid() = %s"
                .formatted(key, pid.get()))
        .filter("true"::equals)
        .map(locked -> key);
  }

  /// Whether all statements of the connection go to one backend.
  static boolean isOwn(Connection connection) throws SQLException {
    return announcedPid(connection).equals(Sql.value(connection, "select pg_backend_pid()"));
  }

  private static Optional<String> announcedPid(Connection connection) {
    return ask(connection, "getBackendPID");
  }

  /// Calls a getter of pgjdbc. JDBC has no such methods, and the driver is the application's
  /// dependency.
  static Optional<String> ask(Connection connection, String getter) {
    try {
      Class<?> type =
          Class.forName(
              "org.postgresql.PGConnection", false, connection.getClass().getClassLoader());
      return Optional.of(String.valueOf(type.getMethod(getter).invoke(connection.unwrap(type))));
    } catch (ReflectiveOperationException | SQLException | IllegalArgumentException e) {
      return Optional.empty(); // another driver, or a wrapper that hides this one
    }
  }

  /// Ends the backend that holds the lock of [#claim], from another connection.
  ///
  /// @return whether there was one
  static boolean end(Connection connection, String key) throws SQLException {
    return Sql.value(
            connection,
            "select pg_terminate_backend(pid) from pg_locks where locktype = 'advisory' and granted"
                + " and objsubid = 1 and (classid::bigint << 32 | objid::bigint) = "
                + key)
        .isPresent();
  }
}
