package io.quorate.archive.store;

import java.io.IOException;

/// An archive lacks what is wanted, or is damaged. Another attempt does not cure that.
public sealed class ArchiveException extends IOException
    permits MissingObjectException, MissingKeyException {
  private static final long serialVersionUID = 1;

  private final String object;

  public ArchiveException(String message) {
    this(message, "");
  }

  public ArchiveException(String message, String object) {
    super(message);
    this.object = object;
  }

  /// The name of the object that cannot be used; empty if the failure has another cause.
  public String object() {
    return object;
  }
}
