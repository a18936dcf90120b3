package io.quorate.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The next configuration of a group for given members.
class GroupReconcilerTest {
  @Test
  void new_members_are_added_as_learners() {
    assertThat(next(of(1), voters(1, 2))).isEqualTo(of(1).withLearners(ids(2)));
    assertThat(next(of(1).withLearners(ids(2)), voters(1, 2)))
        .isEqualTo(of(1).withLearners(ids(2)));
    assertThat(next(of(1), List.of(member(1, false), member(3, true))))
        .isEqualTo(of(1).withLearners(ids(3)));
  }

  /// A server that has just joined has not heard from the group yet.
  @Test
  void a_group_with_unknown_members_is_not_complete() {
    assertThat(GroupReconciler.isComplete(Configuration.UNKNOWN, List.of())).isFalse();
    assertThat(GroupReconciler.isComplete(Configuration.UNKNOWN, voters(1))).isFalse();
    assertThat(GroupReconciler.isComplete(of(1), voters(1))).isTrue();
  }

  @Test
  void removed_members_leave_the_group() {
    assertThat(next(of(1, 2, 3).withLearners(ids(4)), voters(1, 3))).isEqualTo(of(1, 3));
  }

  @Test
  void the_last_voter_stays_until_there_is_another_one() {
    Configuration alone = of(1).withLearners(ids(2));
    assertThat(next(of(1), voters(2))).isEqualTo(alone);
    assertThat(next(alone, voters(2))).isEqualTo(alone);
    assertThat(next(GroupReconciler.withVoter(alone, new NodeId(2)), voters(2))).isEqualTo(of(2));
  }

  /// Otherwise the group would keep the removed voter, and have no quorum when that server stops.
  @Test
  void a_group_is_incomplete_while_its_only_voter_is_a_removed_member() {
    assertThat(GroupReconciler.isComplete(of(1).withLearners(ids(2)), voters(2))).isFalse();
    assertThat(GroupReconciler.isComplete(of(1, 2), voters(2))).isFalse();
    assertThat(GroupReconciler.isComplete(of(2), voters(2))).isTrue();
  }

  @Test
  void a_learner_becomes_a_voter() {
    assertThat(GroupReconciler.withVoter(of(1).withLearners(ids(2, 3)), new NodeId(3)))
        .isEqualTo(of(1, 3).withLearners(ids(2)));
  }

  private static Configuration next(Configuration current, List<Member> members) {
    return GroupReconciler.withMembers(current, members);
  }

  private static Configuration of(long... voters) {
    return Configuration.of(ids(voters));
  }

  private static List<NodeId> ids(long... ids) {
    return Arrays.stream(ids).mapToObj(NodeId::new).toList();
  }

  private static List<Member> voters(long... ids) {
    return LongStream.of(ids).mapToObj(id -> member(id, false)).toList();
  }

  private static Member member(long id, boolean learner) {
    return Member.added(id, List.of("http://" + id), learner);
  }
}
