package io.quorate.simulator.world;

import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.raft.EntryId;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.simulator.event.TraceEvent.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A machine as a member of one group: what its disk holds of the group's log, and its replica
/// while the node runs. Observers of a group see machines as members.
public final class Member {
  private static final Rule DROPS_ARE_REMEMBERED = new Rule("DropsAreRemembered");

  private final Machine machine;
  private final ReplicatedGroup group;
  private final Observers observers;
  private final ArrayDeque<NodeRecord> pending = new ArrayDeque<>();
  private LogState submitted = new LogState();
  private LogState durable = new LogState();
  private Optional<HostedReplica> hosted = Optional.empty();

  /// Whether its node has not started yet. The first one may find a restored state.
  private boolean isNew = true;

  /// Whether a durable record says that it has left the group. The log state stays, because its
  /// acknowledgements may still be in flight.
  private boolean hasDroppedGroup;

  /// Whether its node may have released its replica, and has begun no new log.
  private boolean isReleased;

  /// Whether its last durable record releases its replica.
  private boolean isReleaseDurable;

  /// The highest index that any of its processes has applied. Its state files have no later values.
  private long appliedIndexMax;

  /// Its applied index when all of its records were last durable.
  private long durablyApplied;

  /// See [#isVerifyingCopy]; in the time of the simulation.
  private OptionalLong verifyingUntil = OptionalLong.empty();

  Member(Machine machine, ReplicatedGroup group, Observers observers) {
    this.machine = machine;
    this.group = group;
    this.observers = observers;
  }

  public NodeId id() {
    return machine.id();
  }

  public Machine machine() {
    return machine;
  }

  public ReplicatedGroup group() {
    return group;
  }

  /// Its replica, if its node hosts the group and the simulation has created it.
  public Optional<KvReplica> replica() {
    return hosted.filter(KvReplica.class::isInstance).map(KvReplica.class::cast);
  }

  /// Its replica, if its node hosts the group.
  public Optional<HostedReplica> hosted() {
    return hosted;
  }

  /// The status of its engine, if its node hosts the group.
  public Optional<Engine.Status> status() {
    return hosted.map(running -> running.status().engine());
  }

  /// See [Machine#diskLoss].
  public Optional<String> diskLoss() {
    return machine.diskLoss();
  }

  /// See [Machine#hasRebuiltLog].
  public boolean hasRebuiltLog() {
    return machine.hasRebuiltLog();
  }

  /// See [Machine#time].
  public long time() {
    return machine.time();
  }

  void onVerifyingCopy(Duration electionTimeout) {
    verifyingUntil = OptionalLong.of(machine.simulatedNanos() + electionTimeout.toNanos());
  }

  /// Forgets the read once a leader has gone on without making this member the only voter.
  void onNotVerifyingCopy() {
    if (hasVerifiedCopy() && !group.isVerifiedAsLastCopy(machine)) {
      verifyingUntil = OptionalLong.empty();
    }
  }

  boolean hasVerifiedCopy() {
    return verifyingUntil.isPresent();
  }

  /// Whether it verifies its files for a change of the members, or a leader may still take its
  /// answer.
  boolean isVerifyingCopy() {
    return verifyingUntil.isPresent() && machine.simulatedNanos() < verifyingUntil.getAsLong();
  }

  // ---- the log

  /// The node's log in memory.
  public LogState submitted() {
    return submitted;
  }

  /// The log on its disk; for a lost disk, what it held last.
  public LogState durable() {
    return durable;
  }

  /// The records that were submitted and are not durable yet.
  public Collection<NodeRecord> pending() {
    return Collections.unmodifiableCollection(pending);
  }

  void onSubmit(NodeRecord record) {
    if (!hasDroppedGroup && !(record instanceof NodeRecord.GroupDropped)) {
      observers.onSubmit(this, record);
      submitted.add(record);
      trackRelease(record);
      if (installsSnapshot(record)) {
        machine.faults().installsSnapshot();
      }
    }
    pending.add(record);
  }

  void onPersist() {
    NodeRecord record = pending.remove();
    if (diskLoss().isPresent() || hasDroppedGroup) {
      return;
    }
    if (record instanceof NodeRecord.GroupDropped) {
      hasDroppedGroup = true;
    } else {
      observers.onPersist(this, record);
      durable.add(record);
      isReleaseDurable = releasesReplica(record);
      trackApplied();
      if (installsSnapshot(record)) {
        machine.faults().snapshotInstalled();
      }
    }
  }

  /// Whether the record voids the log before it.
  public static boolean releasesReplica(NodeRecord record) {
    return record instanceof NodeRecord.GroupReleased release && !release.hasReturned();
  }

  private void trackRelease(NodeRecord record) {
    if (releasesReplica(record)) {
      mayRelease();
    } else {
      isReleased = false;
    }
  }

  /// The node may delete the files of the group from now on.
  void mayRelease() {
    isReleased = true;
    durablyApplied = 0;
    machine.forgetStoredState(group.number());
  }

  boolean isReleased() {
    return isReleased;
  }

  /// Whether its log tells the next process that it needs no state of the group.
  boolean isRemovalDurable() {
    return hasDroppedGroup || isReleaseDurable;
  }

  /// Whether its disk has received every value that the state files of another member may have.
  boolean hasValuesOf(Member other) {
    return durablyApplied >= other.appliedIndexMax;
  }

  private void trackApplied() {
    if (hosted.isPresent()) {
      long applied = hosted.get().status().appliedIndex();
      appliedIndexMax = Math.max(appliedIndexMax, applied);
      if (pending.isEmpty()) {
        durablyApplied = applied;
      }
    }
  }

  /// Whether the log begins anew after a snapshot of another member.
  public static boolean installsSnapshot(NodeRecord record) {
    return (record instanceof NodeRecord.RaftBase(_, var head) && head.index() > 0)
        || (record instanceof NodeRecord.MultiPaxos(_, MultiPaxosRecord.LogStarted(var after, _))
            && after.index() > 0);
  }

  // ---- processes

  /// Called when its node starts.
  ///
  /// @param covered the end of the group's snapshot on the disk
  /// @param records the records of the group in the log
  void onStart(EntryId covered, List<NodeRecord> records) {
    boolean leftBefore = records.stream().anyMatch(NodeRecord.GroupDropped.class::isInstance);
    DROPS_ARE_REMEMBERED.require(
        leftBefore || !hasDroppedGroup || diskLoss().isPresent() || hasRebuiltLog(),
        "node %s has forgotten that it has dropped group %d",
        id(),
        group.number());
    hasDroppedGroup = leftBefore;
    if (!hasDroppedGroup) {
      LogState recovered = LogState.recover(covered);
      records.forEach(recovered::add);
      isReleased = false;
      records.forEach(this::trackRelease);
      if (!recovered.finish(covered) && group.isRaft()) {
        observers.tell(each -> each.onLogDiscarded(this));
      }
      submitted = recovered;
      if (isNew) {
        durable = recovered.copy();
        isNew = false;
      }
      observers.tell(each -> each.onStart(this));
      if (diskLoss().isEmpty()) {
        durable = submitted.copy();
      }
    }
    pending.clear();
  }

  void setReplica(HostedReplica replica) {
    hosted = Optional.of(replica);
    trackApplied();
  }

  void removeReplica() {
    hosted = Optional.empty();
  }

  void onExit(boolean orderly) {
    hosted = Optional.empty();
    observers.tell(each -> each.onExit(this, orderly));
  }

  void onRun(ReplicaStatus before, ReplicaStatus after) {
    trackApplied();
    group.placements().onRun(after);
    if (!before.engine().role().equals(after.engine().role())
        || before.engine().epoch() != after.engine().epoch()) {
      machine.addTrace(
          Kind.NODE,
          after.engine().epoch(),
          () -> "%s, term %d%s".formatted(after.engine().role(), after.engine().epoch(), group));
    }
    observers.onRun(this, before, after);
  }

  Observers observers() {
    return observers;
  }
}
