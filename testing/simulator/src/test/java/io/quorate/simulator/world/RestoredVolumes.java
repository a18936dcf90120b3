package io.quorate.simulator.world;

import static io.quorate.simulator.world.CopiedCluster.ELECTION_TICKS;

import io.quorate.protocol.NodeId;
import io.quorate.wal.memory.MemoryDisk;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Simulates a cluster whose disks are copied one after the other, and later replaced by the
/// copies.
///
/// A cluster that serves again has each command that a member had applied when its disk was copied,
/// and each that was applied after the restore.
public final class RestoredVolumes {
  static final Rule KEPT = new Rule("RestoredWritesAreKept");
  static final Rule SERVES = new Rule("RestoredClustersServe");

  public enum Story {
    /// All disks are copied at different moments.
    ALL_COPIES,
    /// One member keeps its disk and goes on running.
    MAJORITY,
    /// Only one member gets its copy back.
    ONE_COPY,
    /// The member that is copied last gets no entries of one group.
    LAGGING,

    /// Copies of the same moment start first, and accept commands.
    FORK,
    /// Any disks are rolled back at any time, and an operator follows the advice: see
    /// [RollbackOperator].
    OPERATOR,
    /// One copy forms a majority with members that were down since it was made. It is down itself
    /// when they meet the others.
    ABSENT_COPY
  }

  private final CopiedCluster cluster;
  private final Story story;
  private final Random random;
  private final List<CopiedMachine> machines;
  private final Map<NodeId, MemoryDisk> copies = new TreeMap<>();
  private final Set<String> required = new TreeSet<>();

  private RestoredVolumes(long seed, Story story) {
    this.cluster = new CopiedCluster(seed, story == Story.ONE_COPY ? 3 : 1);
    this.story = story;
    this.random = cluster.random;
    this.machines = cluster.machines;
  }

  /// @throws Violation if a rule is broken
  public static void run(long seed, Story story) {
    if (story == Story.OPERATOR) {
      var _ = RollbackOperator.run(seed);
      return;
    }
    if (story == Story.ABSENT_COPY) {
      var _ = RollbackOperator.runWithAbsentCopy(seed);
      return;
    }
    RestoredVolumes world = new RestoredVolumes(seed, story);
    world.machines.forEach(CopiedMachine::start);
    SERVES.require(world.cluster.serves(world.machines), "the new cluster does not serve");
    world.copyDisks();
    world.restore();
    world.check();
  }

  private void copyDisks() {
    CopiedMachine last = machines.getLast();
    if (story == Story.LAGGING) {
      cluster.lagging = Optional.of(last.id);
    }
    for (CopiedMachine machine : machines) {
      if (story != Story.FORK || machine == last) {
        cluster.write();
      }
      requireStateOf(machine);
      copies.put(machine.id, machine.disk.copy());
      if (story != Story.FORK && random.nextInt(4) == 0) {
        cluster.createGroup();
      }
    }
    cluster.write();
    cluster.lagging = Optional.empty();
  }

  private void restore() {
    List<CopiedMachine> restored =
        machines.subList(
            0,
            switch (story) {
              case ONE_COPY -> 1;
              case MAJORITY -> machines.size() - 1;
              case ALL_COPIES, LAGGING, FORK, OPERATOR, ABSENT_COPY -> machines.size();
            });
    machines.stream().skip(restored.size()).forEach(this::requireStateOf);
    restored.forEach(CopiedMachine::kill);
    for (CopiedMachine machine : restored) {
      machine.disk = copies.get(machine.id);
      for (int starts = random.nextInt(3); starts > 0; starts--) {
        machine.start();
        cluster.pass(random.nextInt(ELECTION_TICKS));
        machine.kill();
      }
    }
    if (story == Story.FORK) {
      machines.subList(0, machines.size() - 1).forEach(CopiedMachine::start);
      cluster.write();
      machines.forEach(this::requireStateOf);
    }
    restored.forEach(CopiedMachine::start);
    for (int crashes = random.nextInt(4); crashes > 0; crashes--) {
      cluster.pass(random.nextInt(4 * ELECTION_TICKS));
      CopiedMachine victim = machines.get(random.nextInt(machines.size()));
      victim.kill();
      cluster.pass(random.nextInt(6 * ELECTION_TICKS));
      victim.start();
    }
  }

  private void check() {
    if (!cluster.serves(machines)) {
      SERVES.require(
          story == Story.FORK,
          "the restored cluster does not serve: %s",
          machines.stream().map(CopiedMachine::verdict).toList());
      return;
    }
    for (CopiedMachine machine : machines) {
      Set<String> missing = machine.lacks(required);
      SERVES.require(machine.votesInAllGroups(), "node %s does not know its members", machine.id);
      KEPT.require(missing.isEmpty(), "node %s lacks the commands %s", machine.id, missing);
      KEPT.require(
          story != Story.ONE_COPY || !machine.hasResumed(), "a single copy has kept its log");
    }
  }

  /// A command may be applied before it is durable on the same node.
  private void requireStateOf(CopiedMachine machine) {
    machine.states.values().forEach(state -> required.addAll(state.all));
    cluster.pass(2);
  }
}
