package io.quorate.server.members.facts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.DiskSpace;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PlacementReportTest {
  private static final long GROUP = 1000;
  private static final List<NodeId> VOTERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final MemberReport.Replica LEADER = replica(GROUP, true, 2, 7, 1);
  private static final MemberReport.Replica FOLLOWER = replica(GROUP, false, 2, 7, 1);

  private static MemberReport.Replica replica(
      long group, boolean leads, long epoch, long index, long instance) {
    return new MemberReport.Replica(
        group, epoch, leads, 1, VOTERS, 0, 0, 0, new MemberReport.Rest(index, instance));
  }

  private static OptionalLong mark(Map<Integer, MemberReport.Replica> byMember) {
    Map<NodeId, MemberReplicas> answers = new TreeMap<>();
    byMember.forEach((id, each) ->
        answers.put(new NodeId(id), MemberReplicas.of(new MemberReport(true, List.of(each)))));
    return new PlacementReport(answers).restMark(GROUP);
  }

  @Test
  void a_group_rests_only_if_a_majority_of_voters_confirms_its_leader() {
    assertThat(mark(Map.of(1, LEADER, 2, FOLLOWER))).isPresent();
    assertThat(mark(Map.of(1, LEADER))).as("it may be deposed").isEmpty();
    assertThat(mark(Map.of(1, LEADER, 4, FOLLOWER))).as("a learner").isEmpty();
    assertThat(mark(Map.of(2, FOLLOWER, 3, FOLLOWER))).as("no leader").isEmpty();
    assertThat(mark(Map.of(1, LEADER, 2, replica(GROUP, false, 3, 7, 1))))
        .as("a later epoch")
        .isEmpty();
    assertThat(mark(Map.of(1, LEADER, 2, replica(GROUP, false, 2, 8, 1))))
        .as("a longer log")
        .isEmpty();
  }

  @Test
  void an_entry_or_a_restart_changes_the_rest_mark() {
    assertThat(mark(Map.of(1, LEADER, 2, FOLLOWER)))
        .isNotEqualTo(
            mark(Map.of(1, replica(GROUP, true, 2, 8, 1), 2, replica(GROUP, false, 2, 8, 1))))
        .isNotEqualTo(mark(Map.of(1, LEADER, 2, replica(GROUP, false, 2, 7, 2))));
  }

  @Test
  void a_partial_report_changes_only_the_replicas_that_it_names() throws IOException {
    var kept = replica(1001, false, 1, 1, 1);
    MemberReplicas known =
        MemberReplicas.NONE.after(
            sent(false, List.of(FOLLOWER, kept, replica(1002, false, 1, 1, 1)), List.of()));
    assertThat(known.after(sent(true, List.of(LEADER), List.of(GROUP, 1002L))).replicas().values())
        .containsExactly(LEADER, kept);
    assertThat(known.after(sent(false, List.of(LEADER), List.of())).replicas().values())
        .containsExactly(LEADER);
  }

  private static MemberReport sent(
      boolean isPartial, List<MemberReport.Replica> replicas, List<Long> removed)
      throws IOException {
    return MemberReport.decode(
        new MemberReport(
                true,
                replicas,
                List.of(),
                1,
                0,
                MemberHealth.NONE.encode(),
                DiskSpace.UNKNOWN,
                List.of(),
                false,
                new MemberReport.Scope(1, isPartial, removed))
            .encode());
  }
}
