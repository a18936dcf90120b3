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
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.KnownMembers;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.request.ClientRequests;
import io.quorate.runtime.request.Commands;
import io.quorate.runtime.request.LeaderRequests;
import io.quorate.runtime.snapshot.Snapshots;
import io.quorate.runtime.snapshot.StateParts;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The state of a replica after the log entries that it has applied: the state machine, the group's
/// time, the members, and a checksum that is compared with that of the other replicas.
///
/// Committed entries are applied in order, one by one ([#apply]). A replica that is too far behind
/// continues with another member's state instead ([#install]). Clients of this node get the result
/// of their command when it is applied here. A command that takes long is executed on another
/// thread, and later entries wait in the [ApplyQueue].
///
/// A command that needs a damaged part of the state is postponed until that is repaired. If only a
/// member has that part which has applied more, the replica continues with that member's state
/// ([#passPostponed]).
///
/// Owned by the node's thread.
///
/// @param <S> the state machine
/// @param <R> what its commands result in
final class AppliedState<S extends StateMachine<R>, R> {
  private final NodeContext context;
  private final KnownPeers knownPeers;
  private final long group;
  private final Mailbox mailbox;
  private final ApplyQueue applyQueue;
  private final StateParts parts;
  private final Engine engine;
  private final S stateMachine;
  private final KnownMembers members;
  private final ClientRequests<S, R> requests;
  private final Commands<R> commands;
  private final LeaderRequests leaderRequests;
  private final Snapshots snapshots;
  private final ReplicaConsistencyCheck consistency;
  private final GroupClock clock = new GroupClock();

  AppliedState(
      NodeContext context,
      KnownPeers knownPeers,
      GroupState state,
      S stateMachine,
      ClientRequests<S, R> requests,
      Snapshots snapshots,
      StateParts parts,
      ReplicaConsistencyCheck consistency) {
    this.context = context;
    this.knownPeers = knownPeers;
    this.group = state.group();
    this.engine = state.engine();
    this.mailbox = state.mailbox();
    this.members = state.members();
    this.applyQueue = state.applyQueue();
    this.stateMachine = stateMachine;
    this.requests = requests;
    this.snapshots = snapshots;
    this.parts = parts;
    this.consistency = consistency;
    this.commands = requests.commands();
    this.leaderRequests = requests.leaderRequests();
  }

  /// The state is that of this snapshot from now on.
  void restored(SnapshotMetadata metadata) {
    applyQueue.restored(metadata.head().index());
    clock.restored(metadata.millis());
    consistency.restored(metadata);
  }

  /// The state machine was loaded from a snapshot. Other replicas know the time, and the next entry
  /// with one may follow commands.
  void tellTime() {
    if (clock.millis() > 0) {
      stateMachine.time(clock.millis());
    }
  }

  GroupClock clock() {
    return clock;
  }

  // ---- committed entries

  void apply(Event.Committed committed) {
    long next = committed.firstIndex();
    for (Content content : committed.contents()) {
      long index = next++;
      if (applyQueue.isDelayed()) {
        applyQueue.delay(() -> apply(index, content));
      } else {
        apply(index, content);
      }
    }
  }

  private void apply(long index, Content content) {
    if (index <= applyQueue.appliedIndex()) {
      skip(index, content);
      return;
    }
    if (index != applyQueue.appliedIndex() + 1) {
      throw new InvariantViolation(
          "entry %d of group %d is applied after entry %d"
              .formatted(index, group, applyQueue.appliedIndex()));
    }
    switch (content) {
      case Content.Command command -> {
        apply(index, command);
        return;
      }
      case Content.Clock time -> {
        stateMachine.time(clock.applied(time));
        consistency.applied(index, clock.millis(), context.now());
      }
      case Content.Membership membership -> {
        apply(index, membership);
        consistency.applied(index, 0, context.now());
      }
      case Content.Empty _ -> consistency.applied(index, 0, context.now());
      case Content.NoOp(var epoch) -> {
        consistency.applied(index, epoch, context.now());
        requests.epochOpened(epoch);
      }
    }
    snapshots.appliedOther();
    applyQueue.applied(index);
  }

  /// Another member's state has replaced this one, and has this entry.
  private void skip(long index, Content content) {
    switch (content) {
      case Content.Command command -> commands.decided(command);
      case Content.Membership membership -> apply(index, membership);
      case Content.NoOp(var epoch) -> requests.epochOpened(epoch);
      case Content.Clock _, Content.Empty _ -> {}
    }
  }

  private void apply(long index, Content.Command command) {
    commands.decided(command);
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
    long effect = (long) payload.crc32c() << 32 ^ stateMachine.fingerprint(result);
    consistency.applied(index, effect, context.now());
    snapshots.applied(payload.length());
    if (context.hasMade(id)) {
      commands.applied(id.sequence(), result, index);
    }
    applyQueue.applied(index);
  }

  private <T> void executeInBackground(
      long index, Content.Command command, Execution.InBackground<T, R> rest) {
    Bytes payload = command.payload();
    applyQueue.executeInBackground(
        () -> unlessUnavailable(() -> explainingFailure(index, payload, rest.work())),
        done ->
            done.ifPresentOrElse(
                value ->
                    applied(
                        index,
                        command,
                        explainingFailure(index, payload, () -> rest.end().apply(value))),
                () -> postpone(index, command)));
  }

  private static <T> Optional<T> unlessUnavailable(Supplier<T> work) {
    try {
      return Optional.of(work.get());
    } catch (UnavailableStateException _) {
      return Optional.empty();
    }
  }

  private void postpone(long index, Content.Command command) {
    applyQueue.postpone(() -> execute(index, command));
    parts.commandWaits();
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
            .formatted(stateMachine.getClass().getName(), group, index, command, failure),
        failure);
  }

  /// A change of the members is complete with the first configuration that is not joint. If that is
  /// the last one in the log, the nodes outside it need not be known any more.
  private void apply(long index, Content.Membership membership) {
    Configuration configuration = membership.configuration();
    boolean isOwnChange = context.hasMade(membership.id());
    if (configuration.isJoint()) {
      members.committed(configuration);
      if (isOwnChange) {
        leaderRequests.joint(membership.id().sequence());
      }
    } else {
      if (index == engine.status().configurationIndex()) {
        members.decided(configuration);
      } else {
        members.committed(configuration);
      }
      leaderRequests.configured(
          isOwnChange ? Optional.of(membership.id()) : Optional.empty(), index);
      if (configuration.members().equals(List.of(context.self()))) {
        snapshots.othersHaveLeft();
      }
    }
    knownPeers.membersChanged(group, members.members());
  }

  // ---- snapshots

  /// Takes a snapshot if one is due.
  void takeSnapshotIfDue() {
    if (applyQueue.isBusy()) {
      snapshots.passTurn();
      return;
    }
    if (snapshots.claimTurn()) {
      engine
          .snapshotHead(applyQueue.appliedIndex())
          .map(head ->
              new SnapshotMetadata(
                  head, clock.millis(), consistency.checksum(), consistency.scope()))
          .ifPresentOrElse(
              metadata -> snapshots.take(metadata, stateMachine.view()), snapshots::postpone);
    }
  }

  /// The engine continues after another member's snapshot, so the state has to be that member's.
  void install(SnapshotHead head, Snapshots.FetchedState from) {
    if (applyQueue.isBusy()) {
      applyQueue.betweenCommands(() -> install(head, from));
      return;
    }
    InvariantViolation.unless(
        from.metadata().head().equals(head),
        "the engine installs %s, but the replica has loaded %s",
        head,
        from.metadata().head());
    from.install().run();
    restored(from.metadata());
    tellTime();
    members.decided(head.configuration());
    // By entries that came with the same step:
    members.inForce(engine.status().configuration().members());
    context.report(new NodeEvent.SnapshotInstalled(group, head.index()));
    knownPeers.membersChanged(group, members.members());
    requests.snapshotInstalled(head.index());
    mailbox.requestStep(); // entries may have waited
  }

  /// The engine does not need this state of another member, because it knows the entries up to
  /// there. If one of them cannot be executed here, the replica continues with that state.
  void passPostponed(Snapshots.FetchedState from) {
    applyQueue.betweenCommands(() -> {
      if (applyQueue.hasPostponed() && from.metadata().head().index() > applyQueue.appliedIndex()) {
        install(from.metadata().head(), from);
      }
    });
  }

  /// The group's time at the last entry that was applied.
  long millis() {
    return clock.millis();
  }
}
