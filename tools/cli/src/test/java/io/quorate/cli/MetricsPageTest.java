package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MetricsPageTest {
  @Test
  void streams_of_watches_are_open_from_their_start_to_any_end() {
    assertThat(
            new MetricsPage(
                    """
                    # TYPE grpc_server_started_total counter
                    grpc_server_started_total{grpc_method="Watch",grpc_service="etcdserverpb.Watch"} 12
                    grpc_server_started_total{grpc_method="Watch",grpc_service="quorate.v1.Observations"} 3
                    grpc_server_handled_total{grpc_code="OK",grpc_service="etcdserverpb.Watch"} 4
                    grpc_server_handled_total{grpc_code="Canceled",grpc_service="etcdserverpb.Watch"} 3
                    """)
                .watchStreams())
        .isEqualTo(5);
  }
}
