package io.quorate.runtime;

import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.net.Lane;
import io.quorate.protocol.Content;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.NewerTerm;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.Forward;
import io.quorate.runtime.codec.PeerMessage.ForwardRefused;
import io.quorate.runtime.codec.PeerMessage.NodeHealth;
import io.quorate.runtime.codec.PeerMessage.NodeHealth.LogSpace;
import io.quorate.runtime.request.Commands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Commands that a follower forwards to its leader.
class ForwardingTest {
  private static final Bytes LONG = Bytes.wrap(new byte[100_000]);

  @Test
  void a_follower_forwards_commands_and_answers_when_it_has_applied_them() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Outcome<Integer>> outcome = node.submit("foo");
    List<Forward> forwards = node.sentTo(TWO, Forward.class);
    assertThat(forwards).hasSize(1);
    assertThat(forwards.getFirst().epoch()).isEqualTo(4);
    assertThat(forwards.getFirst().group()).isEqualTo(TestNode.GROUP);
    assertThat(texts(forwards)).containsExactly("foo");
    assertThat(node.sentTo(THREE)).isEmpty();
    assertThat(outcome).isNotDone();

    node.replicate(TWO, 4, forwards.getFirst().commands().getFirst());
    assertThat(outcome).isCompletedWithValue(new Outcome.Done<>(1, 1));
  }

  /// What waited for a leader may be more than fits into one frame.
  @Test
  void many_bytes_are_forwarded_in_several_messages() {
    TestNode node = TestNode.of(3);
    int bytesMax = node.node().options.engineOptions().maxMessageBytes();
    Bytes command = Bytes.wrap(new byte[bytesMax / 3]);
    for (int i = 0; i < 10; i++) {
      var _ = node.submit(command);
    }
    node.asFollowerOf(TWO, 4);
    List<Forward> forwards = node.sentTo(TWO, Forward.class);
    assertThat(forwards)
        .hasSizeGreaterThan(1)
        .allSatisfy(forward -> assertThat(forward.commands()).hasSizeLessThanOrEqualTo(3));
    assertThat(forwards.stream().flatMap(f -> f.commands().stream()).map(Content.Command::id))
        .hasSize(10)
        .doesNotHaveDuplicates();
  }

  /// On a slow link short commands overtake long ones, and the leader takes each of both.
  @Test
  void a_leader_accepts_short_commands_before_earlier_long_ones() {
    TestNode node = TestNode.of(3);
    node.group().submit("a", LONG, _ -> {});
    node.group().submit("b", Bytes.utf8("short"), _ -> {});
    node.run();
    node.asFollowerOf(TWO, 1);
    List<Forward> forwards = node.sentTo(TWO, Forward.class);
    assertThat(forwards).extracting(Forward::lane).containsExactly(Lane.SHORT, Lane.LONG);
    assertThat(texts(forwards.subList(0, 1))).containsExactly("short");

    TestNode leader = TestNode.of(3).asLeader();
    for (Forward forward : forwards) {
      leader.receive(THREE, forward);
    }
    assertThat(leader.status().lastIndex()).isEqualTo(3);
    for (Forward forward : forwards.reversed()) {
      leader.receive(THREE, forward);
    }
    assertThat(leader.status().lastIndex()).as("duplicates").isEqualTo(3);
  }

  /// The later command may continue the earlier one. For example, the abort of a transaction would
  /// have no effect before its beginning, whose locks would then stay.
  @Test
  void commands_of_one_client_and_those_without_a_client_stay_in_order() {
    for (Object client : List.of("a", Commands.UNKNOWN_CLIENT)) {
      TestNode node = TestNode.of(3).asFollowerOf(TWO, 1);
      node.group().submit("a", LONG, _ -> {});
      node.run();
      Content.Command first = only(node.sentTo(TWO, Forward.class)).commands().getFirst();
      assertThat(laneOfShortCommand(node, client)).isEqualTo(Lane.LONG);
      assertThat(laneOfShortCommand(node, "b")).as("another client").isEqualTo(Lane.SHORT);
      node.replicate(TWO, 1, first);
      assertThat(laneOfShortCommand(node, client)).as("follows a short one").isEqualTo(Lane.LONG);
      node.asFollowerOf(THREE, 2);
      node.group().submit(client, Bytes.utf8("short"), _ -> {});
      node.run();
      assertThat(node.sentTo(THREE, Forward.class).getLast().lane())
          .as("another leader")
          .isEqualTo(Lane.SHORT);
    }
  }

  @Test
  void a_short_command_may_overtake_others_when_those_of_its_client_have_arrived() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 1);
    node.group().submit("a", LONG, _ -> {});
    node.run();
    node.replicate(TWO, 1, only(node.sentTo(TWO, Forward.class)).commands().getFirst());
    assertThat(laneOfShortCommand(node, "a")).isEqualTo(Lane.SHORT);
  }

  private static Lane laneOfShortCommand(TestNode node, Object client) {
    node.group().submit(client, Bytes.utf8("short"), _ -> {});
    node.run();
    return node.sentTo(TWO, Forward.class).getLast().lane();
  }

  // The sender

  /// The leader may have got it into the log before it lost its place.
  @Test
  void a_forwarded_command_is_not_given_to_the_next_leader() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Outcome<Integer>> outcome = node.submit("foo");
    node.asFollowerOf(THREE, 5).pass(Duration.ofMillis(500));
    assertThat(node.sentTo(THREE, Forward.class)).isEmpty();
    assertThat(outcome).isNotDone();
  }

  @Test
  void a_command_is_refused_when_the_next_epoch_begins_without_it() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Outcome<Integer>> outcome = node.submit("foo");
    node.replicate(TWO, 4, new Content.NoOp(4));
    assertThat(outcome).as("its own epoch's opening says nothing").isNotDone();
    node.replicate(THREE, 5, new Content.NoOp(5));
    assertThat(outcome).isCompletedWithValue(new Outcome.Refused<>(Outcome.Reason.LEADER_CHANGED));
  }

  @Test
  void a_command_is_done_if_it_precedes_the_no_op_of_the_next_epoch() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Outcome<Integer>> outcome = node.submit("foo");
    Content.Command foo = only(node.sentTo(TWO, Forward.class)).commands().getFirst();
    node.receive(
        THREE,
        new AppendEntries(
            5,
            EntryId.NONE,
            List.of(new Entry(4, 1, foo), new Entry(5, 2, new Content.NoOp(5))),
            2));
    assertThat(outcome).isCompletedWithValue(new Outcome.Done<>(1, 1));
  }

  @Test
  void a_command_without_an_answer_in_time_is_unknown() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Outcome<Integer>> outcome = node.submit("foo");
    node.pass(node.node().options.requestTimeout());
    assertThat(outcome).isCompletedWithValue(new Outcome.Unknown<>(Outcome.Doubt.TIMED_OUT));
  }

  @Test
  void a_refused_command_is_given_to_another_leader() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Outcome<Integer>> outcome = node.submit("foo");
    Content.Command first = only(node.sentTo(TWO, Forward.class)).commands().getFirst();
    node.receive(TWO, new ForwardRefused(TestNode.GROUP, List.of(first.id()), false));
    assertThat(node.sentTo(TWO, Forward.class)).as("not at once").isEmpty();

    node.asFollowerOf(THREE, 5);
    Forward again = only(node.sentTo(THREE, Forward.class));
    assertThat(again.epoch()).isEqualTo(5);
    assertThat(texts(List.of(again))).containsExactly("foo");
    assertThat(again.commands().getFirst().id())
        .as("an attempt has a name of its own")
        .isNotEqualTo(first.id());
    node.replicate(THREE, 5, again.commands().getFirst());
    assertThat(outcome).isCompletedWithValue(new Outcome.Done<>(1, 1));
  }

  @Test
  void a_refused_command_is_given_to_the_same_leader_again_after_a_while() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    var _ = node.submit("foo");
    Content.Command first = only(node.sentTo(TWO, Forward.class)).commands().getFirst();
    node.receive(TWO, new ForwardRefused(TestNode.GROUP, List.of(first.id()), false));
    node.pass(node.node().options.engineOptions().heartbeatInterval());
    assertThat(texts(node.sentTo(TWO, Forward.class))).containsExactly("foo");
  }

  @Test
  void a_command_that_a_full_leader_rejects_is_refused_at_once() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    CompletableFuture<Outcome<Integer>> outcome = node.submit("foo");
    Content.Command first = only(node.sentTo(TWO, Forward.class)).commands().getFirst();
    node.receive(TWO, new ForwardRefused(TestNode.GROUP, List.of(first.id()), true));
    assertThat(outcome).isCompletedWithValue(new Outcome.Refused<>(Outcome.Reason.LOG_FULL));
  }

  @Test
  void a_duplicate_refusal_is_ignored() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    var _ = node.submit("foo");
    Content.Command first = only(node.sentTo(TWO, Forward.class)).commands().getFirst();
    ForwardRefused refusal = new ForwardRefused(TestNode.GROUP, List.of(first.id()), false);
    node.receive(TWO, refusal).asFollowerOf(THREE, 5);
    node.receive(TWO, refusal).asFollowerOf(TWO, 6);
    assertThat(node.sentTo(TWO, Forward.class)).as("it is with 3 now").isEmpty();
  }

  /// This includes refusals of commands that a former process has forwarded.
  @Test
  void a_refusal_for_a_former_process_is_ignored() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    var _ = node.submit("foo");
    Content.Command first = only(node.sentTo(TWO, Forward.class)).commands().getFirst();
    node.crash().asFollowerOf(TWO, 4);
    CompletableFuture<Outcome<Integer>> outcome = node.submit("bar");
    node.receive(TWO, new ForwardRefused(TestNode.GROUP, List.of(first.id()), false));
    node.pass(node.node().options.engineOptions().heartbeatInterval());
    assertThat(node.sentTo(TWO, Forward.class)).isEmpty();
    assertThat(outcome).isNotDone();
  }

  @Test
  void a_command_that_could_not_be_sent_is_tried_again() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4).disconnect(TWO);
    CompletableFuture<Outcome<Integer>> outcome = node.submit("foo");
    node.connect(TWO).pass(node.node().options.engineOptions().heartbeatInterval());
    Forward forward = only(node.sentTo(TWO, Forward.class));
    node.replicate(TWO, 4, forward.commands().getFirst());
    assertThat(outcome).isCompletedWithValue(new Outcome.Done<>(1, 1));
  }

  /// A full frame leaves before the end of the run, while the replica is still forwarding.
  @Test
  void commands_in_full_frames_that_could_not_be_sent_are_tried_again_in_their_order() {
    TestNode node = TestNode.of(3).disconnect(TWO);
    int bytes = node.node().options.engineOptions().maxMessageBytes();
    List<Integer> lengths = List.of(bytes + 1, bytes + 2, bytes + 3);
    lengths.forEach(length -> node.submit(Bytes.wrap(new byte[length])));
    node.asFollowerOf(TWO, 4);
    node.connect(TWO).pass(node.node().options.engineOptions().heartbeatInterval());
    assertThat(node.sentTo(TWO, Forward.class))
        .flatMap(Forward::commands)
        .map(command -> command.payload().length())
        .isEqualTo(lengths);
  }

  // The receiver

  @Test
  void a_leader_proposes_forwarded_commands() {
    TestNode leader = TestNode.of(3).asLeader();
    leader.receive(THREE, forward(1, command(1, "foo"), command(2, "bar")));
    assertThat(leader.status().lastIndex()).isEqualTo(3);
    assertThat(leader.acknowledge(TWO).status().commitIndex()).isEqualTo(3);
  }

  @Test
  void a_duplicate_forward_is_not_proposed_again() {
    TestNode leader = TestNode.of(3).asLeader();
    for (int copy = 0; copy < 2; copy++) {
      leader.receive(THREE, forward(1, command(1, "foo"), command(2, "bar")));
      assertThat(leader.status().lastIndex()).isEqualTo(3);
      assertThat(leader.sentTo(THREE, ForwardRefused.class)).isEmpty();
    }
  }

  @Test
  void a_follower_refuses_forwarded_commands() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 4);
    follower.receive(THREE, forward(4, command(1, "foo")));
    assertThat(follower.sentTo(THREE, ForwardRefused.class)).containsExactly(refusalOf(1));
  }

  @Test
  void a_full_leader_refuses_commands_and_remembers_that() {
    TestNode leader =
        TestNode.of(3).asLeader().full(true).receive(TWO, new NodeHealth(0, LogSpace.ENTRIES));
    leader.receive(THREE, forward(1, command(1, "foo")));
    assertThat(leader.sentTo(THREE, ForwardRefused.class))
        .containsExactly(new ForwardRefused(TestNode.GROUP, List.of(new RequestId(99, 1)), true));
    leader.full(false).receive(THREE, forward(1, command(1, "foo")));
    assertThat(leader.status().lastIndex()).as("after a copy of it").isEqualTo(1);
    leader.receive(THREE, forward(1, command(2, "foo")));
    assertThat(leader.status().lastIndex()).as("after another attempt").isEqualTo(2);
  }

  /// It was taken, may be in the log and may yet be committed.
  @Test
  void a_duplicate_of_an_accepted_command_is_not_refused_after_the_term() {
    TestNode node = TestNode.of(3).asLeader();
    node.receive(THREE, forward(1, command(1, "foo"))).asFollowerOf(TWO, 2);
    node.receive(THREE, forward(1, command(1, "foo")));
    assertThat(node.sentTo(THREE)).isEmpty();
    node.receive(THREE, forward(1, command(2, "bar")));
    assertThat(node.sentTo(THREE, ForwardRefused.class))
        .as("what came too late was not taken")
        .containsExactly(refusalOf(2));
  }

  @Test
  void a_duplicate_of_an_accepted_command_is_not_refused_in_a_later_term() {
    TestNode node = TestNode.of(3).asLeader();
    node.receive(THREE, forward(1, command(1, "foo")));
    node.asFollowerOf(TWO, 2).asLeader();
    assertThat(node.status().epoch()).isEqualTo(3);
    node.receive(THREE, forward(1, command(1, "foo")));
    assertThat(node.sentTo(THREE, ForwardRefused.class)).isEmpty();
    assertThat(node.status().lastIndex()).isEqualTo(3);
  }

  @Test
  void a_command_that_a_former_process_may_have_accepted_is_not_refused() {
    TestNode node = TestNode.of(3).asLeader();
    node.receive(THREE, forward(1, command(1, "foo"))).crash();
    node.receive(THREE, forward(1, command(1, "foo")));
    assertThat(node.sentTo(THREE)).isEmpty();
  }

  /// A step takes many inputs: the leader may lose its place by one that stands before a proposal.
  @Test
  void commands_that_arrive_as_the_term_ends_are_refused() {
    TestNode node = TestNode.of(3).asLeader();
    node.receive(
        THREE,
        new PeerMessage.Protocol(TestNode.GROUP, new NewerTerm(2)),
        forward(1, command(1, "foo")));
    assertThat(node.sentTo(THREE, ForwardRefused.class)).containsExactly(refusalOf(1));
    assertThat(node.status().lastIndex()).isEqualTo(1);
  }

  private static Forward forward(long epoch, Content.Command... commands) {
    return new Forward(TestNode.GROUP, epoch, List.of(commands));
  }

  private static Content.Command command(long sequence, String text) {
    return new Content.Command(new RequestId(99, sequence), Bytes.utf8(text));
  }

  private static ForwardRefused refusalOf(long sequence) {
    return new ForwardRefused(TestNode.GROUP, List.of(new RequestId(99, sequence)), false);
  }

  private static Forward only(List<Forward> forwards) {
    assertThat(forwards).hasSize(1);
    return forwards.getFirst();
  }

  private static List<String> texts(List<Forward> forwards) {
    List<String> texts = new ArrayList<>();
    for (Forward forward : forwards) {
      forward.commands().forEach(command -> texts.add(command.payload().toUtf8()));
    }
    return texts;
  }
}
