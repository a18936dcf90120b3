package io.quorate.server.members.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.MemberSteps;
import io.quorate.server.cluster.Member;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The next configuration of a group for given members.
class ListedMembersTest {
  @Test
  void new_members_are_added_as_learners() {
    assertThat(next(of(1), voters(1, 2))).containsExactly(of(1).withLearners(ids(2)));
    assertThat(next(of(1), List.of(member(1, false), member(3, true))))
        .containsExactly(of(1).withLearners(ids(3)));
  }

  @Test
  void a_learner_becomes_a_voter_if_the_list_says_so() {
    assertThat(
            next(
                of(1).withLearners(ids(2, 3)),
                List.of(member(1, false), member(2, true), member(3, false))))
        .containsExactly(of(1, 3).withLearners(ids(2)));
  }

  @Test
  void removed_members_leave_without_waiting_for_added_ones() {
    Configuration current = of(1, 2, 3).withLearners(ids(4));
    assertThat(next(current, voters(1, 3))).containsExactly(of(1, 3));
    assertThat(next(current, voters(1, 3, 4))).containsExactly(of(1, 3).withLearners(ids(4)));
  }

  @Test
  void the_last_voter_stays_until_there_is_another_one() {
    Configuration alone = of(1).withLearners(ids(2));
    assertThat(next(of(1), voters(2))).containsExactly(alone);
    assertThat(next(alone, voters(2))).containsExactly(of(1, 2));
    assertThat(next(of(1, 2), voters(2))).containsExactly(of(2));
    assertThat(next(of(2), voters(2))).isEmpty();
  }

  private static List<Configuration> next(Configuration current, List<Member> members) {
    return MemberSteps.next(current, ListedMembers.wantedFor(current, members));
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
