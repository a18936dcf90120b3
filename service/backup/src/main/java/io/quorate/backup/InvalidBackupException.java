package io.quorate.backup;

import java.io.IOException;
import java.nio.file.Path;

/// A file is no backup of etcd, or it is damaged. The message says in one line which file, what is
/// wrong, and where.
public final class InvalidBackupException extends IOException {
  private static final long serialVersionUID = 1;

  InvalidBackupException(Path file, String reason) {
    super("%s is not a valid backup: %s".formatted(file, reason));
  }
}
