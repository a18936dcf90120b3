package io.quorate.checker;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// A history that processes cannot have produced, or an operation that the model does not have.
@API(status = STABLE)
public final class MalformedHistoryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedHistoryException(String reason) {
    super(reason);
  }
}
