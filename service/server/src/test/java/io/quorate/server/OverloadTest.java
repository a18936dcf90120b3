package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.memory.Share;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.testsupport.SlowTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// More requests than the server can process. There is no quorum, so all writes wait.
class OverloadTest {
  private static final int REQUESTS_MAX = 1000;
  private static final int TOO_MANY = 200;
  private static final int CONNECTIONS_MAX = 40;
  private static final int LARGE_VALUE_BYTES = 1 << 20;

  private static TestServer server;

  @BeforeAll
  static void start(@TempDir Path folder) {
    ServerLimits usual = ServerLimits.of(1L << 30, 10_000);
    ServerLimits few =
        new ServerLimits(
            usual.handshakeTimeout(),
            usual.stallTimeout(),
            REQUESTS_MAX,
            CONNECTIONS_MAX,
            CONNECTIONS_MAX,
            Long.MAX_VALUE,
            usual.memory().with(Share.COMMANDS, 16 << 20));
    server = TestServer.withoutQuorum(folder, few);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /// Collects the results of writes.
  private static final class Ends implements FutureCallback<PutResponse> {
    private final ConcurrentLinkedQueue<Status> failures = new ConcurrentLinkedQueue<>();

    @Override
    public void onSuccess(PutResponse response) {
      throw new AssertionError("nothing can be written here");
    }

    @Override
    public void onFailure(Throwable failure) {
      failures.add(Status.fromThrowable(failure));
    }

    long tooMany() {
      return failures.stream()
          .filter(status ->
              status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                  && "etcdserver: too many requests".equals(status.getDescription()))
          .count();
    }
  }

  private static Ends put(int count, int valueBytes) {
    return put(server, count, valueBytes);
  }

  private static Ends put(TestServer server, int count, int valueBytes) {
    Ends ends = new Ends();
    KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(server.channel());
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(TestServer.bytes("k"))
            .setValue(ByteString.copyFrom(new byte[valueBytes]))
            .build();
    for (int i = 0; i < count; i++) {
      Futures.addCallback(kv.put(request), ends, MoreExecutors.directExecutor());
    }
    return ends;
  }

  @SlowTest
  @Test
  void one_request_that_is_larger_than_the_account_may_wait(@TempDir Path folder) {
    try (TestServer small =
        TestServer.withoutQuorum(folder, TestServer.TIGHT.with(Share.COMMANDS, 1000))) {
      Ends ends = put(small, 3, 2000);
      small.await("all to end", () -> ends.failures.size() == 3);
      assertThat(ends.tooMany()).isEqualTo(2);
    }
  }

  @SlowTest
  @Test
  void requests_beyond_the_limit_are_refused_immediately_and_others_time_out() {
    Ends large = put(20, LARGE_VALUE_BYTES);
    server.await("large ones to be refused", () -> large.tooMany() == 5);
    assertThat(large.failures).as("the others still wait").hasSize(5);
    Ends small = put(REQUESTS_MAX + TOO_MANY, 0);
    server.await("small ones to be refused", () -> small.tooMany() >= TOO_MANY + 15);
    assertThat(server.get("/livez").statusCode()).isEqualTo(200);
    assertThat(server.get("/readyz").statusCode()).isEqualTo(503);
    List<Ends> more = new ArrayList<>();
    RangeRequest read = RangeRequest.newBuilder().setKey(TestServer.bytes("k")).build();
    server.await(
        "reads to be refused, too",
        () -> {
          more.add(put(REQUESTS_MAX, 0)); // the first ones may have ended by now
          return refusal(read).contains("too many requests");
        });
    server.await("all to end", () -> small.failures.size() == REQUESTS_MAX + TOO_MANY);
    server.await(
        "the later ones, too",
        () -> more.stream().allMatch(ends -> ends.failures.size() == REQUESTS_MAX));
    assertThat(large.failures).hasSize(20);
    RangeRequest local = read.toBuilder().setSerializable(true).build();
    assertThat(server.kv().range(local).getCount()).isZero();
  }

  private static String refusal(RangeRequest read) {
    try {
      return "found " + server.kv().range(read).getCount();
    } catch (StatusRuntimeException e) {
      return String.valueOf(e.getStatus().getDescription());
    }
  }

  @Test
  void a_compressed_request_counts_with_its_full_size() {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[LARGE_VALUE_BYTES])).build();
    var call = KVGrpc.newFutureStub(server.channel()).withCompression("gzip").range(request);
    server.await(
        "it to count",
        () -> server.metric("quorate_client_held_bytes") >= LARGE_VALUE_BYTES || call.isDone());
    assertThat(call.cancel(false)).isTrue();
  }

  @Test
  void connections_beyond_the_limit_are_closed_but_monitoring_works() {
    List<RawClient> idle = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS_MAX; i++) {
      idle.add(new RawClient(server));
      var _ = idle.getLast().trySend(RawHttp2.preface(1 << 16));
    }
    assertThat(idle.getLast().readAll()).isEmpty();
    assertThat(server.getFromMonitoring("/metrics").body())
        .containsPattern("quorate_client_connections_refused_total [1-9]");
    idle.forEach(RawClient::close);
    server.await(
        "them to end",
        () ->
            server
                .getFromMonitoring("/metrics")
                .body()
                .matches("(?s).*\nquorate_client_connections \\d\n.*"));
  }

  @Test
  void health_reports_a_missing_leader() {
    assertThat(server.get("/health").statusCode()).isEqualTo(503);
    assertThat(server.get("/health").body())
        .isEqualToIgnoringNewLines("{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}");
    assertThat(server.get("/health?serializable=true").statusCode()).isEqualTo(200);
    assertThat(server.getFromMonitoring("/livez").body()).isEqualTo("ok\n");
    assertThat(server.metric("etcd_server_has_leader")).isZero();
    assertThat(server.metric("etcd_server_health_failures")).isEqualTo(2);
  }

  @Test
  void excluded_checks_are_skipped() {
    assertThat(server.get("/readyz?verbose&exclude=linearizable_read").body())
        .isEqualTo(
            """
            [+]data_corruption ok
            [+]serializable_read ok
            [+]non_learner ok
            ok
            """);
  }
}
