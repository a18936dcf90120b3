package io.quorate.simulator.world;

import io.quorate.bytes.Parcel;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.rebuild.DiskRebuild;
import io.quorate.runtime.recovery.Damage;
import io.quorate.wal.snapshot.SnapshotStore;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// A process that rebuilds a damaged disk from the peers, driven as in production.
final class RebuildProcess implements SimulatedProcess {
  private final Machine machine;
  private final Damage damage;
  private final DiskRebuild rebuild;
  private final BackgroundWork work;
  private boolean runScheduled;
  private boolean exited;

  RebuildProcess(
      Machine machine,
      Settings settings,
      Damage damage,
      Set<NodeId> members,
      BackgroundWork work,
      SnapshotStore snapshots,
      LongFunction<Optional<StateMachine<?>>> stateMachines,
      Ports.Network network,
      long number) {
    this.machine = machine;
    this.damage = damage;
    this.work = work;
    work.attach(this);
    this.rebuild =
        new DiskRebuild(
            machine.id(),
            settings.nodeOptions(machine.priority()),
            damage,
            members,
            work.disk(),
            settings.logOptions(work.ofLog()),
            snapshots,
            stateMachines,
            network,
            work,
            this::scheduleRun,
            number);
    scheduleRun();
  }

  Damage damage() {
    return damage;
  }

  /// Whether it may have changed the disk.
  boolean hasChangedDisk() {
    return work.hasStartedTask();
  }

  @Override
  public NodeId id() {
    return machine.id();
  }

  @Override
  public long incarnation() {
    return damage.identity().incarnation();
  }

  @Override
  public boolean hasExited() {
    return exited;
  }

  @Override
  public void receive(NodeId from, Parcel frame) {
    rebuild.received(from, frame);
    scheduleRun();
  }

  @Override
  public void connected(NodeId peer) {
    rebuild.connected(peer);
    scheduleRun();
  }

  @Override
  public void disconnected(NodeId peer) {
    scheduleRun();
  }

  @Override
  public void meet(NodeId peer, long incarnation, Consumer<Optional<String>> verdict) {
    machine.schedule(this, () -> rebuild.meet(peer, incarnation, verdict));
  }

  private void scheduleRun() {
    if (!runScheduled) {
      runScheduled = true;
      machine.schedule(this, this::run);
    }
  }

  private void run() {
    runScheduled = false;
    long deadline = rebuild.run(machine.time());
    if (rebuild.isComplete()) {
      machine.rebuilt(this);
    } else if (deadline < Long.MAX_VALUE) {
      machine.afterOwnTime(Math.max(0, deadline - machine.time()), this, this::scheduleRun);
    }
  }

  void exit() {
    exited = true;
  }
}
