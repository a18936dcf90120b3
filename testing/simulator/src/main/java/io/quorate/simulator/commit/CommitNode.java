package io.quorate.simulator.commit;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitEffect;
import io.quorate.protocol.commit.CommitEvent;
import io.quorate.protocol.commit.CommitInput;
import io.quorate.protocol.commit.CommitMessage;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.CommitProcess;
import io.quorate.protocol.commit.LogRecord;
import io.quorate.protocol.commit.ResourceCall;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.simulator.event.EventQueue;
import io.quorate.simulator.event.TraceEvent.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// A process of an atomic commit protocol with its log, timer and resource. It carries out one
/// effect after another; faults occur between two of them.
final class CommitNode {
  private record QueuedInput(CommitInput input, long timer) {}

  private static final long NO_TIMER = -1;

  /// The time that a coordinator waits for others.
  static final Duration COORDINATOR_TIMEOUT = Duration.ofMillis(100);

  /// Participants wait longer, so that a standby coordinator can take over first.
  private static final Duration PARTICIPANT_TIMEOUT = Duration.ofMillis(400);

  private static final Duration RETRY = Duration.ofMillis(100);

  private final CommitSimulation simulation;
  private final CommitScenario scenario;
  private final EventQueue queue;
  private final RunRecorder recorder;
  private final NodeId id;
  private final Optional<SimulatedResource> resource;
  private final Deque<QueuedInput> inputs = new ArrayDeque<>();
  private final Deque<CommitEffect> effects = new ArrayDeque<>();
  private final List<LogRecord> log = new ArrayList<>();

  /// The number of durable log records.
  private int durable;

  private Optional<CommitProcess> process;
  private int steps;
  private int incarnation;
  private long timer;
  private boolean writing;
  private boolean paused;
  private boolean cut;

  /// Whether the message of the next step is lost.
  private boolean dropsMessage;

  CommitNode(CommitSimulation simulation, NodeId id, Optional<SimulatedResource> resource) {
    this.simulation = simulation;
    this.scenario = simulation.scenario();
    this.queue = simulation.queue();
    this.recorder = simulation.recorder();
    this.id = id;
    this.resource = resource;
    this.process = Optional.of(start());
  }

  NodeId id() {
    return id;
  }

  Optional<SimulatedResource> resource() {
    return resource;
  }

  boolean isUp() {
    return process.isPresent();
  }

  boolean isInDoubt() {
    return process.filter(running -> running.status().inDoubt()).isPresent();
  }

  boolean isCut() {
    return cut;
  }

  int steps() {
    return steps;
  }

  ProcessState state() {
    Optional<CommitProcess.Status> status = process.map(CommitProcess::status);
    return new ProcessState(
        process.isPresent(),
        !cut,
        status.map(CommitProcess.Status::phase).orElse(""),
        isInDoubt(),
        steps,
        log.stream().map(LogRecord::toString).toList(),
        durable,
        resource.map(each -> new ProcessState.Account(each.balance(), each.isLocked())));
  }

  private CommitProcess start() {
    Duration patience =
        CommitProtocol.isCoordinator(id) ? COORDINATOR_TIMEOUT : PARTICIPANT_TIMEOUT;
    return scenario
        .protocol()
        .start(
            id, CommitSimulation.TRANSACTION, new CommitOptions(patience, RETRY), List.copyOf(log));
  }

  void crash() {
    recorder.progress(Kind.FAULT, id, "crashes before step ", steps + 1);
    incarnation++;
    timer++;
    process = Optional.empty();
    inputs.clear();
    effects.clear();
    writing = false;
    boolean lucky = simulation.keepsUnforcedWrites();
    log.subList(lucky ? log.size() : durable, log.size()).clear();
    durable = log.size();
    resource.ifPresent(SimulatedResource::crash);
    simulation.suspect(id);
  }

  void wipe() {
    recorder.progress(Kind.FAULT, id, "loses its disk");
    log.clear();
    durable = 0;
  }

  void restart() {
    if (process.isEmpty()) {
      process = Optional.of(start());
      recorder.progress(Kind.NODE, id, "restarts with the log ", log);
      enqueue(new CommitInput.Restarted());
      if (CommitProtocol.isCoordinator(id)) {
        queue.after(CommitSimulation.SUSPICION_DELAY.toNanos(), () -> simulation.takeOver(id));
      }
    }
  }

  void pause() {
    paused = true;
  }

  void resume() {
    if (paused) {
      paused = false;
      recorder.progress(Kind.FAULT, id, "goes on");
      proceed();
    }
  }

  void dropNextMessage() {
    dropsMessage = true;
  }

  void cutOff() {
    cut = true;
  }

  void heal() {
    if (cut) {
      cut = false;
      recorder.progress(Kind.FAULT, id, "can be reached again");
    }
  }

  void enqueue(CommitInput input) {
    inputs.add(new QueuedInput(input, NO_TIMER));
    proceed();
  }

  /// Handles inputs one by one with all their effects.
  private void proceed() {
    while (process.isPresent() && !writing && !paused) {
      CommitEffect effect = effects.peek();
      if (effect == null) {
        QueuedInput next = inputs.poll();
        if (next == null) {
          return;
        }
        if (next.timer() == NO_TIMER || next.timer() == timer) {
          step(next.input());
        }
      } else if (!isStep(effect) || !isInterrupted()) {
        effects.remove();
        steps += isStep(effect) ? 1 : 0;
        carryOut(effect);
        dropsMessage &= !isStep(effect);
      }
    }
  }

  private void step(CommitInput input) {
    try {
      effects.addAll(process.orElseThrow().step(input));
    } catch (InvariantViolation violation) {
      String which = String.valueOf(violation.getMessage());
      recorder.stopped(which);
      recorder.progress(Kind.FAULT, id, "stops: ", which);
      incarnation++;
      process = Optional.empty();
    }
  }

  /// Whether other processes, or this one after a restart, can notice the effect.
  private static boolean isStep(CommitEffect effect) {
    return switch (effect) {
      case CommitEffect.Arm _, CommitEffect.Disarm _ -> false;
      case CommitEffect.Emit(var event) -> event instanceof CommitEvent.Decided;
      case CommitEffect.Send _,
          CommitEffect.Force _,
          CommitEffect.Write _,
          CommitEffect.Call _,
          CommitEffect.Submit _ ->
          true;
    };
  }

  /// Applies the faults of this step. Returns whether the process has stopped or is paused.
  private boolean isInterrupted() {
    simulation.injectFaults(this, new StepId(id, steps + 1));
    return process.isEmpty() || paused;
  }

  private void carryOut(CommitEffect effect) {
    switch (effect) {
      case CommitEffect.Send(var to, var message) -> send(to, message);
      case CommitEffect.Force(var record) -> force(record);
      case CommitEffect.Write(var record) -> {
        log.add(record);
        recorder.progress(Kind.NODE, id, stepPrefix(), "writes ", record);
        recorder.done();
      }
      case CommitEffect.Call(var call) -> call(call);
      case CommitEffect.Submit(var command) -> ask(command);
      case CommitEffect.Emit(var event) -> handle(event);
      case CommitEffect.Arm(var atLeast, var atMost) -> arm(atLeast, atMost);
      case CommitEffect.Disarm _ -> timer++;
    }
  }

  private String stepPrefix() {
    return "@" + steps + " ";
  }

  private void send(NodeId to, CommitMessage message) {
    recorder.countMessage();
    simulation
        .network()
        .send(
            id,
            to,
            dropsMessage,
            id + stepPrefix(),
            message,
            () -> simulation.machine(to).enqueue(new CommitInput.Deliver(id, message)));
  }

  private void force(LogRecord record) {
    recorder.countForcedWrite();
    recorder.progress(Kind.NODE, id, stepPrefix(), "forces ", record);
    log.add(record);
    writing = true;
    Runnable done =
        () -> {
          durable = log.size();
          writing = false;
          if (record instanceof LogRecord.Prepared) {
            recorder.votedYes(id);
          }
        };
    if (scenario.diskDelay().isZero()) {
      done.run();
    } else {
      afterUnlessCrashed(
          scenario.diskDelay().toNanos(),
          () -> {
            done.run();
            proceed();
          });
    }
  }

  private void afterUnlessCrashed(long nanos, Runnable action) {
    int now = incarnation;
    queue.after(
        nanos,
        () -> {
          if (incarnation == now) {
            action.run();
          }
        });
  }

  private void call(ResourceCall call) {
    recorder.progress(Kind.NODE, id, stepPrefix(), "calls its resource: ", call);
    resource
        .orElseThrow()
        .call(call)
        .ifPresent(answer ->
            afterUnlessCrashed(0, () -> enqueue(new CommitInput.ResourceAnswered(answer))));
  }

  private void ask(DecisionLogCommand command) {
    NodeId target = CommitProtocol.DECISION_REGISTER;
    simulation
        .network()
        .send(
            id,
            target,
            dropsMessage,
            id + stepPrefix(),
            command,
            () -> {
              recorder.countEntry();
              DecisionLogAnswer answer = simulation.register().apply(command);
              simulation
                  .network()
                  .send(
                      target,
                      id,
                      false,
                      "",
                      answer,
                      () -> enqueue(new CommitInput.DecisionLogAnswered(answer)));
            });
  }

  private void handle(CommitEvent event) {
    recorder.event(Kind.NODE, id, event instanceof CommitEvent.Decided ? stepPrefix() : "", event);
    switch (event) {
      case CommitEvent.Decided(var outcome) -> recorder.decided(id, outcome);
      case CommitEvent.InDoubt _ -> simulation.requestTakeOver(id);
      case CommitEvent.HeuristicOutcome damage -> recorder.damaged(id, damage);
      case CommitEvent.Finished _, CommitEvent.Ended _ -> recorder.done();
      case CommitEvent.Blocked _, CommitEvent.OutcomeLost _ -> {}
    }
  }

  private void arm(Duration atLeast, Duration atMost) {
    long armed = ++timer;
    queue.after(
        simulation.timers().nextLong(atLeast.toNanos(), atMost.toNanos() + 1),
        () -> {
          if (timer == armed && process.isPresent()) {
            inputs.add(new QueuedInput(new CommitInput.Expired(), armed));
            proceed();
          }
        });
  }
}
