package io.quorate.simulator.server;

import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.world.Rule;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// Until when clients may rely on their leases. No lease ends earlier.
final class LeasePromises {
  private static final Rule RULE = new Rule("LeasesNeverEndEarly");

  /// The times at which leases may end, by the key that each one has.
  private final Map<String, Long> promised = new TreeMap<>();

  /// Clocks of servers may be fast here, so a lease can end this much earlier.
  private static final long FASTEST_CLOCK_PER_MILLE = 1000 + FaultKind.DRIFT_PER_MILLE_MAX;

  /// @param sent when the client has sent the request that the server has confirmed
  void renewed(String key, Duration sent, Duration ttl) {
    Duration atLeast = ttl.multipliedBy(1000).dividedBy(FASTEST_CLOCK_PER_MILLE);
    promised.merge(key, sent.plus(atLeast).toNanos(), Math::max);
  }

  /// Someone has seen the deletion of the key.
  void ended(String key, Duration now) {
    Long until = promised.remove(key);
    RULE.require(
        until == null || now.toNanos() >= until,
        "the lease of %s ended at %s, but was renewed until %s",
        key,
        now,
        until == null ? Duration.ZERO : Duration.ofNanos(until));
  }

  /// Whether all leases have ended.
  boolean isEmpty() {
    return promised.isEmpty();
  }
}
