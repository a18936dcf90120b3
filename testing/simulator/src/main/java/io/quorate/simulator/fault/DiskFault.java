package io.quorate.simulator.fault;

import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.World;
import java.time.Duration;

/// Faults of disks (M1.4).
public sealed interface DiskFault extends Fault {
  int node();

  @Override
  default int highestNode() {
    return node();
  }

  /// Syncs are slow.
  record SlowSyncs(int node, int microsMax) implements DiskFault {
    public SlowSyncs {
      if (microsMax < 1) {
        throw new IllegalArgumentException("a sync cannot take up to %d us".formatted(microsMax));
      }
    }

    @Override
    public void begin(World world) {
      world.machine(node).pace().slowSyncs(microsMax * 1000L);
    }

    @Override
    public void end(World world) {
      world.machine(node).pace().restoreSyncs();
    }
  }

  /// No sync completes for a while.
  record Stall(int node, int micros) implements DiskFault {
    @Override
    public void begin(World world) {
      world.machine(node).pace().stallDisk(micros * 1000L);
    }
  }

  /// The next sync fails, and the node must exit.
  record FailingSync(int node) implements DiskFault {
    @Override
    public void begin(World world) {
      world.machine(node).disk().failNextSync();
    }

    @Override
    public void end(World world) {
      world.machine(node).start();
    }
  }

  /// The next read fails. A running node reads for example a snapshot for a peer. A starting node
  /// succeeds with the second attempt.
  record ReadError(int node, boolean starting) implements DiskFault {
    @Override
    public void begin(World world) {
      if (starting) {
        world.machine(node).kill();
      }
      world.machine(node).faults().failNextRead();
      world.machine(node).start();
    }

    @Override
    public void end(World world) {
      world.machine(node).start();
    }
  }

  /// The disk has no space for further files.
  record Full(int node) implements DiskFault {
    @Override
    public void begin(World world) {
      world.machine(node).disk().fill();
    }

    @Override
    public void end(World world) {
      world.machine(node).disk().free();
    }
  }

  /// The node loses power, and a synced byte of its log or a snapshot is altered. The node must
  /// detect it and rebuild its disk from its peers before it takes part again, unless nothing was
  /// lost.
  ///
  /// @param sparing whether to skip the fault if a group would be left without a quorum
  record Damage(int node, boolean sparing) implements DiskFault {
    @Override
    public void begin(World world) {
      if (!sparing || world.canDecideWithout(world.machine(node))) {
        world.machine(node).losePower();
        world.machine(node).faults().damageDisk();
      }
    }

    @Override
    public void end(World world) {
      world.machine(node).start();
    }
  }

  /// A byte of a state file is altered. The node has to find that, and to fetch the values from its
  /// peers. Several nodes may have such damage at the same time.
  ///
  /// The fault is skipped if no other node would have an intact copy of a group.
  record DamagedValue(int node) implements DiskFault {
    @Override
    public void begin(World world) {
      if (world.hasIntactCopyWithout(world.machine(node))) {
        world.machine(node).faults().damageValue();
      }
    }

    @Override
    public void end(World world) {} // the node repairs it
  }

  /// A node is isolated, so that it lacks evicted entries. All reads of logs are slow.
  ///
  /// @param readMicros 0 if they hang until the fault ends
  record SlowLogReads(int node, int awayMicros, int readMicros) implements DiskFault {
    @Override
    public void begin(World world) {
      Links.isolate(node, awayMicros, world);
      for (Machine machine : world.machines()) {
        if (readMicros == 0) {
          machine.pace().logReads().hang(Long.MAX_VALUE);
        } else {
          machine.pace().logReads().slowBy(Duration.ofNanos(readMicros * 1000L));
        }
      }
    }

    @Override
    public void end(World world) {
      world.machines().forEach(machine -> machine.pace().logReads().end());
    }
  }

  /// A node is isolated, so that it lacks evicted entries. The next read of each log finds an
  /// altered byte. A start would have to rebuild that disk, so a log stays intact while a quorum
  /// needs its node.
  record DamagedRecord(int node, int awayMicros) implements DiskFault {
    @Override
    public void begin(World world) {
      Links.isolate(node, awayMicros, world);
      for (Machine machine : world.machines()) {
        machine.faults().damageNextRecord(() -> world.canDecideWithout(machine));
      }
    }
  }

  /// The node restarts with an empty disk, and must not be accepted as the node that has voted. The
  /// fault is skipped if some peer has never met the node, because that peer could not detect it,
  /// or if a group would be left without a quorum.
  record Wipe(int node) implements DiskFault {
    @Override
    public void begin(World world) {
      Machine machine = world.machine(node);
      if (world.canDecideWithout(machine) && world.canReturnWithoutDisk(machine)) {
        world.machine(node).losePower();
        world.machine(node).loseDisk();
      }
    }

    @Override
    public void end(World world) {
      world.machine(node).start();
    }
  }
}
