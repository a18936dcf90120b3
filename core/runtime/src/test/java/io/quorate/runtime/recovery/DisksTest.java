package io.quorate.runtime.recovery;

import static io.quorate.runtime.recovery.Comparison.Relation.EQUAL;
import static io.quorate.runtime.recovery.Comparison.Relation.FIRST_CONTAINS_SECOND;
import static io.quorate.runtime.recovery.Comparison.Relation.FORKED;
import static io.quorate.runtime.recovery.Comparison.Relation.SECOND_CONTAINS_FIRST;
import static io.quorate.runtime.recovery.TestDisk.copy;
import static io.quorate.runtime.recovery.TestDisk.current;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.recovery.Comparison.Relation;
import io.quorate.runtime.recovery.Disks.Disk;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// [TestDisk] explains the notation of the logs.
class DisksTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the same writes                        | 1 1:a 1:b !       | 1 1:a 1:b           | EQUAL
          an older copy                          | 1 1:a 1:b !       | 1 1:a !             | FIRST_CONTAINS_SECOND
          the same, beyond a snapshot            | 1 1:a 1:b 1:c ]   | 1 1:a !             | FIRST_CONTAINS_SECOND
          elections after the rollback           | 1 1:a 1:b !       | 1 1:a * 2 3 4 !     | FIRST_CONTAINS_SECOND
          the same, beyond a snapshot            | 1 1:a 1:b 1:c ]   | 1 1:a * 2 3 4 !     | FIRST_CONTAINS_SECOND
          maintenance after the rollback         | 1 1:a 1:b !       | 1 1:a * 2 2:- 2:- ! | FIRST_CONTAINS_SECOND
          only the copy has gone on              | 1 1:a !           | 1 1:a * 2 2:x !     | SECOND_CONTAINS_FIRST
          both have gone on                      | 1 1:a 1:b !       | 1 1:a * 2 2:x !     | FORKED
          an epoch and an index were used twice  | 1 1:a 2 2:b !     | 1 1:a * 2 2:x !     | FORKED
          a snapshot hides the copy's side       | 1 1:a 1:b !       | 1 1:a * 2 2:x ]     | UNKNOWN
          a snapshot hides the current side      | 1 1:a 1:b 1:c 1:d ] | 1 1:a * 2 2:x !   | UNKNOWN
          a later leader has decided without it  | 1 1:a 2 !         | 1 1:a ! 1:x 1:y     | EQUAL
          a later leader has decided nothing yet | 1 1:a ! 2 2:b     | 1 1:a ! 1:x         | FORKED
          """)
  void a_current_disk_and_an_older_copy(
      String story, String current, String copy, String expected) {
    for (EngineName engine : EngineName.values()) {
      Comparison found =
          compare(current(1).on(engine).with(current), copy(2).on(engine).with(copy));
      assertThat(found.relation())
          .as("%s with %s", story, engine)
          .isEqualTo(Relation.valueOf(expected));
    }
  }

  @Test
  void each_side_is_named_with_what_it_has() {
    assertThat(
            compare(current(1).with("1 1:a 1:b 1:c !"), copy(2).with("1 1:a * 2 2:x !"))
                .describe("n1", "n2"))
        .isEqualTo(
            "forked: n1 has at least 2 writes up to entry 4 that n2 lacks, and n2 has at least 1 write up to entry 4 that n1 lacks");
  }

  /// The rollback has taken back one batch, so no disk is known to be a copy.
  @Test
  void an_election_does_not_outweigh_a_write_on_a_current_disk() {
    assertThat(compare(current(1).with("1 1:a ! 1:b"), current(2).with("1 1:a 2 !")).relation())
        .isEqualTo(FIRST_CONTAINS_SECOND);
  }

  @Test
  void different_committed_writes_are_a_fork_whatever_the_marks_say() {
    assertThat(compare(current(1).with("1 1:a 1:b !"), current(2).with("1 1:a 2 2:x !")).relation())
        .isEqualTo(FORKED);
  }

  @Test
  void the_tail_of_a_deposed_leader_does_not_count_against_later_writes() {
    assertThat(compare(current(1).with("1 1:a ! 1:b"), current(2).with("1 1:a 2 2:x !")).relation())
        .isEqualTo(SECOND_CONTAINS_FIRST);
  }

  /// It was down for long, and has accepted values of another leader since its restart.
  @Test
  void a_later_ballot_does_not_make_up_for_missing_slots() {
    TestDisk complete = current(1).on(EngineName.MULTI_PAXOS).with("1 1:a 1:b 1:c");
    assertThat(
            compare(complete, current(2).on(EngineName.MULTI_PAXOS).with("1 1:a _ _ 9")).relation())
        .isEqualTo(FIRST_CONTAINS_SECOND);
    assertThat(
            compare(complete, current(2).on(EngineName.MULTI_PAXOS).with("1 1:a _ 1:c")).relation())
        .isEqualTo(FIRST_CONTAINS_SECOND);
  }

  @Test
  void a_common_write_stands_for_those_that_are_not_listed() {
    assertThat(
            compare(
                    copy(1).listing(2).with("* 1 1:a 1:b 1:c 1:d !"),
                    copy(2).listing(2).with("* 1 1:a 1:b 1:c !"))
                .relation())
        .isEqualTo(FIRST_CONTAINS_SECOND);
  }

  @Test
  void a_disk_without_the_group_has_no_writes() {
    assertThat(compare(current(1).with("1 1:a"), current(2)).relation())
        .isEqualTo(FIRST_CONTAINS_SECOND);
    assertThat(compare(current(1).with("1 2"), current(2)).relation()).isEqualTo(EQUAL);
  }

  /// Release 0.5 stores no runs of other members, and later ones only the last.
  @Test
  void a_disk_that_cannot_rule_out_a_rollback_is_not_trusted() {
    String later = "1 1:a * 2 2:x 2:y ]";
    Mark seen = new Mark(1, 10, 500);
    Mark next = new Mark(2, 20, 5);
    TestDisk witness = current(3).with("1 1:a 1:b !").remembering(seen);
    assertThat(compare(current(2).with(later).remembering(seen, next), witness).firstIsComplete())
        .isTrue();
    assertThat(compare(current(2).with(later).remembering(next), witness).relation())
        .isEqualTo(Relation.UNKNOWN);
  }

  @Test
  void the_disk_of_a_member_shows_how_its_earlier_runs_have_ended() {
    Mark next = new Mark(2, 20, 5);
    Disk follower = current(2).remembering(next).build();
    Disk witness = current(3).remembering(new Mark(1, 10, 500)).build();
    Disk rolledBack = current(1).remembering(new Mark(1, 10, 300), next).build();
    assertThat(new Disks(List.of(follower, witness)).isOlderCopy(follower)).isFalse();
    assertThat(new Disks(List.of(follower, witness, rolledBack)).isOlderCopy(follower)).isTrue();
  }

  private static Comparison compare(TestDisk first, TestDisk second) {
    Disk one = first.build();
    Disk other = second.build();
    Disks disks = new Disks(List.of(one, other));
    Comparison found = disks.compare(1, one, other);
    assertThat(disks.compare(1, other, one))
        .isEqualTo(new Comparison(found.second(), found.first()));
    return found;
  }
}
