package io.quorate.jta.database;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.TransactionId;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// MariaDB. A prepared branch belongs to the session that has prepared it, until that session ends:
/// to all others the server answers that the branch does not exist, although it lists it.
///
/// So a branch names its session, and the session holds a lock with this name, which tells others
/// the number of the session to end. The evidence is a row that each session has in the table
/// `quorate_sessions`. Each branch writes its number there, as a part of its transaction.
final class MariaDbBranches implements Branches {
  private static final SecureRandom RANDOM = new SecureRandom();

  /// Any number: ids with it are ours.
  private static final int FORMAT = 0x5152;

  private static final String TABLE =
      "create table if not exists quorate_sessions (name char(16) primary key, branch bigint not"
          + " null, opened timestamp not null default current_timestamp) engine=InnoDB";

  /// By then nobody asks for the outcome of their last branches any more. This reads without locks.
  private static final String OLD =
      "select name from quorate_sessions where opened < now() - interval 90 day"
          + " and is_used_lock(concat('quorate-', name)) is null";

  /// The statements that correct settings with which the server can lose what it has acknowledged.
  /// With a binary log, that decides after a crash which transactions are committed.
  private static final String CORRECTIONS =
      """
      select 'SET GLOBAL innodb_flush_log_at_trx_commit = 1' from dual
        where @@innodb_flush_log_at_trx_commit not in (1, 3)
      union all select 'SET GLOBAL sync_binlog = 1' from dual
        where @@log_bin and @@sync_binlog <> 1\
      """;

  private static final int NO_SUCH_SESSION = 1094;

  @Override
  public void verify(Connection connection) throws SQLException {
    Optional<String> correction = Sql.value(connection, CORRECTIONS);
    if (correction.isPresent()) {
      throw new IllegalStateException(
          "MariaDB at %s can lose prepared transactions when its machine fails. Execute this, and change its configuration file, too: %s"
              .formatted(connection.getMetaData().getURL(), correction.get()));
    }
    try {
      Sql.execute(connection, TABLE);
    } catch (SQLException e) {
      throw new IllegalStateException(
          "%s needs the table quorate_sessions. Execute this as a user who may, and grant SELECT, INSERT, UPDATE and DELETE on it to %s: %s"
              .formatted(
                  connection.getMetaData().getURL(), connection.getMetaData().getUserName(), TABLE),
          e);
    }
    deleteOld(connection);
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

  @Override
  public String describe(Connection connection) throws SQLException {
    String name = "%016x".formatted(RANDOM.nextLong());
    Sql.execute(connection, "do get_lock('quorate-%s', 0)".formatted(name));
    Sql.execute(
        connection, "insert into quorate_sessions (name, branch) values ('%s', 0)".formatted(name));
    return name;
  }

  @Override
  public String qualifier(Session session, String resource) {
    return resource + ":" + session.description();
  }

  private static String sessionOf(BranchId branch) {
    return branch.qualifier().substring(branch.qualifier().indexOf(':') + 1);
  }

  private static String xid(BranchId branch) {
    return "'%s','%s',%d".formatted(branch.transaction(), branch.qualifier(), FORMAT);
  }

  @Override
  public void begin(Session session, BranchId branch) throws SQLException {
    var unused = session.nextBranch();
    Sql.execute(session.connection(), "XA START " + xid(branch));
  }

  /// The server does not tell whether the application has written something.
  @Override
  public boolean alwaysWrites() {
    return true;
  }

  @Override
  public Optional<String> end(Session session, BranchId branch) throws SQLException {
    Sql.execute(
        session.connection(),
        "update quorate_sessions set branch = %d where name = '%s'"
            .formatted(session.branch(), session.description()));
    Sql.execute(session.connection(), "XA END " + xid(branch));
    return Optional.of(String.valueOf(session.branch()));
  }

  @Override
  public void prepare(Session session, BranchId branch) throws SQLException {
    Sql.execute(session.connection(), "XA PREPARE " + xid(branch));
  }

  @Override
  public String endAndPrepare(Session session, BranchId branch) throws SQLException {
    String evidence = end(session, branch).orElseThrow();
    prepare(session, branch);
    return evidence;
  }

  @Override
  public void commitOnePhase(Session session, BranchId branch) throws SQLException {
    Sql.execute(session.connection(), "XA COMMIT " + xid(branch) + " ONE PHASE");
  }

  @Override
  public void rollbackWork(Session session, BranchId branch) throws SQLException {
    try {
      Sql.execute(session.connection(), "XA END " + xid(branch));
    } catch (SQLException e) {
      // It has ended already, or the server has rolled it back because of a deadlock.
    }
    rollback(session.connection(), branch);
  }

  @Override
  public void commit(Connection connection, BranchId branch) throws SQLException {
    Sql.execute(connection, "XA COMMIT " + xid(branch));
  }

  @Override
  public void rollback(Connection connection, BranchId branch) throws SQLException {
    Sql.execute(connection, "XA ROLLBACK " + xid(branch));
  }

  @Override
  public List<BranchId> prepared(Connection connection) throws SQLException {
    List<BranchId> found = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("XA RECOVER")) {
      while (rows.next()) {
        if (rows.getInt("formatID") == FORMAT) {
          String data = rows.getString("data");
          int length = rows.getInt("gtrid_length");
          TransactionId.parse(data.substring(0, length))
              .ifPresent(id -> found.add(new BranchId(id, data.substring(length))));
        }
      }
    }
    return found;
  }

  /// The row is read again at the end, because the branch may have been committed in between.
  @Override
  public BranchState state(
      Connection connection, BranchId branch, String evidence, boolean wasPrepared)
      throws SQLException {
    BranchState state = stateInTable(connection, branch, evidence);
    boolean isOpen =
        state != BranchState.COMMITTED
            && (endSessionOf(connection, branch) || prepared(connection).contains(branch));
    return isOpen ? BranchState.OPEN : stateInTable(connection, branch, evidence);
  }

  private static BranchState stateInTable(Connection connection, BranchId branch, String evidence)
      throws SQLException {
    return Sql.value(
            connection,
            "select branch from quorate_sessions where name = '%s'".formatted(sessionOf(branch)))
        .map(committed ->
            Long.parseLong(committed) >= Long.parseLong(evidence)
                ? BranchState.COMMITTED
                : BranchState.ROLLED_BACK)
        .orElse(BranchState.UNKNOWN);
  }

  @Override
  public boolean endSessionOf(Connection connection, BranchId branch) throws SQLException {
    return endSession(connection, sessionOf(branch));
  }

  @Override
  public boolean endSession(Connection connection, String name) throws SQLException {
    Optional<String> number =
        Sql.value(connection, "select is_used_lock('quorate-%s')".formatted(name));
    if (number.isPresent()) {
      try {
        Sql.execute(connection, "kill " + number.get());
      } catch (SQLException e) {
        if (e.getErrorCode() != NO_SUCH_SESSION) {
          throw e;
        }
      }
    }
    return number.isPresent();
  }
}
