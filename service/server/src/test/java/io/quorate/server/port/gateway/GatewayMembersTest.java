package io.quorate.server.port.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatewayMembersTest {
  private static final HostPort A = new HostPort("a", 1);
  private static final HostPort B = new HostPort("b", 1);
  private static final HostPort C = new HostPort("c", 1);

  private final GatewayMembers members = new GatewayMembers(List.of(A, B, C));

  @Test
  void working_members_take_turns() {
    assertThat(members.inTurn()).containsExactly(A, B, C);
    assertThat(members.inTurn()).containsExactly(B, C, A);
    assertThat(members.inTurn()).containsExactly(C, A, B);
    assertThat(members.inTurn()).containsExactly(A, B, C);
  }

  @Test
  void failed_members_come_last_until_they_recover() {
    assertThat(members.fail(A)).isTrue();
    assertThat(members.fail(A)).as("this is no news").isFalse();
    assertThat(members.inTurn()).containsExactly(B, C, A);
    assertThat(members.inTurn()).containsExactly(C, B, A);
    members.fail(B);
    members.fail(C);
    assertThat(members.inTurn()).containsExactly(A, B, C);
    assertThat(members.failed()).containsExactly(A, B, C);
    assertThat(members.recover(B)).isTrue();
    assertThat(members.recover(B)).isFalse();
    assertThat(members.inTurn()).containsExactly(B, A, C);
  }
}
