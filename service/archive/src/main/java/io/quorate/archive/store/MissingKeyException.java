package io.quorate.archive.store;

/// A block is encrypted with a key that the key file lacks.
public final class MissingKeyException extends ArchiveException {
  private static final long serialVersionUID = 1;

  private final int keyId;

  public MissingKeyException(int keyId) {
    this(
        "is encrypted with key %s, which the key file lacks"
            .formatted(Integer.toUnsignedString(keyId)),
        "",
        keyId);
  }

  private MissingKeyException(String message, String object, int keyId) {
    super(message, object);
    this.keyId = keyId;
  }

  /// The same failure with the name of its object.
  public MissingKeyException in(String location, String object) {
    return new MissingKeyException(
        "%s/%s %s".formatted(location, object, getMessage()), object, keyId);
  }

  public int keyId() {
    return keyId;
  }
}
