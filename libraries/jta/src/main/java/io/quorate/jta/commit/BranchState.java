package io.quorate.jta.commit;

/// What a database knows about a branch.
public enum BranchState {
  /// It has not ended: it is prepared, or a session still works on it.
  OPEN,
  COMMITTED,
  ROLLED_BACK,
  /// The branch is gone, and nothing tells how it has ended.
  UNKNOWN
}
