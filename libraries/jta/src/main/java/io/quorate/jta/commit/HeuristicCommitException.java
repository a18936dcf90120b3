package io.quorate.jta.commit;

import java.sql.SQLException;

/// A resource was told to roll a prepared branch back, and has committed all or a part of it by
/// itself.
public final class HeuristicCommitException extends SQLException {
  private static final long serialVersionUID = 1L;

  public HeuristicCommitException(BranchId branch, Exception cause) {
    super(
        "the resource has committed branch %s heuristically, completely or in part"
            .formatted(branch),
        cause);
  }
}
