package io.quorate.server.call;

import io.grpc.Status;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.base.rpc.Errors;
import java.util.function.Function;
import java.util.function.Predicate;

/// Who may send a request again.
public enum Repeat {
  NEVER,

  /// etcd's clients do so after `UNAVAILABLE`, although a second execution may give another result.
  BY_CLIENTS,

  /// Clients, and also a member whose replica has failed during the call.
  ALWAYS;

  /// The column of a method that has both reads and writes. An unparsed request counts as a write.
  public record IfReadOnly<Q>(Predicate<Q> isReadOnly) implements Function<Q, Repeat> {
    @Override
    public Repeat apply(Q request) {
      return isReadOnly.test(request) ? ALWAYS : NEVER;
    }
  }

  /// The error for a request that was not executed: one after which clients try again, if they may.
  public Status error(Reason reason) {
    return this == NEVER ? Errors.of(reason) : Errors.ofRepeatable(reason);
  }
}
