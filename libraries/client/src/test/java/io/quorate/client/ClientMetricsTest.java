package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The meters of a client.
@Timeout(60)
class ClientMetricsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Bytes KEY = Bytes.utf8("key");

  private final MeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void requests_are_timed_by_method_and_status() throws Exception {
    try (var node = new FakeNode()) {
      Server server = serve(node);
      try (var client = clientOf(server)) {
        client.put(KEY, KEY).orElseThrow();
        client.inKeyspace("other").put(KEY, KEY).orElseThrow();
        node.refuseWritesWith(Status.INVALID_ARGUMENT);
        assertThat(client.put(KEY, KEY)).isNotInstanceOf(Outcome.Done.class);
      } finally {
        server.shutdownNow();
      }
    }
    assertThat(puts("OK")).isEqualTo(2);
    assertThat(puts("INVALID_ARGUMENT")).isOne();
  }

  @Test
  void a_stream_counts_while_it_is_open() throws Exception {
    try (var node = new FakeWatchNode()) {
      Server server = serve(node);
      try (var client = clientOf(server)) {
        var watch = client.watchAsync(KeyRange.key(KEY), WatchOptions.DEFAULT);
        LongTaskTimer streams =
            registry
                .get("quorate.client.streams")
                .tag("method", "etcdserverpb.Watch/Watch")
                .longTaskTimer();
        assertThat(streams.activeTasks()).isOne();
        watch.cancel(false);
        while (streams.activeTasks() > 0) {
          Thread.sleep(10);
        }
      } finally {
        server.shutdownNow();
      }
    }
  }

  @Test
  void interceptors_stay_with_an_endpoint_that_gets_tls_and_a_user() {
    ClientMetrics first = new ClientMetrics(registry);
    ClientMetrics second = new ClientMetrics(registry);
    Endpoint endpoint =
        new Endpoint("node", 1)
            .withInterceptors(first)
            .withTls(ClientTls.BY_JAVA)
            .withCredentials(new Credentials("user", "password"))
            .withInterceptors(second);
    assertThat(endpoint.interceptors()).containsExactly(first, second);
  }

  private static Server serve(BindableService node) throws IOException {
    return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
        .addService(node)
        .build()
        .start();
  }

  private EtcdClient clientOf(Server server) {
    return EtcdClient.of(
        new Endpoint("127.0.0.1", server.getPort()).withInterceptors(new ClientMetrics(registry)),
        TIMEOUT);
  }

  private long puts(String status) {
    return registry
        .get("quorate.client.requests")
        .tags("method", "etcdserverpb.KV/Put", "status", status)
        .timer()
        .count();
  }
}
