package io.quorate.simulator;

import io.quorate.simulator.event.Trace;
import io.quorate.simulator.event.TraceListener;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// Runs a scenario. First, clients send requests while faults occur. Then all faults end, and the
/// cluster has to recover within a time limit, unless too many disks were lost.
public final class Simulation {
  /// The time limit, in election timeouts, of each step of the recovery: all open requests end, all
  /// replicas are equal, all nodes serve requests.
  public static final int RECOVERY_TIMEOUTS = 20;

  private static final Rule DAMAGED_DISKS_ARE_REBUILT = new Rule("DamagedDisksAreRebuilt");
  private static final int QUIET_TIMEOUTS = 3;

  /// A huge command waits for several writes of pages, and a replica may have to apply all of them.
  private static final Duration HUGE_BACKLOG = Duration.ofMinutes(2);

  private final Scenario scenario;
  private final World world;

  /// All groups that were created, the first one first.
  private final List<GroupUnderTest> groups = new ArrayList<>();

  private Optional<String> quorumLoss = Optional.empty();

  private Simulation(Scenario scenario, Workload workload, boolean complete, List<Observer> more) {
    this.scenario = scenario;
    Settings settings = scenario.settings();
    GroupUnderTest.Checks checks = new GroupUnderTest.Checks(settings, settings.engine(), more);
    this.world = new World(scenario.seed(), scenario.nodes(), settings, complete, checks.all());
    groups.add(
        new GroupUnderTest(
            world,
            world.group(),
            checks,
            workload,
            scenario.clients(),
            scenario.requestsPerSecond()));
  }

  /// Runs a scenario. The trace contains the last rare events.
  public static SimulationResult run(Scenario scenario) {
    return run(scenario, List.of());
  }

  private static SimulationResult run(
      Scenario scenario, boolean complete, List<Observer> more, Consumer<Trace> prepare) {
    if (scenario.workload().needsServers()) {
      return ServerSimulation.installed().run(scenario, complete, more, prepare);
    }
    Simulation simulation = new Simulation(scenario, scenario.workload().make(), complete, more);
    prepare.accept(simulation.world.trace());
    return simulation.run();
  }

  /// Runs a scenario with additional observers, which must be new.
  public static SimulationResult run(Scenario scenario, List<Observer> more) {
    return run(scenario, false, more, _ -> {});
  }

  /// Runs a scenario without whole servers, with this new workload instead of its own.
  public static SimulationResult run(Scenario scenario, Workload workload) {
    return new Simulation(scenario, workload, false, List.of()).run();
  }

  /// Runs a scenario and tells a listener of all events as they happen.
  public static SimulationResult run(
      Scenario scenario, List<Observer> more, TraceListener listener) {
    return run(scenario, false, more, trace -> trace.listen(listener));
  }

  /// Runs a scenario and records a complete trace.
  public static SimulationResult runWithTrace(Scenario scenario) {
    return runWithTrace(scenario, List.of());
  }

  /// Like [#runWithTrace(Scenario)], with additional observers, which must be new.
  public static SimulationResult runWithTrace(Scenario scenario, List<Observer> more) {
    return run(scenario, true, more, _ -> {});
  }

  /// Reports every exception as a failure of this run, so that a campaign knows its scenario.
  private SimulationResult run() {
    Optional<Failure> failure = Optional.empty();
    try {
      runWithFaults();
      recover();
      groups.forEach(GroupUnderTest::check);
    } catch (Throwable e) {
      failure = Optional.of(Failure.of(e, world.time()));
    } finally {
      world.discard();
    }
    return new SimulationResult(
        scenario,
        world.trace().hash(),
        world.events(),
        world.time(),
        groups.stream().mapToLong(tested -> tested.clients().requests()).sum(),
        sum(tested -> tested.clients().outcomes()),
        sum(tested -> tested.probes().reached()),
        quorumLoss,
        failure,
        groups.stream().flatMap(tested -> tested.wrongAnswers().stream()).toList(),
        world.trace().events());
  }

  private <K> Map<K, Long> sum(Function<GroupUnderTest, Map<K, Long>> counts) {
    Map<K, Long> sum = new TreeMap<>();
    for (GroupUnderTest tested : groups) {
      counts.apply(tested).forEach((what, count) -> sum.merge(what, count, Long::sum));
    }
    return sum;
  }

  private void runWithFaults() {
    for (ExtraGroup other : scenario.others()) {
      if (other.createdMillis() == 0) {
        create(other);
      } else {
        unlessHealed(other.createdMillis(), () -> create(other));
      }
    }
    world.start();
    groups.forEach(tested -> tested.clients().begin());
    scenario.faults().forEach(strike -> strike.schedule(world));
    world.advance(scenario.duration());
  }

  private void create(ExtraGroup other) {
    GroupUnderTest.Checks checks =
        new GroupUnderTest.Checks(world.settings(), other.engine(), List.of());
    ReplicatedGroup group = world.create(other.engine(), other.founders(), checks.all());
    GroupUnderTest tested =
        new GroupUnderTest(
            world,
            group,
            checks,
            other.workload().make(),
            other.clients(),
            other.requestsPerSecond());
    groups.add(tested);
    if (other.createdMillis() > 0) {
      tested.clients().begin();
    }
    if (other.droppedMillis() > 0) {
      unlessHealed(other.droppedMillis() - other.createdMillis(), () -> drop(tested));
    }
  }

  private void drop(GroupUnderTest tested) {
    tested.clients().stop();
    world.drop(tested.group());
  }

  private void unlessHealed(long millis, Runnable action) {
    world.after(
        millis * 1_000_000,
        () -> {
          if (!world.isHealed()) {
            action.run();
          }
        });
  }

  private void recover() {
    world.announce("all faults end");
    world.heal();
    groups.forEach(tested -> tested.clients().stop());
    Duration soon =
        world
            .settings()
            .electionTimeout()
            .multipliedBy(RECOVERY_TIMEOUTS)
            .plus(scenario.workload().pausesCommands() ? HUGE_BACKLOG : Duration.ZERO);
    Duration ending = soon.plusMillis(world.settings().times().requestMillis());
    world.await(
        "AllRequestsEnd",
        ending,
        () -> groups.stream().allMatch(tested -> tested.clients().isIdle()));
    awaitRebuilds(soon);
    if (!haveQuorum()) {
      quorumLoss = Optional.of(describeQuorumLoss(world.healthy()));
    }
    List<GroupUnderTest> left =
        groups.stream()
            .filter(tested -> !tested.group().isDropped() && tested.group().hasQuorum())
            .toList();
    awaitAll("HealthyNodesAreMembers", soon, left, ReplicatedGroup::ensureHealthyVoters);
    // These are no members now, and would count as healthy if their rebuild ended after all.
    world.rebuilding().forEach(Machine::leaveAfterRebuild);
    awaitAll("ReplicasCatchUp", soon, left, ReplicatedGroup::isConverged);
    awaitAll("DamageIsRepaired", soon, left, ReplicatedGroup::isIntact);
    // A node that could not take over is not asked again for as long as `soon`.
    awaitAll(
        "PreferredNodeLeads", soon.multipliedBy(2), left, ReplicatedGroup::isLedByPreferredNode);
    requireAllServe(soon, left, GroupUnderTest::read);
    requireAllServe(soon, left, GroupUnderTest::write);
    awaitAll("ReplicasCatchUp", soon, left, ReplicatedGroup::isConverged);
    left.forEach(tested -> world.awaitIdle(tested.group(), soon));
    left.forEach(GroupUnderTest::rememberLeader);
    world.advance(world.settings().electionTimeout().multipliedBy(QUIET_TIMEOUTS));
    left.forEach(GroupUnderTest::requireSameLeader);
  }

  private void awaitAll(
      String what,
      Duration atMost,
      List<GroupUnderTest> trials,
      Predicate<ReplicatedGroup> condition) {
    List<ReplicatedGroup> all = trials.stream().map(GroupUnderTest::group).toList();
    world.awaitTransfers(what, atMost, all, () -> all.stream().allMatch(condition));
  }

  private void requireAllServe(
      Duration atMost,
      List<GroupUnderTest> trials,
      Function<GroupUnderTest, List<CompletableFuture<?>>> ask) {
    List<CompletableFuture<?>> answers =
        trials.stream().flatMap(tested -> ask.apply(tested).stream()).toList();
    world.await("AllNodesServe", atMost, () -> answers.stream().allMatch(Future::isDone));
    for (CompletableFuture<?> answer : answers) {
      if (answer.isCompletedExceptionally()
          && answer.exceptionNow() instanceof RuntimeException thrown) {
        throw thrown;
      }
    }
  }

  /// Waits until damaged disks are rebuilt, if a quorum allows it. A wiped node cannot say what it
  /// has acknowledged, so no rebuild completes after a disk was lost.
  private void awaitRebuilds(Duration atMost) {
    long deadline = world.time().plus(atMost).toNanos();
    while (!world.rebuilding().isEmpty() && world.time().toNanos() < deadline) {
      groups.forEach(tested -> tested.group().readmitRebuilding());
      world.advance(Duration.ofMillis(1));
    }
    boolean anyLost = world.machines().stream().anyMatch(machine -> machine.diskLoss().isPresent());
    DAMAGED_DISKS_ARE_REBUILT.require(
        world.rebuilding().isEmpty() || anyLost || !haveQuorum(),
        "the disks of %s were not rebuilt within %s",
        world.rebuilding().stream().map(Machine::id).toList(),
        atMost);
  }

  private boolean haveQuorum() {
    return groups.stream()
        .map(GroupUnderTest::group)
        .allMatch(group -> group.isDropped() || group.hasQuorum());
  }

  private String describeQuorumLoss(List<Machine> sound) {
    List<String> losses = new ArrayList<>();
    for (Machine machine : world.machines()) {
      machine.diskLoss().ifPresent(loss -> losses.add("node " + machine.id() + ": " + loss));
      if (machine.diskLoss().isEmpty() && machine.isRebuilding()) {
        losses.add("node " + machine.id() + ": its disk is damaged");
      }
    }
    return "no quorum: %d of %d nodes are left (%s)"
        .formatted(sound.size(), scenario.nodes(), String.join(", ", losses));
  }
}
