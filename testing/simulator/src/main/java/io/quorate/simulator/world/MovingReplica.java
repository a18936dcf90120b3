package io.quorate.simulator.world;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.runtime.MemberDriver;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Follows the [Placements] of one group in one process. The process sometimes learns nothing new
/// for a while, and begins with an outdated placement. So there are replicas with old members, and
/// requests to release a replica that the group needs again.
final class MovingReplica {
  private static final int STEPS_BETWEEN_DELAYS = 100;
  private static final int DELAY_STEPS_MAX = 100;
  private static final int VERSIONS_BEHIND_MAX = 4;

  private final NodeProcess process;
  private final ReplicatedGroup group;
  private final Placements placements;
  private final RandomGenerator random;

  /// Whether it keeps a replica that has missed its removal, and hosts an empty one as soon as it
  /// has released one. Then stale candidates meet voters that have forgotten their logs.
  private final boolean alwaysHosts;

  private Optional<MemberDriver> driver = Optional.empty();
  private int knownVersion;
  private int delaySteps;

  MovingReplica(NodeProcess process, ReplicatedGroup group, RandomGenerator random) {
    this.process = process;
    this.group = group;
    this.placements = group.placements();
    this.random = random;
    this.alwaysHosts = random.nextInt(3) > 0;
    this.knownVersion =
        Math.max(0, placements.lastVersion() - random.nextInt(VERSIONS_BEHIND_MAX + 1));
  }

  /// To be called once in a heartbeat interval.
  void step() {
    Placements.Placement known = placements.at(knownVersion);
    Optional<HostedReplica> replica = group.member(process.machine()).hosted();
    boolean isHolder = known.holders().contains(process.id());
    boolean mayRelease =
        !isHolder && (!alwaysHosts || replica.filter(this::knowsRemoval).isPresent());
    if (mayRelease && process.release(group.number(), known.settledIndex())) {
      driver = Optional.empty();
      replica = Optional.empty();
    }
    if (replica.isEmpty() && (isHolder || alwaysHosts)) {
      process.host(group);
    }
    group.member(process.machine()).hosted().ifPresent(this::drive);
    learn();
  }

  private boolean knowsRemoval(HostedReplica replica) {
    Configuration members = replica.status().engine().configuration();
    return !members.equals(Configuration.UNKNOWN) && !members.isMember(process.id());
  }

  private void learn() {
    if (delaySteps > 0) {
      delaySteps--;
    } else if (random.nextInt(STEPS_BETWEEN_DELAYS) == 0) {
      delaySteps = random.nextInt(DELAY_STEPS_MAX);
    } else if (process.status().engine().leader().isPresent()) {
      knownVersion = Math.min(knownVersion + 1, placements.lastVersion());
    }
  }

  private void drive(HostedReplica replica) {
    MemberDriver present = driver.orElseGet(() -> new MemberDriver(replica.anyGroup()));
    driver = Optional.of(present);
    MemberDriver.Goal goal =
        members -> placements.isEmpty() ? members : placements.current().voters();
    present.advance(goal);
    Engine.Status status = replica.status().engine();
    if (status.leads()
        && present.hasReached(goal)
        && status.configurationIndex() <= replica.status().appliedIndex()) {
      placements.settle(status.configurationIndex());
    }
  }
}
