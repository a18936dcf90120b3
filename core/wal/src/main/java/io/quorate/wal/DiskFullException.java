package io.quorate.wal;

import java.io.IOException;

/// A [Disk] has no room at the moment: no space is left, the user's quota is used up, or the
/// process has reached its limit of open files.
public final class DiskFullException extends IOException {
  private static final long serialVersionUID = 1;

  public DiskFullException(String message) {
    super(message);
  }

  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
