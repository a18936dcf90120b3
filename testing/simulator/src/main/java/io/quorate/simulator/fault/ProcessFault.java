package io.quorate.simulator.fault;

import io.quorate.simulator.event.Link;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.World;
import java.util.List;
import java.util.function.Consumer;

/// Faults of processes and machines. When the fault ends, the process starts again.
public sealed interface ProcessFault extends Fault {
  /// The node concerned; 0 for all.
  default int node() {
    return 0;
  }

  @Override
  default int highestNode() {
    return node();
  }

  /// A node exits in an orderly way.
  record Stop(int node) implements ProcessFault {
    @Override
    public void begin(World world) {
      world.machine(node).stop();
    }

    @Override
    public void end(World world) {
      world.machine(node).start();
    }
  }

  /// A process is killed. What it has written stays in the kernel's cache.
  record Kill(int node) implements ProcessFault {
    @Override
    public void begin(World world) {
      world.machine(node).kill();
    }

    @Override
    public void end(World world) {
      world.machine(node).start();
    }
  }

  /// A process is killed when a background task has completed, for example the storing of a
  /// snapshot, and before the node can use the result.
  record KillAfterWork(int node) implements ProcessFault {
    @Override
    public void begin(World world) {
      world.machine(node).faults().killAfterBackgroundTasks(1);
    }

    @Override
    public void end(World world) {
      world.machine(node).start();
    }
  }

  /// A process is killed and restarted several times. Messages to it are delayed for longer than
  /// each process lives, so that answers to one process arrive at a later one.
  record CrashLoop(int node, int micros, int times) implements ProcessFault {
    public CrashLoop {
      if (micros < 1) {
        throw new IllegalArgumentException("a process cannot run for %d us".formatted(micros));
      }
    }

    @Override
    public void begin(World world) {
      detour(2000L * micros, world);
      stutter(world, times);
    }

    private void stutter(World world, int left) {
      if (world.isHealed()) {
        return;
      }
      if (left == 0) {
        detour(0, world);
        return;
      }
      world.machine(node).kill();
      world.machine(node).start();
      world.after(micros * 1000L, () -> stutter(world, left - 1));
    }

    private void detour(long nanos, World world) {
      Links.to(node, world).forEach(link -> world.network().setExtraDelay(link, nanos));
    }
  }

  /// A node is isolated until it needs a snapshot. It is killed when it has stored the snapshot and
  /// before its log refers to it, and again a little later.
  ///
  /// @param works 0 for that moment, or else the number of background tasks after which the node is
  ///   killed, such as the storing of blocks of the snapshot
  record KillAtSnapshot(int node, int micros, int works) implements ProcessFault {
    private static final long MOMENT_NANOS = 600_000_000;

    @Override
    public void begin(World world) {
      List<Link> links = Links.around(node, world);
      links.forEach(world.network()::cut);
      world.after(
          micros * 1000L,
          () -> {
            links.forEach(world.network()::restore);
            unlessHealed(world, this::planKill);
          });
      world.after(micros * 1000L + MOMENT_NANOS, () -> restart(world));
      world.after(micros * 1000L + 2 * MOMENT_NANOS, () -> restart(world));
    }

    private void restart(World world) {
      unlessHealed(world, Machine::kill);
      unlessHealed(world, Machine::start);
    }

    private void planKill(Machine machine) {
      if (works == 0) {
        machine.faults().killBeforeInstalling();
      } else {
        machine.faults().killAfterBackgroundTasks(works);
      }
    }

    private void unlessHealed(World world, Consumer<Machine> action) {
      if (!world.isHealed()) {
        action.accept(world.machine(node));
      }
    }
  }

  /// A node is isolated until its peers have dropped entries that it needs. It loses power for a
  /// moment soon after it has installed a snapshot of one of them.
  ///
  /// @param micros from the installation to the power loss
  record PowerLossAtSnapshot(int node, int micros) implements ProcessFault {
    private static final int CHECKS_MAX = 300;
    private static final long CHECK_NANOS = 20_000_000;

    @Override
    public void begin(World world) {
      List<Link> links = Links.around(node, world);
      links.forEach(world.network()::cut);
      check(world, links, CHECKS_MAX);
    }

    private void check(World world, List<Link> links, int left) {
      if (world.isHealed()) {
        return;
      }
      if (left > 0 && !world.needsSnapshot(world.machine(node))) {
        world.after(CHECK_NANOS, () -> check(world, links, left - 1));
      } else {
        links.forEach(world.network()::restore);
        world.machine(node).faults().losePowerAfterInstalling(micros * 1000L);
      }
    }
  }

  /// A machine loses power in a write, and its next process soon dies the same way.
  ///
  /// @param micros how long the next process runs
  record PowerLossTwice(int node, int micros) implements ProcessFault {
    private static final long OUTAGE_NANOS = 100_000_000;

    @Override
    public void begin(World world) {
      losePower(world, 2);
    }

    private void losePower(World world, int times) {
      if (!world.isHealed()) {
        world.machine(node).faults().losePowerInNextWrite();
        world.after(OUTAGE_NANOS, () -> start(world, times - 1));
      }
    }

    private void start(World world, int left) {
      if (!world.isHealed()) {
        world.machine(node).start();
        if (left > 0) {
          world.after(micros * 1000L, () -> losePower(world, left));
        }
      }
    }
  }

  /// A node executes one of eight commands on another thread, as it does with those that take long.
  record LongCommands(int node) implements ProcessFault {
    @Override
    public void begin(World world) {
      world.machine(node).faults().setLongCommands(true);
    }

    @Override
    public void end(World world) {
      world.machine(node).faults().setLongCommands(false);
    }
  }

  /// The state machines of a node cannot write snapshots, although its disk works.
  record FailingSnapshots(int node) implements ProcessFault {
    @Override
    public void begin(World world) {
      world.machine(node).faults().setFailingSnapshots(true);
    }

    @Override
    public void end(World world) {
      world.machine(node).faults().setFailingSnapshots(false);
    }
  }

  /// A machine loses power. Any part of the data that was not synced survives.
  ///
  /// @param writing whether to wait for the next write
  record PowerLoss(int node, boolean writing) implements ProcessFault {
    @Override
    public void begin(World world) {
      if (writing) {
        world.machine(node).faults().losePowerInNextWrite();
      } else {
        world.machine(node).losePower();
      }
    }

    @Override
    public void end(World world) {
      world.machine(node).start();
    }
  }

  /// All machines lose power at the same time.
  record Blackout() implements ProcessFault {
    @Override
    public void begin(World world) {
      world.machines().forEach(Machine::losePower);
    }

    @Override
    public void end(World world) {
      world.machines().forEach(Machine::start);
    }
  }
}
