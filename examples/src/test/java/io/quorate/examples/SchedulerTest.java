package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ClientInterceptor;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.instrumentation.grpc.v1_6.GrpcTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.LeaderLatch;
import io.quorate.testkit.QuorateServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class SchedulerTest {
  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start();

  @Test
  void jobs_run_until_the_latch_is_closed() throws Exception {
    CompletableFuture<Long> started = new CompletableFuture<>();
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    try (LeaderLatch latch =
        Scheduler.lead(SERVER.client(), "a", started::complete, () -> stopped.complete(null))) {
      long token = started.get();
      assertThat(latch.fencingToken()).hasValue(token);
    }
    assertThat(stopped).isDone();
  }

  @Test
  void the_requests_for_a_report_are_traced() {
    InMemorySpanExporter spans = InMemorySpanExporter.create();
    SdkTracerProvider tracers =
        SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans)).build();
    List<Long> tokens = new ArrayList<>();
    try (OpenTelemetrySdk sdk = OpenTelemetrySdk.builder().setTracerProvider(tracers).build();
        EtcdClient client = traced(SERVER.endpoint(), sdk)) {
      Scheduler.report(client, tokens::add);
      assertThat(tokens).hasSize(1);
      assertThat(spans.getFinishedSpanItems())
          .anyMatch(span -> span.getName().equals("etcdserverpb.KV/Txn"));
    }
  }

  private static EtcdClient traced(Endpoint endpoint, OpenTelemetry openTelemetry) {
    ClientInterceptor tracing = GrpcTelemetry.create(openTelemetry).createClientInterceptor();
    return EtcdClient.of(endpoint.withInterceptors(tracing), Duration.ofSeconds(5));
  }
}
