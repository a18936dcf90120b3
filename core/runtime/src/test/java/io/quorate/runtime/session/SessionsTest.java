package io.quorate.runtime.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.codec.GoldenFile;
import io.quorate.runtime.session.SessionResult.Executed;
import io.quorate.runtime.session.SessionResult.Opened;
import io.quorate.runtime.session.SessionResult.Reason;
import io.quorate.runtime.session.SessionResult.Refused;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The rules of Raft thesis §6.3, at the state machine.
class SessionsTest {
  private static final SessionLimits LIMITS = new SessionLimits(3, 4, 1000, Duration.ofSeconds(60));

  private final Sum sum = new Sum();
  private final Sessions<Sum, Long> sessions = new Sessions<>(sum, Sum.RESULTS, LIMITS);
  private long index;

  @Test
  void a_command_without_a_session_is_executed_each_time() {
    Bytes command = Sessions.plainCommand(Sum.number(5));
    assertThat(apply(command)).isEqualTo(new Executed<>(5L));
    assertThat(apply(command)).isEqualTo(new Executed<>(10L));
  }

  @Test
  void a_number_is_executed_once_and_answered_each_time() {
    long session = open();
    assertThat(execute(session, 1, 1, 5)).isEqualTo(new Executed<>(5L));
    assertThat(execute(session, 2, 1, 7)).isEqualTo(new Executed<>(12L));
    assertThat(execute(session, 1, 1, 5)).as("its own result").isEqualTo(new Executed<>(5L));
    assertThat(execute(session, 2, 1, 7)).isEqualTo(new Executed<>(12L));
    assertThat(sum.executed()).isEqualTo(2);
  }

  @Test
  void a_number_can_be_used_again_if_its_command_had_no_effect() {
    Sessions<Sum, Long> patient =
        new Sessions<>(
            sum,
            ResultCodec.of(Sum.RESULTS::encode, Sum.RESULTS::decode, result -> result != 0),
            LIMITS);
    patient.apply(1, Sessions.openCommand());
    assertThat(patient.apply(2, Sessions.executeCommand(1, 1, 1, Sum.number(0))))
        .isEqualTo(new Executed<>(0L));
    assertThat(patient.apply(3, Sessions.executeCommand(1, 1, 1, Sum.number(5))))
        .isEqualTo(new Executed<>(5L));
    assertThat(patient.apply(4, Sessions.executeCommand(1, 1, 1, Sum.number(5))))
        .as("that one was for good")
        .isEqualTo(new Executed<>(5L));
  }

  /// Members of two releases compare their fingerprints during a rolling upgrade, and stop if they
  /// differ.
  @Test
  void refusals_have_the_same_fingerprints_in_every_release() {
    assertThat(Arrays.stream(Reason.values()).map(Refused<Long>::new).map(sessions::fingerprint))
        .containsExactly(31 * -75099247L, 31 * 950753608L, 31 * -255112481L);
  }

  /// Whether it can be encoded at all may depend on a replica's memory.
  @Test
  void a_result_that_is_longer_than_the_limit_ends_all_sessions_and_is_never_encoded() {
    ResultCodec<Long> codec =
        new ResultCodec<>() {
          @Override
          public long minLength(Long result) {
            return result;
          }

          @Override
          public Bytes encode(Long result) {
            assertThat(result).isLessThan(1L << 31);
            return Bytes.wrap(new byte[result.intValue()]);
          }

          @Override
          public Long decode(Bytes encoded) {
            return (long) encoded.length();
          }
        };
    Sessions<Sum, Long> others = new Sessions<>(sum, codec, LIMITS);
    others.apply(1, Sessions.openCommand());
    others.apply(2, Sessions.openCommand());
    assertThat(others.apply(3, Sessions.executeCommand(1, 1, 1, Sum.number(900))))
        .isEqualTo(new Executed<>(900L));
    assertThat(others.sessionCount()).isEqualTo(2);
    assertThat(others.apply(4, Sessions.executeCommand(1, 2, 2, Sum.number(1L << 40))))
        .isEqualTo(new Executed<>((1L << 40) + 900));
    assertThat(others.sessionCount()).isZero();
  }

  @Test
  void numbers_may_come_in_any_order() {
    long session = open();
    assertThat(execute(session, 3, 1, 3)).isEqualTo(new Executed<>(3L));
    assertThat(execute(session, 1, 1, 1)).isEqualTo(new Executed<>(4L));
    assertThat(execute(session, 2, 1, 2)).isEqualTo(new Executed<>(6L));
    assertThat(execute(session, 3, 1, 3)).isEqualTo(new Executed<>(3L));
  }

  @Test
  void each_session_has_its_own_numbers() {
    long one = open();
    long two = open();
    assertThat(two).isNotEqualTo(one);
    assertThat(execute(one, 1, 1, 1)).isEqualTo(new Executed<>(1L));
    assertThat(execute(two, 1, 1, 1)).isEqualTo(new Executed<>(2L));
  }

  /// A copy that was under way for long must not be taken for a new command.
  @Test
  void an_acknowledged_number_is_never_executed() {
    long session = open();
    assertThat(execute(session, 1, 1, 5)).isEqualTo(new Executed<>(5L));
    assertThat(execute(session, 4, 4, 7)).isEqualTo(new Executed<>(12L));
    for (long number = 1; number < 4; number++) {
      assertThat(execute(session, number, 1, 5)).isEqualTo(new Refused<>(Reason.ACKNOWLEDGED));
    }
    assertThat(sum.executed()).isEqualTo(2);
  }

  @Test
  void the_number_of_unacknowledged_commands_is_limited() {
    long session = open();
    for (long number = 1; number <= LIMITS.openMax(); number++) {
      assertThat(execute(session, number, 1, 1)).isEqualTo(new Executed<>(number));
    }
    long beyond = LIMITS.openMax() + 1L;
    assertThat(execute(session, beyond, 1, 1)).isEqualTo(new Refused<>(Reason.TOO_MANY_OPEN));
    assertThat(execute(session, beyond, 2, 1)).isEqualTo(new Executed<>(beyond));
  }

  /// The clients of the earlier group do not know that its data were lost.
  @Test
  void sessions_of_an_earlier_history_of_the_group_execute_nothing() {
    apply(Sessions.openCommand(7L << 40));
    Sessions<Sum, Long> earlier = new Sessions<>(new Sum(), Sum.RESULTS, LIMITS);
    assertThat(earlier.apply(1, Sessions.openCommand(8L << 40))).isEqualTo(new Opened<>(8L << 40));
    assertThat(execute(8L << 40, 1, 1, 5)).isEqualTo(new Refused<>(Reason.SESSION_ENDED));
    assertThat(execute(7L << 40, 1, 1, 5)).isEqualTo(new Executed<>(5L));
  }

  @Test
  void an_open_session_keeps_its_id() {
    long session = open();
    assertThat(apply(Sessions.openCommand(session))).isEqualTo(new Opened<>(session + 1));
    assertThat(apply(Sessions.openCommand(session))).isEqualTo(new Opened<>(session + 2));
    assertThat(execute(session, 1, 1, 5)).isEqualTo(new Executed<>(5L));
    assertThat(execute(session + 1, 1, 1, 5)).isEqualTo(new Executed<>(10L));
    assertThatThrownBy(() -> Sessions.openCommand(0)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void random_ids_are_remembered_when_their_sessions_have_ended() throws IOException {
    open();
    assertThat(sessions.hasRandomIds()).isFalse();
    apply(Sessions.openCommand(7L << 40));
    apply(Sessions.closeCommand(7L << 40));
    Sessions<Sum, Long> copy = new Sessions<>(new Sum(), Sum.RESULTS, LIMITS);
    copy.load(new ByteArrayInputStream(snapshot(sessions))).run();
    assertThat(copy.hasRandomIds()).isTrue();
  }

  /// Clients may have seen the results of commands that the group does not have any more.
  @Test
  void after_a_loss_the_sessions_have_ended_and_the_history_is_another_one() throws IOException {
    long old = open();
    apply(Sessions.openCommand(7L << 40));
    execute(7L << 40, 1, 1, 5);
    sessions.commandsAfterLoss(9L << 40).forEach(this::apply);
    assertThat(sessions.sessionCount()).isZero();
    assertThat(execute(old, 1, 1, 5)).isEqualTo(new Refused<>(Reason.SESSION_ENDED));
    assertThat(execute(7L << 40, 2, 2, 5)).isEqualTo(new Refused<>(Reason.SESSION_ENDED));
    assertThat(sum.value()).isEqualTo(5);
    apply(Sessions.openCommand(8L << 40));
    assertThat(sessions.history()).isEqualTo(9L << 40);
    Sessions<Sum, Long> copy = new Sessions<>(new Sum(), Sum.RESULTS, LIMITS);
    copy.load(new ByteArrayInputStream(snapshot(sessions))).run();
    assertThat(copy.history()).isEqualTo(9L << 40);
  }

  /// All members may run a release that knows no histories.
  @Test
  void a_loss_before_the_first_random_id_needs_no_new_command() {
    open();
    open();
    assertThat(sessions.commandsAfterLoss(9L << 40))
        .containsExactly(Sessions.closeCommand(1), Sessions.closeCommand(2));
  }

  /// Such a log was written before the state machine had sessions.
  @Test
  void a_command_of_the_state_machine_is_not_taken_for_another_history() {
    byte[] similar = new byte[17];
    similar[0] = SessionCommand.REPLACE_HISTORY;
    assertThat(SessionCommand.ofLog(Bytes.wrap(similar)))
        .isEqualTo(new SessionCommand.Plain(Bytes.wrap(similar)));
  }

  @Test
  void an_unknown_session_executes_nothing() {
    assertThat(execute(99, 1, 1, 5)).isEqualTo(new Refused<>(Reason.SESSION_ENDED));
    assertThat(sum.executed()).isZero();
  }

  @Test
  void a_closed_session_executes_nothing() {
    long session = open();
    assertThat(execute(session, 1, 1, 5)).isEqualTo(new Executed<>(5L));
    assertThat(apply(Sessions.closeCommand(session))).isEqualTo(new SessionResult.Closed<>());
    assertThat(execute(session, 1, 1, 5)).isEqualTo(new Refused<>(Reason.SESSION_ENDED));
    assertThat(execute(session, 2, 1, 5)).isEqualTo(new Refused<>(Reason.SESSION_ENDED));
    assertThat(apply(Sessions.closeCommand(session)))
        .as("twice")
        .isEqualTo(new SessionResult.Closed<>());
    assertThat(sum.executed()).isEqualTo(1);
  }

  @Test
  void a_session_ends_when_it_was_not_used_for_too_long_by_the_groups_time() {
    sessions.time(1_000);
    long idle = open();
    long used = open();
    sessions.time(61_000);
    assertThat(execute(used, 1, 1, 1)).isEqualTo(new Executed<>(1L));
    sessions.time(61_001);
    assertThat(sessions.sessionCount()).isEqualTo(1);
    assertThat(execute(idle, 1, 1, 5)).isEqualTo(new Refused<>(Reason.SESSION_ENDED));
    assertThat(execute(used, 1, 1, 1)).isEqualTo(new Executed<>(1L));
  }

  @Test
  void the_least_recently_used_session_is_evicted() {
    long one = open();
    long two = open();
    long three = open();
    assertThat(execute(one, 1, 1, 1)).isEqualTo(new Executed<>(1L));
    long four = open();
    assertThat(sessions.sessionCount()).isEqualTo(3);
    assertThat(execute(two, 1, 1, 1)).isEqualTo(new Refused<>(Reason.SESSION_ENDED));
    for (long session : new long[] {one, three, four}) {
      assertThat(execute(session, 1, 1, 1)).isInstanceOf(Executed.class);
    }
  }

  @Test
  void kept_results_are_bounded_in_bytes() {
    SessionLimits narrow = new SessionLimits(10, 100, 10 * (64 + 8), Duration.ofSeconds(60));
    Sessions<Sum, Long> bounded = new Sessions<>(sum, Sum.RESULTS, narrow);
    long one = ((Opened<Long>) bounded.apply(1, Sessions.openCommand())).session();
    long two = ((Opened<Long>) bounded.apply(2, Sessions.openCommand())).session();
    for (int number = 1; number <= 5; number++) {
      bounded.apply(10 + number, Sessions.executeCommand(one, number, 1, Sum.number(1)));
      bounded.apply(20 + number, Sessions.executeCommand(two, number, 1, Sum.number(1)));
    }
    assertThat(bounded.sessionCount()).isEqualTo(2);
    bounded.apply(30, Sessions.executeCommand(two, 6, 1, Sum.number(1)));
    assertThat(bounded.sessionCount()).as("one too many").isEqualTo(1);
    assertThat(bounded.apply(31, Sessions.executeCommand(two, 6, 1, Sum.number(1))))
        .isEqualTo(new Executed<>(11L));
    bounded.apply(32, Sessions.executeCommand(two, 7, 7, Sum.number(1)));
    for (int number = 8; number <= 16; number++) {
      bounded.apply(32 + number, Sessions.executeCommand(two, number, 7, Sum.number(1)));
    }
    assertThat(bounded.sessionCount()).as("acknowledged results count no more").isEqualTo(1);
  }

  @Test
  void a_snapshot_contains_the_sessions() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 200; round++) {
      step(random);
      Sum copied = new Sum();
      Sessions<Sum, Long> copy = new Sessions<>(copied, Sum.RESULTS, LIMITS);
      copy.load(new ByteArrayInputStream(snapshot(sessions))).run();
      assertThat(snapshot(copy)).isEqualTo(snapshot(sessions));
      assertThat(copied.value()).isEqualTo(sum.value());
      SplittableRandom future = new SplittableRandom(round);
      Bytes command = command(future);
      long next = index + 1;
      assertThat(copy.apply(next, command)).isEqualTo(apply(command));
    }
  }

  /// A view does not change.
  @Test
  void a_view_does_not_change() throws IOException {
    long session = open();
    execute(session, 1, 1, 5);
    byte[] before = snapshot(sessions);
    var view = sessions.view();
    execute(session, 2, 2, 5);
    open();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    view.writeTo(out);
    assertThat(out.toByteArray()).isEqualTo(before);
  }

  @Test
  void a_truncated_or_foreign_snapshot_is_rejected() throws IOException {
    long session = open();
    execute(session, 1, 1, 5);
    byte[] whole = snapshot(sessions);
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> sessions.load(new ByteArrayInputStream(cut)))
          .isInstanceOf(IOException.class);
    }
    byte[] foreign = whole.clone();
    foreign[0] = 9;
    assertThatThrownBy(() -> sessions.load(new ByteArrayInputStream(foreign)))
        .hasMessageContaining("format 9");
    byte[] huge = whole.clone();
    huge[9] = 0x7f;
    assertThatThrownBy(() -> sessions.load(new ByteArrayInputStream(huge)))
        .hasMessageContaining("at most 3");
  }

  @Test
  void the_encoding_does_not_change() throws IOException {
    long session = open();
    execute(session, 1, 1, 5);
    execute(session, 2, 1, 7);
    sessions.time(1000);
    open();
    GoldenFile.assertUnchanged(
        "sessions-1.txt",
        List.of(
            Sessions.plainCommand(Sum.number(5)),
            Sessions.openCommand(),
            Sessions.executeCommand(7, 8, 6, Sum.number(-5)),
            Sessions.closeCommand(7),
            Bytes.wrap(snapshot(sessions))));
    apply(Sessions.openCommand(7L << 40));
    GoldenFile.assertUnchanged(
        "sessions-2.txt", List.of(Sessions.openCommand(7L << 40), Bytes.wrap(snapshot(sessions))));
    GoldenFile.assertUnchanged(
        "sessions-3.txt", List.of(new SessionCommand.ReplaceHistory(7L << 40).encode()));
  }

  @Test
  void malformed_commands_are_refused() {
    for (Bytes wrong :
        new Bytes[] {
          Bytes.EMPTY,
          Bytes.wrap(new byte[] {9}),
          Bytes.wrap(new byte[] {1, 1}),
          execute(24),
          Bytes.wrap(new byte[] {3, 1})
        }) {
      assertThat(sessions.objectionTo(wrong)).get().asString().contains("Sessions.plainCommand");
    }
    assertThat(sessions.objectionTo(Sessions.openCommand())).isEmpty();
    assertThat(sessions.objectionTo(Sessions.plainCommand(Sum.number(5)))).isEmpty();
    assertThat(sessions.objectionTo(Sessions.executeCommand(7, 8, 6, Sum.number(5)))).isEmpty();
  }

  private static Bytes execute(int length) {
    byte[] command = new byte[length];
    command[0] = SessionCommand.EXECUTE;
    return Bytes.wrap(command);
  }

  // ---- helpers

  private void step(SplittableRandom random) {
    if (random.nextInt(4) == 0) {
      sessions.time(index * 1_000 + random.nextInt(30_000));
    }
    apply(command(random));
  }

  private Bytes command(SplittableRandom random) {
    long session = Math.max(1, index - random.nextInt(20));
    long number = random.nextInt(1, 8);
    return switch (random.nextInt(8)) {
      case 0 -> Sessions.plainCommand(Sum.number(number));
      case 1 -> Sessions.openCommand();
      case 2 -> Sessions.openCommand(index + 1);
      case 3 -> random.nextInt(4) == 0 ? Sessions.closeCommand(session) : Sessions.openCommand();
      default ->
          Sessions.executeCommand(
              session, number, random.nextLong(1, number + 1), Sum.number(random.nextInt(9)));
    };
  }

  private long open() {
    return ((Opened<Long>) apply(Sessions.openCommand())).session();
  }

  private SessionResult<Long> execute(long session, long number, long lowest, long addend) {
    return apply(Sessions.executeCommand(session, number, lowest, Sum.number(addend)));
  }

  private SessionResult<Long> apply(Bytes command) {
    return sessions.apply(++index, command);
  }

  private static byte[] snapshot(Sessions<Sum, Long> sessions) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    sessions.view().writeTo(out);
    return out.toByteArray();
  }
}
