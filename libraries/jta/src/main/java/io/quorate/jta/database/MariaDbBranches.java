package io.quorate.jta.database;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.TransactionId;
import io.quorate.jta.xa.XaCalls;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// MariaDB. A prepared branch belongs to the session that has prepared it, until that session ends:
/// to all others the server answers that the branch does not exist, although it lists it.
///
/// So a branch names its session, and the session holds a lock with this name, which tells others
/// the number of the session to end. The evidence is a row that each session has in the table
/// `quorate_sessions`. Each branch writes its number there, as a part of its transaction.
final class MariaDbBranches implements Branches {
  private static final SecureRandom RANDOM = new SecureRandom();

  private static final int FORMAT = XaCalls.FORMAT;

  /// Before 10.5.2, the end of a session rolls its prepared branch back.
  private static final int[] VERSION_MIN = {10, 5, 2};

  private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+)");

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

  private final MariaDbSessionTable table;

  /// @param database that of new connections
  MariaDbBranches(String database) {
    this.table = new MariaDbSessionTable(database);
  }

  static boolean keepsPreparedBranches(String version) {
    Matcher numbers = VERSION.matcher(version);
    return numbers.lookingAt()
        && Arrays.compare(
                IntStream.rangeClosed(1, 3).map(i -> Integer.parseInt(numbers.group(i))).toArray(),
                VERSION_MIN)
            >= 0;
  }

  /// Nothing that an ordinary user may ask tells whether the server replicates.
  @Override
  public boolean isStandby(Connection connection) throws SQLException {
    return MariaDbSessionTable.isReadOnly(connection);
  }

  @Override
  public void verify(Connection connection) throws SQLException {
    String version = Sql.value(connection, "select version()").orElseThrow();
    if (!keepsPreparedBranches(version)) {
      throw new IllegalStateException(
          "MariaDB %s at %s loses prepared transactions when a connection ends: use 10.5.2 or newer"
              .formatted(version, Sql.address(connection)));
    }
    Optional<String> correction = Sql.value(connection, CORRECTIONS);
    if (correction.isPresent()) {
      throw new IllegalStateException(
          "MariaDB at %s can lose prepared transactions when its machine fails. Execute this, and change its configuration file, too: %s"
              .formatted(Sql.address(connection), correction.get()));
    }
    table.verify(connection);
  }

  @Override
  public String describe(Connection connection) throws SQLException {
    String name = "%016x".formatted(RANDOM.nextLong());
    Sql.execute(connection, "do get_lock('quorate-%s', 0)".formatted(name));
    return name;
  }

  @Override
  public boolean setUp(Session session, Duration answerTimeout) throws SQLException {
    return table.add(session, answerTimeout);
  }

  @Override
  public void distrustSetUp() {
    table.distrust();
  }

  @Override
  public String qualifier(Session session, String resource) {
    return resource + ":" + session.description();
  }

  private static String sessionOf(BranchId branch) {
    return branch.qualifier().substring(branch.qualifier().indexOf(':') + 1);
  }

  private static String xid(BranchId branch) {
    return "'" + branch.transaction() + "','" + branch.qualifier() + "'," + FORMAT;
  }

  /// A branch without a row for its evidence must not write, even if the server would let it.
  @Override
  public void begin(Session session, BranchId branch, boolean canWrite) throws SQLException {
    var unused = session.nextBranch();
    if (!canWrite) {
      Sql.execute(session.connection(), "SET TRANSACTION READ ONLY");
    }
    Sql.execute(session.connection(), "XA START " + xid(branch));
  }

  /// No setting of a session is rolled back.
  @Override
  public boolean takeBack(Session session, BranchId branch) throws SQLException {
    rollbackWork(session, branch);
    return true;
  }

  @Override
  public @Nullable Object read(Connection connection, Setting setting) throws SQLException {
    return setting == Setting.ROLE
        ? Sql.value(connection, "select current_role()")
            .map(role -> "`" + role.replace("`", "``") + "`")
            .orElse("NONE")
        : setting.read(connection);
  }

  @Override
  public void write(Connection connection, Setting setting, @Nullable Object value)
      throws SQLException {
    if (setting == Setting.ROLE) {
      Sql.execute(connection, "SET ROLE " + value);
    } else {
      setting.write(connection, value);
    }
  }

  /// Some drivers keep read-only to themselves, and their connections still write.
  @Override
  public boolean refusesEvidence(Connection connection) throws SQLException {
    return connection.isReadOnly()
        && Sql.value(connection, "select 1 from dual where @@tx_read_only").isPresent();
  }

  /// `XA START` leaves auto-commit on, and then version 4 of the driver refuses savepoints. Only a
  /// branch that has one pays for the switch. [Session#becomeIdle] undoes it.
  @Override
  public void allowSavepoints(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
  }

  /// The driver knows whether a transaction is open, and sends nothing otherwise.
  @Override
  public void rollbackOpenTransaction(Connection connection) throws SQLException {
    connection.rollback();
  }

  @Override
  public boolean detectsWrites() {
    return false;
  }

  @Override
  public Optional<String> end(Session session, BranchId branch, boolean hasOnlyRead)
      throws SQLException {
    if (hasOnlyRead) {
      Sql.execute(session.connection(), "XA END " + xid(branch));
      return Optional.empty();
    }
    return writeEvidence(session, "XA END " + xid(branch));
  }

  @Override
  public boolean prepare(Session session, BranchId branch) throws SQLException {
    Sql.execute(session.connection(), "XA PREPARE " + xid(branch));
    return true;
  }

  @Override
  public Optional<String> endAndPrepare(Session session, BranchId branch) throws SQLException {
    return writeEvidence(session, "XA END " + xid(branch), "XA PREPARE " + xid(branch));
  }

  /// A driver with a URL for failover replaces a lost connection without a word. So the branch
  /// takes the lock of its session again.
  ///
  /// @param then statements that the driver sends without waiting for the answer
  private Optional<String> writeEvidence(Session session, String... then) throws SQLException {
    String name = session.description();
    try (Statement batch = session.connection().createStatement()) {
      batch.addBatch(
          "update "
              + table.name()
              + " set branch = "
              + session.branch()
              + " where name = '"
              + name
              + "' and get_lock('quorate-"
              + name
              + "', 0)");
      for (String statement : then) {
        batch.addBatch(statement);
      }
      if (batch.executeBatch()[0] != 1) {
        throw new SQLException(
            "the driver has replaced the connection, or its row in quorate_sessions is gone");
      }
    } catch (SQLException e) {
      table.distrust();
      throw e;
    }
    return Optional.of(String.valueOf(session.branch()));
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
    rollback(session, branch);
  }

  @Override
  public void commit(Session session, BranchId branch) throws SQLException {
    Sql.execute(session.connection(), "XA COMMIT " + xid(branch));
  }

  @Override
  public void rollback(Session session, BranchId branch) throws SQLException {
    Sql.execute(session.connection(), "XA ROLLBACK " + xid(branch));
  }

  @Override
  public List<BranchId> prepared(Session session) throws SQLException {
    List<BranchId> found = new ArrayList<>();
    try (Statement statement = session.connection().createStatement();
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
  public BranchState state(Session session, BranchId branch, String evidence, boolean wasPrepared)
      throws SQLException {
    Connection connection = session.connection();
    BranchState state = stateInTable(connection, branch, evidence);
    boolean isOpen =
        state != BranchState.COMMITTED
            && (endSessionOf(connection, branch) || prepared(session).contains(branch));
    return isOpen ? BranchState.OPEN : stateInTable(connection, branch, evidence);
  }

  private BranchState stateInTable(Connection connection, BranchId branch, String evidence)
      throws SQLException {
    return table
        .lastBranch(connection, sessionOf(branch))
        .map(committed ->
            committed >= Long.parseLong(evidence) ? BranchState.COMMITTED : BranchState.ROLLED_BACK)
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
