package io.quorate.kv;

/// A stored value cannot be read at present: its file is damaged, and the value is being fetched
/// from another member, or the reader's [view has expired][ExpiredViewException]. It may be read
/// again later.
public sealed class UnavailableValueException extends RuntimeException
    permits ExpiredViewException {
  private static final long serialVersionUID = 1;

  public UnavailableValueException(String message, Throwable cause) {
    super(message, cause);
  }
}
