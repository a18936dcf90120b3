package io.quorate.simulator.invariant;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// A Raft node that has granted a read lease votes in no later term until the lease has expired by
/// its own clock, even after a restart. Elections that a leader has asked for are exempt.
final class LeasePromisesAreKept implements Observer.OnReceive, Observer.OnSend {
  private static final Rule RULE = Rule.of(LeasePromisesAreKept.class);

  private record Heartbeat(Member receiver, long term, long round) {}

  private record Promise(long term, long until) {}

  /// The time of the first arrival. A lease begins then at the earliest.
  private final Map<Heartbeat, Long> arrivals = new HashMap<>();

  private final Map<Member, Promise> promises = new HashMap<>();
  private final Set<Long> handoverTerms = new HashSet<>();

  @Override
  public void onReceive(Member member, NodeId from, PeerMessage message) {
    if (message instanceof PeerMessage.Protocol(_, RaftMessage.Heartbeat(var term, var round, _))) {
      arrivals.putIfAbsent(new Heartbeat(member, term, round), clock(member));
    }
  }

  @Override
  public void onSend(Member member, NodeId to, PeerMessage message) {
    if (message instanceof PeerMessage.Protocol(_, RaftMessage raft)) {
      switch (raft) {
        case RaftMessage.HeartbeatReply(var term, var round, var lease) -> {
          Long arrival = arrivals.remove(new Heartbeat(member, term, round));
          if (arrival != null) {
            promises.put(member, new Promise(term, arrival + lease.toNanos()));
          }
        }
        case RaftMessage.RequestVote request when request.handover() ->
            handoverTerms.add(request.term());
        case RaftMessage.RequestVote request -> requireFree(member, request.term());
        case RaftMessage.Vote vote when vote.granted() -> requireFree(member, vote.term());
        default -> {}
      }
    }
  }

  private void requireFree(Member member, long term) {
    Promise promise = promises.get(member);
    if (promise != null
        && term > promise.term
        && !handoverTerms.contains(term)
        && member.diskLoss().isEmpty()) {
      RULE.require(
          clock(member) >= promise.until,
          "node %s votes in term %d, %d us before the end of the lease that it granted in term %d",
          member.id(),
          term,
          (promise.until - clock(member)) / 1000,
          promise.term);
    }
  }

  private static long clock(Member member) {
    return member.machine().pace().monotonic();
  }
}
