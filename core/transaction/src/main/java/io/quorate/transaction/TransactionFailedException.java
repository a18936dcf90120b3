package io.quorate.transaction;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// A transaction was not committed, or its outcome is unknown.
@API(status = STABLE)
public final class TransactionFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient TransactionResult result;

  TransactionFailedException(TransactionResult result) {
    super(result.toString());
    this.result = result;
  }

  /// The result of the last attempt.
  public TransactionResult result() {
    return result;
  }
}
