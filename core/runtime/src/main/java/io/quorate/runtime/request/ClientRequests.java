package io.quorate.runtime.request;

import io.quorate.protocol.Event;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.replica.Replica;

/// All requests that clients have given to one replica: [Commands], [Queries], and [LeaderRequests]
/// about the group itself. Here is what concerns all of them: their timeouts, and changes of the
/// leader.
///
/// Owned by the node's thread, except for submitting requests.
///
/// @param <S> the state machine
/// @param <R> what its commands result in
public final class ClientRequests<S extends StateMachine<R>, R> {
  private final Replica<S, R> replica;
  private final Node node;
  private final PendingRequests pending = new PendingRequests();
  public final Commands<R> commands;
  public final Queries<S> queries;

  /// The queries that need the leader's confirmation.
  public final ReadQueue<S> reads;

  public final LeaderRequests leaderRequests;

  /// When overdue requests are looked for next, if there is any request.
  private long sweepAt;

  public ClientRequests(Replica<S, R> replica, Node node) {
    this.replica = replica;
    this.node = node;
    RequestQueue.GroupPart open = node.requests.newGroupPart();
    this.commands = new Commands<>(replica, node, pending, open);
    this.reads = new ReadQueue<>(node.origin);
    this.queries = new Queries<>(replica, node, reads, open);
    this.leaderRequests = new LeaderRequests(replica, node, pending, open);
  }

  /// The node's log is full, or is so no more.
  public void roomChanged() {
    if (!commands.isEmpty() || !pending.isEmpty()) {
      replica.requestStep();
    }
  }

  // ---- time

  /// Ends overdue requests, and asks the leader again if an answer is late.
  public void expire(long now) {
    if (nextDeadline() - now > 0) {
      return;
    }
    commands.sweep(now);
    queries.endOverdue(now);
    leaderRequests.endOverdue(now);
    reads.repeatIfOlderThan(now - node.options.engineOptions().electionTimeout().toNanos() / 2);
    sweepAt = now + node.options.engineOptions().heartbeatInterval().toNanos();
    replica.requestStep();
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
  public void snapshotInstalled() {
    commands.snapshotInstalled();
    leaderRequests.snapshotInstalled();
  }

  /// Ends all requests.
  public void stop() {
    commands.stop();
    queries.stop();
    leaderRequests.stop();
  }
}
