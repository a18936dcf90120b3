package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.grpc.StatusRuntimeException;
import org.apiguardian.api.API;

/// A read within a transaction did not succeed. The body lets this exception pass:
/// [Transactions#run] then begins again, or returns why it cannot.
///
/// It extends gRPC's exception only for programs that catch that one.
@API(status = STABLE)
public final class AttemptFailedException extends StatusRuntimeException {
  private static final long serialVersionUID = 1L;

  AttemptFailedException(StatusRuntimeException cause) {
    super(cause.getStatus(), cause.getTrailers());
  }

  public Failure failure() {
    return Failure.of(getStatus());
  }
}
