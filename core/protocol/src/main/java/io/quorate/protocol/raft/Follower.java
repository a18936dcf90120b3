package io.quorate.protocol.raft;

import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.leadership.FollowerRole;
import io.quorate.protocol.raft.RaftMessage.AppendAccepted;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.AppendRejected;
import io.quorate.protocol.raft.RaftMessage.Committed;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import io.quorate.protocol.raft.RaftMessage.InstallSnapshot;
import io.quorate.protocol.raft.RaftMessage.NewerTerm;
import io.quorate.protocol.raft.RaftMessage.PreVote;
import io.quorate.protocol.raft.RaftMessage.Quiesce;
import io.quorate.protocol.raft.RaftMessage.ReadIndex;
import io.quorate.protocol.raft.RaftMessage.ReadIndexReply;
import io.quorate.protocol.raft.RaftMessage.RequestPreVote;
import io.quorate.protocol.raft.RaftMessage.RequestVote;
import io.quorate.protocol.raft.RaftMessage.TimeoutNow;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.protocol.raft.RaftMessage.Wake;
import java.util.Optional;

/// Takes over the log of its leader (Raft §5.3), and starts an election if it hears from no leader
/// (§5.2).
final class Follower extends FollowerRole<RaftMessage> implements Role {
  private static final long NOTHING = -1;

  private final Raft raft;

  /// How far this step has found the log equal to the leader's. One acknowledgement at the end of
  /// the step covers all of it.
  private long matched = NOTHING;

  /// The leader's log begins after this entry, and a snapshot that reaches it was requested.
  private long awaitedSnapshot = NOTHING;

  private Follower(Raft raft, Optional<NodeId> leader, Effect.Arm firstTimeout) {
    super(raft.context(), leader, firstTimeout);
    this.raft = raft;
  }

  static Follower atStart(Raft raft) {
    boolean isAlone = raft.configuration().isSoleVoter(raft.self());
    return new Follower(raft, Optional.empty(), timeoutAtStart(raft.timeouts(), isAlone));
  }

  static Follower withoutLeader(Raft raft) {
    return new Follower(raft, Optional.empty(), raft.timeouts().electionTimeout());
  }

  static Follower of(NodeId leader, Raft raft) {
    return new Follower(raft, Optional.of(leader), raft.timeouts().electionTimeout());
  }

  @Override
  public void receive(NodeId from, RaftMessage message) {
    switch (message) {
      case AppendEntries append -> {
        heardFrom(from);
        append(from, append);
      }
      case Committed(_, var last) -> {
        heardFrom(from);
        commit(from, last);
      }
      case Heartbeat heartbeat -> {
        heardFrom(from);
        raft.log().commitTo(heartbeat.commit());
        raft.send(from, new HeartbeatReply(raft.term(), heartbeat.round(), raft.grantLease()));
      }
      case InstallSnapshot install -> {
        heardFrom(from);
        requestSnapshot(install);
      }
      case Quiesce(_, var last) -> {
        heardFrom(from);
        quiesceAt(last);
      }
      case ReadIndexReply reply -> {
        raft.commitAnnounced(reply.index());
        raft.effects().emit(new Event.ReadConfirmed(reply.number(), reply.index()));
      }
      case TimeoutNow _ -> {
        if (leader().filter(from::equals).isPresent() && raft.mayStartElection()) {
          raft.startElection(true);
        }
      }
      // For a leader or a candidate, which this server is no longer.
      case RequestPreVote _,
          PreVote _,
          RequestVote _,
          Vote _,
          AppendAccepted _,
          AppendRejected _,
          HeartbeatReply _,
          NewerTerm _,
          Wake _,
          ReadIndex _ -> {}
    }
  }

  // ---- the log

  /// Figure 2, AppendEntries RPC. The acknowledgement covers only the prefix that this message has
  /// shown to be equal, and what both servers know to be committed. Later entries of this log may
  /// differ from the leader's.
  private void append(NodeId from, AppendEntries append) {
    raft.commitAnnounced(append.commit());
    RaftLog log = raft.log();
    EntryId previous = append.previous();
    if (!log.agreesAt(previous)) {
      reject(from, previous);
      return;
    }
    log.accept(append.entries());
    long lastVerified = previous.index() + append.entries().size();
    log.commitTo(Math.min(append.commit(), lastVerified));
    long committedInBoth = Math.min(append.commit(), log.commit());
    matched = Math.max(matched, Math.max(lastVerified, committedInBoth));
  }

  private void commit(NodeId from, EntryId last) {
    raft.commitAnnounced(last.index());
    if (raft.log().agreesAt(last)) {
      raft.log().commitTo(last.index());
    } else {
      reject(from, last);
    }
  }

  private void reject(NodeId from, EntryId missing) {
    EntryId hint = raft.log().lastAtMost(missing.index(), missing.term());
    raft.send(from, new AppendRejected(raft.term(), missing, hint));
  }

  /// The leader does not know how far this log is committed. If that is far enough, no snapshot is
  /// needed.
  private void requestSnapshot(InstallSnapshot install) {
    raft.commitAnnounced(install.atLeast());
    awaitedSnapshot = install.atLeast();
    if (raft.log().commit() < awaitedSnapshot) {
      raft.effects().emit(new Event.SnapshotNeeded(install.source(), awaitedSnapshot));
    } else {
      installed();
    }
  }

  /// Acknowledges only what the leader has said to be committed. The snapshot may reach further
  /// than the log of a deposed leader that does not know yet that it is deposed.
  @Override
  public void installed() {
    if (leader().isPresent()
        && awaitedSnapshot != NOTHING
        && awaitedSnapshot <= raft.log().commit()) {
      matched = Math.max(matched, awaitedSnapshot);
      awaitedSnapshot = NOTHING;
    }
  }

  @Override
  public void flush() {
    super.flush();
    if (matched != NOTHING) {
      NodeId leader = leader().orElseThrow();
      raft.effects().sendWhenWritten(leader, new AppendAccepted(raft.term(), matched));
      matched = NOTHING;
    }
  }

  // ---- the leader

  /// A follower that lacks entries keeps its timer, and asks the leader for heartbeats when that
  /// expires.
  private void quiesceAt(EntryId last) {
    raft.commitAnnounced(last.index());
    if (raft.log().last().equals(last)) {
      raft.log().commitTo(last.index());
      quiesce();
    }
  }

  @Override
  protected void electionTimedOut() {
    if (raft.isBoundByLease()) {
      raft.armElectionTimerAfterLease();
    } else if (raft.mayStartElection()) {
      raft.become(new PreCandidate(raft));
    } else {
      matched = NOTHING;
      askForLeader();
    }
  }

  /// A follower bound by a lease ignores disconnect hints.
  @Override
  protected boolean ignoresHints() {
    return raft.isBoundByLease();
  }

  @Override
  protected RaftMessage wakeMessage() {
    return new Wake(raft.term());
  }

  @Override
  protected RaftMessage readIndexMessage(long number) {
    return new ReadIndex(raft.term(), number);
  }
}
