package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// A write may have been executed, may be executed later, or never: its [outcome][Outcome.Unknown]
/// is unknown. If it is repeated, it may be executed twice.
@API(status = STABLE)
public final class UnknownOutcomeException extends EtcdException {
  private static final long serialVersionUID = 1L;

  UnknownOutcomeException(Endpoint endpoint, Failure failure) {
    super(endpoint, failure);
  }

  UnknownOutcomeException(Failure failure) {
    super("it is unknown whether the write was executed: " + failure, failure);
  }
}
