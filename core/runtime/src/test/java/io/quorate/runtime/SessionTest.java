package io.quorate.runtime;

import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.PreVote;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.Forward;
import io.quorate.runtime.session.ResultCodec;
import io.quorate.runtime.session.RetryingGroup;
import io.quorate.runtime.session.Session;
import io.quorate.runtime.session.SessionLimits;
import io.quorate.runtime.session.SessionResult;
import io.quorate.runtime.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A client's session at a follower: the test plays the leaders.
@SuppressWarnings("deprecation") // a RetryingGroup consists of sessions
class SessionTest {
  private static final long GROUP = 9;
  private static final ResultCodec<Integer> RESULTS =
      new ResultCodec<>() {
        @Override
        public boolean isFinal(Integer result) {
          return result != BUSY;
        }

        @Override
        public Bytes encode(Integer result) {
          return Bytes.utf8(Integer.toString(result));
        }

        @Override
        public Integer decode(Bytes encoded) {
          return Integer.valueOf(encoded.toUtf8());
        }
      };

  /// The state machine refuses this, and executes it at another time.
  private static final int BUSY = -1;

  /// A session may have three open commands, fewer than ordinarily.
  private static final SessionLimits LIMITS =
      new SessionLimits(10, 3, 1 << 20, Duration.ofMinutes(10));

  private final TestNode node = TestNode.of(3);
  private final Group<Sessions<Notes, Integer>, SessionResult<Integer>> group =
      node.node()
          .host(
              GROUP,
              Configuration.of(List.of(TestNode.SELF, TWO, THREE)),
              new Sessions<>(new BusyNotes(), RESULTS, LIMITS));
  private final List<Entry> log = new ArrayList<>();

  /// Adds nothing between the texts `busy` and `free`, and cannot read an empty one.
  private static final class BusyNotes extends Notes {
    private boolean isBusy;

    @Override
    public Optional<String> objectionTo(Bytes command) {
      return command.length() == 0 ? Optional.of("it is empty") : Optional.empty();
    }

    @Override
    public Integer apply(long index, Bytes command) {
      switch (command.toUtf8()) {
        case "busy" -> isBusy = true;
        case "free" -> isBusy = false;
        default -> {
          return isBusy ? BUSY : super.apply(index, command);
        }
      }
      return 0;
    }
  }

  @Test
  void a_command_that_two_leaders_received_is_executed_once() {
    Session<Notes, Integer> session = open();
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "foo");
    Content.Command first = forwarded(TWO);
    follow(THREE, 5);
    Content.Command second = forwarded(THREE);
    commit(THREE, 5, first, second);
    assertThat(outcome).isCompletedWithValue(new Outcome.Done<>(1, 2));
    assertThat(texts()).containsExactly("foo");
  }

  /// A slow disk or network must not make the cluster execute more and more copies, while the node
  /// ignores the answer that is there.
  @Test
  void the_first_copy_with_a_result_ends_a_command() {
    Session<Notes, Integer> session = open();
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "foo");
    Content.Command slow = forwarded(TWO);
    follow(TWO, 4);
    node.pass(node.node().options.engineOptions().electionTimeout().plusMillis(200));
    Content.Command second = forwarded(TWO);
    commit(TWO, 4, slow);
    assertThat(outcome).isCompletedWithValue(new Outcome.Done<>(1, 2));
    commit(TWO, 4, second);
    assertThat(texts()).containsExactly("foo");
  }

  /// Otherwise the client would submit the command again, and both would be executed.
  @Test
  void a_refusal_counts_only_if_no_other_copy_can_be_executed() {
    Session<Notes, Integer> session = open();
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "foo");
    Content.Command first = forwarded(TWO);
    follow(THREE, 5);
    Content.Command second = forwarded(THREE);
    commit(THREE, 5, plain("busy"), first);
    assertThat(outcome).isNotDone();
    commit(THREE, 5, plain("free"), second);
    assertThat(outcome).isCompletedWithValue(new Outcome.Done<>(1, 5));
    assertThat(texts()).containsExactly("foo");
  }

  @Test
  void a_command_is_retried_after_a_timeout() {
    Session<Notes, Integer> session = open();
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "foo");
    Content.Command first = forwarded(TWO);
    node.pass(node.node().options.requestTimeout());
    assertThat(outcome).isNotDone();
    follow(THREE, 5);
    commit(THREE, 5, first, forwarded(THREE));
    assertThat(outcome).isCompletedWithValue(new Outcome.Done<>(1, 3));
    assertThat(texts()).containsExactly("foo");
  }

  @Test
  void a_command_that_ends_as_unknown_is_never_executed_later() {
    Session<Notes, Integer> session = open();
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "foo");
    Content.Command late = forwarded(TWO);
    for (int attempt = 0; attempt < 4; attempt++) {
      assertThat(outcome).isNotDone();
      node.pass(node.node().options.requestTimeout());
    }
    assertThat(outcome).isCompletedWithValue(new Outcome.Unknown<>(Doubt.TIMED_OUT));
    follow(THREE, 5);
    CompletableFuture<Outcome<Integer>> next = submit(session, "bar");
    commit(THREE, 5, forwarded(THREE), late);
    assertThat(next).isCompletedWithValue(new Outcome.Done<>(1, 2));
    assertThat(texts()).containsExactly("bar");
  }

  @Test
  void a_command_that_no_leader_received_is_refused() {
    Session<Notes, Integer> session = open();
    node.pass(node.node().options.engineOptions().electionTimeout().multipliedBy(3));
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "foo");
    node.pass(node.node().options.requestTimeout());
    assertThat(outcome).isCompletedWithValue(new Outcome.Refused<>(Reason.NO_LEADER));
  }

  @Test
  void an_ended_session_refuses_new_commands() {
    Session<Notes, Integer> session = open();
    expire();
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "foo");
    commit(TWO, 4, forwarded(TWO));
    assertThat(outcome).isCompletedWithValue(new Outcome.Refused<>(Reason.SESSION_ENDED));
    assertThat(texts()).isEmpty();
  }

  /// The first attempt may have been executed before the session ended.
  @Test
  void a_retried_command_of_an_ended_session_is_unknown() {
    Session<Notes, Integer> session = open();
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "foo");
    follow(THREE, 5);
    Content.Command second = forwarded(THREE);
    commit(THREE, 5, new Content.Clock(Duration.ofHours(1).toMillis()), second);
    assertThat(outcome).isCompletedWithValue(new Outcome.Unknown<>(Doubt.SESSION_ENDED));
  }

  @Test
  void a_received_result_is_acknowledged_with_the_next_command() {
    Session<Notes, Integer> session = open();
    CompletableFuture<Outcome<Integer>> one = submit(session, "one");
    Content.Command first = forwarded(TWO);
    commit(TWO, 4, first);
    assertThat(one).isCompleted();
    CompletableFuture<Outcome<Integer>> two = submit(session, "two");
    commit(TWO, 4, forwarded(TWO), first);
    assertThat(two).isCompleted();
    assertThat(texts()).containsExactly("one", "two");
  }

  @Test
  void too_many_open_commands_are_refused_at_once() {
    Session<Notes, Integer> session = open();
    for (int i = 0; i < 1000; i++) {
      assertThat(session.submit(Bytes.utf8("foo"))).isNotDone();
    }
    assertThat(session.submit(Bytes.utf8("foo")))
        .isCompletedWithValue(new Outcome.Refused<>(Reason.OVERLOADED));
  }

  @Test
  void more_open_commands_than_the_group_allows_are_refused() {
    Session<Notes, Integer> session = open();
    for (int i = 0; i < LIMITS.openMax(); i++) {
      assertThat(submit(session, "foo")).isNotDone();
    }
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "one too many");
    commit(TWO, 4, forwarded(TWO));
    assertThat(outcome).isCompletedWithValue(new Outcome.Refused<>(Reason.OVERLOADED));
    assertThat(texts()).isEmpty();
  }

  /// The other copy may come when fewer are open, and be executed.
  @Test
  void an_excess_command_that_two_leaders_received_ends_as_unknown() {
    Session<Notes, Integer> session = open();
    for (int i = 0; i < LIMITS.openMax(); i++) {
      assertThat(submit(session, "foo")).isNotDone();
    }
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "one too many");
    follow(THREE, 5);
    commit(THREE, 5, allForwarded(THREE).getLast());
    assertThat(outcome).isCompletedWithValue(new Outcome.Unknown<>(Doubt.TIMED_OUT));
  }

  @Test
  void a_command_that_is_too_long_does_not_count_as_open() {
    Session<Notes, Integer> session = open();
    Bytes tooLong = Bytes.wrap(new byte[group.commandBytesMax()]);
    assertThatThrownBy(() -> session.submit(tooLong)).isInstanceOf(IllegalArgumentException.class);
    for (int i = 0; i < 1000; i++) {
      assertThat(session.submit(Bytes.utf8("foo"))).isNotDone();
    }
  }

  @Test
  void a_command_that_the_state_machine_cannot_read_does_not_count_as_open() {
    Session<Notes, Integer> session = open();
    assertThatThrownBy(() -> session.submit(Bytes.utf8("")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("it is empty");
    for (int i = 0; i < 1000; i++) {
      assertThat(session.submit(Bytes.utf8("foo"))).isNotDone();
    }
  }

  @Test
  void a_closed_session_is_removed() {
    Session<Notes, Integer> session = open();
    var closed = session.close();
    node.pass(Duration.ZERO);
    commit(TWO, 4, forwarded(TWO));
    assertThat(closed).isCompleted();
    CompletableFuture<Outcome<Integer>> outcome = submit(session, "foo");
    commit(TWO, 4, forwarded(TWO));
    assertThat(outcome).isCompletedWithValue(new Outcome.Refused<>(Reason.SESSION_ENDED));
  }

  /// Until a node has connected, it may be one of an earlier release.
  @Test
  void a_session_has_a_random_id_as_soon_as_all_members_know_such_ids() {
    assertThat(open().id()).isEqualTo(1);
    node.receive(TWO, new PeerMessage.Version(PeerMessage.Version.SESSION_IDS, false));
    assertThat(open().id()).isEqualTo(2);
    node.receive(THREE, new PeerMessage.Version(PeerMessage.Version.SESSION_IDS, false));
    assertThat(open().id()).isGreaterThan(1L << 32);
    node.node().connected(THREE);
    assertThat(open().id()).as("the others have known it").isGreaterThan(1L << 32);
  }

  // ---- a group that opens sessions by itself

  @Test
  void a_retrying_group_opens_another_session_when_its_own_has_ended() {
    RetryingGroup<Notes, Integer> retrying = new RetryingGroup<>(group);
    follow(TWO, 4);
    CompletableFuture<Outcome<Integer>> first = retrying.submit(Bytes.utf8("foo"));
    commitNext("opening", "the command");
    assertThat(first).isCompletedWithValue(new Outcome.Done<>(1, 2));
    CompletableFuture<Outcome<Integer>> second = retrying.submit(Bytes.utf8("bar"));
    commitNext("the command");
    assertThat(second).isCompletedWithValue(new Outcome.Done<>(2, 3));
    expire();
    CompletableFuture<Outcome<Integer>> third = retrying.submit(Bytes.utf8("baz"));
    commitNext("the refused command", "opening", "the command");
    assertThat(third).isCompletedWithValue(new Outcome.Done<>(3, 7));
    assertThat(texts()).containsExactly("foo", "bar", "baz");
  }

  @Test
  void a_retrying_group_that_cannot_open_a_session_refuses_the_command_and_tries_again() {
    RetryingGroup<Notes, Integer> retrying = new RetryingGroup<>(group);
    node.pass(node.node().options.engineOptions().electionTimeout().multipliedBy(3));
    CompletableFuture<Outcome<Integer>> refused = retrying.submit(Bytes.utf8("foo"));
    node.pass(Duration.ZERO);
    node.pass(node.node().options.requestTimeout());
    assertThat(refused).isCompletedWithValue(new Outcome.Refused<>(Reason.NO_LEADER));
    follow(TWO, 400);
    CompletableFuture<Outcome<Integer>> next = retrying.submit(Bytes.utf8("bar"));
    node.pass(Duration.ZERO);
    commit(TWO, 400, forwarded(TWO));
    commit(TWO, 400, forwarded(TWO));
    assertThat(next).isCompletedWithValue(new Outcome.Done<>(1, 2));
  }

  private void commitNext(String... commands) {
    node.pass(Duration.ZERO);
    for (String each : commands) {
      assertThat(allForwarded(TWO)).as(each).isNotEmpty();
      commit(TWO, 4, forwarded(TWO));
    }
  }

  // ---- commands that are none of a session

  @Test
  void a_command_that_is_not_wrapped_is_refused_at_once() {
    assertThatThrownBy(() -> group.submit(Bytes.utf8("foo")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("wrap it with Sessions.plainCommand");
  }

  /// Members of earlier releases forward it, and would stop if it got into the log.
  @Test
  void a_leader_does_not_take_such_a_command_from_another_member() {
    node.pass(Duration.ZERO);
    node.pass(node.node().options.engineOptions().electionTimeout().multipliedBy(2));
    node.receive(TWO, new PeerMessage.Protocol(GROUP, new PreVote(1, true)));
    node.receive(TWO, new PeerMessage.Protocol(GROUP, new Vote(1, true)));
    assertThat(group.status().engine().leads()).isTrue();
    Content.Command raw = new Content.Command(new RequestId(77, 1), Bytes.utf8("foo"));
    Content.Command plain =
        new Content.Command(new RequestId(77, 2), Sessions.plainCommand(Bytes.utf8("bar")));
    node.receive(TWO, new Forward(GROUP, 1, List.of(raw, plain)));
    assertThat(node.sentTo(TWO, PeerMessage.ForwardRefused.class))
        .containsExactly(new PeerMessage.ForwardRefused(GROUP, List.of(raw.id()), false));
  }

  /// The log may have begun before the state machine was wrapped.
  @Test
  void such_a_command_in_the_log_is_one_of_the_state_machine() {
    follow(TWO, 4);
    commit(TWO, 4, new Content.Command(new RequestId(77, 1), Bytes.utf8("foo")), plain("bar"));
    assertThat(texts()).containsExactly("foo", "bar");
  }

  // ---- the world around it

  private Session<Notes, Integer> open() {
    follow(TWO, 4);
    var opening = Session.open(group);
    node.pass(Duration.ZERO);
    commit(TWO, 4, forwarded(TWO));
    if (!(opening.join() instanceof Outcome.Done(var session, _))) {
      throw new AssertionError("no session: " + opening.join());
    }
    return session;
  }

  private static Content.Command plain(String text) {
    return new Content.Command(new RequestId(77, 1), Sessions.plainCommand(Bytes.utf8(text)));
  }

  private void expire() {
    commit(TWO, 4, new Content.Clock(Duration.ofHours(1).toMillis()));
  }

  private CompletableFuture<Outcome<Integer>> submit(Session<Notes, Integer> session, String text) {
    CompletableFuture<Outcome<Integer>> outcome = session.submit(Bytes.utf8(text));
    node.pass(Duration.ZERO);
    return outcome;
  }

  private List<String> texts() {
    var answer = group.query(Consistency.SERIALIZABLE, sessions -> sessions.state().texts());
    node.pass(Duration.ZERO);
    return answer.join() instanceof Outcome.Done(var texts, _) ? texts : List.of("no answer");
  }

  private void follow(NodeId leader, long epoch) {
    node.receive(leader, new PeerMessage.Protocol(GROUP, new Heartbeat(epoch, 0, 0)));
  }

  private Content.Command forwarded(NodeId leader) {
    List<Content.Command> commands = allForwarded(leader);
    assertThat(commands).hasSize(1);
    return commands.getFirst();
  }

  private List<Content.Command> allForwarded(NodeId leader) {
    return node.sentTo(leader, Forward.class).stream()
        .filter(forward -> forward.group() == GROUP)
        .flatMap(forward -> forward.commands().stream())
        .toList();
  }

  private void commit(NodeId leader, long epoch, Content... contents) {
    EntryId previous =
        log.isEmpty() ? EntryId.NONE : new EntryId(log.getLast().term(), log.getLast().index());
    List<Entry> entries = new ArrayList<>();
    for (Content content : contents) {
      entries.add(new Entry(epoch, previous.index() + entries.size() + 1, content));
    }
    log.addAll(entries);
    node.receive(
        leader,
        new PeerMessage.Protocol(
            GROUP, new AppendEntries(epoch, previous, entries, log.getLast().index())));
  }
}
