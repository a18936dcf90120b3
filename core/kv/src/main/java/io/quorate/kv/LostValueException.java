package io.quorate.kv;

/// A stored value cannot be read: its file is damaged, and no other member has it.
public final class LostValueException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public LostValueException(String message, Throwable cause) {
    super(message, cause);
  }
}
