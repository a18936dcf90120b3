package io.quorate.runtime.replica;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.Execution;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.UnavailableStateException;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.request.ClientRequests;
import io.quorate.runtime.snapshot.Snapshots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The state of a replica after the log entries that it has applied: the state machine, the group's
/// time, the members, and a checksum that is compared with that of the other replicas.
///
/// Committed entries are applied in order, one by one ([#apply]). A replica that is too far behind
/// continues with another member's state instead ([#install]). Clients of this node get the result
/// of their command when it is applied here.
///
/// A command that takes long is executed on another thread. Everything after it waits until it has
/// ended ([#complete]), and nobody uses the state machine meanwhile ([#isBusy]). Before the next
/// commands are applied ([#continueApplying]), all others who need the state have their turn: many
/// such commands may follow each other.
///
/// Such a command can [#pause], so that the node's thread writes the pages that it has changed. It
/// still counts as being executed then.
///
/// A command that needs a damaged part of the state is postponed until that is repaired. If only a
/// member has that part which has applied more, the replica continues with that member's state
/// ([#passPostponed]).
///
/// Owned by the node's thread.
///
/// @param <S> the state machine
/// @param <R> what its commands result in
public final class AppliedState<S extends StateMachine<R>, R> {
  private final Replica<S, R> replica;
  private final Node node;
  private final Engine engine;
  private final S stateMachine;
  private final KnownMembers members;
  private final ClientRequests<S, R> requests;
  private final Snapshots snapshots;
  private final ReplicaConsistencyCheck consistency;
  private final GroupClock clock = new GroupClock();
  private long appliedIndex;

  /// The state before the restart may have had the commands up to here.
  private final long replayEnd;

  /// Whether a command is being executed on another thread.
  private boolean busy;

  /// Completes that command when its long part has ended.
  private Optional<Runnable> ended = Optional.empty();

  /// Begins a command again that could not be executed.
  private Optional<Runnable> postponed = Optional.empty();

  /// Whether the state may have been repaired since.
  private boolean isRetryDue;

  /// What has to be applied after these commands.
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /// What has to be done when no command is being executed.
  private final ArrayDeque<Runnable> actions = new ArrayDeque<>();

  private record Pause(BooleanSupplier isDone, Runnable resume) {}

  /// Present while the command that is being executed waits for the node's thread.
  private Optional<Pause> pause = Optional.empty();

  /// What has to be done when that command pauses or ends.
  private final ArrayDeque<Runnable> untilPause = new ArrayDeque<>();

  private Runnable retry = () -> {};
  private long retryAt = Long.MAX_VALUE;
  private volatile boolean isDropped;

  /// @param snapshot the one that the state machine's state has come from, if one has
  AppliedState(Replica<S, R> replica, Optional<SnapshotMetadata> snapshot) {
    this.replica = replica;
    this.node = replica.node;
    this.engine = replica.engine;
    this.stateMachine = replica.stateMachine;
    this.members = replica.members;
    this.requests = replica.requests;
    this.snapshots = replica.snapshots;
    this.consistency = replica.consistency;
    this.replayEnd = replayEnd(engine.status());
    snapshot.ifPresent(this::restored);
  }

  /// Leaves out a configuration at the end, which Multi-Paxos reports only with the next entry.
  private static long replayEnd(Engine.Status atStart) {
    long commit = atStart.commitIndex();
    return atStart.configurationIndex() == commit ? commit - 1 : commit;
  }

  /// Whether the replica is still applying what its log had as committed at the start. A postponed
  /// command interrupts that: it may wait for an operator, who needs the state for a backup.
  public boolean isReplaying() {
    return appliedIndex < replayEnd && postponed.isEmpty();
  }

  private void restored(SnapshotMetadata metadata) {
    appliedIndex = metadata.head().index();
    clock.restored(metadata.millis());
    consistency.restored(metadata);
  }

  /// The state machine was loaded from a snapshot. Other replicas know the time, and the next entry
  /// with one may follow commands.
  public void tellTime() {
    if (clock.millis() > 0) {
      stateMachine.time(clock.millis());
    }
  }

  /// The last log entry that was applied.
  public long appliedIndex() {
    return appliedIndex;
  }

  GroupClock clock() {
    return clock;
  }

  // ---- committed entries

  void apply(Event.Committed committed) {
    long next = committed.firstIndex();
    for (Content content : committed.contents()) {
      long index = next++;
      if (isDelayed()) {
        waiting.add(() -> apply(index, content));
      } else {
        apply(index, content);
      }
    }
  }

  private void apply(long index, Content content) {
    if (index <= appliedIndex) {
      skip(index, content);
      return;
    }
    if (index != appliedIndex + 1) {
      throw new InvariantViolation(
          "entry %d of group %d is applied after entry %d"
              .formatted(index, replica.group, appliedIndex));
    }
    switch (content) {
      case Content.Command command -> {
        apply(index, command);
        return;
      }
      case Content.Clock time -> {
        stateMachine.time(clock.applied(time));
        consistency.applied(index, clock.millis(), node.now());
      }
      case Content.Membership membership -> {
        apply(index, membership);
        consistency.applied(index, 0, node.now());
      }
      case Content.Empty _ -> consistency.applied(index, 0, node.now());
      case Content.NoOp(var epoch) -> {
        consistency.applied(index, epoch, node.now());
        requests.epochOpened(epoch);
      }
    }
    appliedIndex = index;
  }

  /// Another member's state has replaced this one, and has this entry.
  private void skip(long index, Content content) {
    switch (content) {
      case Content.Command command -> requests.commands.decided(command);
      case Content.Membership membership -> apply(index, membership);
      case Content.NoOp(var epoch) -> requests.epochOpened(epoch);
      case Content.Clock _, Content.Empty _ -> {}
    }
  }

  private void apply(long index, Content.Command command) {
    requests.commands.decided(command);
    execute(index, command);
  }

  private void execute(long index, Content.Command command) {
    Bytes payload = command.payload();
    Execution<R> execution;
    try {
      execution = stateMachine.begin(index, payload);
    } catch (UnavailableStateException _) {
      postpone(index, command);
      return;
    } catch (RuntimeException | StackOverflowError e) {
      throw explained(index, payload, e);
    }
    switch (execution) {
      case Execution.Done<R>(var result) -> applied(index, command, result);
      case Execution.InBackground<?, R> rest -> executeInBackground(index, command, rest);
    }
  }

  /// A command was executed. Answers its client if that is one of this node's.
  private void applied(long index, Content.Command command, R result) {
    RequestId id = command.id();
    Bytes payload = command.payload();
    long what = (long) payload.crc32c() << 32 ^ stateMachine.fingerprint(result);
    consistency.applied(index, what, node.now());
    snapshots.applied(payload.length());
    if (node.hasMade(id)) {
      requests.commands.applied(id.sequence(), result, index);
    }
    appliedIndex = index;
  }

  private <T> void executeInBackground(
      long index, Content.Command command, Execution.InBackground<T, R> rest) {
    busy = true;
    Bytes payload = command.payload();
    node.ports
        .background()
        .runPausable(
            () -> unlessUnavailable(() -> explainingFailure(index, payload, rest.work())),
            done -> {
              ended =
                  Optional.of(() ->
                      done.ifPresentOrElse(
                          value ->
                              applied(
                                  index,
                                  command,
                                  explainingFailure(index, payload, () -> rest.end().apply(value))),
                          () -> postpone(index, command)));
              replica.requestStep();
              node.ports.wakeUp().run();
            });
  }

  /// See [io.quorate.runtime.StateFiles#pause]. Called by the thread that executes a command.
  public void pause(BooleanSupplier isDone) {
    node.ports
        .background()
        .pause(resume -> {
          pause = Optional.of(new Pause(isDone, resume));
          while (!isDropped && !untilPause.isEmpty()) {
            untilPause.remove().run();
          }
          continuePause();
          node.ports.wakeUp().run();
        });
    if (isDropped) {
      throw new UnavailableStateException(new IOException("the group was dropped"));
    }
  }

  /// Resumes a paused command if it can continue.
  void continuePause() {
    Optional<Pause> over = pause.filter(paused -> isDropped || paused.isDone.getAsBoolean());
    if (over.isPresent()) {
      pause = Optional.empty();
      over.get().resume.run();
    }
  }

  /// As [#betweenCommands], but also while a command is paused.
  void betweenChanges(Runnable action) {
    if (!busy) {
      betweenCommands(action);
    } else if (pause.isPresent()) {
      action.run();
    } else {
      untilPause.add(action);
    }
  }

  /// See [io.quorate.runtime.StateFiles#retryLater].
  public void retryLater(Runnable action) {
    retry = action;
    retryAt = node.now() + node.options.engineOptions().electionTimeout().toNanos();
    node.replicas.activate(replica);
    node.ports.wakeUp().run();
  }

  long nextDeadline() {
    return retryAt;
  }

  void due(long now) {
    if (retryAt <= now) {
      retryAt = Long.MAX_VALUE;
      betweenChanges(retry);
    }
  }

  /// The node has dropped the group: a paused command ends without a result.
  void drop() {
    isDropped = true;
    node.disk.setFullFor(replica.group, false);
    continuePause();
  }

  private static <T> Optional<T> unlessUnavailable(Supplier<T> work) {
    try {
      return Optional.of(work.get());
    } catch (UnavailableStateException _) {
      return Optional.empty();
    }
  }

  private void postpone(long index, Content.Command command) {
    postponed = Optional.of(() -> execute(index, command));
    snapshots.parts().commandWaits();
  }

  public boolean hasPostponed() {
    return postponed.isPresent();
  }

  /// Whether committed entries wait.
  public boolean isDelayed() {
    return busy || postponed.isPresent() || !waiting.isEmpty();
  }

  /// Whether the state machine is executing a command on another thread and must not be used.
  public boolean isBusy() {
    return busy;
  }

  /// Runs an action at once, or after the command that is being executed on another thread.
  void betweenCommands(Runnable action) {
    if (busy) {
      actions.add(action);
    } else {
      action.run();
      if (postponed.isPresent()) {
        isRetryDue = true;
        replica.requestStep();
      }
    }
  }

  /// Completes a command that has ended on another thread.
  ///
  /// @return whether there was one
  boolean complete() {
    if (ended.isEmpty()) {
      return false;
    }
    busy = false;
    Runnable completion = ended.get();
    ended = Optional.empty();
    completion.run();
    while (!untilPause.isEmpty()) {
      untilPause.remove().run();
      isRetryDue = true;
    }
    while (!actions.isEmpty()) {
      actions.remove().run();
      isRetryDue = true;
    }
    return true;
  }

  /// Applies what has waited for that command, up to the next one that takes long or is postponed.
  void continueApplying() {
    if (!busy && isRetryDue) {
      isRetryDue = false;
      Optional<Runnable> again = postponed;
      postponed = Optional.empty();
      again.ifPresent(Runnable::run);
    }
    while (!busy && postponed.isEmpty() && !waiting.isEmpty()) {
      waiting.remove().run();
    }
  }

  private <T> T explainingFailure(long index, Bytes command, Supplier<T> execution) {
    try {
      return execution.get();
    } catch (RuntimeException | StackOverflowError e) {
      throw explained(index, command, e);
    }
  }

  private RuntimeException explained(long index, Bytes command, Throwable failure) {
    if (failure instanceof UncheckedIOException || failure instanceof UnavailableStateException) {
      return (RuntimeException) failure; // the disk is to blame, not the command
    }
    return new IllegalStateException(
        "%s, the state machine of group %d, cannot apply the command at index %d, '%s': %s"
            .formatted(stateMachine.getClass().getName(), replica.group, index, command, failure),
        failure);
  }

  /// A change of the members is complete with the first configuration that is not joint. If that is
  /// the last one in the log, the nodes outside it need not be known any more.
  private void apply(long index, Content.Membership membership) {
    Configuration configuration = membership.configuration();
    boolean own = node.hasMade(membership.id());
    if (configuration.isJoint()) {
      members.committed(configuration);
      if (own) {
        requests.leaderRequests.joint(membership.id().sequence());
      }
    } else {
      if (index == engine.status().configurationIndex()) {
        members.decided(configuration);
      } else {
        members.committed(configuration);
      }
      requests.leaderRequests.configured(
          own ? Optional.of(membership.id()) : Optional.empty(), index);
      if (configuration.members().equals(List.of(node.self))) {
        snapshots.othersHaveLeft();
      }
    }
    node.peers.membersChanged();
  }

  // ---- snapshots

  /// Takes a snapshot if one is due.
  void takeSnapshotIfDue() {
    if (busy) {
      snapshots.cannotBegin();
      return;
    }
    if (snapshots.claimTurn()) {
      engine
          .snapshotHead(appliedIndex)
          .map(head ->
              new SnapshotMetadata(
                  head, clock.millis(), consistency.checksum(), consistency.scope()))
          .ifPresentOrElse(
              metadata -> snapshots.take(metadata, stateMachine.view()), snapshots::postpone);
    }
  }

  /// Another member's snapshot, whose state can replace this one.
  record Fetched(SnapshotMetadata metadata, Runnable state) {}

  /// The engine continues after another member's snapshot, so the state has to be that member's.
  void install(SnapshotHead head, Fetched from) {
    if (busy) {
      actions.add(() -> install(head, from));
      return;
    }
    InvariantViolation.unless(
        from.metadata.head().equals(head),
        "the engine installs %s, but the replica has loaded %s",
        head,
        from.metadata.head());
    from.state.run();
    restored(from.metadata);
    tellTime();
    postponed = Optional.empty();
    members.decided(head.configuration());
    // By entries that came with the same step:
    members.inForce(engine.status().configuration().members());
    node.events.accept(new NodeEvent.SnapshotInstalled(replica.group, head.index()));
    node.peers.membersChanged();
    requests.snapshotInstalled();
    replica.requestStep(); // entries may have waited
  }

  /// The engine does not need this state of another member, because it knows the entries up to
  /// there. If one of them cannot be executed here, the replica continues with that state.
  void passPostponed(Fetched from) {
    betweenCommands(() -> {
      if (postponed.isPresent() && from.metadata.head().index() > appliedIndex) {
        install(from.metadata.head(), from);
      }
    });
  }

  /// The group's time at the last entry that was applied.
  public long millis() {
    return clock.millis();
  }
}
