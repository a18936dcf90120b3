package io.quorate.simulator.world;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.protocol.raft.ClockDrift;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.session.SessionLimits;
import io.quorate.wal.WalOptions;
import java.time.Duration;
import java.util.concurrent.Executor;

/// The configuration of simulated nodes. Small limits are reached soon; the limits of production
/// leave time for other events.
///
/// @param engine the protocol that orders the log
/// @param quorums of Multi-Paxos
/// @param leaseDriftPerMille the clock drift that read leases allow for; 0 disables leases
/// @param quiesces whether idle groups quiesce
/// @param upgrade when the cluster version rises
/// @param ageSeed gives the [io.quorate.bytes.system.Age] at which the cluster begins; 0 for a new
///   cluster
public record Settings(
    EngineName engine,
    Quorums quorums,
    Times times,
    Sizes sizes,
    int leaseDriftPerMille,
    boolean quiesces,
    Upgrade upgrade,
    long ageSeed) {
  /// When the cluster version rises from 0.4 to the latest one.
  public enum Upgrade {
    /// The nodes do not negotiate it, so it stays. Whole servers take this as [#AT_START].
    NONE,
    /// As soon as all members are connected.
    AT_START,
    /// The first process of node 1 is pinned to 0.4.
    AFTER_RESTART,
    /// All processes are pinned to 0.4.
    PINNED
  }

  /// @param electionMillis the election timeout
  /// @param heartbeatMillis the heartbeat interval
  /// @param requestMillis the request timeout
  /// @param sessionIdleMillis the time after which an unused session ends
  public record Times(
      int electionMillis, int heartbeatMillis, int requestMillis, int sessionIdleMillis) {}

  /// @param requestsMax open requests on a node
  /// @param sessionsMax open client sessions
  /// @param appendBytes payload bytes in one message
  /// @param windowBytes payload bytes in flight to one follower
  /// @param segmentBytes the length of a log segment, at least twice `appendBytes` and
  ///   `windowBytes` together, because a follower may have to write all of that as one record
  /// @param snapshotBytes bytes of commands between snapshots; a quarter of them stays in the log
  /// @param logMemoryBytes the size of a node's account for log entries; 0 for no limit
  /// @param keepsLog whether only the segments limit the entries that stay, as in a server
  public record Sizes(
      int requestsMax,
      int sessionsMax,
      int appendBytes,
      int windowBytes,
      int segmentBytes,
      int snapshotBytes,
      int logMemoryBytes,
      boolean keepsLog) {
    /// Without a limit for the memory of log entries.
    public Sizes(
        int requestsMax,
        int sessionsMax,
        int appendBytes,
        int windowBytes,
        int segmentBytes,
        int snapshotBytes) {
      this(
          requestsMax,
          sessionsMax,
          appendBytes,
          windowBytes,
          segmentBytes,
          snapshotBytes,
          0,
          false);
    }
  }

  /// All limits are small and all times short.
  public static final Settings TIGHT =
      new Settings(
          EngineName.RAFT,
          Quorums.MAJORITIES,
          new Times(150, 30, 1000, 1500),
          new Sizes(16, 3, 600, 2000, 32 << 10, 4000),
          0,
          false);

  /// Times as in production. Limits are smaller, so that a simulation of some minutes reaches them.
  public static final Settings ORDINARY =
      new Settings(
          EngineName.RAFT,
          Quorums.MAJORITIES,
          new Times(1000, 100, 7000, 10_000),
          new Sizes(1000, 1000, 16 << 10, 64 << 10, 256 << 10, 256 << 10),
          0,
          false);

  /// Commands that one session may have open at a time.
  public static final int OPEN_COMMANDS_MAX = 10;

  private static final int USUAL_COMMAND_BYTES_MAX = 4096;

  /// Only the workload with long keys needs so much.
  private static final int COMMAND_BYTES_MAX = 25 << 10;

  private static final long RESULT_BYTES_MAX = 1 << 20;

  /// Checks the values as nodes do.
  public Settings {
    nodeOptions(kind(engine, quorums), times, sizes, leaseDriftPerMille, quiesces);
    var _ = logOptions(sizes, Runnable::run);
    sessionLimits(times, sizes);
    if (sizes.segmentBytes < 2L * (sizes.appendBytes + sizes.windowBytes)) {
      throw new IllegalArgumentException(
          "segmentBytes %d is less than twice appendBytes %d and windowBytes %d"
              .formatted(sizes.segmentBytes, sizes.appendBytes, sizes.windowBytes));
    }
  }

  /// A new cluster with [Upgrade#NONE].
  public Settings(
      EngineName engine,
      Quorums quorums,
      Times times,
      Sizes sizes,
      int leaseDriftPerMille,
      boolean quiesces) {
    this(engine, quorums, times, sizes, leaseDriftPerMille, quiesces, Upgrade.NONE, 0);
  }

  /// A copy whose cluster version rises at another time.
  public Settings withUpgrade(Upgrade other) {
    return new Settings(
        engine, quorums, times, sizes, leaseDriftPerMille, quiesces, other, ageSeed);
  }

  /// A copy whose cluster begins at the [io.quorate.bytes.system.Age] of this seed.
  public Settings withAgeOf(long seed) {
    return new Settings(engine, quorums, times, sizes, leaseDriftPerMille, quiesces, upgrade, seed);
  }

  public Settings withQuiescence() {
    return new Settings(engine, quorums, times, sizes, leaseDriftPerMille, true, upgrade, ageSeed);
  }

  /// A copy with another [Sizes#logMemoryBytes] and [Sizes#keepsLog].
  public Settings withLog(int memoryBytes, boolean isKept) {
    Sizes other =
        new Sizes(
            sizes.requestsMax,
            sizes.sessionsMax,
            sizes.appendBytes,
            sizes.windowBytes,
            sizes.segmentBytes,
            sizes.snapshotBytes,
            memoryBytes,
            isKept);
    return new Settings(
        engine, quorums, times, other, leaseDriftPerMille, quiesces, upgrade, ageSeed);
  }

  /// A copy with another engine.
  public Settings withEngine(EngineName other) {
    return new Settings(
        other, quorums, times, sizes, leaseDriftPerMille, quiesces, upgrade, ageSeed);
  }

  /// A copy with other quorums.
  public Settings withQuorums(Quorums other) {
    return new Settings(
        engine, other, times, sizes, leaseDriftPerMille, quiesces, upgrade, ageSeed);
  }

  /// A copy with other times.
  public Settings withTimes(Times other) {
    return new Settings(
        engine, quorums, other, sizes, leaseDriftPerMille, quiesces, upgrade, ageSeed);
  }

  public Duration electionTimeout() {
    return Duration.ofMillis(times.electionMillis);
  }

  EngineKind engineKind() {
    return kind(engine, quorums);
  }

  private static EngineKind kind(EngineName engine, Quorums quorums) {
    return switch (engine) {
      case RAFT -> new EngineKind.Raft();
      case MULTI_PAXOS -> new EngineKind.MultiPaxos(quorums);
    };
  }

  /// @param priority the leader priority
  NodeOptions nodeOptions(int priority) {
    return nodeOptions(engineKind(), times, sizes, leaseDriftPerMille, quiesces)
        .withLeaderPriority(priority);
  }

  private static NodeOptions nodeOptions(
      EngineKind engine, Times times, Sizes sizes, int leaseDriftPerMille, boolean quiesces) {
    EngineOptions restless =
        new EngineOptions(
            Duration.ofMillis(times.electionMillis),
            Duration.ofMillis(times.heartbeatMillis),
            sizes.appendBytes,
            sizes.windowBytes);
    EngineOptions raft = quiesces ? restless.withQuiescence() : restless;
    int snapshotBytes = sizes.snapshotBytes;
    return new NodeOptions(
        engine,
        leaseDriftPerMille == 0 ? raft : raft.withLeases(new ClockDrift(leaseDriftPerMille)),
        new SnapshotOptions(
            snapshotBytes,
            Long.MAX_VALUE,
            sizes.keepsLog ? Long.MAX_VALUE : snapshotBytes / 4,
            Long.MAX_VALUE,
            3,
            1 << 20,
            sizes.logMemoryBytes == 0 ? Long.MAX_VALUE : sizes.logMemoryBytes),
        Duration.ofMillis(times.requestMillis),
        sizes.requestsMax,
        Math.max((long) sizes.requestsMax * USUAL_COMMAND_BYTES_MAX, COMMAND_BYTES_MAX),
        COMMAND_BYTES_MAX);
  }

  SessionLimits sessionLimits() {
    return sessionLimits(times, sizes);
  }

  private static SessionLimits sessionLimits(Times times, Sizes sizes) {
    return new SessionLimits(
        sizes.sessionsMax,
        OPEN_COMMANDS_MAX,
        RESULT_BYTES_MAX,
        Duration.ofMillis(times.sessionIdleMillis));
  }

  /// @param background creates and deletes segments
  WalOptions logOptions(Executor background) {
    return logOptions(sizes, background);
  }

  private static WalOptions logOptions(Sizes sizes, Executor background) {
    return new WalOptions(background).withSegmentBytes(sizes.segmentBytes);
  }
}
