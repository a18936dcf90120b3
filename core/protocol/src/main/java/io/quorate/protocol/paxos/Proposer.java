package io.quorate.protocol.paxos;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.paxos.PaxosMessage.Accept;
import io.quorate.protocol.paxos.PaxosMessage.Prepare;
import io.quorate.protocol.paxos.PaxosMessage.Promise;
import io.quorate.protocol.paxos.PaxosMessage.Rejected;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Issues proposals in rounds of two phases (§2.2), until a value is chosen.
///
/// A number is durable before it is sent to any acceptor, and the next one is higher than all on
/// the disk. So a proposer uses no number twice, even after a restart (§2.5, last paragraph), and
/// need not be an acceptor.
///
/// If an acceptor has promised a higher number, the proposer gives up the round, waits for a random
/// time, and continues above that number. Without the wait two proposers could preempt each other
/// for ever.
public final class Proposer {
  /// What the proposer is doing.
  sealed interface Phase {
    /// There is no request, or it is done.
    record Idle() implements Phase {}

    /// Phase 1: it collects promises.
    record Preparing(ProposalNumber number, Map<NodeId, Optional<Proposal>> promises)
        implements Phase {
      Preparing(ProposalNumber number) {
        this(number, new TreeMap<>());
      }

      Preparing with(NodeId acceptor, Optional<Proposal> accepted) {
        Map<NodeId, Optional<Proposal>> more = new TreeMap<>(promises);
        more.put(acceptor, accepted);
        return new Preparing(number, more);
      }
    }

    /// Phase 2: it has sent a proposal.
    record Proposing(Proposal proposal) implements Phase {}

    /// It was preempted and waits for its next round.
    record BackingOff() implements Phase {}
  }

  private final NodeId self;
  private final Configuration acceptors;
  private final ProposerOptions options;

  /// The highest number that this proposer has used, including earlier runs of the process.
  private ProposalNumber highestUsed;

  /// The highest number that an acceptor is known to have promised.
  private ProposalNumber promised = ProposalNumber.NONE;

  /// The value to propose if the acceptors report none. Empty if there was only an inquiry.
  private Optional<Bytes> ownValue = Optional.empty();

  private Phase phase = new Phase.Idle();

  /// @param state what its disk holds
  public Proposer(NodeId self, Configuration acceptors, ProposerOptions options, PaxosState state) {
    this.self = self;
    this.acceptors = acceptors;
    this.options = options;
    this.highestUsed = state.highestUsed();
  }

  /// Proposes a value. Afterwards a value will be chosen: this one or another. A second call does
  /// not replace the value of the first.
  public List<Effect> propose(Bytes value) {
    if (ownValue.isEmpty()) {
      ownValue = Optional.of(value);
    }
    return phase instanceof Phase.Idle ? nextRound() : List.of();
  }

  /// Starts a round to find out whether a value is chosen. If an acceptor reports a value, that is
  /// proposed again, so that the learners learn it. If no acceptor of a quorum has accepted any,
  /// the result is [Event.NothingChosen], unless the proposer has a value of its own. A round under
  /// way is given up, because it may have begun before an event that the caller knows of.
  public List<Effect> inquire() {
    return nextRound();
  }

  /// Phase 1a.
  private List<Effect> nextRound() {
    ProposalNumber highest = promised.isAbove(highestUsed) ? promised : highestUsed;
    highestUsed = new ProposalNumber(highest.round() + 1, self);
    phase = new Phase.Preparing(highestUsed);
    return List.of(
        new PaxosWrite.NumberUsed(highestUsed).then(toAcceptors(new Prepare(highestUsed))),
        wait(options.roundTimeout(), options.roundTimeout().multipliedBy(2)));
  }

  /// Phase 1b, as received. With a quorum of promises phase 2a follows.
  public List<Effect> receive(NodeId acceptor, Promise promise) {
    if (!(phase instanceof Phase.Preparing preparing)
        || !preparing.number().equals(promise.number())) {
      return List.of(); // it answers a round that was given up
    }
    Phase.Preparing more = preparing.with(acceptor, promise.accepted());
    phase = more;
    return acceptors.isQuorum(more.promises()::containsKey) ? propose(more) : List.of();
  }

  private List<Effect> propose(Phase.Preparing prepared) {
    Optional<Bytes> value = highestAccepted(prepared).map(Proposal::value).or(() -> ownValue);
    if (value.isEmpty()) {
      phase = new Phase.Idle();
      return List.of(
          new Effect.Disarm(Timer.NEXT_ROUND), new Effect.Emit(new Event.NothingChosen()));
    }
    Proposal proposal = new Proposal(prepared.number(), value.get());
    phase = new Phase.Proposing(proposal);
    return toAcceptors(new Accept(proposal));
  }

  /// P2c: "v is the value of the highest-numbered proposal among all proposals numbered less than n
  /// accepted by the acceptors in S".
  private static Optional<Proposal> highestAccepted(Phase.Preparing prepared) {
    return prepared.promises().values().stream()
        .flatMap(Optional::stream)
        .max(Comparator.comparing(Proposal::number));
  }

  /// An acceptor has promised a higher number, so the round is given up (§2.2, end).
  public List<Effect> receive(Rejected rejected) {
    if (!isUnderWay(rejected.number())) {
      return List.of();
    }
    promised = rejected.promised().isAbove(promised) ? rejected.promised() : promised;
    phase = new Phase.BackingOff();
    return List.of(wait(Duration.ZERO, options.backOff()));
  }

  private boolean isUnderWay(ProposalNumber number) {
    return switch (phase) {
      case Phase.Preparing preparing -> preparing.number().equals(number);
      case Phase.Proposing(var proposal) -> proposal.number().equals(number);
      case Phase.Idle _, Phase.BackingOff _ -> false;
    };
  }

  /// The round has timed out, or the back-off is over.
  public List<Effect> expire() {
    return phase instanceof Phase.Idle ? List.of() : nextRound();
  }

  /// A value was chosen.
  public List<Effect> chosen() {
    if (phase instanceof Phase.Idle) {
      return List.of();
    }
    phase = new Phase.Idle();
    return List.of(new Effect.Disarm(Timer.NEXT_ROUND));
  }

  private Effect wait(Duration atLeast, Duration atMost) {
    return new Effect.Arm(Timer.NEXT_ROUND, atLeast, atMost);
  }

  private List<Effect> toAcceptors(PaxosMessage message) {
    List<Effect> sends = new ArrayList<>();
    for (NodeId acceptor : acceptors.allVoters()) {
      sends.add(new Effect.Send(acceptor, message));
    }
    return sends;
  }

  @Override
  public String toString() {
    return "%s, used %s, highest promise known %s".formatted(phase, highestUsed, promised);
  }
}
