package io.quorate.protocol.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The durable state of a process in one instance: the result of all its writes.
///
/// @param highestUsed the highest number that the proposer has used
/// @param promised the acceptor accepts no proposal below this number
/// @param accepted the proposal with the highest number that the acceptor has accepted
public record PaxosState(
    ProposalNumber highestUsed, ProposalNumber promised, Optional<Proposal> accepted) {
  public static final PaxosState INITIAL =
      new PaxosState(ProposalNumber.NONE, ProposalNumber.NONE, Optional.empty());

  /// @throws IllegalArgumentException if the accepted number is above the promised one
  public PaxosState {
    if (accepted.isPresent() && accepted.get().number().isAbove(promised)) {
      throw new IllegalArgumentException(
          "accepted %s and promised only %s".formatted(accepted.get(), promised));
    }
  }

  /// The state after this write. The order of writes does not matter.
  public PaxosState with(PaxosWrite write) {
    return switch (write) {
      case PaxosWrite.NumberUsed(var number) ->
          new PaxosState(higher(highestUsed, number), promised, accepted);
      case PaxosWrite.Promised(var number) ->
          new PaxosState(highestUsed, higher(promised, number), accepted);
      case PaxosWrite.Accepted(var proposal) ->
          new PaxosState(
              highestUsed, higher(promised, proposal.number()), higher(accepted, proposal));
    };
  }

  /// The fewest writes that restore this state.
  public List<PaxosWrite> writes() {
    List<PaxosWrite> writes = new ArrayList<>();
    if (highestUsed.isAbove(ProposalNumber.NONE)) {
      writes.add(new PaxosWrite.NumberUsed(highestUsed));
    }
    if (accepted.filter(proposal -> proposal.number().equals(promised)).isEmpty()
        && promised.isAbove(ProposalNumber.NONE)) {
      writes.add(new PaxosWrite.Promised(promised));
    }
    accepted.map(PaxosWrite.Accepted::new).ifPresent(writes::add);
    return writes;
  }

  private static ProposalNumber higher(ProposalNumber one, ProposalNumber other) {
    return one.isAbove(other) ? one : other;
  }

  private static Optional<Proposal> higher(Optional<Proposal> one, Proposal other) {
    return one.isPresent() && one.get().number().isAbove(other.number()) ? one : Optional.of(other);
  }

  @Override
  public String toString() {
    return "used %s, promised %s, accepted %s"
        .formatted(highestUsed, promised, accepted.map(Proposal::toString).orElse("nothing"));
  }
}
