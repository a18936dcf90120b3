package io.quorate.simulator.server;

import io.quorate.simulator.world.NodeProcess;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.random.RandomGenerator;

/// The threads and clocks of one process of a simulated node.
public class SimulatedScheduler implements Scheduler {
  private final NodeProcess process;
  private final RandomGenerator random;

  public SimulatedScheduler(NodeProcess process, RandomGenerator random) {
    this.process = process;
    this.random = random;
  }

  @Override
  public void execute(Runnable action) {
    process.execute(action);
  }

  @Override
  public void schedule(Duration delay, Runnable action) {
    process.schedule(delay, action);
  }

  @Override
  public void runInBackground(Runnable task) {
    process.readInBackground(
        () -> {
          task.run();
          return true;
        },
        _ -> {});
  }

  @Override
  public long nanoTime() {
    return process.now();
  }

  @Override
  public long wallMillis() {
    return process.machine().pace().wallClock() / 1_000_000;
  }

  @Override
  public long random(long bound) {
    return random.nextLong(bound);
  }
}
