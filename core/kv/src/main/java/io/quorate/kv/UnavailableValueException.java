package io.quorate.kv;

/// A stored value cannot be read at present: its file is damaged, and the value is being fetched
/// from another member. It may be read again later.
public final class UnavailableValueException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnavailableValueException(String message, Throwable cause) {
    super(message, cause);
  }
}
