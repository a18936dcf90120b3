package io.quorate.checker;

/// A history that processes cannot have produced, or an operation that the model does not have.
public final class MalformedHistoryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedHistoryException(String reason) {
    super(reason);
  }
}
