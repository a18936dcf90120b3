package io.quorate.server.keyspace.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.ReplicaStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GroupHealthTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId LEADER = new NodeId(2);
  private static final Configuration VOTER = Configuration.of(List.of(SELF, LEADER));
  private static final Configuration LEARNER =
      Configuration.of(List.of(LEADER)).withLearners(List.of(SELF));

  @Test
  void a_member_votes_only_where_the_group_has_made_it_a_voter() {
    assertThat(health(VOTER, 0, 0, 1).votes()).isTrue();
    assertThat(health(LEARNER, 0, 0, 1).votes()).isFalse();
    assertThat(health(Configuration.UNKNOWN, 0, 0, 1).votes()).isFalse();
  }

  @Test
  void a_member_has_caught_up_when_it_has_applied_what_it_has_heard_since_its_start() {
    assertThat(health(VOTER, 0, 0, 0).hasCaughtUp()).as("it has heard nothing yet").isFalse();
    assertThat(health(VOTER, 0, 0, 1).hasCaughtUp()).isTrue();
    assertThat(health(VOTER, 5, 4, 1).hasCaughtUp()).as("its vote is not committed").isFalse();
  }

  @Test
  void a_message_names_only_some_groups() {
    List<GroupHealth> groups = LongStream.range(1000, 1007).mapToObj(GroupHealthTest::of).toList();
    assertThat(GroupHealth.names(groups, health -> health.group() < 1002))
        .contains("keyspace k1000 (group 1000), keyspace k1001 (group 1001)");
    assertThat(GroupHealth.names(groups, _ -> true).orElseThrow())
        .endsWith("keyspace k1004 (group 1004) and 2 more");
    assertThat(GroupHealth.names(groups, _ -> false)).isEmpty();
  }

  private static GroupHealth of(long group) {
    return new GroupHealth(group, Optional.of("k" + group), health(VOTER, 0, 0, 0).status());
  }

  private static GroupHealth health(
      Configuration members, long configurationIndex, long commitIndex, long currentAt) {
    Engine.Status engine =
        new Engine.Status(
            SELF,
            "follower",
            1,
            Optional.of(LEADER),
            0,
            commitIndex,
            commitIndex,
            members,
            configurationIndex);
    return new GroupHealth(
        1000,
        Optional.of("orders"),
        new ReplicaStatus(
            engine, 0, 4, 0, currentAt, 0, 0, 1, Duration.ZERO, false, Optional.empty()));
  }
}
