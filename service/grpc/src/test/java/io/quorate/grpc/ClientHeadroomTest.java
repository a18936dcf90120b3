package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.Account;
import org.junit.jupiter.api.Test;

class ClientHeadroomTest {
  private final Account clients = new Account(800_000);

  @Test
  void an_eighth_of_the_account_stays_free() {
    clients.part().add(600_000);
    assertThat(ClientHeadroom.hasRoomFor(clients.part(), 100_000)).isTrue();
    assertThat(ClientHeadroom.hasRoomFor(clients.part(), 100_001)).isFalse();
  }

  @Test
  void calls_hold_half_of_the_account_and_beyond_that_only_a_little_each() {
    Account large = clients.part();
    assertThat(ClientHeadroom.hold(large, 400_000, false)).isTrue();
    assertThat(ClientHeadroom.hold(large, 1, false)).isFalse();

    Account small = clients.part();
    assertThat(ClientHeadroom.hold(small, 64 << 10, false)).isTrue();
    assertThat(ClientHeadroom.hold(small, 1, false)).isFalse();
    assertThat(ClientHeadroom.hold(large, -1, false)).isTrue();
    assertThat(clients.bytes()).isEqualTo(399_999 + (64 << 10));
  }
}
