package io.quorate.kv;

/// The bytes are not a valid command.
///
/// Unchecked, because the log only contains what `KvCodec` encoded: this exception indicates a bug.
public final class MalformedCommandException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public MalformedCommandException(String message) {
    super(message);
  }
}
