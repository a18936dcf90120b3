package io.quorate.wal;

import java.io.IOException;

/// The disk has failed. It is unknown whether the last write is durable. The log does not write
/// again, and the process has to stop.
public final class DiskFailureException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String file;

  DiskFailureException(String file, String what, Throwable cause) {
    super("%s: %s (%s)".formatted(file, what, cause.getMessage()), cause);
    this.file = file;
  }

  static DiskFailureException opening(String file, IOException cause) {
    return new DiskFailureException(file, "cannot open the log", cause);
  }

  /// The path of the file or directory that failed.
  public String file() {
    return file;
  }
}
