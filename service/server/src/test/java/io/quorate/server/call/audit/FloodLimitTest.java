package io.quorate.server.call.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FloodLimitTest {
  private final FloodLimit limit = new FloodLimit();

  @Test
  void a_flood_hides_neither_other_hosts_nor_other_operations() {
    assertThat(IntStream.range(0, 100).filter(_ -> limit.admits("a", "login"))).hasSize(60);
    assertThat(limit.admits("b", "login")).isTrue();
    assertThat(limit.admits("a", "put")).isTrue();
    assertThat(limit.endPeriod()).hasToString("[{ip=a, operation=login, omitted=40}]");
    assertThat(limit.admits("a", "login")).isTrue();
  }

  @Test
  void many_hosts_share_one_limit_and_one_summary() {
    assertThat(IntStream.range(0, 1000).filter(i -> limit.admits("h" + i, "login"))).hasSize(600);
    assertThat(limit.endPeriod()).hasToString("[{ip=*, operation=*, omitted=400}]");
  }
}
