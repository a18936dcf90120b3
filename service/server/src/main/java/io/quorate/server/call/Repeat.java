package io.quorate.server.call;

import io.grpc.Status;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.rpc.Errors;

/// Who may send a request again.
public enum Repeat {
  NEVER,

  /// etcd's clients do so after `UNAVAILABLE`, although a second execution may give another result.
  BY_CLIENTS,

  /// Clients, and also a member whose replica has failed during the call.
  ALWAYS;

  /// The error for a request that was not executed: one after which clients try again, if they may.
  public Status error(Reason reason) {
    return this == NEVER ? Errors.of(reason) : Errors.ofRepeatable(reason);
  }
}
