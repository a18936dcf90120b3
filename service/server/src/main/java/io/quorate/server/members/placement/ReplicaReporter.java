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
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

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

  /// After so many replicas, the node gets its thread back. If it fell silent, all groups would
  /// wake up, and be in the next report again.
  private static final int REPLICAS_PER_TURN = 256;

  private static final Duration TURN_PAUSE = Duration.ofMillis(1);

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
  public void report(long knownVersion, boolean hasHealth, Consumer<MemberReport> reply) {
    checkSomeOthers();
    new OpenReport(knownVersion, hasHealth, reply).takeTurn();
  }

  /// Has the version and the stamp of its beginning, so the next report has what changes meanwhile.
  private final class OpenReport {
    private final long firstStamp = currentStamp();
    private final MemberReport.Scope scope;
    private final Iterator<Keyspace> left;
    private final boolean hasHealth;
    private final Consumer<MemberReport> reply;
    private final List<MemberReport.Replica> replicas = new ArrayList<>();
    private final Map<Long, MemberHealth.Replica> healths = new TreeMap<>();
    private final List<MemberHealth.Condition> conditions = new ArrayList<>();
    private final List<Long> held = new ArrayList<>();

    OpenReport(long knownVersion, boolean hasHealth, Consumer<MemberReport> reply) {
      Optional<ActivityJournal.Activity> activity = journal.since(knownVersion - origin);
      this.scope =
          new MemberReport.Scope(
              origin + journal.endVersion(),
              activity.isPresent(),
              activity.map(ActivityJournal.Activity::removed).orElse(List.of()));
      this.left =
          activity.map(ActivityJournal.Activity::keyspaces).orElseGet(hosted::all).iterator();
      this.hasHealth = hasHealth;
      this.reply = reply;
    }

    void takeTurn() {
      long now = hosted.scheduler().nanoTime();
      List<Keyspace> listed = new ArrayList<>();
      while (left.hasNext() && listed.size() < REPLICAS_PER_TURN) {
        Keyspace keyspace = left.next();
        if (!keyspace.changes().isEnded()) {
          listed.add(keyspace);
          add(keyspace, now);
        }
      }
      health.replicasOf(listed).forEach(each -> healths.put(each.group(), each));
      if (left.hasNext()) {
        hosted.scheduler().schedule(TURN_PAUSE, this::takeTurn);
      } else {
        reportedAtNanos = now;
        reply.accept(result());
      }
    }

    private void add(Keyspace keyspace, long nowNanos) {
      MemberReport.Replica replica = describe(keyspace, nowNanos);
      replicas.add(replica);
      boolean isTroubled = conditions.addAll(health.conditionsOf(keyspace));
      if (keyspace.keys().group().heldChange().filter(HeldChange::isDamaged).isPresent()
          || (replica.leads() && !AwaitedLeavers.of(keyspace).isEmpty())) {
        held.add(replica.group());
      }
      if (isTroubled
          || replica.rest().equals(MemberReport.Rest.NONE)
          || replica.operationsPerSecond() > 0
          || keyspace.entry().placement().isMoving()) {
        journal.note(keyspace);
      }
    }

    private MemberReport result() {
      return new MemberReport(
          acceptsReplicas.getAsBoolean(),
          replicas,
          held,
          firstStamp,
          leaders.announcedChecksum(),
          hasHealth
              ? health.of(List.copyOf(healths.values()), conditions, repairWait.get()).encode()
              : Bytes.EMPTY,
          space.disk(),
          space.limitedGroups(),
          !hosted.hasRoomForReplica(),
          scope);
    }
  }

  private void checkSomeOthers() {
    List<Keyspace> all = hosted.all();
    for (int left = Math.min(CHECKS_PER_REPORT, all.size()); left > 0; left--) {
      nextChecked = (nextChecked + 1) % all.size();
      if (!health.conditionsOf(all.get(nextChecked)).isEmpty()) {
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
            : earlier
                .after(earlier.operations, Math.max(earlier.sampledAtNanos, reportedAtNanos))
                .after(operations, nowNanos);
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
