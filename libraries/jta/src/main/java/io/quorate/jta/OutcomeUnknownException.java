package io.quorate.jta;

import static org.apiguardian.api.API.Status.STABLE;

import jakarta.transaction.SystemException;
import org.apiguardian.api.API;

/// It is not known yet whether a transaction is committed. It will be finished without the
/// application: completely committed, or completely rolled back.
///
/// If the transaction is repeated, it may be executed twice.
@API(status = STABLE)
public final class OutcomeUnknownException extends SystemException {
  private static final long serialVersionUID = 1L;

  public OutcomeUnknownException(String message) {
    super(message);
  }
}
