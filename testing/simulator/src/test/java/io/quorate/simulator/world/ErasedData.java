package io.quorate.simulator.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResult;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.runtime.EraseResult;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.Failure;
import io.quorate.simulator.invariant.Invariants;
import io.quorate.wal.memory.CrashOutcome;
import io.quorate.wal.memory.MemoryDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A simulation that searches the disks for data that must be gone, while processes crash and disks
/// fill up. The usual invariants check that nothing else is lost.
public final class ErasedData {
  private static final Rule IS_GONE = new Rule("ErasedDataIsGone");
  private static final Rule ENDS = new Rule("ErasuresSucceed");
  private static final Rule IS_CLEANED = new Rule("LowDisksAreCleaned");
  private static final Rule IS_LIMITED = new Rule("ErasuresAreRateLimited");
  private static final Rule SPARES_OTHERS = new Rule("ErasuresSpareOthers");
  private static final Rule STOPS = new Rule("FailedLogsStopTheirNode");
  private static final Rule SERVE = new Rule("AllNodesServe");
  private static final int SEGMENT_BYTES = 256 << 10;
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final int ATTEMPTS_WITH_FAULTS = 3;

  /// Why data has to go.
  public enum Story {
    /// Keys are deleted and compacted, and each node is asked to erase them.
    COMPACTION,
    /// A node restarts from a snapshot that names only the beginning of a file with the data.
    RESTART,
    /// A group is dropped, and the cluster is idle.
    DROP,
    /// A replica moves away, and the cluster is idle.
    MOVE,
    /// A third of the keys is deleted and compacted. One disk is low on space, and one is full.
    SHORTAGE,
    /// A tenant compacts and asks for an erasure every few seconds.
    FLOOD,

    /// Another tenant asks right after the burst of the first.
    BURST,

    /// A disk has no room for another segment, and then is full.
    TIGHT,

    /// A follower is down during an erasure at the leader of another group.
    ABSENCE,

    /// An erasure takes more than ten minutes.
    SLOW,

    /// The disk of an idle node fails while its log creates or deletes a segment.
    FAILURE
  }

  private final World world;
  private final ReplicatedGroup tenant;
  private final RandomGenerator random;
  private int written;

  private ErasedData(long seed) {
    Settings.Sizes sizes =
        new Settings.Sizes(16, 3, 600, 2000, SEGMENT_BYTES, seed % 3 == 0 ? 4000 : 100_000);
    Settings settings =
        new Settings(
                seed % 2 == 0 ? EngineName.MULTI_PAXOS : EngineName.RAFT,
                Settings.TIGHT.quorums(),
                new Settings.Times(1000, 300, 3000, 10_000),
                sizes,
                0,
                true)
            .withUpgrade(Settings.Upgrade.AT_START)
            .withAgeOf(seed);
    this.world = new World(seed, 3, settings, false, Invariants.all(settings));
    this.tenant = world.create(settings.engine(), 3, Invariants.all(settings));
    this.random = world.newRandom("erased data");
  }

  public static Optional<Failure> run(long seed, Story story) {
    ErasedData simulation = new ErasedData(seed);
    try {
      simulation.run(story);
      return Optional.empty();
    } catch (RuntimeException | Violation e) {
      return Optional.of(Failure.of(e, simulation.world.time()));
    } finally {
      simulation.world.discard();
    }
  }

  private void run(Story story) {
    world.start();
    write(world.group(), 10);
    switch (story) {
      case COMPACTION -> {
        eraseCompacted("#first#", 1); // a store without files
        eraseCompacted("#second#", 40);
        world.awaitIdle(tenant, SOON);
      }
      case RESTART -> eraseAfterRestarts();
      case DROP -> {
        writeSecret("#dropped#", 20);
        world.drop(tenant);
        world.advance(Duration.ofSeconds(random.nextInt(20)));
        restart(world.machine(1));
        awaitErasure("#dropped#", world.machines());
      }
      case MOVE -> {
        writeSecret("#moved#", 20);
        releaseThirdReplica();
        awaitErasure("#moved#", List.of(world.machine(3)));
      }
      case SHORTAGE -> cleanLowDisks();
      case FLOOD -> flood();
      case BURST -> eraseAfterBurst();
      case TIGHT -> eraseOnTightDisk();
      case ABSENCE -> eraseWithoutFollower();
      case SLOW -> eraseSlowly();
      case FAILURE -> eraseOnFailingDisk();
    }
    world.machines().forEach(this::restart);
    write(world.group(), 1);
    world.awaitIdle(world.group(), SOON);
  }

  private void eraseCompacted(String secret, int neighbours) {
    writeSecret(secret, neighbours);
    execute(tenant, new Command.DeleteRange(Bytes.utf8(secret)));
    compact();
    for (Machine machine : world.machines()) {
      for (int attempt = 0; !erases(machine, secret, attempt < ATTEMPTS_WITH_FAULTS); attempt++) {
        ENDS.require(attempt < ATTEMPTS_WITH_FAULTS, "node %s fails without a fault", machine.id());
      }
    }
    // Meanwhile a node may have fetched the files of one that had not erased them yet.
    for (Machine machine : world.machines()) {
      ENDS.require(erases(machine, secret, false), "node %s fails the second time", machine.id());
    }
    write(tenant, 20);
    world.machines().forEach(machine -> requireGone(machine, secret));
  }

  private boolean erases(Machine machine, String secret, boolean hasFault) {
    world.await("ReplicasCatchUp", SOON, tenant::isConverged);
    NodeProcess process = machine.node().orElseThrow();
    List<EraseResult> results = new ArrayList<>();
    process.execute(() ->
        process.erase(
            tenant.number(),
            result -> {
              results.add(result);
              if (result == EraseResult.ERASED) {
                requireGone(machine, secret);
              }
            }));
    if (hasFault) {
      write(tenant, random.nextInt(3));
      write(world.group(), random.nextInt(3));
      world.advance(Duration.ofMillis(random.nextInt(400)));
      causeFault(machine);
    }
    world.await(
        ENDS.name(), Duration.ofMinutes(5), () -> !results.isEmpty() || process.hasExited());
    machine.heal();
    machine.start();
    return results.contains(EraseResult.ERASED);
  }

  private void causeFault(Machine machine) {
    switch (random.nextInt(5)) {
      case 0 -> machine.losePower();
      case 1 -> machine.faults().losePowerInNextWrite();
      case 2 -> machine.faults().killAfterBackgroundTasks(random.nextInt(1, 8));
      case 3 -> machine.disk().failNextSync();
      default -> {
        machine.disk().fill();
        world.advance(Duration.ofSeconds(random.nextInt(8)));
        machine.disk().free();
      }
    }
  }

  private void eraseAfterRestarts() {
    String secret = "#before the restart#";
    writeSecret(secret, random.nextInt(5, 40));
    for (Machine machine : world.machines()) {
      world.await("ReplicasCatchUp", SOON, tenant::isConverged);
      restart(machine);
    }
    execute(tenant, new Command.DeleteRange(Bytes.utf8(secret)));
    compact();
    for (Machine machine : world.machines()) {
      awaitSuccess(requestErasure(machine));
      requireGone(machine, secret);
    }
  }

  private void cleanLowDisks() {
    String garbage = "#garbage#".repeat(11);
    int keys = 60;
    for (int i = 0; i < keys; i++) {
      write(tenant, 2);
      execute(tenant, new Command.Put(Bytes.utf8("old" + i), Bytes.utf8(garbage)));
    }
    for (int i = 0; i < keys; i++) {
      execute(tenant, new Command.DeleteRange(Bytes.utf8("old" + i)));
    }
    compact();
    world.advance(Duration.ofSeconds(5));
    FaultyDisk low = world.machine(1).disk();
    FaultyDisk full = world.machine(2).disk();
    low.resize(low.usedBytes() * 10 / 6);
    full.resize(full.usedBytes() * 10 / 9);
    world.advance(Duration.ofSeconds(20));
    for (FaultyDisk disk : List.of(low, full)) {
      int left =
          filesOf(disk, ".state")
              .map(file -> new String(disk.content().content(file), ISO_8859_1))
              .mapToInt(text -> text.split(garbage, -1).length - 1)
              .sum();
      IS_CLEANED.require(left < keys / 5, "%s obsolete values remain with %s", left, disk.space());
      disk.resize(Long.MAX_VALUE);
    }
  }

  /// Each new segment costs all groups of the node a copy or a snapshot.
  private void flood() {
    NodeProcess process = world.machine(1).node().orElseThrow();
    List<EraseResult> results = new ArrayList<>();
    Set<String> segments = new HashSet<>();
    int requests = 50;
    for (int i = 0; i < requests; i++) {
      compact();
      process.execute(() -> process.erase(tenant.number(), results::add));
      world.advance(Duration.ofSeconds(4));
      filesOf(world.machine(1).disk(), ".wal").forEach(segments::add);
    }
    IS_LIMITED.require(segments.size() <= 8, "the log has used %s segments", segments.size());
    world.await(ENDS.name(), SOON.multipliedBy(2), () -> results.size() == requests);
    ENDS.require(results.stream().allMatch(EraseResult.ERASED::equals), "results: %s", results);
  }

  private void eraseAfterBurst() {
    for (int i = 0; i < 3; i++) {
      compact();
      awaitSuccess(requestErasure(world.machine(1)));
    }
    execute(world.group(), new Command.Compact(2, false));
    world.await("ReplicasCatchUp", SOON, world.group()::isConverged);
    NodeProcess process = world.machine(1).node().orElseThrow();
    List<EraseResult> results = new ArrayList<>();
    process.execute(() -> process.erase(world.group().number(), results::add));
    world.advance(Duration.ofSeconds(15));
    IS_LIMITED.require(results.isEmpty(), "a fourth round has ended: %s", results);
    awaitSuccess(results);
  }

  private void eraseOnTightDisk() {
    Machine machine = world.machine(1);
    FaultyDisk disk = machine.disk();
    for (int roomBytes : List.of(SEGMENT_BYTES / 2, -SEGMENT_BYTES / 8)) {
      String secret = "#room %d#".formatted(roomBytes);
      writeSecret(secret, 5);
      execute(tenant, new Command.DeleteRange(Bytes.utf8(secret)));
      compact();
      awaitSpareSegments(); // the disk must hold two
      disk.resize((disk.usedBytes() + roomBytes) * 4 / 3); // a quarter is the margin
      List<EraseResult> results = requestErasure(machine);
      world.await(
          ENDS.name(),
          SOON,
          () -> {
            SPARES_OTHERS.require(
                roomBytes < 0 || !disk.space().isFull(), "full: %s", disk.space());
            return !results.isEmpty();
          });
      awaitSuccess(results);
      requireGone(machine, secret);
    }
    disk.resize(Long.MAX_VALUE);
  }

  private void eraseWithoutFollower() {
    compact();
    Member leader = world.group().leader().orElseThrow();
    Machine follower = world.machine(leader.machine().equals(world.machine(1)) ? 2 : 1);
    long held = leader.status().orElseThrow().lastIndex();
    follower.stop();
    write(world.group(), 1);
    write(tenant, 1);
    world.advance(Duration.ofSeconds(3));
    List<EraseResult> results = requestErasure(leader.machine());
    world.advance(Duration.ofSeconds(40));
    long base = leader.status().orElseThrow().baseIndex();
    SPARES_OTHERS.require(base <= held, "the log begins after %s, not %s", base, held);
    awaitSuccess(results);
    follower.start();
  }

  private void eraseSlowly() {
    Machine machine = world.machine(1);
    Duration copying = Duration.ofMinutes(11);
    write(tenant, 60);
    compact();
    world.advance(Duration.ofSeconds(5));
    machine.pace().stallBackground(copying.toNanos());
    List<EraseResult> first = requestErasure(machine);
    world.advance(copying);
    awaitSuccess(first);
    awaitSuccess(requestErasure(machine)); // has nothing to do

    compact();
    List<EraseResult> next = requestErasure(machine);
    world.advance(SOON.multipliedBy(2));
    IS_LIMITED.require(next.isEmpty(), "the next erasure has ended: %s", next);
  }

  private void eraseOnFailingDisk() {
    String secret = "#on the failing disk#";
    Machine machine = world.machine(1);
    NodeProcess process = machine.node().orElseThrow();
    writeSecret(secret, 5);
    execute(tenant, new Command.DeleteRange(Bytes.utf8(secret)));
    compact();
    awaitSpareSegments();
    machine.disk().failSyncOfManifest(random.nextInt(2));
    List<EraseResult> results = requestErasure(machine);
    world.advance(SOON);
    STOPS.require(process.hasExited(), "the node runs, and the erasure's result is %s", results);

    machine.heal();
    machine.start();
    world.await("ReplicasCatchUp", SOON, tenant::isConverged);
    awaitSuccess(requestErasure(machine));
    requireGone(machine, secret);
  }

  private void awaitSpareSegments() {
    world.advance(Duration.ofSeconds(1));
  }

  private List<EraseResult> requestErasure(Machine machine) {
    world.advance(Duration.ofSeconds(1)); // the node learns of the last compaction
    NodeProcess process = machine.node().orElseThrow();
    List<EraseResult> results = new ArrayList<>();
    process.execute(() -> process.erase(tenant.number(), results::add));
    return results;
  }

  private void awaitSuccess(List<EraseResult> results) {
    world.await(ENDS.name(), SOON, () -> !results.isEmpty());
    ENDS.require(results.contains(EraseResult.ERASED), "result: %s", results);
  }

  private static Stream<String> filesOf(FaultyDisk disk, String suffix) {
    return disk.content().list().stream().filter(file -> file.endsWith(suffix));
  }

  private void releaseThirdReplica() {
    Configuration others = Configuration.of(List.of(world.machine(1).id(), world.machine(2).id()));
    tenant.changeMembers(others);
    world.advance(Duration.ofSeconds(10));
    long settled = tenant.leader().flatMap(Member::status).orElseThrow().configurationIndex();
    NodeProcess third = world.machine(3).node().orElseThrow();
    world.await("ReplicasAreReleased", SOON, () -> third.release(tenant.number(), settled));
  }

  private void awaitErasure(String secret, List<Machine> machines) {
    world.advance(Duration.ofMinutes(6));
    machines.forEach(machine -> requireGone(machine, secret));
  }

  private void restart(Machine machine) {
    machine.losePower();
    machine.start();
  }

  /// Also looks at what a power failure would leave.
  private void requireGone(Machine machine, String secret) {
    MemoryDisk present = machine.disk().content();
    for (MemoryDisk disk :
        List.of(present, present.copy().afterCrash(CrashOutcome.random(random)))) {
      for (String file : disk.list()) {
        IS_GONE.require(
            !new String(disk.content(file), ISO_8859_1).contains(secret),
            "node %s still has %s in %s",
            machine.id(),
            secret,
            file);
      }
    }
  }

  // ---- commands

  private void compact() {
    write(tenant, 1);
    world.await("ReplicasCatchUp", SOON, tenant::isConverged);
    KvStore store =
        tenant.leader().flatMap(Member::replica).orElseThrow().group().replica().store();
    execute(tenant, new Command.Compact(store.revision(), false));
  }

  private void writeSecret(String secret, int neighbours) {
    write(tenant, neighbours);
    execute(tenant, new Command.Put(Bytes.utf8(secret), Bytes.utf8(secret)));
    write(tenant, 2 * neighbours);
  }

  private void write(ReplicatedGroup group, int count) {
    for (int i = 0; i < count; i++) {
      execute(group, new Command.Put(Bytes.utf8("key" + written++), Bytes.utf8("-".repeat(100))));
    }
  }

  private void execute(ReplicatedGroup group, Command first) {
    Command command = first;
    Duration deadline = world.time().plus(SOON);
    while (executeUnlessRefused(group, command) instanceof Outcome.Unknown<KvResult>) {
      SERVE.require(world.time().compareTo(deadline) < 0, "no outcome of %s is known", first);
      command = another(group, command);
    }
  }

  /// A command with the same purpose. The invariants take an equal one for a duplicate.
  private Command another(ReplicatedGroup group, Command command) {
    return switch (command) {
      case Command.Put put -> new Command.Put(put.key(), extended(put.value()));
      case Command.DeleteRange(var key, var end, _) ->
          new Command.DeleteRange(key, extended(end.isEmpty() ? key : end), false);
      case Command.Compact(long revision, _) -> {
        write(group, 1);
        yield new Command.Compact(revision + 1, false);
      }
      default -> throw new IllegalArgumentException("cannot repeat " + command);
    };
  }

  private static Bytes extended(Bytes text) {
    return Bytes.utf8(text.toUtf8() + "\0");
  }

  /// Returns the first outcome that is done or unknown.
  private Outcome<KvResult> executeUnlessRefused(ReplicatedGroup group, Command command) {
    List<Outcome<KvResult>> outcomes = new ArrayList<>();
    world.await(
        SERVE.name(),
        SOON,
        () -> {
          group
              .leader()
              .flatMap(Member::replica)
              .map(at -> submit(at, command))
              .filter(it -> it instanceof Outcome.Done || it instanceof Outcome.Unknown)
              .ifPresent(outcomes::add);
          return !outcomes.isEmpty();
        });
    return outcomes.getFirst();
  }

  private Outcome<KvResult> submit(KvReplica replica, Command command) {
    var outcome = replica.group().submit(command);
    world.await("AllRequestsEnd", SOON, outcome::isDone);
    return outcome.join();
  }
}
