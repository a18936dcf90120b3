package io.quorate.runtime.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Each ancestry here has the runs of node 1.
class AncestryTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final Mark FIRST_RUN = new Mark(1, 10, 300);

  @Test
  void a_node_that_has_missed_restarts_is_no_copy() {
    Ancestry behind = of(7, new Mark(1, 10, 200));
    Ancestry ahead = of(7, FIRST_RUN, new Mark(2, 20, 5));
    assertThat(behind.yieldsTo(TWO, THREE, ahead)).isFalse();
    assertThat(ahead.yieldsTo(THREE, TWO, behind)).isFalse();
  }

  @Test
  void a_node_that_has_continued_with_a_rolled_back_member_yields() {
    Ancestry follower = of(7, FIRST_RUN, new Mark(2, 20, 5000));
    Ancestry witness = of(7, new Mark(1, 10, 301));
    assertThat(follower.yieldsTo(TWO, THREE, witness)).isTrue();
    assertThat(witness.yieldsTo(THREE, TWO, follower)).isFalse();
  }

  @Test
  void of_two_runs_with_one_number_the_shorter_side_yields() {
    Ancestry shorter = of(7, FIRST_RUN, new Mark(2, 20, 900));
    Ancestry longer = of(7, FIRST_RUN, new Mark(2, 22, 4), new Mark(3, 30, 1));
    assertThat(shorter.yieldsTo(TWO, THREE, longer)).isTrue();
    assertThat(longer.yieldsTo(THREE, TWO, shorter)).isFalse();
  }

  /// A copy that restarts in a loop must not stop the members that it meets.
  @Test
  void a_member_yields_about_its_own_runs_however_far_it_has_come() {
    Ancestry own = of(7, FIRST_RUN, new Mark(2, 22, 4), new Mark(3, 30, 1));
    Ancestry witness = of(7, FIRST_RUN, new Mark(2, 20, 900));
    assertThat(own.yieldsTo(ONE, TWO, witness)).isTrue();
    assertThat(witness.yieldsTo(TWO, ONE, own)).isFalse();
  }

  @Test
  void the_runs_of_different_disks_are_not_compared() {
    assertThat(of(7, new Mark(1, 12, 1)).yieldsTo(TWO, THREE, of(8, FIRST_RUN))).isFalse();
  }

  private static Ancestry of(int disk, Mark... marks) {
    List<Mark> ended = List.of(marks).subList(0, marks.length - 1);
    return new Ancestry(
        new TreeMap<>(Map.of(ONE, new Ancestry.Runs(disk, ended, marks[marks.length - 1]))));
  }
}
