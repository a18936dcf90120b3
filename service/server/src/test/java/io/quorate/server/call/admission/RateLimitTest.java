package io.quorate.server.call.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import io.quorate.server.cluster.TaggedSettings;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RateLimitTest {
  private static final long SECOND = 1_000_000_000;

  private long now;

  private RateLimit limit(long requests, long bytes) {
    return new RateLimit(
        "a",
        new TaggedSettings(
            UpdateKeyspaceRequest.newBuilder()
                .setRequestsPerSecond(requests)
                .setBytesPerSecond(bytes)
                .build()),
        () -> now);
  }

  private static long admitted(RateLimit limit, int bytes) {
    return IntStream.range(0, 100).filter(_ -> limit.admit(false, bytes).isEmpty()).count();
  }

  @Test
  void a_burst_has_the_requests_of_one_second_and_refusals_cost_nothing() {
    RateLimit limit = limit(10, 0);
    now += 60 * SECOND;
    assertThat(admitted(limit, 1000)).isEqualTo(10);
    now += SECOND / 2;
    assertThat(admitted(limit, 1000)).isEqualTo(5);
    assertThat(limit.refusals()).isEqualTo(185);
  }

  @Test
  void a_request_above_the_limit_passes_and_is_paid_for_afterwards() {
    RateLimit limit = limit(0, 1000);
    assertThat(admitted(limit, 3000)).isOne();
    now += 2 * SECOND;
    assertThat(admitted(limit, 100)).isZero();
    now += SECOND;
    assertThat(admitted(limit, 100)).isEqualTo(10);
  }

  @Test
  void reads_get_the_code_that_clients_of_etcd_retry() {
    RateLimit limit = limit(0, 1);
    limit.onSent(1);
    assertThat(limit.admit(true, 0).map(Status::getCode)).contains(Status.Code.UNAVAILABLE);
    assertThat(limit.admit(false, 0).map(Status::getCode)).contains(Status.Code.RESOURCE_EXHAUSTED);
  }
}
