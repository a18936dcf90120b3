package io.quorate.wal;

import java.io.IOException;

/// A part of a file cannot be read. Disks, and file systems with checksums, report damage in this
/// way.
public final class UnreadableException extends IOException {
  private static final long serialVersionUID = 1;

  public UnreadableException(String message) {
    super(message);
  }

  public UnreadableException(String message, Throwable cause) {
    super(message, cause);
  }
}
