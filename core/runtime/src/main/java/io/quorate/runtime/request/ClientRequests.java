package io.quorate.runtime.request;

import io.quorate.protocol.Event;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// All requests that clients have given to one replica: [Commands], [Queries], and [LeaderRequests]
/// about the group itself. Here is what concerns all of them: their timeouts, and changes of the
/// leader.
///
/// Owned by the node's thread, except for submitting requests.
///
/// @param <S> the state machine
/// @param <R> what its commands result in
public final class ClientRequests<S extends StateMachine<R>, R> {
  private final NodeContext context;
  private final Mailbox mailbox;
  private final PendingRequests pending = new PendingRequests();
  private final Commands<R> commands;
  private final Queries<S> queries;
  private final ReadQueue<S> reads;
  private final LeaderRequests leaderRequests;

  /// When overdue requests are looked for next, if there is any request.
  private long sweepAt;

  /// @param mustSnapshotFirst whether members can be added only after the next snapshot
  /// @param seenSnapshotIndex the highest index of a snapshot that has begun to arrive
  public ClientRequests(
      NodeContext context,
      NodeLog log,
      Peers peers,
      GroupState state,
      S stateMachine,
      RequestQueue queue,
      BooleanSupplier mustSnapshotFirst,
      LongSupplier seenSnapshotIndex,
      CopyGuard copyGuard) {
    this.context = context;
    this.mailbox = state.mailbox();
    RequestQueue.GroupPart groupPart = queue.newGroupPart();
    this.commands =
        new Commands<>(
            context, log, peers, state, stateMachine, queue, pending, groupPart, seenSnapshotIndex);
    this.reads = new ReadQueue<>(context.origin());
    this.queries = new Queries<>(context, state, stateMachine, queue, reads, groupPart);
    this.leaderRequests =
        new LeaderRequests(
            context, peers, state, queue, pending, groupPart, mustSnapshotFirst, copyGuard);
  }

  public Commands<R> commands() {
    return commands;
  }

  public Queries<S> queries() {
    return queries;
  }

  /// The queries that need the leader's confirmation.
  public ReadQueue<S> reads() {
    return reads;
  }

  public LeaderRequests leaderRequests() {
    return leaderRequests;
  }

  /// The node's log is full, or is so no more.
  public void roomChanged() {
    if (!commands.isEmpty() || !pending.isEmpty()) {
      mailbox.requestStep();
    }
  }

  // ---- time

  /// Ends overdue requests, and asks the leader again if an answer is late. It then asks in each
  /// heartbeat interval, since a link may lose most questions or their answers.
  public void expire(long now) {
    if (nextDeadline() - now > 0) {
      return;
    }
    commands.sweep(now);
    queries.endOverdue(now);
    leaderRequests.endOverdue(now);
    if (reads.repeatIfOlderThan(now - context.electionTimeoutNanos() / 2)) {
      context.delays().slowReadIndexes().increment();
    }
    sweepAt = now + context.options().engineOptions().heartbeatInterval().toNanos();
    mailbox.requestStep();
  }

  /// When [#expire] has something to do next, at the latest.
  public long nextDeadline() {
    boolean isEmpty = commands.isEmpty() && queries.isEmpty() && pending.isEmpty();
    return isEmpty ? Long.MAX_VALUE : sweepAt;
  }

  // ---- leaders

  /// Another epoch has begun, or its leader has become known.
  public void leaderChanged(Event.Leadership current) {
    commands.leaderChanged(current);
    current.leader().ifPresent(id -> leaderRequests.leaderChanged(current.epoch(), id));
    reads.askAgain();
  }

  /// The no-op of this epoch is applied. What was given to leaders of earlier epochs and is not
  /// applied by now will never be.
  public void epochOpened(long epoch) {
    commands.epochOpened(epoch);
    leaderRequests.epochOpened(epoch);
  }

  /// The state is now that of another member's snapshot. It may contain what is in flight, or not.
  public void snapshotInstalled(long index) {
    commands.snapshotInstalled(index);
    leaderRequests.snapshotInstalled();
  }

  /// Ends all requests.
  public void stop() {
    commands.stop();
    queries.stop();
    leaderRequests.stop();
  }
}
