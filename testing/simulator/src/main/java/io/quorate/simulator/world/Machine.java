package io.quorate.simulator.world;

import io.quorate.bytes.system.Age;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.EventQueue;
import io.quorate.simulator.event.Trace;
import io.quorate.simulator.event.TraceEvent.Kind;
import io.quorate.wal.DamagedLogException;
import io.quorate.wal.DiskFailureException;
import io.quorate.wal.memory.MemoryDisk;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// A machine with a disk and clocks. It starts and ends one process after another, and checks that
/// they start and exit only as their disk allows. [MachineFaults] injects its faults.
public final class Machine {
  /// Starts a process with the present content of the disk.
  interface Starter {
    SimulatedProcess start(Machine machine, BackgroundWork work);
  }

  private static final Rule HEALTHY_DISKS_START = new Rule("HealthyDisksStart");
  private static final Rule HEALTHY_DISKS_SERVE = new Rule("HealthyDisksServe");
  private static final Rule DAMAGE_IS_REMEMBERED = new Rule("DamageIsRemembered");
  static final Rule NODES_DO_NOT_WAIT_FOR_DISKS = new Rule("NodesDoNotWaitForDisks");
  private static final Rule DAMAGE_IS_REPAIRED = new Rule("DamageIsRepaired");

  /// So many processes in a row may stop because of damage without giving up the state.
  private static final int EXITS_WITHOUT_REPAIR_MAX = 4;

  private static final long RESTART_NANOS_MAX = 500_000_000;

  private final NodeId id;
  private final EventQueue queue;
  private final Trace trace;
  private final RandomGenerator random;
  private final Network network;
  private final Starter starter;
  private final Observers observer;
  private final Pace pace;
  private final Memberships memberships = new Memberships();
  private final FaultyDisk disk;
  private final MachineFaults faults;
  private final StoredStates states = new StoredStates();

  /// The background tasks of the present or the last process.
  private BackgroundWork work;

  private Optional<NodeProcess> node = Optional.empty();
  private Optional<RebuildProcess> rebuild = Optional.empty();
  private Optional<String> diskLoss = Optional.empty();
  private boolean reportedDamage;
  private int exitsWithoutRepair;

  /// Whether the thread of the node runs, and does not host a group at the moment. It must not wait
  /// for a value then.
  private boolean isNodeRunning;

  /// Whether it is not part of the cluster.
  private boolean absent;

  private boolean hasRebuiltLog;
  private boolean hasRebuiltDisk;
  private int priority;
  private long startedAt;

  /// The time of the next process at its start. Only the first one has been running for long.
  private long uptimeNanos;

  Machine(
      NodeId id,
      EventQueue queue,
      Trace trace,
      RandomGenerator random,
      Network network,
      Starter starter,
      Observers observer) {
    this.id = id;
    this.queue = queue;
    this.trace = trace;
    this.random = random;
    this.network = network;
    this.starter = starter;
    this.observer = observer;
    this.pace = new Pace(queue, random);
    this.disk = new FaultyDisk(random);
    this.faults = new MachineFaults(this, queue, trace);
    this.work = new BackgroundWork(this, disk.content(), random);
  }

  public NodeId id() {
    return id;
  }

  public Optional<NodeProcess> node() {
    return node;
  }

  Optional<SimulatedProcess> process() {
    return node.<SimulatedProcess>map(running -> running).or(() -> rebuild);
  }

  /// Whether its disk is damaged and not rebuilt yet.
  public boolean isRebuilding() {
    return reportedDamage || rebuild.isPresent();
  }

  /// Whether the log of the process that is starting was rebuilt. Such a log may miss entries that
  /// no quorum depends on.
  public boolean hasRebuiltLog() {
    return hasRebuiltLog;
  }

  /// Whether a rebuild has changed the disk of the process that is starting, perhaps only a
  /// snapshot.
  public boolean hasRebuiltDisk() {
    return hasRebuiltDisk;
  }

  /// Whether it can be a member: its disk has lost nothing, or was rebuilt.
  boolean isHealthy() {
    return diskLoss.isEmpty() && !isRebuilding() && !absent;
  }

  /// Whether it is healthy and the next process will not find damage on its disk.
  boolean staysHealthy() {
    return isHealthy()
        && (process().isPresent() || !disk.isDamaged())
        && !disk.hasDamagedValues()
        && !disk.hasDamagedRecords();
  }

  /// Removes the machine from the cluster. Its process exits, and none starts.
  public void leave() {
    stop();
    absent = true;
  }

  /// Removes the machine from the cluster. Its rebuild goes on, and no node starts after it.
  public void leaveAfterRebuild() {
    absent = true;
  }

  /// Adds the machine to the cluster and starts it.
  public void join() {
    absent = false;
    start();
  }

  /// Whether it is part of the cluster, even if no process runs.
  public boolean isPresent() {
    return !absent;
  }

  /// Why this machine can never be a member again, if its disk has lost what it had promised.
  public Optional<String> diskLoss() {
    return diskLoss;
  }

  /// Sets the leader priority of the next process.
  public void setLeaderPriority(int next) {
    priority = next;
  }

  int priority() {
    return priority;
  }

  void setClocks(Age age) {
    uptimeNanos = age.uptime().toNanos();
    pace.shiftWallClock(Duration.between(Instant.EPOCH, age.date()).toNanos());
  }

  /// How fast it works.
  public Pace pace() {
    return pace;
  }

  /// Its faults besides an immediate crash.
  public MachineFaults faults() {
    return faults;
  }

  // ---- the groups

  Memberships memberships() {
    return memberships;
  }

  public List<ReplicatedGroup> groups() {
    return memberships.groups();
  }

  /// Records of the log have become durable.
  void onPersist(int count) {
    trace.add(count);
    memberships.onPersist(count);
  }

  void onLogRead(boolean hasSucceeded) {
    observer.tell(each -> each.onLogRead(this, hasSucceeded));
  }

  // ---- power

  /// Starts a process if none runs and the disk allows it. With a damaged disk, this process first
  /// rebuilds it.
  public void start() {
    if (process().isPresent() || absent) {
      return;
    }
    startedAt = pace.monotonic() - uptimeNanos;
    uptimeNanos = 0;
    checkStoredStates();
    reportedDamage |= hasGivenUpState();
    disk.processStarts(reportedDamage || mayMissGivenUpState());
    pace.endPause();
    try {
      work = new BackgroundWork(this, disk.content(), random);
      switch (starter.start(this, work)) {
        case NodeProcess started -> started(started);
        case RebuildProcess begun -> started(begun);
      }
      network.connect(this);
    } catch (DamagedLogException e) {
      startFailed(e);
      recordLoss("its log does not contain the id of its node");
    } catch (DiskFailureException | UncheckedIOException e) {
      startFailed(e);
    } catch (IllegalStateException e) {
      Violation refusal = HEALTHY_DISKS_START.broken("node %s does not start: %s".formatted(id, e));
      refusal.addSuppressed(e);
      throw refusal;
    }
  }

  private void started(NodeProcess started) {
    DAMAGE_IS_REMEMBERED.require(
        !reportedDamage, "node %s starts from a disk that it has reported as damaged before", id);
    memberships.onStart();
    try {
      started.start();
    } catch (DiskFailureException | UncheckedIOException e) {
      started.exit(false);
      memberships.all().forEach(Member::removeReplica);
      throw e;
    }
    hasRebuiltLog = false;
    hasRebuiltDisk = false;
    node = Optional.of(started);
    trace.add(Kind.NODE, id.value(), "starts");
  }

  private void started(RebuildProcess begun) {
    HEALTHY_DISKS_START.require(
        disk.mayLackState(), "node %s calls an intact disk damaged: %s", id, begun.damage());
    reportedDamage = true;
    hasRebuiltLog |= begun.damage().log().isPresent();
    rebuild = Optional.of(begun);
    trace.add(Kind.NODE, id.value(), "rebuilds its disk: " + begun.damage());
    observer.tell(each -> each.onDamageFound(this));
  }

  /// Called when the disk was rebuilt from the peers.
  void rebuilt(RebuildProcess done) {
    trace.add(Kind.NODE, id.value(), "has rebuilt its disk");
    endRebuild(done);
    reportedDamage = false;
    network.disconnect(this);
    disk.rebuilt();
    disk.restart();
    observer.tell(each -> each.onDiskRebuilt(this));
    start();
  }

  /// The rebuild may have completed on the disk. Then the disk may be found intact at the next
  /// start.
  private void endRebuild(RebuildProcess ending) {
    rebuild = Optional.empty();
    ending.exit();
    work.die();
    if (ending.hasChangedDisk()) {
      hasRebuiltDisk = true;
      reportedDamage = false;
      states.clear(); // another member's may be older, if the log goes on from that
    }
  }

  private void startFailed(RuntimeException e) {
    requireDiskFault(e);
    trace.add(Kind.NODE, id.value(), "does not start: " + e.getMessage());
    work.die();
    disk.restart();
    observer.tell(each -> each.onStartFailed(this, e));
    restartIfUnreadable();
  }

  /// Whether a process could not read the state of a group and has given it up. That it does not
  /// need the state of a group that was dropped is not damage.
  private boolean hasGivenUpState() {
    return disk.givenUp().stream()
        .anyMatch(group -> !memberships.isDropped(group) && !memberships.isReleased(group));
  }

  /// A node that has not logged the drop or release of a group still believes that it needs it.
  private boolean mayMissGivenUpState() {
    return disk.givenUp().stream().anyMatch(group -> !memberships.isRemovalDurable(group));
  }

  /// Starts the next process soon, as a supervisor does, if the last one has stopped because it
  /// could not read its disk.
  private void restartIfUnreadable() {
    boolean isToRepair =
        disk.hasDamagedValues()
            && !disk.isFull()
            && !hasGivenUpState()
            && groups().stream()
                .allMatch(group -> group.isDropped() || group.canDecideWithout(this));
    if (!isToRepair) {
      exitsWithoutRepair = 0;
    } else if (!disk.hasFailed()) { // otherwise a failed operation explains the exit
      exitsWithoutRepair++;
    }
    DAMAGE_IS_REPAIRED.require(
        exitsWithoutRepair < EXITS_WITHOUT_REPAIR_MAX,
        "node %s finds the same damage again and again",
        id);
    if (disk.mayLackState()) {
      startSoon();
    }
  }

  void startSoon() {
    queue.after(random.nextLong(RESTART_NANOS_MAX), this::start);
  }

  /// Ends the process in an orderly way.
  public void stop() {
    cancelRebuild("is stopped");
    node.ifPresent(ending -> {
      trace.add(Kind.NODE, id.value(), "is stopped");
      ending.writeCommitIndexes();
      end(true);
      network.disconnect(this);
      work.interrupt();
      try {
        ending.log().close();
        onPersist(memberships.pending());
      } catch (DiskFailureException e) {
        trace.add(Kind.NODE, id.value(), "exits with a failure: " + e.getMessage());
      }
      work.die();
      disk.restart();
    });
  }

  private void cancelRebuild(String how) {
    rebuild.ifPresent(ending -> {
      trace.add(Kind.NODE, id.value(), how + " while it rebuilds its disk");
      endRebuild(ending);
      network.disconnect(this);
      disk.restart();
    });
  }

  /// Kills the process. What it has written stays in the kernel's cache.
  public void kill() {
    kill(() -> random.nextInt(3));
  }

  /// @param operations how many disk operations of the current batch succeed
  void kill(IntSupplier operations) {
    cancelRebuild("is killed");
    node.ifPresent(ending -> {
      trace.add(Kind.NODE, id.value(), "is killed");
      dieWriting(ending, operations.getAsInt());
      network.disconnect(this);
      disk.restart();
    });
  }

  /// Cuts the power. Writes that were not synced may be lost.
  public void losePower() {
    losePower(random.nextInt(3));
  }

  void losePower(int operations) {
    rebuild.ifPresent(ending -> {
      trace.add(Kind.NODE, id.value(), "loses power while it rebuilds its disk");
      endRebuild(ending);
      network.disconnectSilently(this);
      disk.losePower();
    });
    node.ifPresent(ending -> {
      trace.add(Kind.NODE, id.value(), "loses power");
      dieWriting(ending, operations);
      network.disconnectSilently(this);
      disk.losePower();
    });
  }

  /// Lets this number of disk operations of the current batch succeed.
  private void dieWriting(NodeProcess ending, int operations) {
    if (ending.log().isBusy()) {
      work.disk().dieAfter(operations);
      try {
        ending.log().append();
      } catch (ProcessDisk.ProcessDied | DiskFailureException _) {
        // expected
      }
    }
    work.die();
    end(false);
  }

  private void end(boolean orderly) {
    NodeProcess ended = node.orElseThrow();
    node = Optional.empty();
    faults.processEnded();
    ended.exit(orderly);
    memberships.all().forEach(member -> member.onExit(orderly));
  }

  // ---- the disk

  /// Requires that a process which starts now would find the states of its groups on the disk.
  public void checkStoredStates() {
    states.check(id, disk.content().copy(), memberships::hasGroup);
  }

  void forgetStoredState(long group) {
    states.forget(group);
  }

  /// The disk with its faults.
  public FaultyDisk disk() {
    return disk;
  }

  /// Replaces the disk by an empty one if no process runs.
  public void loseDisk() {
    if (process().isEmpty()) {
      disk.replace(new MemoryDisk());
      states.clear();
      reportedDamage = false;
      recordLoss("its disk was wiped");
    }
  }

  /// Replaces the disk by another one, with which the machine belongs to another cluster.
  void beginAnew(MemoryDisk content) {
    disk.replace(content);
    states.clear();
    diskLoss = Optional.empty();
    reportedDamage = false;
    hasRebuiltLog = false;
    hasRebuiltDisk = false;
    exitsWithoutRepair = 0;
    memberships.clear();
  }

  private void recordLoss(String how) {
    diskLoss = diskLoss.or(() -> Optional.of(how));
    trace.add(Kind.FAULT, id.value(), how);
  }

  /// Ends all faults of this machine. A node whose log has just failed stops now.
  void heal() {
    faults.heal();
    disk.heal();
    pace.heal();
    node.ifPresent(running -> runIfAlive(running, running.log()::requireHealthy));
  }

  // ---- running processes

  /// Nanoseconds on this machine's clock since the process started.
  public long time() {
    return pace.monotonic() - startedAt;
  }

  long simulatedNanos() {
    return queue.now();
  }

  void addTrace(Kind kind, long number, Supplier<String> what) {
    trace.add(kind, id.value(), number, what);
  }

  /// Runs an action for a process after a short scheduling delay.
  void schedule(SimulatedProcess process, Runnable action) {
    pace.afterWakeUp(() -> runIfAlive(process, action));
  }

  /// Runs an action for a process when it has heard of a change elsewhere in the cluster.
  void afterPropagation(SimulatedProcess process, Runnable action) {
    pace.afterPropagation(() -> runIfAlive(process, action));
  }

  /// Runs an action for a process after this time on the machine's clock.
  void afterOwnTime(long nanos, SimulatedProcess process, Runnable action) {
    pace.afterOwnTime(nanos, () -> runIfAlive(process, action));
  }

  /// Runs an action when a sync has completed. Does nothing if the process was killed in the step
  /// that writes.
  void afterSync(Runnable action) {
    Runnable end = faults.unlessPowerFails(action);
    node.ifPresent(process -> pace.afterSync(() -> runIfAlive(process, end)));
  }

  /// Runs a background task after a random delay.
  void inBackground(SimulatedProcess process, Runnable work) {
    pace.inBackground(() -> runIfAlive(process, work));
  }

  /// Ends all tasks when the simulation is over.
  void discard() {
    work.die();
  }

  /// A node must not exit by itself unless its disk has failed or is damaged.
  private void requireDiskFault(RuntimeException e) {
    HEALTHY_DISKS_SERVE.require(
        disk.hasFailed() || disk.mayLackState(), "node %s exits with an intact disk: %s", id, e);
  }

  /// Whether a process starts, or hosts a group.
  boolean isStarting() {
    return !isNodeRunning;
  }

  /// Hosts a group, whose state the node may have to read from the disk.
  <T> T whileStarting(Supplier<T> host) {
    boolean before = isNodeRunning;
    isNodeRunning = false;
    T hosted = host.get();
    isNodeRunning = before;
    return hosted;
  }

  /// Runs a task that may read values from the disk.
  void whileReading(Runnable task) {
    boolean before = isNodeRunning;
    isNodeRunning = false;
    try {
      task.run();
    } finally {
      isNodeRunning = before;
    }
  }

  /// A state file is about to be read, and not by a background task. A query may read pages of keys
  /// there.
  void readsValues(String file) {
    NODES_DO_NOT_WAIT_FOR_DISKS.require(
        !isNodeRunning || disk.hasKeys(file),
        "the thread of node %s reads values from %s",
        id,
        file);
  }

  void runIfAlive(SimulatedProcess process, Runnable action) {
    if (process.hasExited()) {
      return;
    }
    if (pace.isPaused()) {
      pace.afterPause(() -> runIfAlive(process, action));
      return;
    }
    isNodeRunning = process instanceof NodeProcess;
    try {
      action.run();
    } catch (DiskFailureException | UncheckedIOException e) {
      trace.add(Kind.NODE, id.value(), "stops: " + e.getMessage());
      requireDiskFault(e);
      rebuild.ifPresent(this::endRebuild);
      if (node.isPresent()) {
        end(true);
        work.die();
      }
      disk.restart();
      network.disconnect(this);
      restartIfUnreadable();
    } finally {
      isNodeRunning = false;
    }
  }
}
