package io.quorate.jta.database;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.TransactionId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;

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
    return key.isEmpty() ? BEHIND_POOLER : PostgresEvidence.Server.of(connection) + " " + key.get();
  }

  @Override
  public boolean isBehindPooler(Session session) {
    return session.description().equals(BEHIND_POOLER);
  }

  @Override
  public String qualifier(Session session, String resource) {
    return resource;
  }

  @Override
  public void begin(Session session, BranchId branch) throws SQLException {
    session.connection().setAutoCommit(false);
  }

  @Override
  public boolean detectsWrites() {
    return true;
  }

  /// Only a transaction that has written or locked something has an id.
  @Override
  public Optional<String> end(Session session, BranchId branch, boolean hasOnlyRead)
      throws SQLException {
    return evidence(session, "txid_current_if_assigned()", "");
  }

  /// A connection to a pooler outlives a crash or a failover, so the query identifies the server.
  ///
  /// @param function returns the transaction id
  /// @param then statements that are sent with the query
  private Optional<String> evidence(Session session, String function, String then)
      throws SQLException {
    boolean asksServer = isBehindPooler(session);
    String query =
        "select "
            + function
            + POSITION
            + (asksServer ? ", (" + PostgresEvidence.Server.QUERY + ")" : "")
            + then;
    try (Statement execution = session.connection().createStatement()) {
      var unused = execution.execute(query);
      ResultSet row = execution.getResultSet();
      String id = row.next() ? row.getString(1) : null;
      if (id == null) {
        return Optional.empty();
      }
      String server =
          asksServer
              ? PostgresEvidence.Server.of(session.connection(), row.getString(3)).toString()
              : session.description().split(" ", 2)[0];
      return Optional.of(PostgresEvidence.text(id, server, row.getString(2)));
    }
  }

  @Override
  public boolean prepare(Session session, BranchId branch) throws SQLException {
    Sql.execute(session.connection(), preparation(branch));
    session.connection().setAutoCommit(true);
    return true;
  }

  private static String preparation(BranchId branch) {
    return "PREPARE TRANSACTION '" + branch + "'";
  }

  /// The driver sends both statements together. The first one fails if the transaction has failed,
  /// which the second would only roll back.
  @Override
  public Optional<String> endAndPrepare(Session session, BranchId branch) throws SQLException {
    String evidence = evidence(session, "txid_current()", "; " + preparation(branch)).orElseThrow();
    session.connection().setAutoCommit(true);
    return Optional.of(evidence);
  }

  @Override
  public void commitOnePhase(Session session, BranchId branch) throws SQLException {
    session.connection().commit();
    session.connection().setAutoCommit(true);
  }

  @Override
  public void rollbackWork(Session session, BranchId branch) throws SQLException {
    session.connection().rollback();
    session.connection().setAutoCommit(true);
  }

  @Override
  public void commit(Session session, BranchId branch) throws SQLException {
    Sql.execute(session.connection(), "COMMIT PREPARED '" + branch + "'");
  }

  @Override
  public void rollback(Session session, BranchId branch) throws SQLException {
    Sql.execute(session.connection(), "ROLLBACK PREPARED '" + branch + "'");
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
