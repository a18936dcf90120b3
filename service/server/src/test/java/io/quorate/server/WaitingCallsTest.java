package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Status;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.replica.DescribeRequest;
import io.quorate.api.replica.ReplicaGrpc;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// All threads for long reads are busy, and further calls wait for them or for a quorum.
class WaitingCallsTest {
  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(TestServer.bytes("\0"))
          .setRangeEnd(TestServer.bytes("\0"))
          .build();

  private static final String THREE_RANGES =
      "grpc_server_started_total{grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\","
          + "grpc_type=\"unary\"} 3\n";

  @TempDir private Path folder;
  private final CompletableFuture<?> released = new CompletableFuture<>();
  private TestServer server;

  @BeforeEach
  void start() {
    server = TestServer.withoutQuorum(folder, TestServer.TIGHT);
    // gRPC clients are held for some seconds after a start.
    var _ =
        MaintenanceGrpc.newBlockingStub(server.channel())
            .withDeadlineAfter(30, TimeUnit.SECONDS)
            .status(StatusRequest.getDefaultInstance());
    server.occupyReaders(released);
  }

  @AfterEach
  void stop() {
    released.complete(null);
    server.close();
  }

  private ListenableFuture<?> read(boolean serializable) {
    return KVGrpc.newFutureStub(server.channel())
        .range(ALL.toBuilder().setSerializable(serializable).build());
  }

  @Test
  void status_and_metrics_do_not_wait_for_long_reads() {
    ListenableFuture<?> waiting = read(true);
    var _ =
        MaintenanceGrpc.newBlockingStub(server.channel())
            .withDeadlineAfter(10, TimeUnit.SECONDS)
            .status(StatusRequest.getDefaultInstance());
    var _ =
        ReplicaGrpc.newBlockingStub(server.channel())
            .withDeadlineAfter(10, TimeUnit.SECONDS)
            .describe(DescribeRequest.getDefaultInstance());
    assertThat(server.get("/metrics").statusCode()).isEqualTo(200);
    assertThat(server.post("/v3/maintenance/status", "{}").statusCode()).isEqualTo(200);
    assertThat(waiting.isDone()).isFalse();
  }

  @Test
  void waiting_calls_fail_when_the_server_stops() throws Exception {
    CompletableFuture<HttpResponse<String>> json = new CompletableFuture<>();
    var _ =
        Thread.ofPlatform()
            .start(() -> json.complete(server.post("/v3/kv/range", "{\"key\":\"eA==\"}")));
    server.await("a call over JSON", () -> server.metric("quorate_client_held_bytes") > 0);
    List<ListenableFuture<?>> calls = List.of(read(true), read(false));
    server.await("three calls", () -> server.get("/metrics").body().contains(THREE_RANGES));
    server.server().close();
    for (ListenableFuture<?> call : calls) {
      assertThat(endOf(call)).hasToString("UNAVAILABLE etcdserver: server stopped");
    }
    assertThat(json.get(10, TimeUnit.SECONDS).statusCode()).isEqualTo(503);
    assertThat(json.get().body()).contains("etcdserver: server stopped");
  }

  private static String endOf(ListenableFuture<?> call) throws Exception {
    try {
      return "answered: " + call.get(10, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Status status = Status.fromThrowable(e);
      return status.getCode() + " " + status.getDescription();
    }
  }
}
