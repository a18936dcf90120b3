package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorkloadTest {
  @Test
  void a_name_consists_of_the_operation_and_the_number_of_clients() {
    assertThat(Workload.parseList("put, range-1"))
        .containsExactly(new Workload("put", false), new Workload("range", true));
    assertThat(Workload.parse("txn-1").name()).isEqualTo("txn-1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "put,", "puts", "put-2", "-1", "PUT", "watch-1"})
  void an_unknown_name_is_rejected_with_the_valid_ones(String text) {
    assertThatThrownBy(() -> Workload.parseList(text)).hasMessageContaining("put, put-1, range");
  }

  @Test
  void a_single_client_sends_a_twentieth_of_the_requests() {
    assertThat(Workload.parse("put").arguments("a:1", 1000, 6000, 256))
        .startsWith("bench", "put", "--endpoints", "a:1", "--connections", "100")
        .containsSubsequence(
            "--clients", "1000", "--total", "1000", "--warm-up", "6000", "--value-size", "256");
    assertThat(Workload.parse("put-1").arguments("a:1", 1000, 6000, 256))
        .containsSubsequence(
            "--connections", "1", "--clients", "1", "--total", "50", "--warm-up", "6000");
    assertThat(Workload.parse("put-1").requests(3)).isOne();
  }

  @Test
  void a_scan_is_a_range_of_many_keys_and_has_fewer_requests() {
    assertThat(Workload.parse("scan").arguments("a:1", 1000, 6000, 256))
        .startsWith("bench", "range", "--endpoints", "a:1", "--connections", "100")
        .containsSubsequence(
            "--keys", "500", "--clients", "100", "--total", "20", "--warm-up", "120");
  }

  @Test
  void watchers_get_many_events_for_each_put() {
    assertThat(Workload.parse("watch").arguments("a:1", 1000, 6000, 256))
        .startsWith("bench", "watch", "--endpoints", "a:1", "--connections", "10")
        .containsSubsequence("--watchers", "1000", "--puts", "100", "--warm-up", "60");
    assertThat(Workload.parse("lease").arguments("a:1", 1000, 6000, 256))
        .endsWith("--leases", "100000");
  }
}
