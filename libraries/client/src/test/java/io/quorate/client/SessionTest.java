package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.session.CloseRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.FakeSessionNode.Mood;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SessionTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final Bytes KEY = Bytes.utf8("key");

  private final FakeSessionNode.Cluster cluster = new FakeSessionNode.Cluster();
  private FakeSessionNode one;
  private FakeSessionNode two;

  @BeforeEach
  void start() throws IOException {
    one = new FakeSessionNode(cluster);
    two = new FakeSessionNode(cluster);
  }

  @AfterEach
  void stop() {
    one.close();
    two.close();
  }

  @Test
  void a_write_with_a_lost_response_is_retried_at_the_next_node_and_executed_once() {
    try (Session session = open()) {
      one.next(Mood.LOSES_THE_ANSWER);
      assertThat(session.put(KEY, KEY)).isEqualTo(new Outcome.Done<>(new Written(2)));
      assertThat(cluster.executed).hasSize(1);
      assertThat(numbers(one)).containsExactly(1L);
      assertThat(numbers(two)).containsExactly(1L);
    }
  }

  @Test
  void a_node_that_does_not_answer_is_replaced_by_the_next_one() {
    try (Session session = open()) {
      one.next(Mood.SILENT);
      assertThat(session.put(KEY, KEY)).isEqualTo(new Outcome.Done<>(new Written(2)));
      assertThat(session.put(KEY, KEY)).isEqualTo(new Outcome.Done<>(new Written(3)));
      assertThat(numbers(one)).as("the node that answered is asked first").containsExactly(1L);
    }
  }

  @Test
  void a_write_without_a_result_in_time_is_unknown() {
    try (Session session = open()) {
      one.next(Mood.SILENT, Mood.SILENT, Mood.SILENT, Mood.SILENT, Mood.SILENT);
      two.next(Mood.SILENT, Mood.SILENT, Mood.SILENT, Mood.SILENT, Mood.SILENT);
      assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Unknown.class);
    }
  }

  @Test
  void a_new_write_in_an_expired_session_fails() {
    try (Session session = open()) {
      one.next(Mood.FORGOT);
      assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Failed.class);
    }
  }

  @Test
  void a_retried_write_in_an_expired_session_is_unknown() {
    try (Session session = open()) {
      one.next(Mood.LOSES_THE_ANSWER);
      two.next(Mood.FORGOT);
      assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Unknown.class);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LEARNER", "LOW_LIMITS", "FULL"})
  void a_refusal_does_not_settle_an_earlier_attempt(Mood refusal) {
    try (Session session = open()) {
      one.next(Mood.LOSES_THE_ANSWER);
      two.next(refusal);
      assertThat(session.put(KEY, KEY)).isEqualTo(new Outcome.Done<>(new Written(2)));
      assertThat(cluster.executed).hasSize(1);
    }
  }

  @SlowTest
  @ParameterizedTest
  @EnumSource(names = {"LEARNER", "LOW_LIMITS", "FULL"})
  void a_write_refused_after_a_lost_response_is_unknown(Mood refusal) {
    try (Session session = open()) {
      one.next(Mood.LOSES_THE_ANSWER).next(Collections.nCopies(1_000, refusal));
      two.next(Collections.nCopies(1_000, refusal));
      assertThat(session.put(KEY, KEY))
          .isEqualTo(new Outcome.Unknown<>(new Failure("UNAVAILABLE", "")));
    }
  }

  @Test
  void a_full_keyspace_has_the_answer_to_an_earlier_attempt() {
    try (Session session = open()) {
      one.next(Mood.LOSES_THE_ANSWER, Mood.FULL_AND_ENDS);
      two.next(Mood.FULL_AND_ENDS);
      assertThat(session.put(KEY, KEY)).isEqualTo(new Outcome.Done<>(new Written(2)));
    }
  }

  @Test
  void a_full_keyspace_ends_a_write_that_was_not_executed() {
    try (Session session = open()) {
      one.next(Mood.REFUSES, Mood.FULL_AND_ENDS);
      two.next(Mood.FULL_AND_ENDS);
      assertThat(session.put(KEY, KEY))
          .isEqualTo(
              new Outcome.Failed<>(
                  new Failure("RESOURCE_EXHAUSTED", "etcdserver: mvcc: database space exceeded")));
    }
  }

  @Test
  void the_result_of_a_retry_settles_a_lost_response() {
    try (Session session = open()) {
      one.next(Mood.REFUSES);
      two.next(Mood.RESULT_IS_AN_ERROR);
      assertThat(session.put(KEY, KEY))
          .isEqualTo(
              new Outcome.Failed<>(new Failure("INVALID_ARGUMENT", "etcdserver: key not found")));
    }
  }

  @Test
  void a_request_refused_by_a_learner_goes_to_another_member() {
    one.next(Mood.LEARNER);
    try (Session session = open()) {
      two.next(Mood.LEARNER);
      assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      assertThat(numbers(two)).containsExactly(1L);
      assertThat(numbers(one)).containsExactly(1L);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LOW_LIMITS", "FULL"})
  void a_request_that_no_member_will_accept_fails_at_once(Mood refusal) {
    try (Session session = open()) {
      one.next(refusal);
      assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Failed.class);
      assertThat(numbers(two)).isEmpty();
    }
  }

  @Test
  void each_write_has_a_number_and_says_which_are_still_open() {
    try (Session session = open()) {
      for (int i = 0; i < 3; i++) {
        assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      }
      assertThat(one.requests).extracting(ExecuteRequest::getNumber).containsExactly(1L, 2L, 3L);
      assertThat(one.requests).extracting(ExecuteRequest::getLowest).containsExactly(1L, 2L, 3L);
    }
  }

  @Test
  void each_write_names_the_group_in_which_the_session_was_opened() {
    try (Session session = open()) {
      assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      assertThat(one.requests).extracting(ExecuteRequest::getGroup).containsExactly(1000L);
    }
  }

  @Test
  void a_slow_write_holds_up_others_before_their_numbers_are_too_high() {
    try (Session session = open(Duration.ofSeconds(8))) {
      one.next(Mood.SILENT);
      var slow = CompletableFuture.runAsync(() -> session.put(KEY, KEY));
      one.awaitRequests(1);
      for (int i = 0; i < 1_000; i++) {
        assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      }
      slow.join();
      assertThat(Stream.of(one, two).flatMap(node -> node.requests.stream()))
          .allMatch(request -> request.getNumber() - request.getLowest() < 1_000);
    }
  }

  @Test
  void a_write_that_waits_for_others_can_be_interrupted() {
    int openMax = 100;
    try (Session session = open(Duration.ofMinutes(1))) {
      one.next(Collections.nCopies(openMax, Mood.SILENT));
      for (int i = 0; i < openMax; i++) {
        new Thread(() -> session.put(KEY, KEY)).start();
      }
      one.awaitRequests(openMax);
      Thread.currentThread().interrupt();
      assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Failed.class);
      assertThat(Thread.interrupted()).isTrue();
      assertThat(numbers(one)).hasSize(openMax);
    }
  }

  /// The cluster refuses the unknown write from then on, so it cannot overwrite the next one.
  @Test
  void the_write_after_an_unknown_one_acknowledges_it_even_if_an_earlier_one_is_open()
      throws InterruptedException {
    try (Session session = open()) {
      one.next(Mood.SILENT, Mood.SILENT);
      new Thread(() -> session.put(KEY, KEY)).start();
      one.awaitRequests(1);
      Thread unknown = new Thread(() -> session.put(KEY, KEY));
      unknown.start();
      one.awaitRequests(2);
      unknown.interrupt();
      unknown.join();
      assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      assertThat(Stream.of(one, two).flatMap(node -> node.requests.stream()))
          .filteredOn(request -> request.getNumber() == 3)
          .extracting(ExecuteRequest::getLowest)
          .containsExactly(3L);
    }
  }

  @Test
  void closing_cancels_open_writes() {
    Session session = open(Duration.ofMinutes(1));
    one.next(Mood.SILENT);
    var write = CompletableFuture.supplyAsync(() -> session.put(KEY, KEY));
    one.awaitRequests(1);
    session.close();
    assertThat(write).succeedsWithin(Duration.ofSeconds(10)).isInstanceOf(Outcome.Unknown.class);
  }

  @Test
  void a_session_is_opened_at_the_next_node_after_a_refusal() {
    one.next(Mood.REFUSES);
    try (Session session = open()) {
      assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      assertThat(one.requests).isEmpty();
    }
  }

  @Test
  void closing_a_session_ends_it_in_the_cluster() {
    open().close();
    assertThat(cluster.closed)
        .containsExactly(CloseRequest.newBuilder().setSession(7).setGroup(1000).build());
  }

  @Test
  void a_session_needs_an_endpoint_and_a_positive_timeout() {
    assertThatThrownBy(() -> Session.open(List.of(), TIMEOUT))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> Session.open(List.of(new Endpoint("localhost", 1)), Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private Session open() {
    return open(TIMEOUT);
  }

  private Session open(Duration timeout) {
    Endpoint somewhere = new Endpoint("localhost", 1);
    return new Session(
        new Nodes(
            List.of(somewhere, somewhere),
            Stream.of(one, two).map(FakeSessionNode::connection).toList()),
        timeout,
        new SessionState());
  }

  private static List<Long> numbers(FakeSessionNode node) {
    return node.requests.stream().map(ExecuteRequest::getNumber).toList();
  }
}
