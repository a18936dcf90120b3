package io.quorate.runtime.group;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Engine;
import io.quorate.runtime.UnavailableStateException;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Gives committed entries and other actions their turns at a replica's state machine, and knows
/// the applied index.
///
/// | stage | the state machine | later entries | next stage |
/// | --- | --- | --- | --- |
/// | idle | may be used | are applied | executing ([#executeInBackground]) or postponed ([#postpone]) |
/// | executing | belongs to a long command on another thread | wait | ended |
/// | ended | still belongs to that command | wait | idle or postponed ([#completeCommand]) |
/// | postponed | lacks a damaged part that a command needs | wait | idle, after an action that may have repaired it |
///
/// Many long commands may follow each other. So all actions that have waited run before the next
/// entry is applied ([#continueApplying]). A long command can [#pause], so that the node's thread
/// writes the pages that it has changed; it is still executing then.
///
/// Owned by the node's thread, except for [#pause].
public final class ApplyQueue {
  private sealed interface Stage {}

  private record Idle() implements Stage {}

  private record Executing() implements Stage {}

  private record Ended(Runnable completion) implements Stage {}

  private record Postponed(Runnable nextAttempt) implements Stage {}

  private record Pause(BooleanSupplier isDone, Runnable resume) {}

  private static final Stage IDLE = new Idle();

  private final NodeContext context;
  private final Ports.Background background;
  private final Mailbox mailbox;

  /// The state before the restart may have had the commands up to this index.
  private final long replayEnd;

  private final ArrayDeque<Runnable> delayedEntries = new ArrayDeque<>();
  private final ArrayDeque<Runnable> actionsAfterCommand = new ArrayDeque<>();

  /// The actions that run when the long command pauses or ends.
  private final ArrayDeque<Runnable> actionsAtPause = new ArrayDeque<>();

  private long appliedIndex;
  private Stage stage = IDLE;

  /// Whether an action has run since the last attempt of a postponed command.
  private boolean mayBeRepaired;

  /// Present while the long command waits for the node's thread.
  private Optional<Pause> pause = Optional.empty();

  private Runnable retryAction = () -> {};
  private long retryAt = Long.MAX_VALUE;
  private volatile boolean isDropped;

  ApplyQueue(
      NodeContext context, Ports.Background background, Mailbox mailbox, Engine.Status atStart) {
    this.context = context;
    this.background = background;
    this.mailbox = mailbox;
    this.replayEnd = replayEnd(atStart);
  }

  /// Leaves out a configuration at the end, which Multi-Paxos reports only with the next entry.
  private static long replayEnd(Engine.Status atStart) {
    long commit = atStart.commitIndex();
    return atStart.configurationIndex() == commit ? commit - 1 : commit;
  }

  /// Whether the replica is still applying what its log had as committed at the start. A postponed
  /// command interrupts that: it may wait for an operator, who needs the state for a backup.
  public boolean isReplaying() {
    return appliedIndex < replayEnd && !hasPostponed();
  }

  /// The last log entry that was applied.
  public long appliedIndex() {
    return appliedIndex;
  }

  public boolean hasPostponed() {
    return stage instanceof Postponed;
  }

  /// Whether committed entries wait.
  public boolean isDelayed() {
    return !(stage instanceof Idle) || !delayedEntries.isEmpty();
  }

  /// Whether the state machine belongs to a long command, and must not be used.
  public boolean isBusy() {
    return stage instanceof Executing || stage instanceof Ended;
  }

  // ---- entries

  private void requireNotBusy(String deed) {
    InvariantViolation.unless(
        !isBusy(), "the node's thread %s while a long command owns the state machine", deed);
  }

  public void applied(long index) {
    requireNotBusy("applies an entry");
    appliedIndex = index;
  }

  /// The state is now that of a snapshot, which includes a postponed command.
  public void restored(long index) {
    requireNotBusy("installs a snapshot");
    appliedIndex = index;
    stage = IDLE;
  }

  /// Queues the application of an entry behind the others that wait.
  public void delay(Runnable entry) {
    delayedEntries.add(entry);
  }

  /// Stops applying entries until the state may have been repaired.
  public void postpone(Runnable nextAttempt) {
    stage = new Postponed(nextAttempt);
  }

  /// Runs the long part of a command on another thread. `completion` gets its result in a step.
  public <T> void executeInBackground(Callable<T> work, Consumer<T> completion) {
    requireNotBusy("begins another command");
    stage = new Executing();
    background.runPausable(
        work,
        result -> {
          stage = new Ended(() -> completion.accept(result));
          mailbox.requestStep();
          context.wakeUp();
        });
  }

  /// Completes a command that has ended on another thread, and runs the actions that have waited.
  ///
  /// @return whether there was such a command
  public boolean completeCommand() {
    if (!(stage instanceof Ended(var completion))) {
      return false;
    }
    stage = IDLE;
    completion.run();
    runAll(actionsAtPause);
    runAll(actionsAfterCommand);
    return true;
  }

  private void runAll(ArrayDeque<Runnable> actions) {
    while (!actions.isEmpty()) {
      actions.remove().run();
      mayBeRepaired = true;
    }
  }

  /// Applies the entries that have waited, up to the next command that takes long or is postponed.
  public void continueApplying() {
    if (mayBeRepaired && !isBusy()) {
      mayBeRepaired = false;
      if (stage instanceof Postponed(var nextAttempt)) {
        stage = IDLE;
        nextAttempt.run();
      }
    }
    while (stage instanceof Idle && !delayedEntries.isEmpty()) {
      delayedEntries.remove().run();
    }
  }

  // ---- other actions

  /// Runs an action at once, or after the long command. Does nothing if the group is not hosted.
  public void betweenCommands(Runnable action) {
    if (mailbox.isOpen()) {
      runOrQueue(action);
      mailbox.activate();
    }
  }

  /// As [#betweenCommands], but also while the long command is paused.
  public void betweenChanges(Runnable action) {
    if (!mailbox.isOpen()) {
      return;
    }
    if (!isBusy()) {
      runOrQueue(action);
    } else if (pause.isPresent()) {
      action.run();
    } else {
      actionsAtPause.add(action);
    }
    mailbox.activate();
  }

  private void runOrQueue(Runnable action) {
    if (isBusy()) {
      actionsAfterCommand.add(action);
      return;
    }
    action.run();
    if (hasPostponed()) {
      mayBeRepaired = true;
      mailbox.requestStep();
    }
  }

  /// See [io.quorate.runtime.StateFiles#pause]. Called by the thread that executes a command.
  public void pause(BooleanSupplier isDone) {
    background.pause(resume -> {
      pause = Optional.of(new Pause(isDone, resume));
      while (!isDropped && !actionsAtPause.isEmpty()) {
        actionsAtPause.remove().run();
      }
      resumeIfDone();
      context.wakeUp();
    });
    if (isDropped) {
      throw new UnavailableStateException(new IOException("the group was dropped"));
    }
  }

  /// Resumes a paused command if it can continue.
  public void resumeIfDone() {
    if (pause.isPresent() && (isDropped || pause.get().isDone.getAsBoolean())) {
      Runnable resume = pause.get().resume;
      pause = Optional.empty();
      resume.run();
    }
  }

  /// See [io.quorate.runtime.StateFiles#retryLater].
  public void retryLater(Runnable action) {
    retryAction = action;
    retryAt = context.now() + context.electionTimeoutNanos();
    mailbox.activate();
    context.wakeUp();
  }

  public long nextDeadline() {
    return retryAt;
  }

  public void retryIfDue(long now) {
    if (retryAt <= now) {
      retryAt = Long.MAX_VALUE;
      betweenChanges(retryAction);
    }
  }

  /// The node has dropped the group: a paused command ends without a result.
  public void drop() {
    isDropped = true;
    resumeIfDone();
  }
}
