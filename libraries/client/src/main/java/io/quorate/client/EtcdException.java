package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// A request did not succeed, or the cluster could not be reached.
///
/// If the request was a write, it has had no effect and never will, unless the exception is an
/// [UnknownOutcomeException].
@API(status = STABLE)
public sealed class EtcdException extends RuntimeException permits UnknownOutcomeException {
  private static final long serialVersionUID = 1L;

  private final transient Failure failure;

  EtcdException(Endpoint endpoint, Failure failure) {
    this(endpoint + ": " + failure, failure);
  }

  EtcdException(Failure failure) {
    this(failure.toString(), failure);
  }

  EtcdException(String message, Failure failure) {
    super(message);
    this.failure = failure;
  }

  public Failure failure() {
    return failure;
  }

  /// As [Failure#reason].
  public Failure.Reason reason() {
    return failure.reason();
  }

  /// As [Failure#isTemporary].
  public boolean isTemporary() {
    return failure.isTemporary();
  }
}
