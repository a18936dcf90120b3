package io.quorate.server.call.activity;

import io.quorate.server.base.rpc.RequestKeys;

/// What is kept of a [FinishedRequest].
///
/// @param group of the keyspace, which distinguishes it from a dropped one with the same name
/// @param endedAt in the node's nanoseconds
public record Sample(
    String keyspace,
    long group,
    String method,
    FinishedRequest.Kind kind,
    Requester requester,
    RequestKeys keys,
    long receivedBytes,
    long sentBytes,
    boolean hasFailed,
    String status,
    long endedAt,
    long durationNanos,
    StageTimes stages) {

  /// A sample, and the number of requests that it stands for.
  public record Weighted(Sample sample, double weight) {
    double bytes() {
      return weight * (sample.receivedBytes + sample.sentBytes);
    }
  }

  boolean hasLatency() {
    return kind != FinishedRequest.Kind.WAIT;
  }
}
