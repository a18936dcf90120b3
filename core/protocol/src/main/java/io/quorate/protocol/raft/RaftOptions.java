package io.quorate.protocol.raft;

import static org.apiguardian.api.API.Status.DEPRECATED;

import io.quorate.protocol.EngineOptions;
import java.time.Duration;
import java.util.Optional;
import org.apiguardian.api.API;

/// The former name of [EngineOptions], which configures every engine.
///
/// @deprecated use [EngineOptions]; `appendBytes` is called [EngineOptions#maxMessageBytes] there
@API(status = DEPRECATED)
@Deprecated
public record RaftOptions(
    Duration electionTimeout,
    Duration heartbeatInterval,
    int appendBytes,
    long windowBytes,
    boolean quiesces,
    Optional<ClockDrift> leases) {
  public static final RaftOptions DEFAULT = of(EngineOptions.DEFAULT);

  public RaftOptions {
    var _ =
        new EngineOptions(
            electionTimeout, heartbeatInterval, appendBytes, windowBytes, quiesces, leases);
  }

  public RaftOptions(
      Duration electionTimeout, Duration heartbeatInterval, int appendBytes, long windowBytes) {
    this(electionTimeout, heartbeatInterval, appendBytes, windowBytes, false, Optional.empty());
  }

  public static RaftOptions of(EngineOptions options) {
    return new RaftOptions(
        options.electionTimeout(),
        options.heartbeatInterval(),
        options.maxMessageBytes(),
        options.windowBytes(),
        options.quiesces(),
        options.leases());
  }

  public EngineOptions toEngineOptions() {
    return new EngineOptions(
        electionTimeout, heartbeatInterval, appendBytes, windowBytes, quiesces, leases);
  }

  public RaftOptions withTimeouts(Duration election, Duration heartbeat) {
    return of(toEngineOptions().withTimeouts(election, heartbeat));
  }

  public RaftOptions withLeases(ClockDrift bound) {
    return of(toEngineOptions().withLeases(bound));
  }

  public RaftOptions withQuiescence() {
    return of(toEngineOptions().withQuiescence());
  }
}
