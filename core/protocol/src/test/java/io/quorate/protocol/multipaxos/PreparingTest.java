package io.quorate.protocol.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Learn;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Learned;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.PreVoteResponse;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Prepare;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A candidate that lacks many slots needs longer than an election timeout, and continues while it
/// makes progress.
class PreparingTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);

  private final MultiPaxos candidate =
      new MultiPaxos(
          ONE,
          EngineOptions.DEFAULT,
          Quorums.MAJORITIES,
          MultiPaxosState.initial(Configuration.of(List.of(ONE, TWO, THREE))));

  @Test
  void each_learned_part_restarts_the_election_timer() {
    Ballot ballot = prepare();
    assertThat(receive(new Promise(ballot, 3, 0, List.of(), false)))
        .contains(new Effect.Send(TWO, new Learn(ballot, 1)), electionTimeout());
    Learned part = new Learned(ballot, 1, List.of(value(1)));
    assertThat(receive(part))
        .contains(new Effect.Send(TWO, new Learn(ballot, 2)), electionTimeout());
    assertThat(receive(part)).as("a duplicate is no progress").isEmpty();
  }

  @Test
  void each_part_of_a_long_promise_restarts_the_election_timer() {
    Ballot ballot = prepare();
    Accepted accepted = new Accepted(1, new Ballot(1, TWO), value(1));
    Promise part = new Promise(ballot, 0, 0, List.of(accepted), true);
    assertThat(receive(part))
        .contains(new Effect.Send(TWO, new Prepare(ballot, 2, false)), electionTimeout());
    assertThat(receive(part)).as("a duplicate is no progress").isEmpty();
  }

  private Ballot prepare() {
    step(new Input.Expired(Timer.ELECTION));
    receive(new PreVoteResponse(Ballot.NONE, true));
    assertThat(candidate.status().role()).isEqualTo("preparing");
    return candidate.promised();
  }

  private static Value value(long slot) {
    return new Value(1, new Content.NoOp(slot));
  }

  private Effect electionTimeout() {
    return candidate.timeouts().electionTimeout();
  }

  private List<Effect> receive(MultiPaxosMessage message) {
    return step(new Input.Deliver(TWO, message));
  }

  /// Its disk is done at once.
  private List<Effect> step(Input input) {
    List<Effect> effects = new ArrayList<>(candidate.step(0, List.of(input)));
    for (Effect effect : List.copyOf(effects)) {
      if (effect instanceof Effect.Persist persist) {
        effects.addAll(persist.then());
        effects.addAll(step(new Input.Persisted(persist.number())));
      }
    }
    return effects;
  }
}
