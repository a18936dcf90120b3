package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.codec.PeerMessage.ChangeCheckRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Callbacks run on the node's thread, in the middle of what it does.
class CallbacksTest {
  private static final Configuration ALONE = Configuration.of(List.of(SELF));

  private static void fail(Object outcome) {
    throw new IllegalStateException("a callback's own mistake");
  }

  @Test
  void a_callback_that_throws_stops_the_node_after_the_other_callbacks() {
    TestNode node = TestNode.of(1).asLeader();
    node.group().submit(Bytes.utf8("a"), CallbacksTest::fail);
    CompletableFuture<Outcome<Integer>> other = node.submitLater(Bytes.utf8("b"));
    assertThatThrownBy(node::run).hasMessage("a callback's own mistake");
    assertThat(other).isCompletedWithValue(new Outcome.Done<>(2, 3));
  }

  @Test
  void a_query_that_throws_does_not_affect_other_queries() {
    TestNode node = TestNode.of(1).asLeader();
    node.group().query(Consistency.LINEARIZABLE, Notes::texts, CallbacksTest::fail);
    var other = node.group().query(Consistency.LINEARIZABLE, Notes::texts);
    assertThatThrownBy(node::run).hasMessage("a callback's own mistake");
    assertThat(other).isCompleted();
  }

  /// Both the query and its condition may throw.
  @Test
  void a_query_that_throws_stops_the_node_and_informs_its_caller() {
    for (Consistency consistency : List.of(Consistency.SERIALIZABLE, Consistency.LINEARIZABLE)) {
      for (boolean waits : new boolean[] {false, true}) {
        TestNode node = TestNode.of(1).asLeader();
        List<Outcome<Boolean>> outcomes = new ArrayList<>();
        node.group()
            .queryWhen(
                consistency, _ -> !waits || isMistaken(), (_, _) -> isMistaken(), outcomes::add);
        var other = node.group().query(consistency, Notes::texts);
        assertThatThrownBy(node::run).hasMessage("a callback's own mistake");
        assertThat(outcomes).containsExactly(new Outcome.Refused<>(Reason.STOPPED));
        assertThat(other).isCompleted();
      }
    }
  }

  private static boolean isMistaken() {
    fail("no outcome");
    return true;
  }

  @Test
  void an_error_in_a_query_completes_its_future() {
    TestNode node = TestNode.of(1).asLeader();
    var answer =
        node.group()
            .query(
                Consistency.SERIALIZABLE,
                _ -> {
                  throw new StackOverflowError("of the question");
                });
    assertThatThrownBy(node::run).isInstanceOf(StackOverflowError.class);
    assertThat(answer).isCompletedExceptionally();
  }

  @Test
  void a_callback_that_throws_during_the_stop_does_not_affect_others() {
    TestNode node = TestNode.of(3).asLeader();
    node.group().submit(Bytes.utf8("in flight"), CallbacksTest::fail);
    CompletableFuture<Outcome<Integer>> inFlight = node.submit("in flight");
    node.group().submit(Bytes.utf8("not taken up"), CallbacksTest::fail);
    CompletableFuture<Outcome<Integer>> waiting = node.submitLater(Bytes.utf8("not taken up"));
    node.node().stop();
    assertThat(inFlight).isCompletedWithValue(new Outcome.Unknown<>(Outcome.Doubt.STOPPED));
    assertThat(waiting).isCompletedWithValue(new Outcome.Refused<>(Reason.STOPPED));
  }

  /// It would wait for ever, and the node with it.
  @Test
  void a_callback_cannot_wait_for_another_request() {
    TestNode node = TestNode.of(1).asLeader();
    Bytes command = Bytes.utf8("foo");
    CompletableFuture<Outcome<Integer>> waiting =
        node.submitLater(command).thenApply(_ -> node.submitLater(command).join());
    CompletableFuture<Outcome<Integer>> waitingLater =
        node.submitLater(command)
            .thenApply(_ -> node.submitLater(command).thenApply(outcome -> outcome).join());
    CompletableFuture<Outcome<Integer>> composed =
        node.submitLater(command).thenCompose(_ -> node.submitLater(command));
    node.run();
    for (CompletableFuture<?> wrong : List.of(waiting, waitingLater)) {
      assertThat(wrong)
          .failsWithin(Duration.ZERO)
          .withThrowableThat()
          .withMessageContaining("Use thenCompose");
    }
    assertThat(composed).isCompletedWithValueMatching(Outcome.Done.class::isInstance);
  }

  /// Among them the group whose command has just been executed.
  @Test
  void a_callback_may_host_and_drop_groups() {
    TestNode node = TestNode.of(1).asLeader();
    List<Group<Notes, Integer>> groups = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      groups.add(node.node().host(GROUP + i, ALONE, new Notes()));
    }
    node.run();
    groups
        .get(1)
        .submit(
            Bytes.utf8("the last word"),
            _ -> {
              node.node().drop(GROUP + 1);
              node.node().drop(GROUP + 2);
              node.node().host(GROUP + 4, ALONE, new Notes());
            });
    node.run();
    assertThat(node.submit("foo")).isCompletedWithValue(new Outcome.Done<>(1, 2));
    node.crash();
    assertThat(node.node().unhosted()).containsExactly(GROUP + 3, GROUP + 4);
  }

  /// What times out is ended while the node goes through its groups.
  @Test
  void a_callback_may_drop_groups_when_its_request_times_out() {
    TestNode node = TestNode.of(3);
    for (int i = 1; i <= 3; i++) {
      node.node().host(GROUP + i, ALONE, new Notes());
    }
    node.run();
    List<Outcome<Integer>> outcomes = new ArrayList<>();
    node.group()
        .submit(
            Bytes.utf8("nobody leads"),
            outcome -> {
              outcomes.add(outcome);
              node.node().drop(GROUP + 2);
            });
    node.run();
    node.pass(NodeOptions.DEFAULT.requestTimeout());
    assertThat(outcomes).containsExactly(new Outcome.Refused<>(Reason.NO_LEADER));
    assertThat(node.node().hasDropped(GROUP + 2)).isTrue();
  }

  /// An answer names its question by number, and may be under way while the asker starts again.
  @Test
  void requests_of_two_processes_have_different_numbers() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    long first = ask(node);
    node.crash().asFollowerOf(TWO, 4);
    assertThat(ask(node)).isNotEqualTo(first);
  }

  private static long ask(TestNode node) {
    var _ = node.group().objectionTo(ALONE, 0, false);
    node.run();
    return node.sentTo(TWO, ChangeCheckRequest.class).getLast().number();
  }
}
