package io.quorate.protocol.leadership;

import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/// A node that follows a leader, or waits for one. This class decides how long it waits:
///
/// | event | the follower then waits |
/// | --- | --- |
/// | a message from the leader | one to two election timeouts |
/// | the connection to the leader is lost, or it knows no leader and a peer connects | one to three heartbeat intervals |
/// | its time was over while it was not a member, and a snapshot makes it one | one to two election timeouts |
/// | the leader becomes quiescent | for nothing: the runtime reports if the leader's node fails |
///
/// When the time is over, [#electionTimedOut] says what the follower does.
public abstract class FollowerRole<M extends Message> extends NonLeaderRole<M> {
  private final Effect.Arm firstTimeout;
  private Optional<NodeId> leader;
  private long leaderHeardAt;

  /// A connection was lost or made, and no message from a leader has arrived since. The first such
  /// hint shortens the wait. A later one must not restart the timer: a connection that comes and
  /// goes would postpone the election for ever.
  private boolean hintReceived;

  /// The leader sends nothing until there is a request. The runtime watches the leader's node.
  private boolean quiescent;

  /// The election timer has expired and was not armed again, because the node was not a member.
  private boolean timerStopped;

  protected FollowerRole(NodeContext node, Optional<NodeId> leader, Effect.Arm firstTimeout) {
    super(node);
    this.leader = leader;
    this.leaderHeardAt = node.now();
    this.firstTimeout = firstTimeout;
  }

  /// How long a node waits that has just started. A node without others starts an election at once.
  /// Any other does not wait for a whole election timeout, since its leader may have failed
  /// together with it; the pre-vote protects a leader that is alive.
  protected static Effect.Arm timeoutAtStart(Timeouts timeouts, boolean isAlone) {
    return isAlone
        ? new Effect.Arm(Timer.ELECTION, Duration.ZERO, Duration.ZERO)
        : timeouts.preVoteTimeout();
  }

  // ---- what the protocol adds

  /// The follower has not heard from a leader for too long.
  protected abstract void electionTimedOut();

  /// Asks a quiescent leader for heartbeats.
  protected abstract M wakeMessage();

  /// Asks the leader for a read index.
  protected abstract M readIndexMessage(long number);

  /// Whether the follower has to wait for the whole timeout, whatever happens to connections.
  protected boolean ignoresHints() {
    return false;
  }

  // ---- waiting for the leader

  @Override
  public void enter() {
    node.effects().timer(firstTimeout);
  }

  /// A message from the leader has arrived.
  protected final void heardFrom(NodeId current) {
    leader = Optional.of(current);
    leaderHeardAt = node.now();
    hintReceived = false;
    quiescent = false;
    timerStopped = false;
    node.effects().timer(node.timeouts().electionTimeout());
  }

  /// The leader is quiescent, and this follower has everything that is committed.
  protected final void quiesce() {
    quiescent = true;
    node.effects().timer(new Effect.Disarm(Timer.ELECTION));
  }

  /// From now on the follower needs heartbeats from the leader again, which may be quiescent.
  @Override
  public void wake() {
    if (quiescent) {
      NodeId current = leader.orElseThrow();
      heardFrom(current);
      node.effects().send(current, wakeMessage());
    }
  }

  @Override
  public Set<NodeId> livenessDependencies() {
    return quiescent ? Collections.singleton(leader.orElseThrow()) : Collections.emptySet();
  }

  /// This peer may have the vote that was missing to elect a leader.
  @Override
  public void connected(NodeId peer) {
    if (leader.isEmpty()) {
      hint();
    }
  }

  /// A process that fails loses its connections at once, long before an election timeout has
  /// passed. So the leader gets only a few heartbeat intervals to be heard over a new connection.
  /// The pre-vote protects a leader that the others still hear.
  @Override
  public void disconnected(NodeId peer) {
    if (leader.filter(peer::equals).isPresent()) {
      wake();
      hint();
    }
  }

  /// The election timeout has passed already. The rest of the wait is random, so that not all
  /// followers start an election at the same moment.
  @Override
  public void unresponsive(NodeId peer) {
    disconnected(peer);
  }

  private void hint() {
    if (!hintReceived && !ignoresHints()) {
      hintReceived = true;
      node.effects().timer(node.timeouts().hintTimeout());
    }
  }

  @Override
  public void expire(Timer timer) {
    switch (timer) {
      case ELECTION -> {
        if (!quiescent) { // else the timer expired before the follower read that it needs none
          electionTimedOut();
        }
      }
      case HEARTBEAT, CHECK_QUORUM -> {} // a leader's
      case NEXT_ROUND -> {} // Basic Paxos's
    }
  }

  /// For a node without a vote, which cannot start an election: the voters may have elected another
  /// leader, and that may be quiescent. So the node asks all voters for heartbeats, and repeats
  /// that until it hears from a leader, since messages may be lost.
  protected final void askForLeader() {
    leader = Optional.empty();
    hintReceived = false;
    if (node.configuration().isMember(node.self())) {
      node.broadcast(wakeMessage());
      node.effects().timer(node.timeouts().electionTimeout());
    } else {
      timerStopped = true;
    }
  }

  /// A snapshot can make the node a member without a message from a leader. It needs its timer
  /// then: without one it would neither start an election nor wake a quiescent leader.
  @Override
  public void flush() {
    if (timerStopped && node.configuration().isMember(node.self())) {
      timerStopped = false;
      node.effects().timer(node.timeouts().electionTimeout());
    }
  }

  // ---- reads, and what the follower knows

  /// The question wakes a quiescent leader. The follower waits for the answer as for a heartbeat.
  @Override
  public void read(long number) {
    if (quiescent) {
      heardFrom(leader.orElseThrow());
    }
    leader.ifPresentOrElse(
        current -> node.effects().send(current, readIndexMessage(number)),
        () -> node.effects().emit(new Event.ReadRefused(number)));
  }

  @Override
  public Optional<NodeId> leader() {
    return leader;
  }

  @Override
  public boolean hasActiveLeader() {
    return leader.isPresent()
        && !hintReceived
        && (quiescent || node.now() - leaderHeardAt < node.options().electionTimeout().toNanos());
  }

  @Override
  public String title() {
    return "follower";
  }
}
