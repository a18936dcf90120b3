package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.leadership.CampaignRole;
import io.quorate.protocol.leadership.ConfigurationHistory;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Learn;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Learned;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Prepare;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Promise;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Truncated;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Phase 1, once for all slots that this node does not know to be chosen (Paxos Made Simple §3):
///
/// 1. It sends `Prepare` to all acceptors and collects their promises. Like any other promise, its
///    own counts once it is durable. A long promise arrives in several parts.
/// 2. When a prepare quorum has promised, it learns the slots that another member of the quorum
///    knows to be chosen. So a node may become leader although it lacks part of the log. If the
///    other node has dropped these slots, this node needs a snapshot and gives up.
/// 3. [SafeValues] determines the values for the slots after that, and the node becomes [Leader].
///
/// Example with three acceptors. Node 3 knows that slot 1 is chosen, and prepares ballot 3.3 from
/// slot 2 on. Node 1 promises it, knows that slots 1 and 2 are chosen, and has accepted `c` in slot
/// 3. Node 2 is down. Nodes 1 and 3 are a quorum, so node 3 asks node 1 for slot 2, learns it, and
/// becomes leader. It proposes `c` again for slot 3 and its no-op for slot 4.
///
/// The node starts over after an election timeout without progress. Each part of a promise, and
/// each part of what it learns, is progress.
final class Preparing extends CampaignRole<MultiPaxosMessage> implements Proposer {
  /// The promise of one acceptor, as far as it has arrived.
  private static final class Promised {
    final List<Accepted> accepted = new ArrayList<>();
    long chosen;
    long configurationIndex;
    boolean complete;

    /// Whether an earlier part has reached as far. Answering each copy of a part would multiply the
    /// copies of all later ones.
    boolean has(Promise part) {
      return complete
          || (part.more()
              && !accepted.isEmpty()
              && part.accepted().getLast().slot() <= accepted.getLast().slot());
    }

    void add(Promise promise) {
      accepted.addAll(promise.accepted());
      chosen = Math.max(chosen, promise.chosen());
      configurationIndex = Math.max(configurationIndex, promise.configurationIndex());
      complete = !promise.more();
    }
  }

  private final MultiPaxos paxos;
  private final Ballot ballot;
  private final boolean handover;

  /// The members that decide about the slots to prepare.
  private final ConfigurationHistory.Entry deciding;

  private final Map<NodeId, Promised> promises = new TreeMap<>();

  /// The chosen slots from here on were requested from another node; 0 if none were.
  private long learningFrom;

  /// @param ballot a new one of this node, which has promised it
  /// @param handover whether the leader has asked for this
  Preparing(MultiPaxos paxos, Ballot ballot, boolean handover) {
    super(paxos.context());
    this.paxos = paxos;
    this.ballot = ballot;
    this.handover = handover;
    this.deciding = paxos.learner().configurations().inForce();
  }

  @Override
  public void enter() {
    paxos.effects().timer(paxos.timeouts().electionTimeout());
    paxos.broadcast(new Prepare(ballot, paxos.learner().chosen() + 1, handover));
  }

  @Override
  public void receive(NodeId from, MultiPaxosMessage message) {
    switch (message) {
      case Promise promise -> promised(from, promise);
      case Learned(_, var first, var values) -> learned(first, values);
      case Truncated(_, var source, var atLeast) -> {
        paxos.effects().emit(new Event.SnapshotNeeded(source, atLeast));
        paxos.become(Follower.withoutLeader(paxos));
      }
      default -> {} // for another role, or late
    }
  }

  private void promised(NodeId from, Promise promise) {
    Promised known = promises.computeIfAbsent(from, _ -> new Promised());
    if (known.has(promise)) {
      return;
    }
    known.add(promise);
    if (promise.more()) {
      long next = promise.accepted().getLast().slot() + 1;
      paxos.effects().timer(paxos.timeouts().electionTimeout());
      paxos.send(from, new Prepare(ballot, next, handover));
    } else {
      leadIfPossible();
    }
  }

  @Override
  public void persisted() {
    if (paxos.effects().promiseIsDurable() && !promises.containsKey(paxos.self())) {
      long from = paxos.learner().chosen() + 1;
      promised(paxos.self(), paxos.acceptor().promise(ballot, from, Long.MAX_VALUE));
    }
  }

  private void leadIfPossible() {
    if (!paxos.isPrepareQuorum(this::hasPromised)) {
      return;
    }
    Map.Entry<NodeId, Promised> ahead =
        promises.entrySet().stream()
            .filter(entry -> hasPromised(entry.getKey()))
            .max(Comparator.comparingLong(entry -> entry.getValue().chosen))
            .orElseThrow();
    if (ahead.getValue().chosen > paxos.learner().chosen()) {
      learnFrom(ahead.getKey());
    } else {
      lead();
    }
  }

  private boolean hasPromised(NodeId node) {
    Promised promised = promises.get(node);
    return promised != null && promised.complete;
  }

  private void learnFrom(NodeId node) {
    long from = paxos.learner().chosen() + 1;
    if (learningFrom < from) {
      learningFrom = from;
      paxos.effects().timer(paxos.timeouts().electionTimeout());
      paxos.send(node, new Learn(ballot, from));
    }
  }

  private void learned(long first, List<Value> values) {
    long slot = first;
    for (Value value : values) {
      if (slot == paxos.learner().chosen() + 1) {
        paxos.learn(new Accepted(slot, ballot, value));
      }
      slot++;
    }
    if (paxos.learner().configurations().inForce().equals(deciding)) {
      leadIfPossible();
    } else {
      // The members have changed, and the new ones may have a leader already.
      paxos.become(Follower.withoutLeader(paxos));
    }
  }

  /// Only values that were accepted under the current members count. What an acceptor has accepted
  /// under earlier ones cannot be chosen any more.
  private void lead() {
    List<Accepted> accepted = new ArrayList<>();
    promises.forEach((node, promised) -> {
      if (promised.complete
          && deciding.configuration().isVoter(node)
          && promised.configurationIndex == deciding.index()) {
        accepted.addAll(promised.accepted);
      }
    });
    List<Value> values = SafeValues.after(paxos.learner().chosen(), accepted);
    paxos.become(new Leader(paxos, ballot, values));
  }

  @Override
  protected void startOver() {
    paxos.become(new PreVoting(paxos));
  }

  @Override
  public List<NodeId> supporters() {
    return promises.keySet().stream().filter(this::hasPromised).toList();
  }

  @Override
  public String title() {
    return "preparing";
  }
}
