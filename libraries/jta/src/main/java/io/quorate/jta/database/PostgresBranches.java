package io.quorate.jta.database;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.TransactionId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// PostgreSQL. A branch is an ordinary transaction until it is prepared, and then belongs to no
/// session. Its evidence is its transaction id in the database, for which the database knows the
/// outcome, as long as it is the same transaction: see [PostgresEvidence].
final class PostgresBranches implements Branches {
  private static final int VERSION_MIN = 10;

  /// The position is after the writes of the branch, and before its end. PostgreSQL plans the query
  /// for each transaction, and operators would take most of that time.
  private static final String POSITION = ", pg_current_wal_insert_lsn()";

  /// The description of a session that has no backend of its own; see [PostgresBackend].
  private static final String BEHIND_POOLER = "pooler";

  /// Stands for the server in the description of a session at a standby, which has no position yet.
  private static final String STANDBY = "standby";

  /// JDBC has no role, and `getSchema` tells only the first schema of the search path that exists.
  private static final Map<Setting, String> PARAMETERS =
      Map.of(Setting.ROLE, "role", Setting.SCHEMA, "search_path");

  private static final Map<Object, String> ISOLATION_LEVELS =
      Map.of(
          Connection.TRANSACTION_READ_UNCOMMITTED, "read uncommitted",
          Connection.TRANSACTION_READ_COMMITTED, "read committed",
          Connection.TRANSACTION_REPEATABLE_READ, "repeatable read",
          Connection.TRANSACTION_SERIALIZABLE, "serializable");

  @Override
  public boolean isStandby(Connection connection) throws SQLException {
    return Sql.value(connection, "select 1 where pg_is_in_recovery()").isPresent();
  }

  /// `synchronous_commit` does not matter: `PREPARE TRANSACTION` and `COMMIT PREPARED` always wait
  /// for the disk.
  @Override
  public void verify(Connection connection) throws SQLException {
    if (connection.getMetaData().getDatabaseMajorVersion() < VERSION_MIN) {
      throw new IllegalStateException(
          "PostgreSQL at %s is too old: use %d or newer"
              .formatted(Sql.address(connection), VERSION_MIN));
    }
    if (Sql.value(connection, "show max_prepared_transactions").equals(Optional.of("0"))) {
      throw new IllegalStateException(
          "PostgreSQL at %s allows no prepared transactions. Execute this and restart it: ALTER SYSTEM SET max_prepared_transactions = 100"
              .formatted(Sql.address(connection)));
    }
    for (String setting : List.of("fsync", "full_page_writes")) {
      if (Sql.value(connection, "show " + setting).equals(Optional.of("off"))) {
        throw new IllegalStateException(
            "PostgreSQL at %s can lose prepared transactions when its machine fails. Execute this: ALTER SYSTEM SET %s = on; SELECT pg_reload_conf()"
                .formatted(Sql.address(connection), setting));
      }
    }
  }

  @Override
  public String describe(Connection connection) throws SQLException {
    Optional<String> key = PostgresBackend.claim(connection);
    if (key.isEmpty()) {
      return BEHIND_POOLER;
    }
    return (isStandby(connection) ? STANDBY : PostgresEvidence.Server.of(connection))
        + " "
        + key.get();
  }

  @Override
  public boolean isBehindPooler(Session session) {
    return session.description().equals(BEHIND_POOLER);
  }

  @Override
  public String qualifier(Session session, String resource) {
    return resource;
  }

  /// From here on this is a plain connection without auto-commit, whose driver begins the
  /// transaction.
  @Override
  public boolean setUp(Session session, Duration answerTimeout) throws SQLException {
    session.connection().setAutoCommit(false);
    return true;
  }

  @Override
  public void begin(Session session, BranchId branch, boolean canWrite) {}

  /// The driver refuses `setReadOnly` once it has begun the transaction, and sends nothing for it.
  @Override
  public boolean takeBack(Session session, BranchId branch) {
    try {
      session.connection().setReadOnly(session.connection().isReadOnly());
      return true;
    } catch (SQLException e) {
      return false;
    }
  }

  @Override
  public void setInBranch(Session session, Setting setting, @Nullable Object value)
      throws SQLException {
    Sql.execute(
        session.connection(),
        setting == Setting.ISOLATION
            ? "SET TRANSACTION ISOLATION LEVEL " + ISOLATION_LEVELS.get(value)
            : "SET LOCAL search_path TO "
                + (value == null ? "DEFAULT" : literal(value.toString())));
  }

  /// Means the same whatever `standard_conforming_strings` is.
  private static String literal(String text) throws SQLException {
    if (text.indexOf(0) >= 0) {
      throw new SQLException("a name cannot contain a zero byte", "22023");
    }
    return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
  }

  @Override
  public @Nullable Object read(Connection connection, Setting setting) throws SQLException {
    String parameter = PARAMETERS.get(setting);
    return parameter == null
        ? setting.read(connection)
        : Sql.value(connection, "show " + parameter).orElse("");
  }

  /// The driver drops its prepared statements when it sees `SET search_path`.
  @Override
  public void write(Connection connection, Setting setting, @Nullable Object value)
      throws SQLException {
    String parameter = PARAMETERS.get(setting);
    if (parameter == null) {
      setting.write(connection, value);
    } else {
      Sql.execute(
          connection,
          "SET %1$s TO DEFAULT; select set_config('%1$s', %2$s, false)"
              .formatted(parameter, literal(String.valueOf(value))));
    }
  }

  /// The driver knows whether a transaction is open, and sends nothing otherwise.
  @Override
  public void rollbackOpenTransaction(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    connection.rollback();
  }

  @Override
  public boolean readsLargeObjectsLazily() {
    return true;
  }

  @Override
  public boolean detectsWrites() {
    return true;
  }

  /// Only a transaction that has written or locked something has an id. A standby could not
  /// evaluate the other columns.
  @Override
  public Optional<String> end(Session session, BranchId branch, boolean hasOnlyRead)
      throws SQLException {
    String id = "txid_current_if_assigned()";
    return evidence(session, id, " where " + id + " is not null");
  }

  /// A connection to a pooler outlives a crash or a failover, and one to a standby its promotion.
  /// There the query identifies the server.
  ///
  /// @param function returns the transaction id
  /// @param then the end of the query, and statements that are sent with it
  private Optional<String> evidence(Session session, String function, String then)
      throws SQLException {
    boolean asksServer = isBehindPooler(session) || session.description().startsWith(STANDBY);
    String query =
        "select "
            + function
            + POSITION
            + ", current_setting('role')"
            + (asksServer ? ", (" + PostgresEvidence.Server.QUERY + ")" : "")
            + then;
    try (Statement execution = session.connection().createStatement()) {
      var unused = execution.execute(query);
      ResultSet row = execution.getResultSet();
      if (!row.next()) {
        return Optional.empty();
      }
      session.noteRole(row.getString(3));
      String server =
          asksServer
              ? PostgresEvidence.Server.of(session.connection(), row.getString(4)).toString()
              : session.description().split(" ", 2)[0];
      return Optional.of(PostgresEvidence.text(row.getString(1), server, row.getString(2)));
    }
  }

  @Override
  public boolean prepare(Session session, BranchId branch) throws SQLException {
    Sql.execute(session.connection(), preparation(session, branch));
    session.leaveTransaction();
    return true;
  }

  /// The branch is prepared with the application's role, with which its deferred checks must run.
  /// Afterwards only that role can finish it, so it must be possible to take it: see
  /// [PostgresOwner].
  private String preparation(Session session, BranchId branch) throws SQLException {
    Connection connection = session.connection();
    if (isBehindPooler(session)
        && !PostgresOwner.worksBehindPooler(connection)
        && !session.settings().isFresh(Setting.ROLE, read(connection, Setting.ROLE))) {
      throw new SQLException(
          "a branch with another role cannot be finished behind a pooler in the simple query mode: remove preferQueryMode=simple, or execute RESET ROLE before the commit",
          "0A000");
    }
    return "PREPARE TRANSACTION '" + branch + "'";
  }

  /// The driver sends both statements together. The first one fails if the transaction has failed,
  /// which the second would only roll back.
  @Override
  public Optional<String> endAndPrepare(Session session, BranchId branch) throws SQLException {
    String evidence =
        evidence(session, "txid_current()", "; " + preparation(session, branch)).orElseThrow();
    session.leaveTransaction();
    return Optional.of(evidence);
  }

  @Override
  public void commitOnePhase(Session session, BranchId branch) throws SQLException {
    session.connection().commit();
  }

  @Override
  public void rollbackWork(Session session, BranchId branch) throws SQLException {
    session.connection().rollback();
  }

  @Override
  public void commit(Session session, BranchId branch) throws SQLException {
    finish(session, new PostgresOwner(session.connection(), "COMMIT", branch));
  }

  @Override
  public void rollback(Session session, BranchId branch) throws SQLException {
    finish(session, new PostgresOwner(session.connection(), "ROLLBACK", branch));
  }

  private void finish(Session session, PostgresOwner end) throws SQLException {
    if (session.hasUsedOtherRole()) {
      end.finishAsOwner(isBehindPooler(session));
    } else {
      end.finish();
    }
  }

  @Override
  public List<BranchId> prepared(Session session) throws SQLException {
    return Sql.column(
            session.connection(),
            "select gid from pg_prepared_xacts where database = current_database()",
            "gid")
        .stream()
        .flatMap(gid -> parse(gid).stream())
        .toList();
  }

  private static Optional<BranchId> parse(String gid) {
    int slash = gid.indexOf('/');
    return slash < 0
        ? Optional.empty()
        : TransactionId.parse(gid.substring(0, slash))
            .map(transaction -> new BranchId(transaction, gid.substring(slash + 1)));
  }

  @Override
  public BranchState state(Session session, BranchId branch, String evidence, boolean wasPrepared)
      throws SQLException {
    if (prepared(session).contains(branch)) {
      return BranchState.OPEN;
    }
    Connection connection = session.connection();
    PostgresEvidence parsed = PostgresEvidence.parse(evidence);
    if (!parsed.isValidAt(connection, wasPrepared)) {
      return BranchState.UNKNOWN;
    }
    long id = parsed.id();
    Optional<String> status = Sql.value(connection, "select txid_status(" + id + ")");
    if (status.isEmpty()) {
      return BranchState.UNKNOWN;
    }
    return switch (status.get()) {
      case "committed" -> BranchState.COMMITTED;
      case "aborted" -> BranchState.ROLLED_BACK;
      default -> {
        endSessionWith(connection, id);
        yield BranchState.OPEN;
      }
    };
  }

  /// A prepared branch belongs to no session.
  @Override
  public boolean endSessionOf(Connection connection, BranchId branch) {
    return false;
  }

  @Override
  public boolean endSession(Connection connection, String description) throws SQLException {
    return !description.equals(BEHIND_POOLER)
        && PostgresBackend.end(connection, description.split(" ", 2)[1]);
  }

  /// Ends the session whose client has lost its connection. The branch is then committed or rolled
  /// back, but not in progress.
  private static void endSessionWith(Connection connection, long id) throws SQLException {
    Sql.execute(
        connection,
        "select pg_terminate_backend(pid) from pg_stat_activity where backend_xid::text = '%s'"
            .formatted(id & 0xffff_ffffL));
  }
}
