package io.quorate.cli.route;

/// A valid request cannot be carried out. The page shows the message.
public final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  /// @param status of HTTP, such as 409 for a key that has changed
  public RefusedException(int status, String message) {
    super(message);
    this.status = status;
  }

  public int status() {
    return status;
  }
}
