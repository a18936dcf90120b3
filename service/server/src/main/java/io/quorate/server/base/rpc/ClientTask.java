package io.quorate.server.base.rpc;

import io.quorate.runtime.Outcome.Reason;

/// A task for a [FairQueue]. It is run or refused once, or dropped if it is abandoned.
public interface ClientTask extends Runnable {
  /// Equal for all tasks of one of the clients that take turns.
  Object client();

  /// Whether the client does not need the result any more.
  boolean isAbandoned();

  /// The task is abandoned, and will not run.
  default void drop() {}

  void refuse(Reason reason);
}
