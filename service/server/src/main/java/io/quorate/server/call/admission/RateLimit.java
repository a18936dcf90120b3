package io.quorate.server.call.admission;

import io.grpc.Status;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.call.CallListener;
import io.quorate.server.cluster.TaggedSettings;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Two token buckets for a keyspace at one member: requests, and bytes of requests and responses.
/// Each holds the tokens of one second.
///
/// The bytes may go into debt, because a response is counted after its request was admitted. So a
/// request of any size passes eventually, and later ones are refused until it is paid for.
///
/// Thread-safe.
final class RateLimit implements CallListener {
  private final String keyspace;
  private final TaggedSettings limits;
  private final LongSupplier clock;
  private double requests;
  private double bytes;
  private long filledAt;
  private long refusals;

  RateLimit(String keyspace, TaggedSettings limits, LongSupplier clock) {
    this.keyspace = keyspace;
    this.limits = limits;
    this.clock = clock;
    this.requests = (double) limits.requestsPerSecond();
    this.bytes = (double) limits.bytesPerSecond();
    this.filledAt = clock.getAsLong();
  }

  TaggedSettings limits() {
    return limits;
  }

  /// Counts a request, or returns the error that refuses it.
  ///
  /// @param isRead whether etcd's clients repeat the request by themselves, after `UNAVAILABLE`
  synchronized Optional<Status> admit(boolean isRead, long requestBytes) {
    fill();
    if (limits.requestsPerSecond() > 0 && requests < 1) {
      return Optional.of(refuse(isRead, limits.requestsPerSecond(), "requests"));
    }
    if (limits.bytesPerSecond() > 0 && bytes <= 0) {
      return Optional.of(refuse(isRead, limits.bytesPerSecond(), "bytes"));
    }
    requests--;
    bytes -= (double) requestBytes;
    return Optional.empty();
  }

  @Override
  public synchronized void onSent(long responseBytes) {
    fill();
    bytes -= (double) responseBytes;
  }

  synchronized long refusals() {
    return refusals;
  }

  private void fill() {
    long now = clock.getAsLong();
    double seconds = (now - filledAt) / 1e9;
    filledAt = now;
    requests = filled(requests, seconds, (double) limits.requestsPerSecond());
    bytes = filled(bytes, seconds, (double) limits.bytesPerSecond());
  }

  private static double filled(double tokens, double seconds, double perSecond) {
    return Math.min(perSecond, tokens + seconds * perSecond);
  }

  /// The client library recognizes this error by the beginning of its text.
  private Status refuse(boolean isRead, long limit, String unit) {
    refusals++;
    Status code = isRead ? Status.UNAVAILABLE : Status.RESOURCE_EXHAUSTED;
    return Errors.withoutEffect(
        code.withDescription(
            "quorate: too many requests: keyspace '%s' is limited to %d %s a second; try again later, or raise the limit with 'quorate keyspace update'"
                .formatted(keyspace, limit, unit)));
  }
}
