package io.quorate.wal.snapshot;

import java.io.IOException;

/// A deleted [StateFile] was closed to free its space, although a reader still had it. The file is
/// not damaged, and the present state does not need it.
public final class ReclaimedFileException extends IOException {
  private static final long serialVersionUID = 1;

  ReclaimedFileException(String path) {
    super(path + " was deleted, and its space was reclaimed");
  }
}
