package io.quorate.jta.commit;

import java.sql.SQLException;
import java.util.List;

/// A database or another XA resource, as recovery sees it. Each call works on a connection of its
/// own choice, not on that of the branch, which may be broken.
public interface Resource {
  /// Identifies the database in decisions: see [Application#resource].
  String name();

  /// All prepared branches with ids of ours, also of other decision logs.
  List<BranchId> prepared() throws SQLException;

  /// Commits a prepared branch. An exception says nothing about its state.
  void commit(BranchId branch) throws SQLException;

  /// Rolls a prepared branch back. An exception says nothing about its state.
  void rollback(BranchId branch) throws SQLException;

  /// How a branch has ended. Ends the session that works on it if there is one.
  ///
  /// @param wasPrepared whether it was certainly prepared; otherwise it was about to be committed
  BranchState state(BranchId branch, String evidence, boolean wasPrepared) throws SQLException;
}
