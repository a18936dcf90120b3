package io.quorate.protocol.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Accept;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Heartbeat;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.HeartbeatReply;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Prepare;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Promise;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SlotsTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);

  /// Against the plainest log with gaps that there is.
  @Test
  void they_hold_accepted_values_in_any_order() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 2000; round++) {
      Slots slots = new Slots(0, List.of());
      TreeMap<Long, Accepted> plain = new TreeMap<>();
      for (int i = 1; i <= 20; i++) {
        long slot = random.nextLong(slots.base(), 21);
        switch (random.nextInt(8)) {
          case 0 -> {
            slots.dropBeyond(slot);
            plain.tailMap(slot, false).clear();
          }
          case 1 -> {
            slots.dropUpTo(slot);
            plain.headMap(slot, true).clear();
          }
          default -> {
            Accepted accepted = accepted(slot + 1, i);
            slots.accept(accepted);
            plain.put(slot + 1, accepted);
          }
        }
        requireEqual(slots, plain);
      }
    }
  }

  private static void requireEqual(Slots slots, NavigableMap<Long, Accepted> plain) {
    long last = plain.isEmpty() ? slots.base() : plain.lastKey();
    assertThat(slots.last()).isEqualTo(last);
    assertThat(slots.accepted()).containsExactlyElementsOf(plain.values());
    for (long slot = 0; slot <= 22; slot++) {
      assertThat(slots.get(slot).map(Slot::accepted))
          .isEqualTo(Optional.ofNullable(plain.get(slot)));
      Long next = plain.ceilingKey(slot);
      if (next == null) {
        assertThat(slots.nextHeld(slot)).isGreaterThan(last);
      } else {
        assertThat(slots.nextHeld(slot)).isEqualTo(next);
      }
    }
  }

  private static Accepted accepted(long slot, int round) {
    return new Accepted(slot, new Ballot(round, ONE), Value.EMPTY);
  }

  /// The node is back after billions of slots, and there is a new leader.
  @Test
  void a_node_that_was_away_for_long_accepts_new_slots() {
    Configuration members = Configuration.of(List.of(ONE, TWO, THREE));
    MultiPaxos node =
        new MultiPaxos(
            THREE, EngineOptions.DEFAULT, Quorums.MAJORITIES, MultiPaxosState.initial(members));
    long last = 10_000_000_000L;
    Ballot ballot = new Ballot(5, ONE);
    Value opening = new Value(5, new Content.NoOp(5));

    node.step(0, deliver(ONE, new Accept(ballot, 0, last, List.of(opening), last - 1)));
    node.step(0, List.of(new Input.Persisted(1)));

    assertThat(node.step(0, deliver(ONE, new Heartbeat(ballot, 1, last - 1))))
        .contains(new Effect.Send(ONE, new HeartbeatReply(ballot, 1, 0, 1, last - 1)));
    Ballot next = new Ballot(6, TWO);
    Promise promise = new Promise(next, 0, 0, List.of(new Accepted(last, ballot, opening)), false);
    assertThat(node.step(0, deliver(TWO, new Prepare(next, 1, true))))
        .filteredOn(Effect.Persist.class::isInstance)
        .singleElement()
        .extracting(effect -> ((Effect.Persist) effect).then())
        .isEqualTo(List.of(new Effect.Send(TWO, promise)));
  }

  /// The node waits for a snapshot, while a leader that confirms reads sends many heartbeats.
  @Test
  @Timeout(5)
  void slots_of_earlier_ballots_do_not_slow_down_heartbeats() {
    Configuration members = Configuration.of(List.of(ONE, TWO, THREE));
    MultiPaxos node =
        new MultiPaxos(
            THREE, EngineOptions.DEFAULT, Quorums.MAJORITIES, MultiPaxosState.initial(members));
    List<Value> many = Collections.nCopies(100_000, Value.EMPTY);
    node.step(0, deliver(ONE, new Accept(new Ballot(5, ONE), 0, 1_000_000, many, 999_999)));

    Ballot next = new Ballot(6, TWO);
    node.step(0, deliver(TWO, new Accept(next, 0, 2_000_000, List.of(Value.EMPTY), 1_999_999)));
    node.step(0, List.of(new Input.Persisted(2)));
    for (int round = 1; round <= 500; round++) {
      assertThat(node.step(0, deliver(TWO, new Heartbeat(next, round, 1_999_999))))
          .contains(new Effect.Send(TWO, new HeartbeatReply(next, round, 0, 1, 1_999_999)));
    }
  }

  @Test
  void a_restarted_node_knows_its_missing_slots() {
    Configuration members = Configuration.of(List.of(ONE, TWO, THREE));
    SnapshotHead empty = new SnapshotHead(0, 0, members);
    Ballot ballot = new Ballot(5, ONE);
    List<Accepted> held =
        List.of(
            new Accepted(1, ballot, Value.EMPTY),
            new Accepted(4, new Ballot(4, TWO), Value.EMPTY),
            new Accepted(6, ballot, Value.EMPTY));
    MultiPaxos node =
        new MultiPaxos(
            THREE,
            EngineOptions.DEFAULT,
            Quorums.MAJORITIES,
            new MultiPaxosState(ballot, empty, 0, 0, held));

    assertThat(node.step(0, deliver(ONE, new Heartbeat(ballot, 1, 0))))
        .contains(new Effect.Send(ONE, new HeartbeatReply(ballot, 1, 1, 2, 5)));
    SnapshotHead snapshot = new SnapshotHead(3, 3, 0, members);
    assertThat(node.step(0, List.of(new Input.SnapshotReceived(snapshot))))
        .contains(new Effect.Send(ONE, new HeartbeatReply(ballot, 1, 3, 4, 5)));
  }

  private static List<Input> deliver(NodeId from, MultiPaxosMessage message) {
    return List.of(new Input.Deliver(from, message));
  }
}
