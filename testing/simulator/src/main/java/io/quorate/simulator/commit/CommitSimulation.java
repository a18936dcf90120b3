package io.quorate.simulator.commit;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitInput;
import io.quorate.protocol.commit.Task;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLog;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.simulator.event.EventQueue;
import io.quorate.simulator.event.TraceEvent.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/// Simulates one transaction: its processes, the network, the decision log, a failure detector that
/// lets another coordinator take over, and faults.
public final class CommitSimulation {
  /// The time until a failed coordinator is suspected.
  static final Duration SUSPICION_DELAY = Duration.ofMillis(20);

  /// How long the simulation continues after the last fault.
  private static final Duration SETTLING = Duration.ofMillis(1500);

  /// The same after random faults.
  private static final Duration LONG_SETTLING = Duration.ofSeconds(20);

  private static final long BALANCE = 1000;
  private static final long AMOUNT = 10;

  static final TransactionId TRANSACTION = new TransactionId(CommitProtocol.COORDINATOR, 1, 1);

  private final CommitScenario scenario;
  private final EventQueue queue = new EventQueue();
  private final RunRecorder recorder;
  private final CommitNetwork network;
  private final SplittableRandom timers;
  private final SplittableRandom faultRandom;
  private final List<NodeId> participants;

  /// The faults that have not occurred yet.
  private final List<CommitFault> faults;

  private final Map<NodeId, CommitNode> machines = new TreeMap<>();
  private final DecisionLog register = new DecisionLog();
  private long takeOverRequestedAt = Long.MIN_VALUE / 2;
  private boolean disturbed;
  private boolean randomFaults;

  private CommitSimulation(CommitScenario scenario, boolean telling) {
    this.scenario = scenario;
    this.recorder = new RunRecorder(queue, telling);
    SplittableRandom root = new SplittableRandom(scenario.seed());
    this.network = new CommitNetwork(this, root.split());
    this.timers = root.split();
    this.faultRandom = root.split();
    this.participants = CommitProtocol.participants(scenario.participants());
    this.faults = new ArrayList<>(scenario.faults());
    for (NodeId id : scenario.protocol().processes(scenario.participants())) {
      machines.put(id, new CommitNode(this, id, resourceOf(id)));
    }
  }

  private Optional<SimulatedResource> resourceOf(NodeId id) {
    int index = participants.indexOf(id);
    return index < 0
        ? Optional.empty()
        : Optional.of(
            new SimulatedResource(
                scenario.resources().get(index), scenario.votes().get(index), BALANCE));
  }

  /// Runs a scenario without recording a trace.
  public static CommitResult run(CommitScenario scenario) {
    return new CommitSimulation(scenario, false).run();
  }

  public static CommitResult runWithTrace(CommitScenario scenario) {
    return new CommitSimulation(scenario, true).run();
  }

  /// Runs a scenario and tells an observer what happens.
  public static CommitResult run(CommitScenario scenario, CommitObserver observer) {
    CommitSimulation simulation = new CommitSimulation(scenario, true);
    simulation.recorder.observe(event -> observer.onEvent(event, simulation::stateOf));
    return simulation.run();
  }

  private ProcessState stateOf(NodeId id) {
    return id.equals(CommitProtocol.DECISION_REGISTER) ? ProcessState.OTHER : machine(id).state();
  }

  private CommitResult run() {
    register.apply(new DecisionLogCommand.TakeEpoch(TRANSACTION.owner(), 0));
    scenario.randomFaults().ifPresent(this::scheduleRandomFaults);
    queue.at(0, this::begin);
    Duration trouble =
        scenario.faults().stream().map(CommitFault::length).reduce(Duration.ZERO, Duration::plus);
    Duration end =
        scenario
            .randomFaults()
            .map(randomFaults -> randomFaults.healAfter().plus(LONG_SETTLING))
            .orElse(SETTLING);
    queue.runUntil(end.plus(trouble).toNanos());
    return new CommitResult(
        scenario,
        AtomicCommitRules.check(facts()),
        recorder.untilKnown(),
        recorder.untilEnded(),
        steps(),
        recorder.lastProgress(),
        List.copyOf(faults),
        scenario.protocol().lanes(participants.size()),
        recorder.trace());
  }

  private void begin() {
    List<Task> tasks = new ArrayList<>();
    for (NodeId participant : participants) {
      boolean payer = participant.equals(participants.getFirst());
      long amount = payer ? -AMOUNT * (participants.size() - 1) : AMOUNT;
      tasks.add(new Task(participant, Bytes.utf8(Long.toString(amount))));
    }
    recorder.begin(CommitProtocol.COORDINATOR);
    machine(CommitProtocol.COORDINATOR).enqueue(new CommitInput.Begin(tasks));
  }

  // ---- the result

  private AtomicCommitRules.Facts facts() {
    Set<NodeId> inDoubt = new TreeSet<>();
    boolean allBack = true;
    boolean settled = true;
    long money = 0;
    for (CommitNode machine : machines.values()) {
      allBack &= machine.isUp() && !machine.isCut();
      if (machine.isInDoubt()) {
        inDoubt.add(machine.id());
      }
      if (machine.resource().isPresent()) {
        SimulatedResource resource = machine.resource().get();
        settled &= !resource.isLocked();
        money += resource.balance();
        if (resource.isMisused()) {
          recorder.stopped(machine.id() + "> sent a request to its resource that is not allowed");
        }
      }
    }
    boolean willing =
        scenario.votes().stream().allMatch(PlannedVote.YES::equals)
            && !scenario.resources().contains(ResourceKind.FORBIDS_ABORT);
    return new AtomicCommitRules.Facts(
        participants,
        recorder.decisions(),
        recorder.yes(),
        inDoubt,
        willing && !disturbed,
        allBack,
        recorder.damages(),
        recorder.stops(),
        settled,
        BALANCE * participants.size(),
        money);
  }

  private SortedMap<NodeId, Integer> steps() {
    SortedMap<NodeId, Integer> steps = new TreeMap<>();
    machines.forEach((id, machine) -> steps.put(id, machine.steps()));
    return steps;
  }

  CommitNode machine(NodeId id) {
    CommitNode machine = machines.get(id);
    if (machine == null) {
      throw new IllegalArgumentException("there is no process " + id);
    }
    return machine;
  }

  // ---- for nodes and the network

  CommitScenario scenario() {
    return scenario;
  }

  EventQueue queue() {
    return queue;
  }

  RunRecorder recorder() {
    return recorder;
  }

  CommitNetwork network() {
    return network;
  }

  DecisionLog register() {
    return register;
  }

  SplittableRandom timers() {
    return timers;
  }

  /// Whether writes that were not forced survive this crash.
  boolean keepsUnforcedWrites() {
    return randomFaults && faultRandom.nextBoolean();
  }

  boolean isReachable(NodeId id) {
    return id.equals(CommitProtocol.DECISION_REGISTER) || !machine(id).isCut();
  }

  boolean isUp(NodeId id) {
    return id.equals(CommitProtocol.DECISION_REGISTER) || machine(id).isUp();
  }

  // ---- failure detection

  /// Called when a process has waited for too long. One of the coordinators takes over.
  void requestTakeOver(NodeId by) {
    if (queue.now() - takeOverRequestedAt < CommitNode.COORDINATOR_TIMEOUT.toNanos()) {
      return;
    }
    List<NodeId> candidates = new ArrayList<>();
    for (NodeId id : List.of(CommitProtocol.STAND_BY, CommitProtocol.COORDINATOR)) {
      if (isUp(id) && isReachable(id) && isReachable(by)) {
        candidates.add(id);
      }
    }
    if (!candidates.isEmpty()) {
      takeOverRequestedAt = queue.now();
      takeOver(candidates.get(timers.nextInt(candidates.size())));
    }
  }

  void takeOver(NodeId id) {
    if (isUp(id)) {
      recorder.event(Kind.NODE, id, "is told to take over");
      machine(id).enqueue(new CommitInput.TakeOver(participants));
    }
  }

  /// Called when a process has failed or cannot be reached. If it is a coordinator, the other one
  /// takes over after a while.
  void suspect(NodeId gone) {
    if (CommitProtocol.isCoordinator(gone)) {
      NodeId other =
          gone.equals(CommitProtocol.COORDINATOR)
              ? CommitProtocol.STAND_BY
              : CommitProtocol.COORDINATOR;
      queue.after(SUSPICION_DELAY.toNanos(), () -> takeOver(other));
    }
  }

  // ---- faults

  /// Applies the faults that are planned before this step.
  void injectFaults(CommitNode machine, StepId now) {
    for (CommitFault fault : List.copyOf(faults)) {
      if (fault.when().equals(now)) {
        faults.remove(fault);
        inject(machine, fault);
      }
    }
  }

  private void inject(CommitNode machine, CommitFault fault) {
    disturbed = true;
    switch (fault) {
      case CommitFault.Crash(_, var length) -> {
        machine.crash();
        if (!length.isZero()) {
          queue.after(length.toNanos(), machine::restart);
        }
      }
      case CommitFault.Wipe(_, var length) -> {
        machine.crash();
        machine.wipe();
        queue.after(length.toNanos(), machine::restart);
      }
      case CommitFault.Drop _ -> machine.dropNextMessage();
      case CommitFault.Pause(_, var length) -> {
        recorder.progress(Kind.FAULT, machine.id(), "pauses");
        machine.pause();
        suspect(machine.id());
        queue.after(length.toNanos(), machine::resume);
      }
      case CommitFault.Cut(_, var length) -> {
        recorder.progress(Kind.FAULT, machine.id(), "is cut off");
        machine.cutOff();
        suspect(machine.id());
        if (!length.isZero()) {
          queue.after(length.toNanos(), machine::heal);
        }
      }
    }
  }

  private void scheduleRandomFaults(RandomFaults drawn) {
    randomFaults = true;
    disturbed = true;
    long end = drawn.healAfter().toNanos();
    scheduleFaults(
        drawn.crashes(),
        end,
        (machine, length) -> {
          if (machine.isUp()) {
            machine.crash();
            queue.after(length, machine::restart);
          }
        });
    scheduleFaults(
        drawn.pauses(),
        end,
        (machine, length) -> {
          machine.pause();
          queue.after(length, machine::resume);
        });
    scheduleFaults(
        drawn.cuts(),
        end,
        (machine, length) -> {
          machine.cutOff();
          queue.after(length, machine::heal);
        });
    scheduleFaults(
        drawn.falseSuspicions(),
        end,
        (machine, _) -> {
          if (CommitProtocol.isCoordinator(machine.id())) {
            takeOver(machine.id());
          }
        });
    queue.at(
        end,
        () -> {
          randomFaults = false;
          network.heal();
          machines
              .values()
              .forEach(machine -> {
                machine.heal();
                machine.resume();
                machine.restart();
              });
        });
  }

  private interface FaultAction {
    void apply(CommitNode machine, long length);
  }

  /// Schedules random faults, most of them early, when the transaction is in progress.
  private void scheduleFaults(int count, long end, FaultAction what) {
    List<CommitNode> all = List.copyOf(machines.values());
    for (int i = 0; i < count; i++) {
      CommitNode machine = all.get(faultRandom.nextInt(all.size()));
      long at = faultRandom.nextLong(faultRandom.nextBoolean() ? end : end / 20);
      long length = faultRandom.nextLong(1, faultRandom.nextBoolean() ? end / 2 : end / 20);
      queue.at(at, () -> what.apply(machine, length));
    }
  }
}
