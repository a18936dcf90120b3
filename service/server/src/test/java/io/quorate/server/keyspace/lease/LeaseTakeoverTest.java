package io.quorate.server.keyspace.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LeaseTakeoverTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);

  /// One of its three members is down.
  private final TestReplica leader =
      new TestReplica(SELF, SELF, List.of(SELF, OTHER, new NodeId(3)));

  private long now;
  private final LeaseTakeover takeover =
      new LeaseTakeover(leader, new RenewalTable(leader), () -> now);

  private void receive(boolean forgetful, int part, int parts) {
    long number = takeover.number();
    takeover.receive(
        OTHER, new LeaseNotice.Known(number, forgetful, 5000, 0, part, parts, Map.of(7L, 4000L)));
  }

  /// As in a new cluster. What the missing member knows would not suffice.
  @Test
  void it_does_not_wait_for_a_missing_member_without_which_the_renewals_are_unknown() {
    assertThat(takeover.isDone()).isFalse();
    receive(true, 0, 1);
    assertThat(takeover.isDone()).isTrue();
  }

  @Test
  void it_waits_less_than_the_shortest_leases_live() {
    receive(false, 0, 1);
    assertThat(takeover.isDone()).as("the missing member may know the renewals").isFalse();
    now += Duration.ofSeconds(1).toNanos();
    assertThat(takeover.isDone()).isTrue();
  }

  @Test
  void it_needs_all_parts_of_an_answer() {
    now += Duration.ofSeconds(4).toNanos();
    receive(false, 0, 2);
    assertThat(takeover.isDone()).isFalse();
    receive(false, 1, 2);
    assertThat(takeover.isDone()).isTrue();
  }

  @Test
  void it_repeats_its_question_only_when_no_more_answers_arrive() {
    for (int part = 0; part < 5; part++) {
      now += Duration.ofMillis(200).toNanos();
      receive(false, part, 6);
      takeover.isDone();
    }
    LeaseNotice question = new LeaseNotice.Collect(takeover.number());
    assertThat(leader.sent).containsExactly(question);
    now += Duration.ofMillis(300).toNanos();
    takeover.isDone();
    assertThat(leader.sent).containsExactly(question, question);
  }

  @Test
  void a_member_that_restarts_while_it_answers_does_not_prevent_the_takeover() {
    receive(false, 0, 3);
    receive(false, 1, 3);
    receive(true, 0, 1);
    now += Duration.ofSeconds(4).toNanos();
    assertThat(takeover.isDone()).isTrue();
  }
}
