package io.quorate.server.members.placement;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Engine;
import io.quorate.runtime.DiskSpace;
import io.quorate.runtime.HeldChange;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.server.keyspace.ActivityJournal;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceDuty;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.members.facts.LocalHealth;
import io.quorate.server.members.facts.MemberHealth;
import io.quorate.server.members.facts.MemberPoll;
import io.quorate.server.members.facts.MemberReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Describes this server's replicas for a [MemberPoll]. A caller that knows an earlier report gets
/// the replicas that the [ActivityJournal] lists since then. A replica whose report changes with
/// time alone, or that has a trouble, is noted there again after each report.
///
/// Used on the node's thread.
public final class ReplicaReporter implements MemberPoll.Reporter, KeyspaceDuty {
  /// Rates are averaged over about this time, so that a burst of requests moves nothing.
  private static final double AVERAGING_SECONDS = 300;

  /// The planner gets a new report when the free space has changed by this part of the watermark.
  private static final int WATERMARK_PART = 8;

  /// So many other keyspaces are checked for troubles in each report, in turn. A keyspace can
  /// become short of memory through others.
  private static final int CHECKS_PER_REPORT = 32;

  private record Rate(long operations, long sampledAtNanos, double perSecond) {
    Rate after(long total, long nowNanos) {
      double seconds = (nowNanos - sampledAtNanos) / 1e9;
      double recent = perSecond * AVERAGING_SECONDS + (double) Math.max(0, total - operations);
      return new Rate(total, nowNanos, recent / (AVERAGING_SECONDS + seconds));
    }
  }

  /// What a report depends on, apart from sizes and rates.
  private record Basis(long layoutVersion, boolean acceptsReplicas, int announcedChecksum) {}

  private final HostedKeyspaces hosted;
  private final ActivityJournal journal;
  private final LocalHealth health;
  private final Supplier<MemberHealth.RepairWait> repairWait;
  private final long origin;
  private final BooleanSupplier acceptsReplicas;
  private final LeaderBalancer leaders;
  private final GrowthLimits space;
  private long stampedFreeBytes;
  private Basis basis = new Basis(0, false, 0);
  private long stamp;
  private final Map<Keyspace, Rate> rates = new HashMap<>();
  private long reportedAtNanos;
  private int nextChecked;

  /// @param origin a random number that identifies this run of the process
  public ReplicaReporter(
      HostedKeyspaces hosted,
      LocalHealth health,
      Supplier<MemberHealth.RepairWait> repairWait,
      BooleanSupplier acceptsReplicas,
      LeaderBalancer leaders,
      GrowthLimits space,
      long origin) {
    this.hosted = hosted;
    this.journal = hosted.visits().journal();
    this.health = health;
    this.repairWait = repairWait;
    this.origin = origin;
    this.acceptsReplicas = acceptsReplicas;
    this.leaders = leaders;
    this.space = space;
    this.stamp = 1 + (origin >>> 2);
  }

  @Override
  public boolean confirms(long knownStamp) {
    leaders.confirmAnnouncement();
    return currentStamp() == knownStamp;
  }

  private long currentStamp() {
    Basis present =
        new Basis(
            hosted.visits().layoutVersion(),
            acceptsReplicas.getAsBoolean(),
            leaders.announcedChecksum());
    DiskSpace disk = space.disk();
    long tolerance = disk.watermarkBytes(space.dataBytes()) / WATERMARK_PART;
    if (!present.equals(basis) || Math.abs(disk.freeBytes() - stampedFreeBytes) > tolerance) {
      stampedFreeBytes = disk.freeBytes();
      basis = present;
      stamp++;
    }
    return stamp;
  }

  @Override
  public MemberReport report(long nowNanos, long knownVersion, boolean hasHealth) {
    checkSomeOthers();
    Optional<ActivityJournal.Activity> activity = journal.since(knownVersion - origin);
    var scope =
        new MemberReport.Scope(
            origin + journal.endVersion(),
            activity.isPresent(),
            activity.map(ActivityJournal.Activity::removed).orElse(List.of()));
    List<Keyspace> listed =
        activity.map(ActivityJournal.Activity::keyspaces).orElseGet(hosted::all);
    MemberHealth own = health.of(listed, repairWait.get());
    Set<Long> troubled =
        own.conditions().stream().map(MemberHealth.Condition::group).collect(Collectors.toSet());
    List<MemberReport.Replica> replicas = new ArrayList<>();
    List<Long> held = new ArrayList<>();
    for (Keyspace keyspace : listed) {
      MemberReport.Replica replica = describe(keyspace, nowNanos);
      replicas.add(replica);
      if (keyspace.keys().group().heldChange().filter(HeldChange::isDamaged).isPresent()
          || (replica.leads() && !AwaitedLeavers.of(keyspace).isEmpty())) {
        held.add(replica.group());
      }
      if (replica.rest().equals(MemberReport.Rest.NONE)
          || replica.operationsPerSecond() > 0
          || keyspace.entry().placement().isMoving()
          || troubled.contains(replica.group())) {
        journal.note(keyspace);
      }
    }
    reportedAtNanos = nowNanos;
    return new MemberReport(
        acceptsReplicas.getAsBoolean(),
        replicas,
        held,
        currentStamp(),
        leaders.announcedChecksum(),
        hasHealth ? own.encode() : Bytes.EMPTY,
        space.disk(),
        space.limitedGroups(),
        !hosted.hasRoomForReplica(),
        scope);
  }

  private void checkSomeOthers() {
    List<Keyspace> all = hosted.all();
    for (int left = Math.min(CHECKS_PER_REPORT, all.size()); left > 0; left--) {
      nextChecked = (nextChecked + 1) % all.size();
      if (health.hasConditions(all.get(nextChecked))) {
        journal.note(all.get(nextChecked));
      }
    }
  }

  private MemberReport.Replica describe(Keyspace keyspace, long nowNanos) {
    Engine.Status status = keyspace.status().engine();
    long operations = keyspace.counts().operations();
    Rate earlier = rates.remove(keyspace);
    // A keyspace that the last report has left out had no operations until then.
    Rate rate =
        earlier == null
            ? new Rate(operations, nowNanos, 0)
            : earlier.after(earlier.operations, reportedAtNanos).after(operations, nowNanos);
    if (status.configuration().isVoter(status.self())) { // a learner replays old operations
      rates.put(keyspace, rate);
    }
    return new MemberReport.Replica(
        keyspace.entry().group(),
        status.epoch(),
        status.leads(),
        status.configurationIndex(),
        status.configuration().voters(),
        keyspace.size().bytesInUse(),
        Math.round(rate.perSecond),
        keyspace.keys().group().fetchedBytes(),
        restOf(keyspace.status()));
  }

  private MemberReport.Rest restOf(ReplicaStatus status) {
    Engine.Status engine = status.engine();
    boolean rests =
        engine.leader().isPresent()
            && !engine.configuration().isJoint()
            && status.lagEntries() == 0
            && status.appliedIndex() == engine.lastIndex();
    return rests
        ? new MemberReport.Rest(engine.lastIndex(), origin + status.hostedAt())
        : MemberReport.Rest.NONE;
  }

  @Override
  public void perform(Keyspace keyspace) {}

  @Override
  public boolean isPending(Keyspace keyspace) {
    return false;
  }

  @Override
  public void forget(Keyspace keyspace) {
    rates.remove(keyspace);
  }
}
