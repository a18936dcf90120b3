package io.quorate.protocol.paxos;

import io.quorate.protocol.Effect;
import io.quorate.protocol.Write;
import java.util.List;

/// What an agent writes before it answers (§2.5). The order of the writes of one instance does not
/// matter: of each kind the one with the highest number counts, and an acceptance is also a
/// promise.
public sealed interface PaxosWrite extends Write {
  /// Makes this durable, and then carries out `effects`. Agents do not wait for completions, so the
  /// write needs no number.
  default Effect then(List<Effect> effects) {
    return new Effect.Persist(this, 0, effects);
  }

  /// A proposer is about to use this number.
  record NumberUsed(ProposalNumber number) implements PaxosWrite {
    @Override
    public String toString() {
      return "used " + number;
    }
  }

  record Promised(ProposalNumber number) implements PaxosWrite {
    @Override
    public String toString() {
      return "promised " + number;
    }
  }

  record Accepted(Proposal proposal) implements PaxosWrite {
    @Override
    public String toString() {
      return "accepted " + proposal;
    }
  }
}
