package io.quorate.runtime;

import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.RaftMessage.NewerTerm;
import io.quorate.runtime.codec.PeerMessage.Forward;
import io.quorate.runtime.codec.PeerMessage.ForwardRefused;
import io.quorate.runtime.codec.PeerMessage.NodeHealth;
import io.quorate.runtime.codec.PeerMessage.NodeHealth.LogSpace;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Commands that may be executed twice are given to one leader after another.
class IdempotentCommandsTest {
  @Test
  void a_command_without_an_outcome_is_given_to_the_next_leader() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Attempts<Integer>> end = submit(node, "foo");
    Content.Command first = forwarded(node, TestNode.TWO);
    node.asFollowerOf(THREE, 5);
    Content.Command second = forwarded(node, THREE);
    assertThat(second.payload()).isEqualTo(first.payload());
    assertThat(second.id()).isNotEqualTo(first.id());

    node.replicate(THREE, 5, second);
    assertThat(end).isCompletedWithValue(new Attempts<>(new Outcome.Done<>(1, 1), true));
  }

  /// Only what may have been executed before is in doubt.
  @Test
  void a_single_attempt_is_reported_as_one() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Attempts<Integer>> end = submit(node, "foo");
    Content.Command refused = forwarded(node, TWO);
    node.receive(TWO, new ForwardRefused(TestNode.GROUP, List.of(refused.id()), false));
    node.asFollowerOf(THREE, 5);
    node.replicate(THREE, 5, forwarded(node, THREE));
    assertThat(end).isCompletedWithValue(new Attempts<>(new Outcome.Done<>(1, 1), false));
  }

  @Test
  void a_no_op_before_the_command_does_not_refuse_it() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Attempts<Integer>> end = submit(node, "foo");
    node.replicate(THREE, 5, new Content.NoOp(5));
    assertThat(end).isNotDone();
    assertThat(forwarded(node, THREE).payload()).isEqualTo(Bytes.utf8("foo"));
  }

  /// A frame was lost, so no answer will arrive.
  @Test
  void a_leader_without_an_answer_gets_the_command_again() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Attempts<Integer>> end = submit(node, "foo");
    Duration electionTimeout = node.node().options.engineOptions().electionTimeout();
    node.asFollowerOf(TWO, 4).pass(electionTimeout.minusMillis(1));
    assertThat(node.sentTo(TWO, Forward.class)).as("not yet").isEmpty();
    node.asFollowerOf(TWO, 4).pass(Duration.ofMillis(200));
    node.replicate(TWO, 4, forwarded(node, TWO));
    assertThat(end).isCompletedWithValue(new Attempts<>(new Outcome.Done<>(1, 1), true));
  }

  /// Only attempts without an answer get more time.
  @Test
  void a_leader_that_has_refused_a_command_often_gets_it_again_as_soon() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Attempts<Integer>> end = submit(node, "foo");
    Duration timeout = node.node().options.engineOptions().electionTimeout();
    for (int i = 0; i < 5; i++) {
      Content.Command refused = forwarded(node, TWO);
      node.receive(TWO, new ForwardRefused(TestNode.GROUP, List.of(refused.id()), false));
      node.asFollowerOf(TWO, 4).pass(Duration.ofMillis(200));
    }
    assertThat(forwarded(node, TWO).payload()).isEqualTo(Bytes.utf8("foo"));
    node.asFollowerOf(TWO, 4).pass(timeout.plusMillis(200));
    assertThat(forwarded(node, TWO).payload()).isEqualTo(Bytes.utf8("foo"));
    assertThat(end).isNotDone();
  }

  /// Otherwise the client would be told that it is done, somebody else would write, and then the
  /// second copy would undo that.
  @Test
  void a_command_ends_with_its_last_copy() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Attempts<Integer>> end = submit(node, "foo");
    Content.Command slow = forwarded(node, TWO);
    Duration timeout = node.node().options.engineOptions().electionTimeout();
    node.asFollowerOf(TWO, 4).pass(timeout.plusMillis(200));
    Content.Command second = forwarded(node, TWO);
    node.asFollowerOf(TWO, 4).pass(timeout.plusMillis(200));
    assertThat(node.sentTo(TWO, Forward.class)).as("the second attempt has more time").isEmpty();
    node.replicate(TWO, 4, slow);
    assertThat(end).isNotDone();
    node.replicate(TWO, 4, second);
    assertThat(end).isCompletedWithValue(new Attempts<>(new Outcome.Done<>(2, 2), true));
  }

  @Test
  void a_command_that_was_executed_is_not_given_to_the_next_leader() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Attempts<Integer>> end = submit(node, "foo");
    Content.Command only = forwarded(node, TWO);
    node.receive(THREE, new NewerTerm(5));
    node.replicate(THREE, 5, only);
    assertThat(end).isCompletedWithValue(new Attempts<>(new Outcome.Done<>(1, 1), true));
    assertThat(node.sentTo(THREE, Forward.class)).isEmpty();
  }

  @Test
  void a_retried_command_without_a_leader_ends_as_unknown() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Attempts<Integer>> end = submit(node, "foo");
    node.receive(THREE, new NewerTerm(5));
    node.pass(node.node().options.requestTimeout());
    assertThat(end)
        .isCompletedWithValue(new Attempts<>(new Outcome.Unknown<>(Outcome.Doubt.TIMED_OUT), true));
  }

  @Test
  void a_command_that_no_leader_received_ends_as_refused() {
    TestNode node = TestNode.of(3);
    CompletableFuture<Attempts<Integer>> end = submit(node, "foo");
    node.pass(node.node().options.requestTimeout());
    assertThat(end)
        .isCompletedWithValue(
            new Attempts<>(new Outcome.Refused<>(Outcome.Reason.NO_LEADER), false));
  }

  @Test
  void a_command_in_doubt_ends_as_unknown_when_the_node_stops() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Attempts<Integer>> doubtful = submit(node, "foo");
    node.receive(THREE, new NewerTerm(5));
    CompletableFuture<Attempts<Integer>> fresh = submit(node, "bar");
    node.node().stop();
    assertThat(doubtful)
        .isCompletedWithValue(new Attempts<>(new Outcome.Unknown<>(Outcome.Doubt.STOPPED), true));
    assertThat(fresh)
        .isCompletedWithValue(new Attempts<>(new Outcome.Refused<>(Outcome.Reason.STOPPED), false));
  }

  @Test
  void a_full_log_refuses_only_commands_that_were_not_proposed_before() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Attempts<Integer>> doubtful = submit(node, "foo");
    node.full(true).receive(TWO, new NodeHealth(0, LogSpace.ENTRIES)).asLeader();
    CompletableFuture<Attempts<Integer>> fresh = submit(node, "bar");
    assertThat(doubtful).isNotDone();
    assertThat(fresh)
        .isCompletedWithValue(
            new Attempts<>(new Outcome.Refused<>(Outcome.Reason.LOG_FULL), false));
  }

  private static CompletableFuture<Attempts<Integer>> submit(TestNode node, String text) {
    CompletableFuture<Attempts<Integer>> end = new CompletableFuture<>();
    node.group().submitIdempotent(Bytes.utf8(text), end::complete);
    node.pass(Duration.ZERO);
    return end;
  }

  private static Content.Command forwarded(TestNode node, NodeId leader) {
    List<Forward> forwards = node.sentTo(leader, Forward.class);
    assertThat(forwards).hasSize(1);
    assertThat(forwards.getFirst().commands()).hasSize(1);
    return forwards.getFirst().commands().getFirst();
  }
}
