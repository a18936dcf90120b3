package io.quorate.jta.commit;

import java.sql.SQLException;
import java.util.Optional;

/// The part of a running transaction that one database executes, on the connection that the
/// application has used. An exception of any method says nothing about the state of the branch.
public interface Branch {
  BranchId id();

  Resource resource();

  /// Whether it is clear before [#end] that there will be evidence. Then the branch can be prepared
  /// with one request less.
  boolean hasWritten();

  /// Whether nothing suggests a change. Without evidence and without this, a branch may have
  /// effects that its database does not count as writes, such as notifications.
  boolean hasOnlyRead();

  /// Whether the application gets the connection back when its commit returns.
  default boolean isBorrowed() {
    return false;
  }

  /// Ends the application's work.
  ///
  /// @return evidence for [Resource#state]; empty if the branch has written nothing
  Optional<String> end() throws SQLException;

  /// Prepares the branch after [#end].
  void prepare() throws SQLException;

  /// [#end] and [#prepare] at once, for a branch that [#hasWritten].
  ///
  /// @return evidence for [Resource#state]
  String endAndPrepare() throws SQLException;

  /// Commits the branch after [#end], without [#prepare].
  void commitOnePhase() throws SQLException;

  /// Commits the branch after [#prepare].
  void commit() throws SQLException;

  /// Rolls the branch back in any state.
  void rollback() throws SQLException;

  /// Releases the connection. If the last call has failed, that closes it.
  void close();
}
