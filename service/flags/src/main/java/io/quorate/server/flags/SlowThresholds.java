package io.quorate.server.flags;

import java.time.Duration;

/// A request that exceeds one of these durations is logged as slow.
///
/// @param request from its arrival to its response
/// @param execution to apply a write, or to read keys
public record SlowThresholds(Duration request, Duration execution) {
  private static final Duration DEFAULT_REQUEST = Duration.ofMillis(300);

  /// As in etcd, 0 means the default for requests.
  static SlowThresholds from(ServerFlags flags) {
    Duration request = flags.duration(EtcdFlag.WARNING_UNARY_REQUEST_DURATION);
    return new SlowThresholds(
        request.isZero() ? DEFAULT_REQUEST : request,
        flags.duration(EtcdFlag.WARNING_APPLY_DURATION));
  }
}
