package io.quorate.simulator.world;

import io.quorate.simulator.event.EventQueue;
import io.quorate.simulator.event.Trace;
import io.quorate.simulator.event.TraceEvent.Kind;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.memory.Operation;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Injects the faults of one [Machine]: crashes that wait for a certain moment, damage to its disk,
/// and state machines that are slow or fail.
public final class MachineFaults {
  /// The crash of a process that waits for a certain moment.
  private static final class PlannedCrash {
    /// Whether the power is cut after the next write and before its sync.
    private boolean inNextWrite;

    /// The time from the installation of a peer's snapshot until the power is cut.
    private Optional<Long> afterInstalling = Optional.empty();

    /// Whether the process is killed before its log refers to a snapshot of a peer.
    private boolean beforeInstalling;

    /// The number of background tasks after which the process is killed; 0 for never.
    private int tasksLeft;
  }

  private final Machine machine;
  private final EventQueue queue;
  private final Trace trace;
  private PlannedCrash planned = new PlannedCrash();
  private BooleanSupplier damagesRecord = () -> false;
  private boolean longCommands;
  private boolean failingSnapshots;

  MachineFaults(Machine machine, EventQueue queue, Trace trace) {
    this.machine = machine;
    this.queue = queue;
    this.trace = trace;
  }

  void heal() {
    planned = new PlannedCrash();
    damagesRecord = () -> false;
    longCommands = false;
    failingSnapshots = false;
  }

  // ---- crashes

  /// Kills the process when this number of background tasks has completed.
  public void killAfterBackgroundTasks(int works) {
    planned.tasksLeft = machine.node().isPresent() ? works : 0;
  }

  /// Kills the process when it has stored a peer's snapshot, before its log refers to it. The next
  /// one starts at once.
  public void killBeforeInstalling() {
    planned.beforeInstalling = machine.node().isPresent();
  }

  /// The node has submitted the record that refers to a peer's snapshot.
  void installsSnapshot() {
    PlannedCrash then = planned;
    if (then.beforeInstalling) {
      queue.after(
          0,
          () -> {
            if (planned == then) {
              machine.kill(() -> 0);
              machine.start();
            }
          });
    }
  }

  /// Cuts the power after the next write and before its sync.
  public void losePowerInNextWrite() {
    planned.inNextWrite = machine.node().isPresent();
  }

  /// Cuts the power for a moment, this long after the log refers to a peer's snapshot.
  public void losePowerAfterInstalling(long nanos) {
    planned.afterInstalling = machine.node().map(_ -> nanos);
  }

  /// The log refers to a peer's snapshot.
  void snapshotInstalled() {
    PlannedCrash then = planned;
    then.afterInstalling.ifPresent(nanos -> {
      then.afterInstalling = Optional.empty();
      queue.after(nanos, () -> losePowerForMoment(then));
    });
  }

  private void losePowerForMoment(PlannedCrash then) {
    if (planned == then) {
      machine.losePower();
      machine.startSoon();
    }
  }

  /// Called when a background task has completed.
  void backgroundTaskDone() {
    if (planned.tasksLeft > 0 && --planned.tasksLeft == 0) {
      machine.kill();
    }
  }

  /// What happens when a sync that begins now has completed.
  Runnable unlessPowerFails(Runnable action) {
    PlannedCrash then = planned;
    boolean mayLosePower = then.inNextWrite;
    return () -> {
      if (mayLosePower && planned == then) {
        machine.losePower(1);
      } else {
        action.run();
      }
    };
  }

  /// A crash is planned for one process only.
  void processEnded() {
    planned = new PlannedCrash();
  }

  // ---- the disk

  /// Fails the next read. For a running node the second attempt fails as well, so that it has to do
  /// without the data. A starting node would take that for damage. A node that is a quorum by
  /// itself would take the value for lost, which no workload expects.
  public void failNextRead() {
    boolean isRunning = machine.node().isPresent();
    machine
        .disk()
        .failNext(
            Operation.Kind.READ,
            () ->
                isRunning
                    && !isQuorumOfAnyGroup()
                    && machine.groups().stream()
                        .noneMatch(group -> group.isVerifiedAsLastCopy(machine)));
  }

  private boolean isQuorumOfAnyGroup() {
    return machine.groups().stream()
        .flatMap(group -> group.member(machine).status().stream())
        .anyMatch(status -> status.configuration().isSoleVoter(machine.id()));
  }

  /// Alters a random byte of a state file, which may have values that are still needed.
  public void damageValue() {
    machine
        .disk()
        .damageValue()
        .ifPresent(what -> trace.add(Kind.FAULT, machine.id().value(), what));
  }

  /// Alters a random byte of a state file if the text around it satisfies a condition.
  public void damageValue(Predicate<String> around) {
    machine
        .disk()
        .damageValue(around)
        .ifPresent(what -> trace.add(Kind.FAULT, machine.id().value(), what));
  }

  /// Alters a random byte of the log or a snapshot if no process runs.
  public void damageDisk() {
    if (machine.process().isEmpty()) {
      machine.disk().damage().ifPresent(what -> trace.add(Kind.FAULT, machine.id().value(), what));
    }
  }

  /// Damages one of the records of the next read of the log at which the condition holds.
  public void damageNextRecord(BooleanSupplier condition) {
    damagesRecord = condition;
  }

  /// These records are about to be read. Returns whether this call has damaged one.
  boolean damageIfPlanned(List<RecordLocation> locations) {
    if (!damagesRecord.getAsBoolean()) {
      return false;
    }
    damagesRecord = () -> false;
    Optional<String> damage = machine.disk().damageRecord(locations);
    damage.ifPresent(what -> trace.add(Kind.FAULT, machine.id().value(), what));
    return damage.isPresent();
  }

  // ---- state machines

  /// Whether its state machines execute some commands on another thread from now on.
  public void setLongCommands(boolean areLong) {
    longCommands = areLong;
  }

  boolean hasLongCommands() {
    return longCommands;
  }

  /// Whether its state machines fail at the end of each snapshot from now on.
  public void setFailingSnapshots(boolean fail) {
    failingSnapshots = fail;
  }

  boolean hasFailingSnapshots() {
    return failingSnapshots;
  }
}
