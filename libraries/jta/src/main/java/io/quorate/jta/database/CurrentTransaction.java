package io.quorate.jta.database;

import io.quorate.jta.commit.Branch;
import io.quorate.jta.commit.TransactionId;
import java.sql.SQLException;
import java.util.Optional;

/// Tells a data source in which transaction the calling thread works.
public interface CurrentTransaction {
  /// The branch of this thread's transaction in a database; empty if the thread has no transaction.
  ///
  /// @param first begins the branch if the transaction has none there
  /// @throws SQLException if the transaction takes no more work
  Optional<Branch> branch(Database database, Begin first) throws SQLException;

  /// Whether this thread works in a transaction.
  boolean exists();

  /// Begins a branch.
  @FunctionalInterface
  interface Begin {
    Branch of(TransactionId transaction) throws SQLException;
  }
}
