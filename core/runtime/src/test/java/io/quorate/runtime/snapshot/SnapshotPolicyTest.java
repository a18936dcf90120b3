package io.quorate.runtime.snapshot;

import static io.quorate.runtime.snapshot.SnapshotPolicy.RETRY_NANOS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.InvariantViolation;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.snapshot.SnapshotPolicy.Format;
import io.quorate.runtime.snapshot.SnapshotPolicy.Taking;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A snapshot is due after 1,000 bytes or 3 commands. The newest one has 2,000 bytes with its state
/// files, and covers 10 of the 20 applied entries.
class SnapshotPolicyTest {
  private final SnapshotPolicy policy =
      new SnapshotPolicy(new SnapshotOptions(1000, 3, 0, 0, 8, 1));
  private final Facts facts = new Facts();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          apply 999                                      | none
          apply 1000                                     | LONG_LOG
          apply 1, apply 1, apply 1                      | LONG_LOG
          apply 1000, applied 10                         | none
          apply 1000, begin, written                     | none
          apply 1000, begin, apply 1000                  | none
          apply 1000, begin, apply 1000, written         | LONG_LOG
          apply 1000, begin, failed, minute              | none
          apply 2999, fetched                            | none
          apply 3000, fetched                            | LONG_LOG, overrides fetch
          node log                                       | NODE_LOG, keeps no entries, overrides fetch
          node log, applied 10                           | none
          unneeded 499                                   | none
          unneeded 500, applied 10                       | DISK_SPACE
          unneeded 1, disk full                          | DISK_SPACE
          disk full                                      | none
          unneeded 500, fetched                          | none
          unneeded 500, begin, failed                    | none
          unneeded 500, begin, failed, minute            | DISK_SPACE
          unneeded 500, begin, failed, retry now         | DISK_SPACE
          member, applied 10                             | MEMBER
          member, applied 9                              | none
          member, receiving                              | none
          member, fetched                                | MEMBER, overrides fetch
          member, alone                                  | MEMBER, keeps no entries
          member, old member                             | MEMBER, COMPLETE
          former, member                                 | MEMBER, FORMER_FILES
          complete, former                               | MEMBER, COMPLETE
          complete, begin, written, member               | MEMBER
          former, begin, written, newest former          | none
          former, begin, written, newest former, minute  | RETRY
          state machine, fetched                         | STATE_MACHINE
          state machine, alone                           | STATE_MACHINE, keeps no entries
          state machine, begin, state machine, written   | STATE_MACHINE
          state machine, begin, failed                   | none
          state machine, begin, failed, minute           | RETRY
          state machine, begin, failed, minute, fetched  | none
          apply 1000, begin, refused, node log, member   | none
          apply 1000, begin, refused, second             | LONG_LOG, RETRY
          member, begin, refused, state machine          | MEMBER, STATE_MACHINE, RETRY
          member, begin, refused, second, begin, refused, second | none
          member, begin, refused, second, begin, written, member, begin, refused, second | MEMBER, RETRY
          apply 1000, member, state machine              | LONG_LOG, MEMBER, STATE_MACHINE
          """)
  void decides_on_the_next_snapshot(String events, String expected) {
    play(events);
    policy.update(facts);
    assertThat(policy.isWaiting() ? describe(policy.begin(facts)) : "none").isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          member                                        | true
          state machine, begin                          | false
          state machine, begin, written                 | true
          state machine, begin, failed                  | false
          state machine, begin, overtaken               | false
          state machine, begin, state machine, written  | false
          received                                      | false
          received, member, begin, written              | true
          """)
  void only_a_later_snapshot_of_its_own_meets_the_state_machine(String events, boolean expected) {
    play(events);
    assertThat(policy.meetsStateMachine()).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          state machine                         | false
          alone, apply 1000, begin              | false
          alone, state machine                  | true
          alone, state machine, begin           | true
          alone, state machine, begin, written  | false
          """)
  void new_members_wait_for_a_snapshot_that_replaces_the_log(String events, boolean expected) {
    play(events);
    assertThat(policy.mustPrecedeNewMembers(facts)).isEqualTo(expected);
  }

  @Test
  void a_request_outlasts_a_turn_that_is_given_up() {
    play("member");
    policy.update(facts);
    policy.withdraw();
    assertThatThrownBy(() -> policy.begin(facts)).isInstanceOf(InvariantViolation.class);
    policy.update(facts);
    assertThat(policy.isWaiting()).isTrue();
  }

  private void play(String events) {
    for (String event : events.split(", ", -1)) {
      String digits = event.replaceAll("\\D", "");
      switch (event.replace(digits, "").trim()) {
        case "apply" -> policy.applied(Long.parseLong(digits));
        case "node log" -> policy.requestForNodeLog();
        case "member" -> policy.requestForMember(Format.PRESENT_FILES);
        case "former" -> policy.requestForMember(Format.FORMER_FILES);
        case "complete" -> policy.requestForMember(Format.COMPLETE);
        case "state machine" -> policy.requestForStateMachine();
        case "received" -> policy.received();
        case "retry now" -> policy.retryNow(facts.now);
        case "begin" -> {
          policy.update(facts);
          var _ = policy.begin(facts);
        }
        case "written" -> policy.written(true, facts.now);
        case "overtaken" -> policy.written(false, facts.now);
        case "failed" -> policy.failed(facts.now);
        case "refused" -> policy.refused(facts.now);
        case "second" -> {
          facts.now += SnapshotPolicy.FIRST_PAUSE_NANOS;
          var _ = policy.endsPause(facts.now);
        }
        case "minute" -> facts.now += RETRY_NANOS;
        case "applied" -> facts.appliedIndex = Long.parseLong(digits);
        case "unneeded" -> facts.unneededBytes = Long.parseLong(digits);
        case "newest former" -> facts.isNewestInFormerFormat = true;
        case "disk full" -> facts.isDiskFull = true;
        case "fetched" -> facts.isBeingFetched = true;
        case "receiving" -> facts.isReceivingAppliedIndex = true;
        case "alone" -> facts.isOnlyMember = true;
        case "old member" -> facts.hasMemberWithoutStateFiles = true;
        default -> throw new IllegalArgumentException(event);
      }
    }
  }

  private static String describe(Taking taking) {
    List<String> words = new ArrayList<>();
    taking.reasons().forEach(reason -> words.add(reason.name()));
    if (taking.format() != Format.PRESENT_FILES) {
      words.add(taking.format().name());
    }
    if (taking.keepsNoEntries()) {
      words.add("keeps no entries");
    }
    if (taking.overridesFetch()) {
      words.add("overrides fetch");
    }
    return String.join(", ", words);
  }

  private static final class Facts implements SnapshotPolicy.Situation {
    long now;
    long appliedIndex = 20;
    long unneededBytes;
    boolean isNewestInFormerFormat;
    boolean isDiskFull;
    boolean isBeingFetched;
    boolean isReceivingAppliedIndex;
    boolean isOnlyMember;
    boolean hasMemberWithoutStateFiles;

    @Override
    public long now() {
      return now;
    }

    @Override
    public long appliedIndex() {
      return appliedIndex;
    }

    @Override
    public long snapshotIndex() {
      return 10;
    }

    @Override
    public long snapshotBytes() {
      return 100;
    }

    @Override
    public long bytesToFetch() {
      return 2000;
    }

    @Override
    public long unneededBytes() {
      return unneededBytes;
    }

    @Override
    public boolean isNewestInFormerFormat() {
      return isNewestInFormerFormat;
    }

    @Override
    public boolean isDiskFull() {
      return isDiskFull;
    }

    @Override
    public boolean isBeingFetched() {
      return isBeingFetched;
    }

    @Override
    public boolean isReceivingAppliedIndex() {
      return isReceivingAppliedIndex;
    }

    @Override
    public boolean isOnlyMember() {
      return isOnlyMember;
    }

    @Override
    public boolean hasMemberWithoutStateFiles() {
      return hasMemberWithoutStateFiles;
    }
  }
}
