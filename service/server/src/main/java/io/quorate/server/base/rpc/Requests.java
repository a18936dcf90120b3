package io.quorate.server.base.rpc;

import io.grpc.Status;

/// Receives the requests of one call, in order. Must not block.
public interface Requests<Q> {
  /// @param next asks for the next request; to be called when this one was executed
  void request(Q request, Runnable next);

  /// The client is ready for more answers.
  void ready();

  /// The client sends no more requests, but still expects answers.
  void end();

  /// The call has ended: the client has gone, or got the last answer. May be called more than once,
  /// and during [Answers#send].
  void cancel();

  /// Ends the call with an error, unless it has ended. From any thread.
  void fail(Status status);

  /// Receives a request, instead of [#request], that the client may not make.
  default void refuse(Q request, Status reason, Runnable next) {
    fail(reason);
  }
}
