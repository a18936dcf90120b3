package io.quorate.wal;

import static org.apiguardian.api.API.Status.STABLE;

import java.io.IOException;
import org.apiguardian.api.API;

/// A [Disk] has no room at the moment: no space is left, the user's quota is used up, or the
/// process has reached its limit of open files.
@API(status = STABLE)
public final class DiskFullException extends IOException {
  private static final long serialVersionUID = 1;

  public DiskFullException(String message) {
    super(message);
  }

  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
