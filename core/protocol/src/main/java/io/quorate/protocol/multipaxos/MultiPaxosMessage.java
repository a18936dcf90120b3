package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import java.util.List;

/// The messages of Multi-Paxos. Each carries the ballot that it belongs to. A [Rejection] and a
/// [PreVoteRequest] carry the highest ballot that the sender has promised.
public sealed interface MultiPaxosMessage extends Message {
  Ballot ballot();

  @Override
  default boolean mayOvertake() {
    return switch (this) {
      case HeartbeatReply _,
          Acceptance _,
          ReadIndex _,
          ReadIndexReply _,
          PreVoteRequest _,
          PreVoteResponse _,
          Prepare _,
          Rejection _ ->
          true;
      case Heartbeat(_, var round, _) -> !Heartbeat.isLossCheck(round);
      case TakeOver(_, var hasWholeLog) -> hasWholeLog;
      case Accept _, Chosen _, Promise _, Learn _, Learned _, Truncated _, Quiesce _, Wake _ ->
          false;
    };
  }

  // ---- pre-vote

  /// The sender has not heard from a leader for too long, and asks whether the receiver has. Sent
  /// before a ballot is prepared, so that a node that cannot win does not depose a leader.
  record PreVoteRequest(Ballot ballot) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "PreVoteRequest ballot=" + ballot;
    }
  }

  /// @param granted whether the sender hears no leader either
  record PreVoteResponse(Ballot ballot, boolean granted) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "PreVoteResponse ballot=" + ballot + (granted ? " granted" : " refused");
    }
  }

  // ---- phase 1

  /// Phase 1a, for all slots from `from` on (Paxos Made Simple §3).
  ///
  /// @param handover the leader has asked for this, so acceptors do not protect it
  record Prepare(Ballot ballot, long from, boolean handover) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "Prepare ballot=%s from=%d%s".formatted(ballot, from, handover ? " handover" : "");
    }
  }

  /// Phase 1b: the sender accepts nothing of a lower ballot any more, and has accepted these
  /// values.
  ///
  /// @param chosen all slots up to here are chosen; `accepted` holds later ones
  /// @param configurationIndex the slot of the configuration under which the values were accepted
  /// @param accepted in order of slots
  /// @param more whether there are later slots that did not fit; another Prepare asks for them
  record Promise(
      Ballot ballot, long chosen, long configurationIndex, List<Accepted> accepted, boolean more)
      implements MultiPaxosMessage {
    public Promise {
      accepted = List.copyOf(accepted);
    }

    @Override
    public String toString() {
      return "Promise ballot=%s chosen=%d %s%s"
          .formatted(ballot, chosen, accepted, more ? " and more" : "");
    }
  }

  /// Asks an acceptor that has promised for the chosen values from slot `from` on.
  record Learn(Ballot ballot, long from) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "Learn ballot=" + ballot + " from=" + from;
    }
  }

  /// These values are chosen for the slots from `first` on.
  record Learned(Ballot ballot, long first, List<Value> values) implements MultiPaxosMessage {
    public Learned {
      values = List.copyOf(values);
    }

    @Override
    public boolean carriesEntries() {
      return true;
    }

    @Override
    public String toString() {
      return "Learned ballot=%s first=%d %s".formatted(ballot, first, values);
    }
  }

  // ---- phase 2

  /// Phase 2a, for consecutive slots from `first` on. Also sent for chosen slots that the receiver
  /// lacks.
  ///
  /// @param configurationIndex the slot of the configuration that decides about these slots
  /// @param chosen all slots up to here are chosen; values accepted in this ballot are the chosen
  ///   ones
  record Accept(Ballot ballot, long configurationIndex, long first, List<Value> values, long chosen)
      implements MultiPaxosMessage {
    public Accept {
      values = List.copyOf(values);
    }

    @Override
    public boolean carriesEntries() {
      return true;
    }

    @Override
    public String toString() {
      return "Accept ballot=%s first=%d %s chosen=%d".formatted(ballot, first, values, chosen);
    }
  }

  /// Phase 2b: the sender has accepted the slots from `first` to `last` in this ballot, durably.
  record Acceptance(Ballot ballot, long first, long last) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "Acceptance ballot=%s slots=%d..%d".formatted(ballot, first, last);
    }
  }

  /// As [Accept#chosen], if there is nothing to accept.
  record Chosen(Ballot ballot, long chosen) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "Chosen ballot=" + ballot + " chosen=" + chosen;
    }
  }

  /// Tells the proposer of a lower ballot that the sender has promised this one, as Paxos Made
  /// Simple §2.5 recommends.
  record Rejection(Ballot ballot) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "Rejection ballot=" + ballot;
    }
  }

  // ---- leader and followers

  /// A leader's heartbeat. The answer waits for no disk. It shows whether the receiver has promised
  /// a higher ballot, and which slots it lacks. Each heartbeat has a higher round than the one
  /// before, and the reply repeats it.
  ///
  /// Heartbeats with even rounds overtake values on a slow connection, so that reads and followers
  /// do not wait for megabytes. What their replies name as missing may still be under way. A
  /// heartbeat with an odd round is a *loss check*: it stays behind the values that were sent
  /// before it, so the reply shows which of them are lost.
  record Heartbeat(Ballot ballot, long round, long chosen) implements MultiPaxosMessage {
    static boolean isLossCheck(long round) {
      return round % 2 != 0;
    }

    @Override
    public String toString() {
      return "Heartbeat ballot=%s round=%d chosen=%d".formatted(ballot, round, chosen);
    }
  }

  /// The sender has promised no higher ballot.
  ///
  /// @param held every slot up to here is chosen or accepted in this ballot, durably
  /// @param missing the first slot that is neither, durable or not
  /// @param missingTo the last slot of this gap; [Long#MAX_VALUE] if nothing follows it
  record HeartbeatReply(Ballot ballot, long round, long held, long missing, long missingTo)
      implements MultiPaxosMessage {
    @Override
    public String toString() {
      String end = missingTo == Long.MAX_VALUE ? "" : Long.toString(missingTo);
      return "HeartbeatReply ballot=%s round=%d held=%d missing=%d..%s"
          .formatted(ballot, round, held, missing, end);
    }
  }

  /// The leader becomes quiescent. All slots up to `chosen` are chosen, and there are no later
  /// proposals. A follower that knows all of them stops its election timer until the next message.
  record Quiesce(Ballot ballot, long chosen) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "Quiesce ballot=" + ballot + " chosen=" + chosen;
    }
  }

  /// Asks a leader that may be quiescent for heartbeats. A follower that wakes up sends it to its
  /// leader, a member without a vote and without a leader to all voters.
  record Wake(Ballot ballot) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "Wake ballot=" + ballot;
    }
  }

  /// The sender's log does not hold the slots any more that the receiver lacks. The receiver has to
  /// fetch a snapshot that reaches at least `atLeast` from `source`.
  record Truncated(Ballot ballot, NodeId source, long atLeast) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "Truncated ballot=%s source=%s atLeast=%d".formatted(ballot, source, atLeast);
    }
  }

  /// Asks the leader for a read index. The number is chosen by the sender.
  record ReadIndex(Ballot ballot, long number) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "ReadIndex ballot=" + ballot + " number=" + number;
    }
  }

  record ReadIndexReply(Ballot ballot, long number, long index) implements MultiPaxosMessage {
    @Override
    public String toString() {
      return "ReadIndexReply ballot=%s number=%d index=%d".formatted(ballot, number, index);
    }
  }

  /// The leader of this ballot transfers its leadership to the receiver, which prepares a ballot at
  /// once.
  ///
  /// @param hasWholeLog whether the receiver holds all entries of the leader, so that it need not
  ///   wait for any. Only the sender uses this; it is not transmitted
  record TakeOver(Ballot ballot, boolean hasWholeLog) implements MultiPaxosMessage {
    public TakeOver(Ballot ballot) {
      this(ballot, false);
    }

    @Override
    public String toString() {
      return "TakeOver ballot=" + ballot;
    }
  }
}
