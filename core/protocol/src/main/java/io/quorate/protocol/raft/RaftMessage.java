package io.quorate.protocol.raft;

import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.List;

/// The messages of Raft. Each carries the sender's term. Only pre-votes are requested and granted
/// for the term that the sender of the request would enter.
public sealed interface RaftMessage extends Message {
  long term();

  /// What follows the leader's log stays in order. Otherwise the follower would miss entries that
  /// are still under way.
  @Override
  default boolean mayOvertake() {
    return switch (this) {
      case Heartbeat _,
          HeartbeatReply _,
          AppendAccepted _,
          AppendRejected _,
          ReadIndex _,
          ReadIndexReply _,
          RequestPreVote _,
          PreVote _,
          RequestVote _,
          Vote _,
          NewerTerm _ ->
          true;
      case TimeoutNow(_, var hasWholeLog) -> hasWholeLog;
      case AppendEntries _, Committed _, InstallSnapshot _, Quiesce _, Wake _ -> false;
    };
  }

  /// Asks whether the receiver would vote for the sender in this term. Sent before the term is
  /// entered, so that a server that cannot win does not depose a leader (Raft thesis §9.6).
  record RequestPreVote(long term, EntryId last) implements RaftMessage {
    @Override
    public String toString() {
      return "RequestPreVote term=" + term + " last=" + last;
    }
  }

  record PreVote(long term, boolean granted) implements RaftMessage {
    @Override
    public String toString() {
      return "PreVote term=" + term + (granted ? " granted" : " refused");
    }
  }

  /// Raft §5.2 and §5.4.1.
  ///
  /// @param handover the leader has asked for this election, so voters do not protect it (Raft
  ///   thesis §3.10 and §4.2.3)
  record RequestVote(long term, EntryId last, boolean handover) implements RaftMessage {
    public RequestVote(long term, EntryId last) {
      this(term, last, false);
    }

    @Override
    public String toString() {
      return "RequestVote term=" + term + " last=" + last + (handover ? " handover" : "");
    }
  }

  record Vote(long term, boolean granted) implements RaftMessage {
    @Override
    public String toString() {
      return "Vote term=" + term + (granted ? " granted" : " refused");
    }
  }

  /// Entries that follow `previous` in the leader's log, and how far the log is committed (Raft
  /// §5.3).
  record AppendEntries(long term, EntryId previous, List<Entry> entries, long commit)
      implements RaftMessage {
    public AppendEntries {
      entries = List.copyOf(entries);
    }

    @Override
    public boolean carriesEntries() {
      return !entries.isEmpty();
    }

    @Override
    public String toString() {
      return "AppendEntries term=%d previous=%s commit=%d %s"
          .formatted(term, previous, commit, entries);
    }
  }

  /// This entry is committed, and so are all before it. Sent instead of [AppendEntries] when there
  /// are no entries to send. The receiver answers only if it lacks the entry, with
  /// [AppendRejected]. If the message is lost, the next heartbeat carries the commit index.
  record Committed(long term, EntryId last) implements RaftMessage {
    @Override
    public String toString() {
      return "Committed term=" + term + " last=" + last;
    }
  }

  /// The sender's log equals the leader's up to `match`, and is durable up to there.
  record AppendAccepted(long term, long match) implements RaftMessage {
    @Override
    public String toString() {
      return "AppendAccepted term=" + term + " match=" + match;
    }
  }

  /// The sender's log does not hold the entry `previous` that the leader has named. The hint is the
  /// last entry of that log which may be in both logs.
  record AppendRejected(long term, EntryId previous, EntryId hint) implements RaftMessage {
    @Override
    public String toString() {
      return "AppendRejected term=%d previous=%s hint=%s".formatted(term, previous, hint);
    }
  }

  /// The leader's log does not hold the entries any more that the receiver needs next. The receiver
  /// has to fetch a snapshot that reaches at least `atLeast` from `source`, and then answers with
  /// [AppendAccepted]. In the paper the leader sends the snapshot itself (Raft §7).
  record InstallSnapshot(long term, NodeId source, long atLeast) implements RaftMessage {
    @Override
    public String toString() {
      return "InstallSnapshot term=%d source=%s atLeast=%d".formatted(term, source, atLeast);
    }
  }

  /// A leader's heartbeat. Separate from AppendEntries, so that the answer waits for no disk. If a
  /// quorum answers a round, the sender was still the leader when it sent that round.
  record Heartbeat(long term, long round, long commit) implements RaftMessage {
    @Override
    public String toString() {
      return "Heartbeat term=%d round=%d commit=%d".formatted(term, round, commit);
    }
  }

  /// @param lease for this long after the heartbeat has arrived, by its own clock, the sender
  ///   grants no vote or pre-vote to another server, unless this leader has asked for the election
  record HeartbeatReply(long term, long round, Duration lease) implements RaftMessage {
    /// Without a lease.
    public HeartbeatReply(long term, long round) {
      this(term, round, Duration.ZERO);
    }

    @Override
    public String toString() {
      String granted = lease.isZero() ? "" : " lease=" + lease.toMillis() + "ms";
      return "HeartbeatReply term=" + term + " round=" + round + granted;
    }
  }

  /// The leader becomes quiescent. Its log ends with `last` and is committed. A follower that holds
  /// the whole log stops its election timer until the next message. Not in the paper.
  record Quiesce(long term, EntryId last) implements RaftMessage {
    @Override
    public String toString() {
      return "Quiesce term=" + term + " last=" + last;
    }
  }

  /// Asks a leader that may be quiescent for heartbeats. A follower that wakes up sends it to its
  /// leader, a learner without a leader to all voters.
  record Wake(long term) implements RaftMessage {
    @Override
    public String toString() {
      return "Wake term=" + term;
    }
  }

  /// Tells the sender of an older term's message that a newer term has begun.
  record NewerTerm(long term) implements RaftMessage {
    @Override
    public String toString() {
      return "NewerTerm term=" + term;
    }
  }

  /// Asks the leader for a read index (Raft thesis §6.4). The number is chosen by the follower.
  record ReadIndex(long term, long number) implements RaftMessage {
    @Override
    public String toString() {
      return "ReadIndex term=" + term + " number=" + number;
    }
  }

  record ReadIndexReply(long term, long number, long index) implements RaftMessage {
    @Override
    public String toString() {
      return "ReadIndexReply term=%d number=%d index=%d".formatted(term, number, index);
    }
  }

  /// The leader of this term transfers its leadership to the receiver, which starts an election at
  /// once (Raft thesis §3.10).
  ///
  /// @param hasWholeLog whether the receiver holds all entries of the leader, so that it need not
  ///   wait for any. Only the sender uses this; it is not transmitted
  record TimeoutNow(long term, boolean hasWholeLog) implements RaftMessage {
    public TimeoutNow(long term) {
      this(term, false);
    }

    @Override
    public String toString() {
      return "TimeoutNow term=" + term;
    }
  }
}
