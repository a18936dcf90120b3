package io.quorate.simulator.world;

import static io.quorate.simulator.world.CopiedCluster.ELECTION_TICKS;
import static io.quorate.simulator.world.RestoredVolumes.KEPT;
import static io.quorate.simulator.world.RestoredVolumes.SERVES;

import io.quorate.runtime.rebuild.CopyVerdict;
import io.quorate.runtime.recovery.Disks;
import io.quorate.runtime.recovery.GroupExtent;
import io.quorate.runtime.recovery.StoppedNode;
import io.quorate.runtime.recovery.WriteFilter;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Plays an operator who rolls back any disks of a cluster, starts the members in any order while
/// clients write, and then does what the members' logs advise.
///
/// An acknowledged write that some disk knew to be committed is afterwards served, or it is still
/// on a disk, and the operator was told so.
final class RollbackOperator {
  /// How the cluster has continued.
  enum Ending {
    SERVED,
    /// A member has kept its disk, and the others serve.
    COPY_KEPT,
    /// The comparison has found a disk with all writes, and the operator has recovered it.
    RECOVERED,
    /// The comparison has refused every disk.
    FORKED
  }

  /// What the commands for a stopped server read from a disk.
  ///
  /// @param all the commands that a recovery or a saved snapshot would have
  /// @param committed those of them that are known to be committed
  private record Content(
      CopiedMachine machine, Disks.Disk disk, Set<String> all, Set<String> committed) {}

  private final CopiedCluster cluster;
  private final Random random;
  private final List<CopiedMachine> machines;
  private final Map<CopiedMachine, MemoryDisk> copies = new LinkedHashMap<>();
  private final Set<String> required = new TreeSet<>();

  private RollbackOperator(long seed) {
    this.cluster = new CopiedCluster(seed, 1);
    this.random = cluster.random;
    this.machines = cluster.machines;
  }

  /// @throws Violation if a rule is broken
  static Ending run(long seed) {
    RollbackOperator operator = withNewCluster(seed);
    Ending ending = operator.round();
    return ending == Ending.SERVED ? operator.round() : ending;
  }

  /// Plays [RestoredVolumes.Story#ABSENT_COPY], which [#run] rarely draws.
  ///
  /// @throws Violation if a rule is broken
  static Ending runWithAbsentCopy(long seed) {
    return withNewCluster(seed).roundWithAbsentCopy();
  }

  private static RollbackOperator withNewCluster(long seed) {
    RollbackOperator operator = new RollbackOperator(seed);
    operator.machines.forEach(CopiedMachine::start);
    SERVES.require(operator.cluster.serves(operator.machines), "the new cluster does not serve");
    return operator;
  }

  private Ending roundWithAbsentCopy() {
    CopiedMachine restored = machines.getFirst();
    List<CopiedMachine> others = machines.subList(1, machines.size());
    List<CopiedMachine> unaware = others.subList(0, machines.size() / 2);
    unaware.forEach(CopiedMachine::kill);
    MemoryDisk copy = restored.disk.copy();
    cluster.write();
    cluster.pass(2 * ELECTION_TICKS);

    machines.forEach(CopiedMachine::kill);
    restored.disk = copy;
    restored.start();
    unaware.forEach(CopiedMachine::start);
    writeAndNoteCommitted();

    restored.kill();
    others.forEach(CopiedMachine::start);
    writeAndNoteCommitted();
    restored.start();
    return followAdvice();
  }

  private void writeAndNoteCommitted() {
    cluster.write();
    cluster.pass(2 * ELECTION_TICKS);
    requireCommitted(readDisks());
  }

  private Ending round() {
    required.clear();
    copyDisks();
    rollBack();
    startInAnyOrder();
    return followAdvice();
  }

  /// Meanwhile members are restarted, or are down for maintenance.
  private void copyDisks() {
    copies.clear();
    for (CopiedMachine machine : cluster.some(1 + random.nextInt(machines.size()))) {
      if (random.nextBoolean()) {
        CopiedMachine other = cluster.some(1).getFirst();
        other.kill();
        if (random.nextBoolean()) {
          other.start();
        }
      }
      maybeWrite();
      copies.put(machine, machine.disk.copy());
    }
    cluster.write();
    cluster.pass(2 * ELECTION_TICKS);
  }

  private void rollBack() {
    boolean stopsAll = random.nextInt(4) > 0;
    machines.stream()
        .filter(each -> stopsAll || copies.containsKey(each))
        .forEach(CopiedMachine::kill);
    copies.forEach((machine, copy) -> machine.disk = copy);
    requireCommitted(readDisks());
  }

  private void startInAnyOrder() {
    for (CopiedMachine machine : cluster.some(machines.size())) {
      machine.start();
      cluster.pass(random.nextInt(6 * ELECTION_TICKS));
      maybeWrite();
      if (random.nextInt(4) == 0) {
        cluster.pass(2 * ELECTION_TICKS);
        cluster.some(1).getFirst().kill();
      }
      requireCommitted(readDisks());
    }
    machines.forEach(CopiedMachine::start);
  }

  private void maybeWrite() {
    int groups = random.nextBoolean() ? 0 : random.nextInt(32);
    if (groups != 0) {
      cluster.write(group -> (groups >> group & 1) != 0);
    }
  }

  private void requireCommitted(List<Content> disks) {
    disks.forEach(disk ->
        disk.committed.stream().filter(cluster.acknowledged::contains).forEach(required::add));
  }

  private Ending followAdvice() {
    if (cluster.serves(machines)) {
      machines.forEach(machine -> requireServed(machine, required));
      return Ending.SERVED;
    }
    List<CopyVerdict> verdicts =
        machines.stream().flatMap(each -> each.verdict().stream()).toList();
    if (verdicts.stream().anyMatch(CopyVerdict.Conflict.class::isInstance)) {
      return recoverQuorum();
    }
    List<CopiedMachine> others = new ArrayList<>(machines);
    Set<String> unsaved = new TreeSet<>(required);
    for (Content disk : readDisks()) {
      if (disk.machine.verdict().orElse(null) instanceof CopyVerdict.Surplus(var findings)) {
        others.remove(disk.machine);
        unsaved.removeIf(write ->
            disk.all.contains(write) && findings.containsKey(CopiedMachine.groupOf(write)));
      }
    }
    SERVES.require(
        others.size() < machines.size() && cluster.serves(others),
        "the cluster does not serve, and gives no advice: %s",
        verdicts);
    others.forEach(machine -> requireServed(machine, unsaved));
    return Ending.COPY_KEPT;
  }

  /// Stops all members, compares their disks, and recovers one that has all writes of its groups.
  private Ending recoverQuorum() {
    machines.forEach(CopiedMachine::kill);
    List<Content> contents = readDisks();
    Set<String> lost = new TreeSet<>(required);
    contents.forEach(disk -> lost.removeAll(disk.all));
    KEPT.require(lost.isEmpty(), "no disk has the commands %s any more", lost);

    Disks disks = new Disks(contents.stream().map(Content::disk).toList());
    Optional<Content> chosen =
        contents.stream()
            .filter(candidate ->
                candidate.machine.ownGroups().stream()
                    .allMatch(group ->
                        contents.stream()
                            .allMatch(other ->
                                disks
                                    .compare(group, candidate.disk, other.disk)
                                    .firstIsComplete())))
            .findFirst();
    chosen.map(Content::machine).ifPresent(this::recover);
    return chosen.isPresent() ? Ending.RECOVERED : Ending.FORKED;
  }

  private void recover(CopiedMachine survivor) {
    try (StoppedNode node = survivor.openStopped(survivor.disk)) {
      node.makeOnlyMember(Map.of(), new TreeMap<>());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    survivor.kill();
    survivor.start();
    SERVES.require(cluster.serves(List.of(survivor)), "the survivor does not serve");
    requireServed(survivor, required);
  }

  private static void requireServed(CopiedMachine machine, Set<String> commands) {
    Set<String> missing = machine.lacks(commands);
    KEPT.require(missing.isEmpty(), "node %s lacks the commands %s", machine.id, missing);
  }

  /// Also checks the comparison of each pair, since the operator may have only these two.
  private List<Content> readDisks() {
    List<Content> contents = machines.stream().map(RollbackOperator::read).toList();
    for (Content first : contents) {
      for (Content second : contents) {
        requireTrue(new Disks(List.of(first.disk, second.disk)), first, second);
        requireTrue(new Disks(contents.stream().map(Content::disk).toList()), first, second);
      }
    }
    return contents;
  }

  private void requireTrue(Disks disks, Content first, Content second) {
    Set<String> hidden = new TreeSet<>(second.committed);
    hidden.removeAll(first.all);
    hidden.removeIf(write ->
        !disks.compare(CopiedMachine.groupOf(write), first.disk, second.disk).firstIsComplete());
    KEPT.require(
        hidden.isEmpty(),
        "the comparison does not show that node %s lacks the commands %s of node %s",
        first.machine.id,
        hidden,
        second.machine.id);
  }

  private static Content read(CopiedMachine machine) {
    try (StoppedNode node = machine.openStopped(machine.disk.copy())) {
      Set<String> all = new TreeSet<>();
      Set<String> committed = new TreeSet<>();
      for (Map.Entry<Long, GroupExtent> group : node.groups().entrySet()) {
        all.addAll(replay(node, group.getKey(), Long.MAX_VALUE));
        committed.addAll(replay(node, group.getKey(), group.getValue().decided()));
      }
      return new Content(machine, node.disk(WriteFilter.ALL_COMMANDS), all, committed);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> replay(StoppedNode node, long group, long lastIndex)
      throws IOException {
    CopiedMachine.Texts texts = new CopiedMachine.Texts();
    texts.lastIndex = lastIndex;
    node.replay(group, texts);
    return texts.all;
  }
}
