package io.quorate.server.members.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberChangeTest {
  private static final Membership.Rules RULES =
      new Membership.Rules(true, 1, Duration.ofSeconds(1), Duration.ofSeconds(1));

  /// Two requests can add the same member where ids are not random, as in simulations.
  @Test
  void a_group_that_has_the_added_member_does_not_change() {
    Configuration current =
        Configuration.of(List.of(new NodeId(1))).withLearners(List.of(new NodeId(2)));
    MemberChange change = MemberChange.add(Member.added(2, List.of("http://b:1"), false), RULES);
    assertThat(change.target().apply(current)).contains(current);
  }
}
