package io.quorate.simulator.server.inprocess;

import io.grpc.Status;
import java.util.Optional;

/// The end of a call.
///
/// @param answer empty unless the status is OK
public record Reply<A>(Status status, Optional<A> answer) {
  /// The reply of a server that has stopped or does not answer: the outcome is unknown.
  public static <A> Reply<A> none() {
    return new Reply<>(Status.CANCELLED, Optional.empty());
  }

  /// The name of the gRPC status code, such as `UNAVAILABLE`.
  public String code() {
    return status.getCode().name();
  }

  /// The server's reason for an error; empty if there is none.
  public String message() {
    return Optional.ofNullable(status.getDescription()).orElse("");
  }

  public boolean isOk() {
    return status.isOk();
  }

  @Override
  public String toString() {
    return answer.map(Object::toString).orElseGet(status::toString);
  }
}
