package io.quorate.archive.store;

import java.io.IOException;

/// An archive lacks what is wanted, or is damaged. Another attempt does not cure that.
public sealed class ArchiveException extends IOException permits MissingObjectException {
  private static final long serialVersionUID = 1;

  public ArchiveException(String message) {
    super(message);
  }
}
