package io.quorate.simulator.server.inprocess;

import io.grpc.Status;
import java.util.Optional;

/// The end of a call.
///
/// @param answer empty unless the status is OK
/// @param group the group of the keyspace that has answered
/// @param history of the keyspace, if the call has asked for it and all members know histories; or
///   0
/// @param session the token of the client's session after this call, if it has one
public record Reply<A>(
    Status status, Optional<A> answer, long group, long history, Optional<String> session) {
  /// The reply of a server that has stopped or does not answer: the outcome is unknown.
  public static <A> Reply<A> none() {
    return new Reply<>(Status.CANCELLED, Optional.empty(), 0, 0, Optional.empty());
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
