package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// A state machine cannot execute a command yet, because a part of the state is damaged and is
/// being fetched from another member ([StateFiles#fetch]). It has changed nothing. The node lets
/// the command begin again when that has made progress; later commands wait.
@API(status = STABLE)
public final class UnavailableStateException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnavailableStateException(Throwable cause) {
    super(cause);
  }
}
