package io.quorate.jta.database;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.xa.XaCalls;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/// Finishes a prepared branch of PostgreSQL, which lets only the role that has prepared it do that.
/// The session takes that role for the one statement.
///
/// Preparing with the user's own role instead would change deferred checks: they would run with its
/// rights, or, after `SET CONSTRAINTS`, in the middle of deferred triggers.
///
/// @param verb `COMMIT` or `ROLLBACK`
record PostgresOwner(Connection connection, String verb, BranchId branch) {
  private static final String DENIED = "42501";

  private static final String RESTORE_ROLE =
      "select set_config('role', current_setting('quorate.role'), false)";

  /// In the simple query mode, statements that are sent together form one transaction, in which no
  /// branch can be finished.
  static boolean worksBehindPooler(Connection connection) {
    return PostgresBackend.ask(connection, "getPreferQueryMode")
        .filter(mode -> !mode.equals("SIMPLE"))
        .isPresent();
  }

  /// For a branch whose owner is probably the session's role.
  void finish() throws SQLException {
    try {
      Sql.execute(connection, end());
    } catch (SQLException e) {
      if (!DENIED.equals(e.getSQLState())) {
        throw e;
      }
      finishAsOwner(!PostgresBackend.isOwn(connection));
    }
  }

  void finishAsOwner(boolean isBehindPooler) throws SQLException {
    if (isBehindPooler) {
      finishBehindPooler();
      return;
    }
    boolean hasRole = Sql.value(connection, takeRole()).isPresent();
    try {
      Sql.execute(connection, end());
    } finally {
      if (hasRole) {
        Sql.execute(connection, RESTORE_ROLE);
      }
    }
  }

  /// Only statements that are sent together reach the same backend. If the end failed among them,
  /// the role would stay for the pooler's next client. So the role is taken only if the branch
  /// still exists, under a lock that keeps other instances from finishing it meanwhile.
  private void finishBehindPooler() throws SQLException {
    if (!worksBehindPooler(connection)) {
      throw new SQLException(
          "the branch belongs to another role: remove preferQueryMode=simple, or execute this as that role: "
              + end(),
          DENIED);
    }
    String key = "(" + XaCalls.FORMAT + ", " + branch.toString().hashCode() + ")";
    String statements =
        String.join(
            "; ",
            "BEGIN",
            "select case when pg_try_advisory_lock%1$s then coalesce((%2$s), pg_advisory_unlock%1$s::text) end"
                .formatted(key, takeRole()),
            "COMMIT",
            end(),
            RESTORE_ROLE,
            "select pg_advisory_unlock" + key);
    try (PreparedStatement together = connection.prepareStatement(statements)) {
      var unused = together.execute();
    } catch (SQLException e) {
      connection.setAutoCommit(false); // the failure may have come before the COMMIT
      connection.rollback();
      connection.setAutoCommit(true);
      throw e;
    }
  }

  private String end() {
    return verb + " PREPARED '" + branch + "'";
  }

  /// Has no row if the branch is gone, or the user is no member of its role.
  private String takeRole() {
    return "select set_config('quorate.role', current_setting('role'), false) || set_config('role', owner, false)"
        + " from pg_prepared_xacts where gid = '"
        + branch
        + "' and pg_has_role(session_user, owner, 'member')";
  }
}
