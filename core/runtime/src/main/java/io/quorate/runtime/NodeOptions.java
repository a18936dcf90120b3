package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.raft.RaftOptions;
import io.quorate.runtime.codec.PeerMessage.NodeHealth;
import java.time.Duration;
import org.apiguardian.api.API;

/// The limits and timeouts of a node.
///
/// @param engine of groups that are hosted without naming one
/// @param engineOptions timeouts and limits of the engine, Raft or Multi-Paxos
/// @param snapshots of every group
/// @param requestTimeout after which a pending request ends as refused or unknown
/// @param requestsMax how many requests may be pending at once; more are refused immediately
/// @param requestBytesMax how many bytes of commands may be pending at once; more are refused
///   immediately
/// @param commandBytesMax the longest command, in bytes; at most [#COMMAND_BYTES_LIMIT]
/// @param leaderPriority how much this node is preferred as a leader, from 0 to 100; a leader
///   transfers the leadership to a voter with a higher priority than its own
@API(status = STABLE)
public record NodeOptions(
    EngineKind engine,
    EngineOptions engineOptions,
    SnapshotOptions snapshots,
    Duration requestTimeout,
    int requestsMax,
    long requestBytesMax,
    int commandBytesMax,
    int leaderPriority) {
  /// A command is sent in one frame and stored in one record, each of at most 64 MiB. Other
  /// messages take up to 5 MiB of the same frame.
  public static final int COMMAND_BYTES_LIMIT = 48 << 20;

  public static final NodeOptions DEFAULT =
      new NodeOptions(
          new EngineKind.Raft(),
          EngineOptions.DEFAULT.withQuiescence(),
          SnapshotOptions.DEFAULT,
          Duration.ofSeconds(7),
          16_384,
          64 << 20,
          8 << 20);

  public NodeOptions {
    if (requestsMax < 1 || commandBytesMax < 1) {
      throw new IllegalArgumentException(
          "requestsMax and commandBytesMax must be positive: %d, %d"
              .formatted(requestsMax, commandBytesMax));
    }
    if (commandBytesMax > COMMAND_BYTES_LIMIT) {
      throw new IllegalArgumentException(
          "commandBytesMax must be at most %d: %d".formatted(COMMAND_BYTES_LIMIT, commandBytesMax));
    }
    if (requestBytesMax < commandBytesMax || requestBytesMax >= 1L << 39) {
      throw new IllegalArgumentException(
          "requestBytesMax must be at least commandBytesMax and below 2^39: %d, %d"
              .formatted(requestBytesMax, commandBytesMax));
    }
    if (requestTimeout.isNegative() || requestTimeout.isZero()) {
      throw new IllegalArgumentException("requestTimeout must be positive: " + requestTimeout);
    }
    if (leaderPriority < 0 || leaderPriority > NodeHealth.MAX_PRIORITY) {
      throw new IllegalArgumentException(
          "leaderPriority must be from 0 to %d: %d"
              .formatted(NodeHealth.MAX_PRIORITY, leaderPriority));
    }
  }

  /// Without a preference for this node as a leader.
  public NodeOptions(
      EngineKind engine,
      EngineOptions engineOptions,
      SnapshotOptions snapshots,
      Duration requestTimeout,
      int requestsMax,
      long requestBytesMax,
      int commandBytesMax) {
    this(
        engine,
        engineOptions,
        snapshots,
        requestTimeout,
        requestsMax,
        requestBytesMax,
        commandBytesMax,
        0);
  }

  /// @deprecated use the constructor with [EngineOptions]
  @Deprecated
  public NodeOptions(
      EngineKind engine,
      RaftOptions raft,
      SnapshotOptions snapshots,
      Duration requestTimeout,
      int requestsMax,
      long requestBytesMax,
      int commandBytesMax) {
    this(engine, raft, snapshots, requestTimeout, requestsMax, requestBytesMax, commandBytesMax, 0);
  }

  /// @deprecated use the constructor with [EngineOptions]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // the annotation would be a dependency
  public NodeOptions(
      EngineKind engine,
      RaftOptions raft,
      SnapshotOptions snapshots,
      Duration requestTimeout,
      int requestsMax,
      long requestBytesMax,
      int commandBytesMax,
      int leaderPriority) {
    this(
        engine,
        raft.toEngineOptions(),
        snapshots,
        requestTimeout,
        requestsMax,
        requestBytesMax,
        commandBytesMax,
        leaderPriority);
  }

  /// @deprecated use [#engineOptions]
  @Deprecated
  public RaftOptions raft() {
    return RaftOptions.of(engineOptions);
  }

  /// @deprecated use [#withEngineOptions]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // the annotation would be a dependency
  public NodeOptions withRaft(RaftOptions raft) {
    return withEngineOptions(raft.toEngineOptions());
  }

  /// With other engine options, and the request timeout that etcd derives from the election
  /// timeout.
  public NodeOptions withEngineOptions(EngineOptions engineOptions) {
    Duration timeout = Duration.ofSeconds(5).plus(engineOptions.electionTimeout().multipliedBy(2));
    return with(engine, engineOptions, snapshots).withRequestTimeout(timeout);
  }

  /// With another time after which a pending request ends as refused or unknown.
  public NodeOptions withRequestTimeout(Duration timeout) {
    return with(timeout, requestsMax, requestBytesMax, commandBytesMax, leaderPriority);
  }

  /// With other limits for pending requests.
  public NodeOptions withRequestsMax(int count, long bytes) {
    return with(requestTimeout, count, bytes, commandBytesMax, leaderPriority);
  }

  /// With another longest command.
  public NodeOptions withCommandBytesMax(int bytes) {
    return with(requestTimeout, requestsMax, requestBytesMax, bytes, leaderPriority);
  }

  public NodeOptions withSnapshots(SnapshotOptions snapshots) {
    return with(engine, engineOptions, snapshots);
  }

  /// With another protocol.
  public NodeOptions withEngine(EngineKind engine) {
    return with(engine, engineOptions, snapshots);
  }

  /// With another preference for this node as a leader.
  public NodeOptions withLeaderPriority(int priority) {
    return with(requestTimeout, requestsMax, requestBytesMax, commandBytesMax, priority);
  }

  private NodeOptions with(
      EngineKind engine, EngineOptions engineOptions, SnapshotOptions snapshots) {
    return new NodeOptions(
        engine,
        engineOptions,
        snapshots,
        requestTimeout,
        requestsMax,
        requestBytesMax,
        commandBytesMax,
        leaderPriority);
  }

  private NodeOptions with(
      Duration timeout, int requests, long requestBytes, int commandBytes, int priority) {
    return new NodeOptions(
        engine, engineOptions, snapshots, timeout, requests, requestBytes, commandBytes, priority);
  }
}
