package io.quorate.protocol.raft;

import static io.quorate.protocol.raft.TestServer.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.raft.RaftMessage.AppendAccepted;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import io.quorate.protocol.raft.RaftMessage.Vote;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StepEffectsTest {
  private static final NodeId TWO = new NodeId(2);
  private static final HardState NEXT = new HardState(2, Optional.of(TWO));
  private static final RaftMessage VOTE = new Vote(2, true);
  private static final RaftMessage REPLY = new HeartbeatReply(1, 0);
  private static final RaftMessage ACCEPTED = new AppendAccepted(1, 1);

  private final RaftLog log = TestServer.log(EntryId.NONE);
  private final RaftEffects effects = new RaftEffects(log, new HardState(1, Optional.empty()));

  @Test
  void a_step_without_results_has_no_effects() {
    assertThat(effects.drain()).isEmpty();
  }

  @Test
  void a_message_is_sent_at_once_if_its_term_is_durable() {
    effects.send(TWO, REPLY);
    assertThat(effects.drain()).containsExactly(send(REPLY));
    assertThat(effects.drain()).as("once").isEmpty();
  }

  @Test
  void messages_are_sent_before_the_write() {
    log.accept(List.of(entry(1, 1)));
    effects.send(TWO, REPLY);
    assertThat(effects.drain())
        .containsExactly(send(REPLY), persist(1, write(List.of(entry(1, 1)))));
  }

  @Test
  void a_message_waits_until_its_term_is_durable() {
    effects.change(NEXT);
    effects.send(TWO, VOTE);
    assertThat(effects.hardState()).isEqualTo(NEXT);
    assertThat(effects.hardStateIsDurable()).isFalse();
    assertThat(effects.drain())
        .containsExactly(
            persist(1, new RaftWrite(Optional.of(NEXT), Optional.empty(), List.of()), send(VOTE)));
  }

  @Test
  void a_message_waits_for_a_term_that_is_being_written() {
    effects.change(NEXT);
    effects.drain();
    effects.send(TWO, VOTE);
    assertThat(effects.drain()).containsExactly(persist(2, write(List.of()), send(VOTE)));
    effects.persisted(1);
    effects.send(TWO, VOTE);
    assertThat(effects.drain()).containsExactly(send(VOTE));
  }

  @Test
  void a_completion_of_an_older_write_does_not_make_the_term_durable() {
    log.accept(List.of(entry(1, 1)));
    effects.drain();
    effects.change(NEXT);
    effects.drain();
    effects.persisted(1);
    assertThat(effects.hardStateIsDurable()).isFalse();
    effects.persisted(2);
    assertThat(effects.hardStateIsDurable()).isTrue();
  }

  @Test
  void an_acknowledgement_waits_until_its_entries_are_durable() {
    log.accept(List.of(entry(1, 1)));
    effects.sendWhenWritten(TWO, ACCEPTED);
    effects.send(TWO, REPLY);
    assertThat(effects.drain())
        .containsExactly(send(REPLY), persist(1, write(List.of(entry(1, 1))), send(ACCEPTED)));
  }

  @Test
  void without_new_entries_an_acknowledgement_waits_for_writes_under_way() {
    log.accept(List.of(entry(1, 1)));
    effects.drain();
    effects.sendWhenWritten(TWO, ACCEPTED);
    assertThat(effects.drain()).containsExactly(persist(2, write(List.of()), send(ACCEPTED)));
    assertThat(write(List.of()).isBarrier()).isTrue();
  }

  @Test
  void a_step_writes_at_most_once() {
    effects.change(new HardState(2, Optional.empty()));
    effects.change(NEXT);
    log.accept(List.of(entry(1, 1)));
    log.accept(List.of(entry(1, 2)));
    effects.sendWhenWritten(TWO, ACCEPTED);
    effects.send(TWO, VOTE);
    assertThat(effects.drain())
        .containsExactly(
            persist(
                1,
                new RaftWrite(
                    Optional.of(NEXT), Optional.empty(), List.of(entry(1, 1), entry(1, 2))),
                send(VOTE),
                send(ACCEPTED)));
  }

  @Test
  void events_and_timers_come_last_after_what_was_committed() {
    log.accept(List.of(entry(1, 1)));
    log.commitTo(1);
    effects.timer(new Effect.Disarm(Timer.ELECTION));
    effects.emit(new Event.ReadRefused(7));
    effects.send(TWO, REPLY);
    assertThat(effects.drain())
        .containsExactly(
            send(REPLY),
            persist(1, write(List.of(entry(1, 1)))),
            new Effect.Emit(new Event.Committed(1, List.of(entry(1, 1).content()))),
            new Effect.Disarm(Timer.ELECTION),
            new Effect.Emit(new Event.ReadRefused(7)));
  }

  @Test
  void new_members_are_reported_before_anything_is_sent() {
    Event members = new Event.MembersInForce(1, Configuration.UNKNOWN);
    effects.send(TWO, REPLY);
    effects.emitFirst(members);
    assertThat(effects.drain()).containsExactly(new Effect.Emit(members), send(REPLY));
    assertThat(effects.drain()).as("once").isEmpty();
  }

  private static Effect send(RaftMessage message) {
    return new Effect.Send(TWO, message);
  }

  private static RaftWrite write(List<Entry> entries) {
    return new RaftWrite(Optional.empty(), Optional.empty(), entries);
  }

  private static Effect persist(long number, RaftWrite write, Effect... then) {
    return new Effect.Persist(write, number, List.of(then));
  }
}
