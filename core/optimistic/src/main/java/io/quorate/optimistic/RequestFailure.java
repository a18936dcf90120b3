package io.quorate.optimistic;

/// A request to a [Store] has failed, and with it the attempt.
public final class RequestFailure extends Exception {
  private static final long serialVersionUID = 1;

  /// What follows for the transaction.
  public enum Kind {
    /// Another transaction has changed or locked keys. The next attempt may succeed.
    CONFLICT,
    /// Nothing was done. The next attempt may succeed.
    UNAVAILABLE,
    /// Nothing was done, and no attempt would succeed.
    REFUSED,
    /// The transaction may be committed, so the body must not run again.
    UNKNOWN
  }

  private final Kind kind;
  private final RuntimeException exception;

  /// @param exception the failure in the terms of the public API
  public RequestFailure(Kind kind, RuntimeException exception) {
    super(null, exception, false, false);
    this.kind = kind;
    this.exception = exception;
  }

  public Kind kind() {
    return kind;
  }

  /// What a body gets from a read that fails.
  public RuntimeException exception() {
    return exception;
  }
}
