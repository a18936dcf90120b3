package io.quorate.kv;

/// An old view of the store needs a file that was replaced since, and whose space was reclaimed.
/// Nothing is damaged: a new view has every value that is not compacted.
public final class ExpiredViewException extends UnavailableValueException {
  private static final long serialVersionUID = 1;

  public ExpiredViewException(Throwable cause) {
    super("a slow read has kept replaced files for too long, or their space was needed", cause);
  }
}
