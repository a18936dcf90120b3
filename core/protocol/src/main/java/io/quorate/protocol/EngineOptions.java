package io.quorate.protocol;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.leadership.Timeouts;
import io.quorate.protocol.raft.ClockDrift;
import java.time.Duration;
import java.util.Optional;
import org.apiguardian.api.API;

/// Timeouts and limits of a consensus engine, Raft or Multi-Paxos. Safety does not depend on them,
/// except that leases depend on the bound for clock drift.
///
/// @param electionTimeout a follower that has not heard from a leader starts an election after one
///   to two of these; a leader that has not heard from a quorum for this long steps down
/// @param heartbeatInterval time between a leader's heartbeats; at most a third of the election
///   timeout
/// @param maxMessageBytes payload bytes in one message with entries; a larger entry is sent alone
/// @param windowBytes payload bytes sent to one member and not yet acknowledged
/// @param quiesces whether an idle leader stops sending heartbeats until the next request. The
///   runtime then has to watch the nodes that [Engine#livenessDependencies] names.
/// @param leases if present, a Raft leader answers reads without a round of heartbeats while a
///   quorum has promised not to elect another; the value bounds the drift of the clocks that
///   measure this. Multi-Paxos has no leases and ignores it.
@API(status = STABLE)
public record EngineOptions(
    Duration electionTimeout,
    Duration heartbeatInterval,
    int maxMessageBytes,
    long windowBytes,
    boolean quiesces,
    Optional<ClockDrift> leases) {
  public static final EngineOptions DEFAULT =
      new EngineOptions(Duration.ofMillis(1000), Duration.ofMillis(100), 1 << 20, 16 << 20);

  /// @throws IllegalArgumentException if a timeout or a limit is out of range
  public EngineOptions {
    var _ = new Timeouts(electionTimeout, heartbeatInterval); // checks both
    if (maxMessageBytes < 1 || windowBytes < 1) {
      throw new IllegalArgumentException(
          "maxMessageBytes and windowBytes must be positive: %d, %d"
              .formatted(maxMessageBytes, windowBytes));
    }
  }

  /// Without leases and quiescence.
  public EngineOptions(
      Duration electionTimeout, Duration heartbeatInterval, int maxMessageBytes, long windowBytes) {
    this(electionTimeout, heartbeatInterval, maxMessageBytes, windowBytes, false, Optional.empty());
  }

  public EngineOptions withTimeouts(Duration election, Duration heartbeat) {
    return new EngineOptions(election, heartbeat, maxMessageBytes, windowBytes, quiesces, leases);
  }

  public EngineOptions withLeases(ClockDrift bound) {
    return new EngineOptions(
        electionTimeout,
        heartbeatInterval,
        maxMessageBytes,
        windowBytes,
        quiesces,
        Optional.of(bound));
  }

  public EngineOptions withQuiescence() {
    return new EngineOptions(
        electionTimeout, heartbeatInterval, maxMessageBytes, windowBytes, true, leases);
  }
}
