package io.quorate.runtime.recovery;

import java.io.IOException;

/// A state machine could not write its state, although the disk took all that it was given.
public final class SaveFailedException extends IOException {
  private static final long serialVersionUID = 1;

  private final IOException reason;

  SaveFailedException(IOException reason) {
    super(reason.toString(), reason);
    this.reason = reason;
  }

  /// What the state machine has thrown.
  public IOException reason() {
    return reason;
  }
}
