package io.quorate.server.cluster.user;

import java.io.IOException;

/// What a role may do with a range of keys.
public enum Permission {
  READ,
  WRITE,
  READ_WRITE;

  public boolean allows(Permission needed) {
    return this == READ_WRITE || this == needed;
  }

  /// The number in logs and snapshots.
  public int number() {
    return switch (this) {
      case READ -> 0;
      case WRITE -> 1;
      case READ_WRITE -> 2;
    };
  }

  public static Permission of(int number) throws IOException {
    return switch (number) {
      case 0 -> READ;
      case 1 -> WRITE;
      case 2 -> READ_WRITE;
      default -> throw new IOException("permission %d is unknown".formatted(number));
    };
  }
}
