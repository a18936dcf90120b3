package io.quorate.kv;

/// The bytes are not a valid snapshot, or a corrupt or truncated one.
public final class MalformedSnapshotException extends Exception {
  private static final long serialVersionUID = 1;

  public MalformedSnapshotException(String message) {
    super(message);
  }
}
