package io.quorate.runtime.rebuild;

import static io.quorate.protocol.EngineName.MULTI_PAXOS;
import static io.quorate.runtime.recovery.TestDisk.copy;
import static io.quorate.runtime.recovery.TestDisk.current;
import static io.quorate.runtime.recovery.TestDisk.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.recovery.TestDisk;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// [TestDisk] explains the notation of the logs. Each verdict is that of the first disk.
class CopyVerdictTest {
  private static final String OLD = "1 1:a !";
  private static final String NEWER = "1 1:a 1:b !";
  private static final String NEWEST = "1 1:a 1:b 1:c !";

  @Test
  void there_is_no_verdict_before_all_members_have_answered() {
    assertThat(verdict(copy(3).with(OLD), current(1).with(NEWEST)))
        .isEqualTo(new CopyVerdict.Undecided(new TreeSet<>(List.of(new NodeId(2)))));
  }

  @Test
  void a_single_copy_is_rebuilt_if_a_member_has_its_writes() {
    assertThat(verdict(copy(3).with(NEWER), current(1).with(OLD), current(2).with(NEWEST)))
        .isEqualTo(new CopyVerdict.Rebuild());
  }

  @Test
  void a_single_copy_with_writes_of_its_own_is_kept() {
    assertThat(
            verdict(
                copy(3).with("1 1:a * 2 2:x !"), current(1).with(NEWER), current(2).with(NEWER)))
        .isInstanceOfSatisfying(
            CopyVerdict.Surplus.class,
            kept ->
                assertThat(kept.findings().get(1L))
                    .startsWith("forked: this node has at least 1 write"));
  }

  @Test
  void a_group_that_the_cluster_has_dropped_keeps_no_copy() {
    assertThat(
            verdict(
                copy(3).with(OLD).with(2, voters(3), NEWEST),
                current(1).with(NEWER).dropping(2),
                current(2).with(NEWER)))
        .isEqualTo(new CopyVerdict.Rebuild());
  }

  @Test
  void each_group_continues_from_the_best_log_of_its_own_members() {
    Configuration all = voters(1, 2, 3, 4);
    Configuration placed = voters(1, 2, 3);
    assertThat(
            verdict(
                copy(1).with(1, all, OLD).with(2, placed, OLD),
                copy(2).with(1, all, OLD).with(2, placed, NEWER),
                copy(3).with(1, all, NEWER).with(2, placed, OLD),
                current(4).with(1, all, NEWEST)))
        .isEqualTo(resume(Map.of(1L, new ForgottenLog(2, 1, 4), 2L, new ForgottenLog(2, 1, 3))));
  }

  @Test
  void with_multi_paxos_only_a_majority_promises_at_once() {
    TestDisk newest = current(1).on(MULTI_PAXOS).with(NEWEST);
    TestDisk newer = copy(2).on(MULTI_PAXOS).with(NEWER);
    TestDisk old = copy(3).on(MULTI_PAXOS).with(OLD);
    assertThat(verdict(newer, old, newest))
        .isEqualTo(resume(Map.of(1L, new ForgottenLog(2, 0, 0))));
    assertThat(verdict(old, newer, newest))
        .isEqualTo(resume(Map.of(1L, new ForgottenLog(2, 0, 4))));
  }

  /// Node 2 has resumed, and votes only for the log of node 3.
  @Test
  void a_member_that_abstains_makes_no_quorum() {
    assertThat(
            verdict(
                copy(3).with(NEWEST), current(1).with(OLD), current(2).with(OLD).abstainingIn(1)))
        .isInstanceOf(CopyVerdict.Resume.class);
  }

  /// The later term would win, and replace the writes of node 1.
  @Test
  void copies_that_have_elected_a_leader_do_not_resume() {
    assertThat(verdict(copy(2).with("1 1:a * 2 !"), copy(3).with(OLD), current(1).with(NEWEST)))
        .isInstanceOfSatisfying(
            CopyVerdict.Conflict.class,
            conflict ->
                assertThat(conflict.findings().get(1L)).contains("node 1 has at least 2 writes"));
  }

  @Test
  void no_copy_resumes_if_only_a_learner_has_some_writes() {
    Configuration members = voters(1, 2).withLearners(List.of(new NodeId(3)));
    assertThat(
            verdict(
                copy(1).with(1, members, OLD),
                copy(2).with(1, members, NEWER),
                current(3).with(1, members, NEWEST)))
        .isInstanceOfSatisfying(
            CopyVerdict.Conflict.class,
            conflict -> assertThat(conflict.findings().get(1L)).startsWith("node 3 has entries"));
  }

  @Test
  void with_multi_paxos_no_copy_resumes_if_the_members_have_changed_between_the_copies() {
    assertThat(
            verdict(
                copy(2).on(MULTI_PAXOS).with(1, voters(2, 3), NEWER),
                copy(3).on(MULTI_PAXOS).with(OLD),
                current(1).on(MULTI_PAXOS).with(NEWEST)))
        .isInstanceOf(CopyVerdict.Conflict.class);
  }

  /// It has elected itself at each start, although the group has grown since the copy was made.
  @Test
  void a_former_only_voter_does_not_hold_up_a_group_that_has_its_writes() {
    TestDisk former = copy(1).with(OLD).with(2, voters(1), "1 1:a * 2 3 !");
    TestDisk two = current(2).with(OLD).with(2, voters(1, 2, 3), "1 1:a 1:b 2 !");
    TestDisk three = current(3).with(OLD).with(2, voters(1, 2, 3), "1 1:a 1:b 2 !");
    assertThat(verdict(former, two, three)).isEqualTo(new CopyVerdict.Rebuild());
    assertThat(verdict(former.with(3, voters(1), OLD), two, three))
        .isInstanceOfSatisfying(
            CopyVerdict.Resume.class, resume -> assertThat(resume.released()).containsExactly(2L));
  }

  @Test
  void a_copy_releases_a_group_that_has_moved_away() {
    assertThat(
            verdict(
                copy(1).with(OLD).with(2, voters(1, 2), OLD),
                copy(2).with(OLD).with(2, voters(2, 3), NEWER),
                current(3).with(OLD).with(2, voters(2, 3), NEWEST)))
        .isInstanceOfSatisfying(
            CopyVerdict.Resume.class, resume -> assertThat(resume.released()).containsExactly(2L));
  }

  private static CopyVerdict resume(Map<Long, ForgottenLog> forgotten) {
    return new CopyVerdict.Resume(new TreeMap<>(forgotten), new TreeSet<>());
  }

  private static CopyVerdict verdict(TestDisk... disks) {
    SortedMap<NodeId, Inventory> inventories = new TreeMap<>();
    Stream.of(disks)
        .map(TestDisk::build)
        .forEach(disk -> inventories.put(disk.node(), disk.inventory()));
    return CopyVerdict.of(disks[0].build().node(), inventories);
  }
}
