package io.quorate.jta.database;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// How one kind of database executes branches of transactions. The session that the application has
/// used gets `begin`, `end`, and then either `commitOnePhase` or `prepare`. Any session that
/// commits automatically can list and finish prepared branches.
interface Branches {
  /// Whether the server is a copy of another one, on which clients can only read.
  default boolean isStandby(Connection connection) throws SQLException {
    return false;
  }

  /// Verifies that the database allows what prepared branches need. Creates nothing.
  ///
  /// @throws IllegalStateException naming the statement that corrects the database
  void verify(Connection connection) throws SQLException;

  /// Identifies a new connection for the other methods.
  String describe(Connection connection) throws SQLException;

  /// Whether a pooler may lend the session to other programs, so that [#endSession] leaves it
  /// alone.
  default boolean isBehindPooler(Session session) {
    return false;
  }

  /// See [BranchId#qualifier].
  String qualifier(Session session, String resource);

  /// Readies a session for a branch, before the application gets its connection.
  ///
  /// @return false if the branch will be unable to write
  default boolean setUp(Session session, Duration answerTimeout) throws SQLException {
    return true;
  }

  /// The application may have dropped what [#setUp] has created.
  default void distrustSetUp() {}

  /// Called before the first call that is none of the [LocalCalls].
  ///
  /// @param canWrite what [#setUp] has returned
  void begin(Session session, BranchId branch, boolean canWrite) throws SQLException;

  /// Undoes [#begin] for a branch that has executed no statement, so that it can get another
  /// isolation level.
  ///
  /// @return false if that would lose something; the branch goes on then
  default boolean takeBack(Session session, BranchId branch) throws SQLException {
    return false;
  }

  /// Sets the isolation level or the schema until the end of a branch that has begun. Only for a
  /// session [behind a pooler][#isBehindPooler], where the driver would set them for other
  /// programs, too.
  default void setInBranch(Session session, Setting setting, @Nullable Object value)
      throws SQLException {
    setting.write(session.connection(), value);
  }

  /// Whether the driver's large objects work on their connection whenever they are used.
  default boolean readsLargeObjectsLazily() {
    return false;
  }

  /// The value of a setting, with all that [#write] needs to restore it.
  default @Nullable Object read(Connection connection, Setting setting) throws SQLException {
    return setting.read(connection);
  }

  /// @param value a result of [#read]
  default void write(Connection connection, Setting setting, @Nullable Object value)
      throws SQLException {
    setting.write(connection, value);
  }

  /// Whether the application has made the session read-only, so that the database would also refuse
  /// a write of the evidence.
  default boolean refusesEvidence(Connection connection) throws SQLException {
    return false;
  }

  /// Makes the driver accept savepoints in a branch that has begun.
  default void allowSavepoints(Connection connection) throws SQLException {}

  /// Rolls back a transaction that a statement has begun while the connection commits
  /// automatically.
  default void rollbackOpenTransaction(Connection connection) throws SQLException {}

  /// Whether the database tells if a branch has written. Otherwise its statements decide that.
  boolean detectsWrites();

  /// Whether a statement is known to write nothing.
  default boolean onlyReads(String statement) {
    return Sql.onlyReads(statement);
  }

  /// See [io.quorate.jta.commit.Branch#end].
  ///
  /// @param hasOnlyRead whether its statements were queries
  Optional<String> end(Session session, BranchId branch, boolean hasOnlyRead) throws SQLException;

  /// @return false if the branch has only read, and has ended with this
  boolean prepare(Session session, BranchId branch) throws SQLException;

  /// See [io.quorate.jta.commit.Branch#endAndPrepare].
  ///
  /// @return empty if the branch has only read, and has ended with this
  Optional<String> endAndPrepare(Session session, BranchId branch) throws SQLException;

  void commitOnePhase(Session session, BranchId branch) throws SQLException;

  /// Rolls a branch back that is not prepared.
  void rollbackWork(Session session, BranchId branch) throws SQLException;

  /// Commits a prepared branch.
  void commit(Session session, BranchId branch) throws SQLException;

  /// Rolls a prepared branch back.
  void rollback(Session session, BranchId branch) throws SQLException;

  /// See [io.quorate.jta.commit.Resource#prepared].
  List<BranchId> prepared(Session session) throws SQLException;

  /// Ends a session from another connection.
  ///
  /// @param description what [#describe] has returned for it
  /// @return whether it existed
  boolean endSession(Connection connection, String description) throws SQLException;

  /// Ends the session that keeps others from finishing a prepared branch.
  ///
  /// @return whether there was one
  boolean endSessionOf(Connection connection, BranchId branch) throws SQLException;

  /// See [io.quorate.jta.commit.Resource#state].
  BranchState state(Session session, BranchId branch, String evidence, boolean wasPrepared)
      throws SQLException;
}
