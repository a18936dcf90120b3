package io.quorate.server.call.activity;

import io.quorate.server.base.rpc.RequestKeys;

/// A request of any protocol, at its end. [#status], [#requester] and [#keys] are called only for
/// the few requests that are sampled or logged, so they may allocate.
public interface FinishedRequest {
  enum Kind {
    READ,
    WRITE,
    /// Waits for other clients by design, so its duration is not a latency.
    WAIT
  }

  /// One of a fixed set of names, such as `KV/Put`.
  String method();

  Kind kind();

  long receivedBytes();

  long sentBytes();

  boolean hasFailed();

  /// `OK`, or the name of the error.
  String status();

  Requester requester();

  RequestKeys keys();
}
