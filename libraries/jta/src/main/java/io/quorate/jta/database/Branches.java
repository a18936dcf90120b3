package io.quorate.jta.database;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// How one kind of database executes branches of transactions. The session that the application has
/// used gets `begin`, `end`, and then either `commitOnePhase` or `prepare`. Any session that
/// commits automatically can list and finish prepared branches.
interface Branches {
  /// Verifies that the database allows what branches need. Creates nothing.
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

  /// Creates what a session needs for branches, if it lacks that. Called before each branch, while
  /// the connection has none of the application's settings.
  default void setUp(Session session, Duration answerTimeout) throws SQLException {}

  /// The application may have dropped what [#setUp] has created.
  default void distrustSetUp() {}

  void begin(Session session, BranchId branch) throws SQLException;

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
