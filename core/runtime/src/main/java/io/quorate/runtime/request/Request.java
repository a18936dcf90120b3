package io.quorate.runtime.request;

import io.quorate.runtime.Outcome.Reason;

/// A client's request. It is handed over from the client's thread to the node's by the
/// [RequestQueue].
public interface Request {
  /// Begins with the request, on the node's thread.
  void enter(long now);

  /// How much memory the request takes besides a constant part.
  int bytes();

  /// What is open of the same group.
  RequestQueue.GroupPart ofGroup();

  /// Ends the request before it has entered.
  void refuse(Reason reason);
}
