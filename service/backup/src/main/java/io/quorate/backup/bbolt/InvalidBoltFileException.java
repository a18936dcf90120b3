package io.quorate.backup.bbolt;

import java.io.IOException;

/// A file is no bbolt file, or it is damaged. The reason says in one line what is wrong and where.
public final class InvalidBoltFileException extends IOException {
  private static final long serialVersionUID = 1;

  private final String reason;

  InvalidBoltFileException(String reason) {
    super(reason);
    this.reason = reason;
  }

  public String reason() {
    return reason;
  }
}
