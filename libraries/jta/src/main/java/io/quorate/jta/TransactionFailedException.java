package io.quorate.jta;

import static org.apiguardian.api.API.Status.STABLE;

import jakarta.transaction.RollbackException;
import org.apiguardian.api.API;

/// A transaction of [QuorateTransactions#run] was not committed, or not as a whole.
@API(status = STABLE)
public final class TransactionFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  TransactionFailedException(Exception cause) {
    super(cause.getMessage(), cause);
  }

  /// Whether the transaction has certainly had no effect, so that it can be repeated. Otherwise the
  /// cause is an [OutcomeUnknownException], or tells that someone has rolled back prepared
  /// branches.
  public boolean isRolledBack() {
    return getCause() instanceof RollbackException;
  }
}
