package io.quorate.protocol.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Timer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BallotTest {
  /// Otherwise the no-op of one leader would not void the proposals of the other.
  @Test
  void no_two_voters_take_a_ballot_of_the_same_round() {
    for (int size = 1; size <= 5; size++) {
      List<NodeId> voters =
          LongStream.rangeClosed(1, size).mapToObj(each -> new NodeId(100 * each)).toList();
      Configuration members = Configuration.of(voters);
      Map<Long, NodeId> owners = new HashMap<>();
      for (long round = 0; round < 30; round++) {
        for (NodeId other : voters) {
          for (NodeId owner : voters) {
            Ballot known = new Ballot(round, other);
            Ballot next = known.next(owner, members);
            assertThat(next.isAbove(known)).isTrue();
            assertThat(next.round()).isBetween(round + 1, round + size + 1);
            assertThat(owners.computeIfAbsent(next.round(), _ -> owner)).isEqualTo(owner);
          }
        }
      }
    }
  }

  @Test
  void a_former_voter_takes_no_round_of_a_voter() {
    Configuration members = Configuration.of(List.of(new NodeId(1), new NodeId(2)));
    assertThat(Ballot.NONE.next(new NodeId(1), members).round()).isEqualTo(1);
    assertThat(Ballot.NONE.next(new NodeId(2), members).round()).isEqualTo(2);
    assertThat(Ballot.NONE.next(new NodeId(9), members).round()).isEqualTo(3);
  }

  /// A node may have a snapshot from a member whose ballot it does not know. If it proposed values
  /// of a lower epoch than those that are chosen, they would be void ([Value]).
  @Test
  void a_node_takes_a_round_above_the_epochs_of_all_chosen_values() {
    NodeId self = new NodeId(1);
    SnapshotHead snapshot = new SnapshotHead(50, 7, 3, Configuration.of(List.of(self)));
    MultiPaxosState state = new MultiPaxosState(Ballot.NONE, snapshot, 7, 7, List.of());
    MultiPaxos paxos = new MultiPaxos(self, EngineOptions.DEFAULT, Quorums.MAJORITIES, state);
    paxos.step(0, List.of(new Input.Expired(Timer.ELECTION)));
    paxos.step(0, List.of(new Input.Persisted(1)));
    assertThat(paxos.status().leads()).isTrue();
    assertThat(paxos.status().epoch()).isGreaterThan(snapshot.epoch());
  }
}
