package io.quorate.protocol.zab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Event;
import io.quorate.protocol.Input;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.zab.ZabMessage.Ack;
import io.quorate.protocol.zab.ZabMessage.AckEpoch;
import io.quorate.protocol.zab.ZabMessage.Commit;
import io.quorate.protocol.zab.ZabMessage.CurrentEpoch;
import io.quorate.protocol.zab.ZabMessage.Heartbeat;
import io.quorate.protocol.zab.ZabMessage.NewEpoch;
import io.quorate.protocol.zab.ZabMessage.NewLeader;
import io.quorate.protocol.zab.ZabMessage.Nomination;
import io.quorate.protocol.zab.ZabMessage.Propose;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What the paper says about each phase, and how the oracle is replaced.
class ZabPaperTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final long TIMEOUT = EngineOptions.DEFAULT.electionTimeout().toNanos();

  private static final Transaction A = transaction(1, 1, "a");
  private static final Transaction B = transaction(1, 2, "b");
  private static final Transaction C = transaction(2, 1, "c");

  // ---- phase 1, discovery

  @Test
  void a_follower_promises_each_epoch_once_and_none_before_it() {
    Zab process = follower(ZabState.INITIAL);

    assertThat(sent(receive(process, ONE, new NewEpoch(2))))
        .containsExactly(new AckEpoch(2, 0, List.of()));
    assertThat(sent(receive(process, ONE, new NewEpoch(2)))).isEmpty();
    assertThat(sent(receive(process, ONE, new NewEpoch(1)))).isEmpty();
  }

  @Test
  void a_promise_is_durable_before_it_is_sent() {
    Zab process = follower(new ZabState(1, 1, List.of(A)));

    assertThat(receive(process, ONE, new NewEpoch(2)))
        .contains(
            new Effect.Persist(
                new ZabWrite.Promised(2),
                1,
                List.of(new Effect.Send(ONE, new AckEpoch(2, 1, List.of(A))))));
  }

  @Test
  void a_leader_takes_an_epoch_after_all_promised_ones_and_promises_it_first() {
    Zab process = nominated(new ZabState(4, 0, List.of()));
    receive(process, TWO, new CurrentEpoch(2));

    assertThat(receive(process, THREE, new CurrentEpoch(3)))
        .containsExactly(
            new Effect.Persist(
                new ZabWrite.Promised(5),
                1,
                List.of(
                    new Effect.Send(TWO, new NewEpoch(5)),
                    new Effect.Send(THREE, new NewEpoch(5)),
                    new Effect.Send(ONE, new AckEpoch(5, 0, List.of())))));
  }

  @Test
  void the_history_of_the_latest_accepted_leader_wins_even_if_it_is_shorter() {
    Zab process = nominated(ZabState.INITIAL);
    receive(process, TWO, new CurrentEpoch(2));
    receive(process, THREE, new CurrentEpoch(2));
    receive(process, TWO, new AckEpoch(3, 1, List.of(A, B)));

    assertThat(sent(receive(process, THREE, new AckEpoch(3, 2, List.of(A)))))
        .contains(new NewLeader(3, List.of(A)));
  }

  @Test
  void of_histories_of_the_same_leader_the_longest_wins() {
    Zab process = nominated(ZabState.INITIAL);
    receive(process, TWO, new CurrentEpoch(1));
    receive(process, THREE, new CurrentEpoch(1));
    receive(process, TWO, new AckEpoch(2, 1, List.of(A, B)));

    assertThat(sent(receive(process, THREE, new AckEpoch(2, 1, List.of(A)))))
        .contains(new NewLeader(2, List.of(A, B)));
  }

  // ---- phase 2, synchronisation

  @Test
  void a_follower_replaces_its_history_if_it_has_promised_the_epoch() {
    Zab process = follower(new ZabState(2, 1, List.of(A, B)));

    assertThat(receive(process, ONE, new NewLeader(1, List.of()))).noneMatch(this::isWrite);
    assertThat(receive(process, ONE, new NewLeader(3, List.of()))).noneMatch(this::isWrite);
    assertThat(receive(process, ONE, new NewLeader(2, List.of(A))))
        .contains(
            new Effect.Persist(
                new ZabWrite.Accepted(2, List.of(A)),
                1,
                List.of(new Effect.Send(ONE, new Ack(2, A.zxid())))));
    assertThat(process.history()).containsExactly(A);
  }

  @Test
  void a_late_copy_of_the_history_removes_nothing() {
    Zab process = follower(new ZabState(1, 0, List.of()));
    receive(process, ONE, new NewLeader(1, List.of()));
    receive(process, ONE, new Propose(A));

    receive(process, ONE, new NewLeader(1, List.of()));

    assertThat(process.history()).containsExactly(A);
  }

  @Test
  void a_leader_is_ready_when_a_quorum_has_accepted_its_history_and_it_has_delivered_that() {
    Zab process = nominated(new ZabState(1, 1, List.of(A)));
    receive(process, TWO, new CurrentEpoch(1));
    receive(process, THREE, new CurrentEpoch(1));
    receive(process, ONE, new AckEpoch(2, 1, List.of(A)));
    receive(process, TWO, new AckEpoch(2, 0, List.of()));
    receive(process, ONE, new Ack(2, A.zxid()));
    Input proposal = new Input.Propose(List.of(C.value()));

    assertThat(process.step(0, List.of(proposal)))
        .containsExactly(new Effect.Emit(new Event.Refused(List.of(C.value()))));
    assertThat(receive(process, TWO, new Ack(2, A.zxid())))
        .containsExactly(
            new Effect.Emit(new Event.Committed(1, List.of(A.value()))),
            new Effect.Send(TWO, new Commit(2, A.zxid())),
            new Effect.Emit(new Event.Leadership(2, Optional.of(ONE))));
    assertThat(sent(process.step(0, List.of(proposal)))).contains(new Propose(C));
  }

  // ---- phase 3, broadcast

  @Test
  void a_follower_accepts_proposals_without_gaps_and_of_its_epoch_only() {
    Zab process = follower(new ZabState(1, 1, List.of()));

    assertThat(receive(process, ONE, new Propose(B))).noneMatch(this::isWrite);
    assertThat(receive(process, ONE, new Propose(C))).noneMatch(this::isWrite);
    assertThat(sent(receive(process, ONE, new Propose(A)))).containsExactly(new Ack(1, A.zxid()));
    assertThat(sent(receive(process, ONE, new Propose(B)))).containsExactly(new Ack(1, B.zxid()));
  }

  @Test
  void a_follower_that_has_promised_a_later_epoch_accepts_nothing_of_the_former() {
    Zab process = follower(new ZabState(2, 1, List.of(A)));

    assertThat(receive(process, ONE, new Propose(B))).noneMatch(this::isWrite);
    receive(process, ONE, new Commit(1, A.zxid()));

    assertThat(process.status().commitIndex()).isZero();
  }

  @Test
  void a_follower_that_lacks_something_begins_with_phase_one_again() {
    Zab process = follower(new ZabState(1, 1, List.of(A)));

    assertThat(sent(receive(process, ONE, new Heartbeat(1, A.zxid(), A.zxid()))))
        .containsExactly(new Ack(1, A.zxid()));
    assertThat(sent(receive(process, ONE, new Heartbeat(1, B.zxid(), A.zxid()))))
        .containsExactly(new CurrentEpoch(1));
  }

  // ---- instead of a leader oracle

  @Test
  void a_process_with_a_leader_follows_nobody_else_who_wants_to_lead() {
    Zab process = follower(ZabState.INITIAL);
    Input nomination = new Input.Deliver(THREE, new Nomination());

    assertThat(process.step(TIMEOUT - 1, List.of(nomination))).isEmpty();
    assertThat(sent(process.step(TIMEOUT, List.of(nomination))))
        .containsExactly(new CurrentEpoch(0));
  }

  @Test
  void a_leader_follows_the_leader_of_a_later_epoch() {
    Zab process = nominated(new ZabState(1, 1, List.of()));

    assertThat(receive(process, TWO, new Heartbeat(2, Zxid.NONE, Zxid.NONE)))
        .contains(new Effect.Disarm(Timer.HEARTBEAT))
        .contains(new Effect.Send(TWO, new CurrentEpoch(1)));
    assertThat(process.status().leader()).contains(TWO);
  }

  @Test
  void a_leader_begins_again_if_a_follower_has_promised_a_later_epoch() {
    Zab process = nominated(ZabState.INITIAL);
    receive(process, TWO, new CurrentEpoch(0));
    receive(process, ONE, new CurrentEpoch(0));

    assertThat(sent(receive(process, THREE, new CurrentEpoch(7)))).contains(new Nomination());
    receive(process, ONE, new CurrentEpoch(1));

    assertThat(sent(receive(process, THREE, new CurrentEpoch(7)))).contains(new NewEpoch(8));
  }

  @Test
  void a_leader_without_a_quorum_gives_up() {
    Zab process = nominated(ZabState.INITIAL);

    process.step(TIMEOUT, List.of(new Input.Expired(Timer.CHECK_QUORUM)));

    assertThat(process.status().leader()).isEmpty();
  }

  // ---- helpers

  private static Transaction transaction(long epoch, long counter, String value) {
    return new Transaction(
        new Zxid(epoch, counter),
        new Content.Command(new RequestId(epoch, counter), Bytes.utf8(value)));
  }

  private static Zab process(NodeId self, ZabState state) {
    return new Zab(self, Configuration.of(List.of(ONE, TWO, THREE)), EngineOptions.DEFAULT, state);
  }

  /// Process 2, which follows 1.
  private static Zab follower(ZabState state) {
    Zab process = process(TWO, state);
    receive(process, ONE, new Nomination());
    return process;
  }

  /// Process 1, which wants to lead.
  private static Zab nominated(ZabState state) {
    Zab process = process(ONE, state);
    process.step(0, List.of(new Input.Expired(Timer.ELECTION)));
    return process;
  }

  private static List<Effect> receive(Zab process, NodeId from, ZabMessage message) {
    return process.step(0, List.of(new Input.Deliver(from, message)));
  }

  private boolean isWrite(Effect effect) {
    return effect instanceof Effect.Persist;
  }

  /// The messages to others and to itself, also those that wait for a write.
  private static List<Message> sent(List<Effect> effects) {
    List<Message> messages = new ArrayList<>();
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Send(_, var message) -> messages.add(message);
        case Effect.Persist(_, _, var then) -> messages.addAll(sent(then));
        default -> {}
      }
    }
    return messages;
  }
}
