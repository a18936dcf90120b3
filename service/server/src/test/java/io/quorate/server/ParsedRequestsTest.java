package io.quorate.server;

import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.health.HealthCheckRequest;
import io.quorate.api.health.HealthGrpc;
import io.quorate.memory.Share;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The account `clients` has each request for as long as the server holds it.
class ParsedRequestsTest {
  private static final int LONG = 1_000_000;

  @TempDir private Path folder;

  private static double held(TestServer server) {
    return server.metric("quorate_client_held_bytes");
  }

  /// Sends a request without the half-close.
  private static <Q, A> ClientCall<Q, A> begin(
      TestServer server, MethodDescriptor<Q, A> method, Q request) {
    awaitReceived(server); // calls keep their order only on an open connection
    ClientCall<Q, A> call =
        server
            .channel()
            .newCall(
                method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build(),
                CallOptions.DEFAULT.withCompression("gzip"));
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(request);
    return call;
  }

  /// The server reads a connection in order.
  private static void awaitReceived(TestServer server) {
    var _ =
        HealthGrpc.newBlockingStub(server.channel()).check(HealthCheckRequest.getDefaultInstance());
  }

  @Test
  void a_short_message_counts_with_its_elements() {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      TxnRequest txn =
          TxnRequest.newBuilder()
              .addAllCompare(Collections.nCopies(20_000, Compare.getDefaultInstance()))
              .build();
      var call = begin(server, KVGrpc.getTxnMethod(), txn);
      awaitReceived(server);
      assertThat(held(server)).isGreaterThan(20_000 * 64);

      call.cancel("done", null);
      awaitReceived(server);
      assertThat(held(server)).isLessThan(LONG / 10);
    }
  }

  @Test
  void a_read_counts_after_its_client_has_left_until_it_is_dropped() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      server.occupyReaders(released);
      RangeRequest range =
          RangeRequest.newBuilder()
              .setKey(bytes("k".repeat(LONG)))
              .setRangeEnd(bytes("l"))
              .setSerializable(true)
              .build();
      var call = begin(server, KVGrpc.getRangeMethod(), range);
      call.halfClose();
      server.put("after the read", 1);
      call.cancel("the client leaves", null);
      awaitReceived(server);
      double whileQueued = held(server);
      released.complete(null);

      assertThat(whileQueued).isGreaterThan(LONG);
      server.await("the end of the read", () -> held(server) == 0);
    }
  }

  @Test
  void a_json_request_counts_with_its_elements() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT);
        RawClient client = new RawClient(server)) {
      server.occupyReaders(released);
      String compares =
          "\"compare\":[%s{\"key\":\"aw\"}]".formatted("{\"key\":\"aw\"},".repeat(15));
      String nested = "{\"request_txn\":{%s}}".formatted(compares);
      String txn =
          "{\"success\":[%s]}".formatted(String.join(",", Collections.nCopies(50, nested)));
      client.send(
          "POST /v3/kv/txn HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(txn.length(), txn));
      try {
        server.await("the charge", () -> held(server) > 50 * 16 * 128);
      } finally {
        released.complete(null);
      }
    }
  }

  @Test
  void one_write_may_take_most_of_the_account() {
    try (TestServer server =
        TestServer.alone(
            folder, TestServer.TIGHT.with(Share.CLIENTS, 8 << 20), "--max-request-bytes=8000000")) {
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(bytes("k"))
              .setValue(ByteString.copyFrom(new byte[6 << 20]))
              .build();
      assertThat(server.kv().put(put).getHeader().getRevision()).isEqualTo(server.revisionAfter(1));
      assertThat(server.kv().withCompression("gzip").put(put).getHeader().getRevision())
          .isEqualTo(server.revisionAfter(2));
    }
  }

  @Test
  void errors_quote_only_a_part_of_a_long_request() {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      HealthCheckRequest check =
          HealthCheckRequest.newBuilder().setService("s".repeat(LONG)).build();
      assertThatThrownBy(() -> HealthGrpc.newBlockingStub(server.channel()).check(check))
          .hasMessageStartingWith("NOT_FOUND: unknown service sss");
      assertThat(
              server
                  .post("/v3/kv/range", "{\"sort_order\":\"%s\"}".formatted("s".repeat(LONG)))
                  .body())
          .contains("unknown value", "of the enum")
          .hasSizeLessThan(10_000);
    }
  }
}
