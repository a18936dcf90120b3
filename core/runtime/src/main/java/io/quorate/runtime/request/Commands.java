package io.quorate.runtime.request;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.runtime.Attempts;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.Forward;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.HeldEntries;
import io.quorate.runtime.group.KnownLeader;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.log.DiskState;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.peer.LeaderPlacement;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// The commands of one replica: those of this node's clients, and those that other nodes forward to
/// it.
///
/// A command *waits* until a leader is known. Then it is *in flight*: proposed here, or forwarded
/// to the leader of one epoch. It ends when this replica applies it. An example with the nodes 1, 2
/// and 3, where 1 leads epoch 5 and a client sends a command to 2:
///
/// | step | what happens | the command |
/// | --- | --- | --- |
/// | 1 | 2 forwards it to 1, for epoch 5 | in flight |
/// | 2 | 1 proposes it, or refuses it, for example because its log is full | in flight, or waits again at 2 |
/// | 3a | 2 applies the entry | done |
/// | 3b | 1 fails, 3 leads epoch 6, and 2 applies the no-op with which 3 has begun | refused |
/// | 3c | neither happens in time | unknown |
///
/// Two rules keep a command from being executed twice. It is given to a second leader only after
/// the first one has refused it. And a leader judges each command once, when it sees it first
/// ([#forwarded]). Step 3b is certain because entries of epoch 5 that are not in front of the no-op
/// of epoch 6 will never be committed. Idempotent commands do not need these rules: they are given
/// to the next leader as soon as their outcome is in doubt. The first attempt with a final result
/// ends them, or the last one: attempts are applied in their order, if at all.
///
/// Owned by the node's thread, except for [#submit].
public final class Commands<R> {
  /// The client of a command that may continue any earlier one.
  public static final Object UNKNOWN_CLIENT = new Object();

  private final NodeContext context;
  private final Writes writes;
  private final DiskState disk;
  private final LeaderPlacement placement;
  private final Outbox outbox;
  private final long group;
  private final Engine engine;
  private final Mailbox mailbox;
  private final ApplyQueue applyQueue;
  private final HeldEntries heldEntries;
  private final RequestQueue queue;
  private final PendingRequests pending;
  private final RequestQueue.GroupPart groupPart;
  private final KnownLeader leader;
  private final StateMachine<R> stateMachine;
  private final LongSupplier seenSnapshotIndex;
  private final ArrayDeque<PendingCommand<R>> waitingCommands = new ArrayDeque<>();

  /// Idempotent commands by the numbers of their earlier attempts, which may still be applied.
  private final Map<Long, PendingCommand<R>> earlierAttempts = new HashMap<>();

  /// By origin, the nodes that have forwarded commands in this leadership term or since.
  private final Map<Long, Forwarder> forwarders = new HashMap<>();

  private final ForwardOrder order = new ForwardOrder();

  /// The last epoch in which this replica has led since the node started. Before it has led, the
  /// first one in which it may.
  private long ledEpoch;

  /// The last epoch whose no-op is applied.
  private long openedEpoch;

  /// Bytes of the commands that were proposed in this leadership term and are not decided yet; none
  /// if another node leads.
  private long undecidedBytes;

  /// The leader has just refused commands: wait for the next sweep or another leader.
  private boolean isRoutingPaused;

  /// The node that forwards commands under an origin, and the last of them that was seen.
  private record Forwarder(NodeId node, long lastSequence) {}

  /// @param groupPart counts the requests of the replica
  /// @param seenSnapshotIndex the highest index of a snapshot that has begun to arrive
  Commands(
      NodeContext context,
      NodeLog log,
      Peers peers,
      GroupState state,
      StateMachine<R> stateMachine,
      RequestQueue queue,
      PendingRequests pending,
      RequestQueue.GroupPart groupPart,
      LongSupplier seenSnapshotIndex) {
    this.context = context;
    this.writes = log.writes();
    this.disk = log.disk();
    this.placement = peers.placement();
    this.outbox = peers.outbox();
    this.group = state.group();
    this.engine = state.engine();
    this.mailbox = state.mailbox();
    this.leader = state.leader();
    this.applyQueue = state.applyQueue();
    this.heldEntries = state.heldEntries();
    this.stateMachine = stateMachine;
    this.queue = queue;
    this.pending = pending;
    this.groupPart = groupPart;
    this.seenSnapshotIndex = seenSnapshotIndex;
    this.ledEpoch = engine.status().epoch() + 1;
  }

  /// Submits a command, from any thread.
  ///
  /// @param client whose commands stay in order, or [#UNKNOWN_CLIENT]
  /// @param idempotent whether it may be executed more than once
  /// @throws IllegalArgumentException if the state machine cannot read it
  public void submit(
      Object client, Bytes payload, boolean idempotent, Consumer<Attempts<R>> reply) {
    stateMachine
        .objectionTo(payload)
        .ifPresent(objection -> {
          throw new IllegalArgumentException(objection);
        });
    queue.submit(new PendingCommand<>(this, client, payload, idempotent, reply));
  }

  RequestQueue.GroupPart groupPart() {
    return groupPart;
  }

  /// Whether no command waits for a leader.
  public boolean isEmpty() {
    return waitingCommands.isEmpty();
  }

  void enter(PendingCommand<R> command, long now) {
    command.endAt(now + context.options().requestTimeout().toNanos());
    waitingCommands.add(command);
    mailbox.requestStep();
  }

  // ---- to the leader

  /// Gives the waiting commands to the leader, if one is known.
  public void route(long now) {
    if (waitingCommands.isEmpty() || isRoutingPaused || !leader.isKnown()) {
      return;
    }
    if (disk.isReserveExhausted()) {
      refuseWaiting(); // this node could not write their entries, and so not learn their outcome
      return;
    }
    if (leader.isSelf() && !quorumHasRoom()) {
      proposeWhatFreesSpace(now);
      return;
    }
    if (leader.isSelf() && (disk.isFull() || hasBacklog())) {
      return; // another leader may take them
    }
    send(now, waitingCommands);
    waitingCommands.clear();
  }

  /// Without these commands a cluster whose disks are full of obsolete data could not get rid of
  /// them. The others are refused, apart from those that may have been executed already.
  private void proposeWhatFreesSpace(long now) {
    List<PendingCommand<R>> freeing = new ArrayList<>();
    waitingCommands.removeIf(
        command -> stateMachine.freesSpace(command.payload()) && freeing.add(command));
    if (!freeing.isEmpty()) {
      send(now, freeing);
    }
    refuseWaiting();
  }

  private void send(long now, Collection<PendingCommand<R>> sent) {
    List<Content.Command> commands = new ArrayList<>(sent.size());
    long committedIndex = seenSnapshotIndex.getAsLong();
    for (PendingCommand<R> command : sent) {
      long number = pending.add(command);
      command.proposed(number, leader.epoch(), committedIndex, now);
      boolean mayOvertake =
          !leader.isSelf() && order.mayOvertake(command.client(), command.payload(), number);
      commands.add(new Content.Command(context.commandId(number, mayOvertake), command.payload()));
    }
    if (leader.isSelf()) {
      propose(List.copyOf(commands));
    } else {
      forward(commands);
    }
  }

  private void propose(List<Content> commands) {
    commands.forEach(command -> countUndecided(command.size()));
    mailbox.propose(commands);
  }

  private void countUndecided(long bytes) {
    undecidedBytes += bytes;
    queue.countUndecided(bytes);
  }

  /// A command is decided, of whichever node. Those in front of this leader's no-op were proposed
  /// by others.
  public void decided(Content.Command command) {
    if (context.hasMade(command.id()) && !Forward.mayOvertake(command.id())) {
      order.arrived(command.id().sequence());
    }
    if (leader.isSelf() && openedEpoch == ledEpoch) {
      countUndecided(-command.size());
    }
  }

  /// Whether more commands would only have to wait. A group takes more if it has little undecided,
  /// however much others have: they may need a slow member. It also takes more if it has written
  /// all that it took before, however much the node has to write: a leader whose disk stalls steps
  /// down only when the others have decided something that it has not written.
  private boolean hasBacklog() {
    return (undecidedBytes > 0 && queue.hasTooMuchUndecided(undecidedBytes))
        || (writes.hasTooMuch() && mailbox.awaitsDisk())
        || heldEntries.isFull();
  }

  /// Whether enough members have room in their logs to decide a command, as far as is known.
  private boolean quorumHasRoom() {
    return placement.allLogsHaveRoom() || engine.isQuorum(placement::hasRoom);
  }

  /// Forwards the commands that may overtake others apart from them.
  private void forward(List<Content.Command> commands) {
    List<Content.Command> overtaking = new ArrayList<>(commands.size());
    List<Content.Command> inOrder = new ArrayList<>();
    for (Content.Command command : commands) {
      (Forward.mayOvertake(command.id()) ? overtaking : inOrder).add(command);
    }
    forwardInPieces(overtaking);
    forwardInPieces(inOrder);
  }

  /// The length of a frame is limited, however much has waited.
  private void forwardInPieces(List<Content.Command> commands) {
    int bytesMax = context.options().engineOptions().maxMessageBytes();
    for (int from = 0, to; from < commands.size(); from = to) {
      to = from;
      for (long bytes = 0; to < commands.size() && bytes < bytesMax; to++) {
        bytes += commands.get(to).size();
      }
      List<Content.Command> piece = commands.subList(from, to);
      outbox.send(leader.id().orElseThrow(), new Forward(group, leader.epoch(), piece));
    }
  }

  /// Takes or refuses commands of another node's clients.
  ///
  /// Each is judged once, when it is first seen: a frame may arrive twice. If the copy were
  /// refused, the sender would submit again what the original has got into the log. Commands of an
  /// epoch before the last one that this replica has led get no answer, since it cannot say what it
  /// took then: the sender learns their outcome from the no-op of a later epoch.
  public void forwarded(NodeId from, Forward forward) {
    if (forward.epoch() < ledEpoch) {
      return;
    }
    boolean leadsThem = leader.isSelf() && leader.epoch() == forward.epoch();
    boolean logIsFull = leadsThem && !quorumHasRoom();
    boolean takesThem = leadsThem && !disk.isFull() && !logIsFull && !hasBacklog();
    List<RequestId> refused = new ArrayList<>();
    List<Content> taken = new ArrayList<>();
    for (Content.Command command : forward.commands()) {
      if (recordIfNew(from, command.id())) {
        if (isReadable(command) && (takesThem || (logIsFull && fitsReserve(command)))) {
          taken.add(command);
        } else {
          refused.add(command.id());
        }
      }
    }
    if (!refused.isEmpty()) {
      outbox.send(from, new PeerMessage.ForwardRefused(group, refused, logIsFull));
    }
    if (!taken.isEmpty()) {
      propose(taken);
      mailbox.requestStep();
    }
  }

  private boolean fitsReserve(Content.Command command) {
    return !disk.isReserveExhausted() && stateMachine.freesSpace(command.payload());
  }

  /// Members of earlier releases forward everything, and stop when they apply what they cannot
  /// read.
  private boolean isReadable(Content.Command command) {
    return stateMachine.objectionTo(command.payload()).isEmpty();
  }

  private boolean recordIfNew(NodeId from, RequestId id) {
    Forwarder forwarder = forwarders.get(id.origin());
    if (forwarder != null && id.sequence() <= forwarder.lastSequence) {
      return false;
    }
    forwarders.put(id.origin(), new Forwarder(from, id.sequence()));
    return true;
  }

  // ---- not taken

  /// The leader has refused forwarded commands. If its log is full, the waiting commands are
  /// refused as well.
  public void refusedByLeader(PeerMessage.ForwardRefused refusal) {
    notTaken(refusal.commands());
    if (refusal.logIsFull()) {
      refuseWaiting();
    }
  }

  private void refuseWaiting() {
    endWaitingIf(command -> !command.isInDoubt(), Reason.LOG_FULL);
  }

  /// The leader has refused these commands, so another one may get them.
  public void notTaken(List<RequestId> commands) {
    isRoutingPaused = true;
    mailbox.activate();
    for (RequestId id : commands.reversed()) {
      if (context.hasMade(id)) {
        takeInFlight(id.sequence())
            .ifPresent(command -> {
              command.notTaken();
              waitingCommands.addFirst(command);
            });
      }
    }
  }

  /// The engine has not taken these proposals.
  public void refusedByEngine(List<Content> contents) {
    List<RequestId> ids = new ArrayList<>();
    for (Content content : contents) {
      if (content instanceof Content.Command command) {
        countUndecided(-command.size());
        ids.add(command.id());
      }
    }
    notTaken(ids);
    for (RequestId id : ids) {
      Forwarder forwarder = forwarders.get(id.origin());
      if (!context.hasMade(id) && forwarder != null) {
        outbox.send(forwarder.node, new PeerMessage.ForwardRefused(group, List.of(id), false));
      }
    }
  }

  // ---- how they end

  /// This replica has applied a command of its own clients.
  public void applied(long sequence, R result, long index) {
    Optional<PendingCommand<R>> command = takeInFlight(sequence);
    if (command.isEmpty()) {
      command = takeByEarlierAttempt(sequence, result);
    }
    if (command.isPresent()) {
      queue.end(command.get(), new Outcome.Done<>(result, index));
    }
  }

  private Optional<PendingCommand<R>> takeByEarlierAttempt(long sequence, R result) {
    Optional<PendingCommand<R>> found =
        Optional.ofNullable(earlierAttempts.remove(sequence))
            .filter(command -> !command.hasEnded() && isLast(command, sequence, result));
    found.ifPresent(command -> {
      if (takeInFlight(command.number()).isEmpty()) {
        waitingCommands.remove(command);
      }
    });
    return found;
  }

  /// Whether no copy of a command can have an effect after this attempt. The command may wait for
  /// its next attempt.
  private boolean isLast(PendingCommand<R> command, long sequence, R result) {
    return sequence == command.number() || stateMachine.isFinal(command.payload(), result);
  }

  /// The no-op of this epoch is applied. Commands of earlier epochs that are still in flight will
  /// never be executed.
  public void epochOpened(long epoch) {
    openedEpoch = epoch;
    proposeAgainIf(command -> command.epoch() < epoch);
    for (PendingCommand<R> lost : takeInFlightIf(command -> command.epoch() < epoch)) {
      queue.end(lost, new Outcome.Refused<>(Reason.LEADER_CHANGED));
    }
  }

  /// The state is now that of another member's snapshot, which may contain the commands in flight
  /// or not. Those that were sent after it had begun to arrive are not in it, and stay in flight.
  /// Idempotent commands are all proposed again, so that their last copies keep their order.
  public void snapshotInstalled(long index) {
    proposeAgainIf(_ -> true);
    endInFlightIf(command -> command.mayBeInSnapshot(index), Doubt.SKIPPED);
  }

  /// Another epoch has begun, or its leader has become known.
  public void leaderChanged(Event.Leadership current) {
    countUndecided(-undecidedBytes);
    order.clear();
    if (leader.isSelf()) {
      ledEpoch = current.epoch();
      forwarders.clear();
    }
    proposeAgainIf(command -> command.epoch() < current.epoch());
    isRoutingPaused = false;
  }

  /// Ends overdue commands, and proposes idempotent ones again whose answer is late, unless that is
  /// because this replica cannot execute a command at once. To be called regularly.
  public void sweep(long now) {
    isRoutingPaused = false;
    endWaitingIf(
        command -> command.isOverdue(now),
        leader.isSelf() && disk.isFull() ? Reason.LOG_FULL : Reason.NO_LEADER);
    endInFlightIf(command -> command.isOverdue(now), Doubt.TIMED_OUT);
    earlierAttempts.values().removeIf(PendingCommand::hasEnded);
    if (!leader.isSelf() && !applyQueue.isDelayed()) {
      long timeout = context.electionTimeoutNanos();
      proposeAgainIf(command -> command.isLate(now, timeout));
    }
  }

  public void stop() {
    countUndecided(-undecidedBytes);
    endWaitingIf(_ -> true, Reason.STOPPED);
    endInFlightIf(_ -> true, Doubt.STOPPED);
  }

  private void endWaitingIf(Predicate<PendingCommand<R>> condition, Reason reason) {
    List<PendingCommand<R>> ended = new ArrayList<>();
    waitingCommands.removeIf(command -> condition.test(command) && ended.add(command));
    for (PendingCommand<R> command : ended) {
      queue.end(command, command.isInDoubt() ? unknown(reason) : new Outcome.Refused<>(reason));
    }
  }

  private static <R> Outcome<R> unknown(Reason reason) {
    return new Outcome.Unknown<>(reason == Reason.STOPPED ? Doubt.STOPPED : Doubt.TIMED_OUT);
  }

  /// Idempotent commands in flight that satisfy the condition wait for a leader again.
  private void proposeAgainIf(Predicate<PendingCommand<R>> condition) {
    for (PendingCommand<R> command :
        takeInFlightIf(each -> each.isIdempotent() && condition.test(each))) {
      command.doubt();
      earlierAttempts.put(command.number(), command);
      waitingCommands.add(command);
      mailbox.requestStep();
    }
  }

  private void endInFlightIf(Predicate<PendingCommand<R>> condition, Doubt doubt) {
    for (PendingCommand<R> command : takeInFlightIf(condition)) {
      queue.end(command, new Outcome.Unknown<>(doubt));
    }
  }

  private Optional<PendingCommand<R>> takeInFlight(long sequence) {
    var found = pending.remove(sequence, PendingCommand.class);
    return found.isPresent() ? Optional.of(own(found.get())) : Optional.empty();
  }

  private List<PendingCommand<R>> takeInFlightIf(Predicate<PendingCommand<R>> condition) {
    List<PendingCommand<R>> taken = new ArrayList<>();
    pending
        .removeIf(PendingCommand.class, command -> condition.test(own(command)))
        .forEach(command -> taken.add(own(command)));
    return taken;
  }

  @SuppressWarnings("unchecked") // only this object adds commands to the table
  private PendingCommand<R> own(PendingCommand<?> command) {
    return (PendingCommand<R>) command;
  }
}
