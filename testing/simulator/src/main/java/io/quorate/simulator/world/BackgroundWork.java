package io.quorate.simulator.world;

import io.quorate.runtime.port.Ports;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The background tasks of a process. It stores, lists, reads and deletes snapshots concurrently,
/// and creates and deletes log segments one after another.
///
/// A task performs some disk operations and is then suspended. In between, the node or other tasks
/// run, or the process dies.
final class BackgroundWork implements Ports.Background {
  private static final int UNINTERRUPTED = Integer.MAX_VALUE;

  /// The maximum number of disk operations before a task is suspended, about as many as it takes to
  /// store a small snapshot.
  private static final int TURN_MAX = 8;

  private final class Task {
    private final Runnable code;
    private final Coroutine coroutine;
    private final Runnable done;
    private int operationsLeft;
    private boolean started;
    private boolean finished;
    private boolean mayPause;
    private boolean isPaused;

    Task(Runnable code, Runnable done) {
      this.code = code;
      this.coroutine = new Coroutine(code);
      this.done = done;
    }

    /// Runs for this number of disk operations, or to the end.
    void run(int operations) {
      operationsLeft = operations;
      running = this;
      try {
        if (!started && !mayPause && !mayBlock() && operations == UNINTERRUPTED) {
          finished = true; // also if it throws
          code.run();
        } else {
          started = true;
          finished = coroutine.resume();
        }
      } finally {
        finished |= !coroutine.isSuspended();
        running = null;
      }
    }

    void beforeOperation() {
      while (operationsLeft == 0) {
        coroutine.suspend();
      }
      operationsLeft--;
    }
  }

  private final Machine machine;
  private final RandomGenerator random;
  private final ProcessDisk disk;
  private final List<Task> nodeTasks = new ArrayList<>();
  private final ArrayDeque<Task> ofLog = new ArrayDeque<>();
  private @Nullable Task running;
  private @Nullable SimulatedProcess process;
  private @Nullable SnapshotStore snapshots;
  private boolean begun;
  private boolean isEnding;

  BackgroundWork(Machine machine, MemoryDisk disk, RandomGenerator random) {
    this.machine = machine;
    this.random = random;
    this.disk =
        new ProcessDisk(
            disk,
            this::beforeOperation,
            this::beforeValues,
            () -> block(machine.pace().reads()),
            () -> block(machine.pace().syncs()));
  }

  /// The disk as this process sees it.
  ProcessDisk disk() {
    return disk;
  }

  /// Opens the snapshots of this process. A task is not suspended while it holds their lock, since
  /// another thread that waits for the lock would stop the simulation.
  SnapshotStore openSnapshots() throws IOException {
    snapshots = SnapshotStore.open(disk);
    return snapshots;
  }

  int nodeTaskCount() {
    return nodeTasks.size();
  }

  /// Whether the node has started any task.
  boolean hasStartedTask() {
    return begun;
  }

  /// Runs all tasks on behalf of this process, including those that are already waiting.
  void attach(SimulatedProcess owner) {
    process = owner;
    nodeTasks.forEach(this::schedule);
    ofLog.stream().findFirst().ifPresent(this::schedule);
  }

  private void beforeOperation() {
    if (running != null && !holdsLock()) {
      running.beforeOperation();
    }
  }

  private boolean holdsLock() {
    return snapshots != null && Thread.holdsLock(snapshots);
  }

  private boolean mayBlock() {
    Pace pace = machine.pace();
    return pace.reads().delaysNext() || pace.logReads().delaysNext() || pace.syncs().delaysNext();
  }

  /// Suspends the running task inside of a disk operation. The tasks of the log go on, because they
  /// hold locks that its writer needs.
  private void block(DiskDelay delay) {
    Task task = running;
    if (task != null && delay.delaysNext() && !isEnding && !holdsLock() && !ofLog.contains(task)) {
      task.isPaused = true;
      delay.afterOperation(() -> resume(task));
      task.coroutine.suspend();
    }
  }

  /// Blocks for as long as reads of the log are delayed.
  void beforeLogRead() {
    Machine.NODES_DO_NOT_WAIT_FOR_DISKS.require(
        running != null, "the thread of node %s reads its log", machine.id());
    block(machine.pace().logReads());
  }

  private void beforeValues(String file) {
    if (running == null) {
      machine.readsValues(file);
    }
  }

  private void schedule(Task task) {
    if (process != null) {
      machine.inBackground(process, () -> runTurn(task));
    }
  }

  private void runTurn(Task task) {
    if (task.finished) {
      return;
    }
    task.run(random.nextBoolean() ? UNINTERRUPTED : random.nextInt(1, TURN_MAX + 1));
    if (task.finished) {
      task.done.run();
    } else if (!task.isPaused) {
      schedule(task);
    }
  }

  // ---- for the node

  @Override
  public <T> void run(Callable<T> work, Consumer<T> done) {
    schedule(add(work, done));
  }

  @Override
  public <T> void runPausable(Callable<T> work, Consumer<T> done) {
    Task task = add(work, done);
    task.mayPause = true;
    machine.pace().afterComputing(() -> schedule(task));
  }

  /// Runs a task of a server's worker threads. It begins when the caller has released its locks.
  void runAsReader(Runnable code) {
    Task task = add(Executors.callable(code), _ -> {});
    machine.afterOwnTime(0, Objects.requireNonNull(process), () -> runTurn(task));
  }

  /// A task that runs again before it is resumed is being ended with its process.
  @Override
  public void pause(Consumer<Runnable> onNodeThread) {
    Task task = Objects.requireNonNull(running);
    SimulatedProcess owner = Objects.requireNonNull(process);
    task.isPaused = true;
    if (!isEnding) {
      machine.schedule(owner, () -> onNodeThread.accept(() -> resume(task)));
      task.coroutine.suspend();
    }
    if (task.isPaused) {
      throw new UncheckedIOException(new InterruptedIOException("the node stops"));
    }
  }

  private void resume(Task task) {
    task.isPaused = false;
    schedule(task);
  }

  private <T> Task add(Callable<T> work, Consumer<T> done) {
    begun = true;
    Result<T> result = new Result<>();
    Task[] task = new Task[1];
    task[0] =
        new Task(
            () -> result.value = call(work),
            () -> {
              nodeTasks.remove(task[0]);
              if (process != null && result.value != null) {
                T value = result.value;
                machine.schedule(process, () -> done.accept(value));
                machine.faults().backgroundTaskDone();
              }
            });
    nodeTasks.add(task[0]);
    return task[0];
  }

  private static final class Result<T> {
    private @Nullable T value;
  }

  private static <T> T call(Callable<T> work) {
    try {
      return work.call();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  // ---- for the log

  /// Runs the tasks that create and delete log segments.
  Executor ofLog() {
    return work -> {
      Task task = new Task(work, this::nextLogTask);
      ofLog.add(task);
      if (ofLog.size() == 1) {
        schedule(task);
      }
    };
  }

  private void nextLogTask() {
    ofLog.remove();
    if (!ofLog.isEmpty()) {
      schedule(ofLog.element());
    }
  }

  /// Whether no log task is waiting or running.
  boolean isLogIdle() {
    return ofLog.isEmpty();
  }

  /// Completes a log task that has begun, because it may hold a lock that the caller needs.
  void finishForLog() {
    if (!ofLog.isEmpty() && ofLog.element().started) {
      ofLog.element().run(UNINTERRUPTED);
      nextLogTask();
    }
  }

  // ---- exit

  /// Interrupts the node's tasks for an orderly exit. The log can still be closed.
  void interrupt() {
    disk.interrupt(true);
    List.copyOf(nodeTasks).forEach(this::runToEnd);
    disk.interrupt(false);
  }

  /// Kills the process. Each task stops after a random number of operations.
  void die() {
    for (Task task : List.copyOf(nodeTasks)) { // a dying task may begin another one
      dieIn(task);
    }
    if (!ofLog.isEmpty()) {
      dieIn(ofLog.element());
    }
    disk.end();
  }

  private void dieIn(Task task) {
    disk.dieAfter(random.nextInt(TURN_MAX));
    runToEnd(task);
  }

  private void runToEnd(Task task) {
    isEnding = true;
    if (!task.finished) {
      try {
        task.run(UNINTERRUPTED);
      } catch (RuntimeException | ProcessDisk.ProcessDied _) {
        // the process is dead
      }
    }
  }
}
