package io.quorate.transaction;

/// A transaction was not committed, or its outcome is unknown.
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
