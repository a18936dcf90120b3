package io.quorate.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.memory.Share;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Defective and malicious clients on real connections. The server must limit the resources that
/// they use, and continue to serve other clients.
class HostileClientsTest {
  private static final ByteString LARGE = TestServer.bytes("large");
  private static final int LARGE_VALUE_BYTES = 1 << 20;
  private static final int FRAME_BYTES = 16 << 10;
  private static final String RANGE = "etcdserverpb.KV/Range";
  private static final String PUT = "etcdserverpb.KV/Put";

  /// Memory that may be used in addition to the limit: one more answer, and the data of one read.
  private static final long SLACK_BYTES = 2 * LARGE_VALUE_BYTES;

  private static TestServer server;

  @BeforeAll
  static void start(@TempDir Path folder) {
    server = TestServer.alone(folder, TestServer.IMPATIENT);
    server.put("large", LARGE_VALUE_BYTES);
    server.put("medium", LARGE_VALUE_BYTES / 3);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void other_clients_are_served_and_all_memory_is_released() {
    assertThat(server.serves()).isTrue();
    server.await("all to be given back", () -> heldBytes() == 0);
  }

  /// A client that sends too slowly.
  private static void pause() {
    LockSupport.parkNanos(50_000_000);
  }

  private static double heldBytes() {
    return server.metric("quorate_client_held_bytes");
  }

  /// Only grows, so a busy machine cannot miss that it has changed.
  private static double sentBytes() {
    return server.metric("etcd_network_client_grpc_sent_bytes_total");
  }

  // Invalid data

  /// Each stream is only a little behind, but there are many.
  @ParameterizedTest
  @ValueSource(strings = {"large", "medium"})
  void a_client_that_reads_none_of_its_watchers_is_disconnected(String key) {
    // With a larger window, the client's transport would read whole messages.
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.port())
            .usePlaintext()
            .flowControlWindow(1 << 16)
            .build();
    var _ = KVGrpc.newBlockingStub(channel).range(RangeRequest.newBuilder().setKey(LARGE).build());
    AtomicBoolean hasEnded = new AtomicBoolean(); // the next call would connect again
    channel.notifyWhenStateChanged(ConnectivityState.READY, () -> hasEnded.set(true));
    WatchCreateRequest large =
        WatchCreateRequest.newBuilder()
            .setKey(TestServer.bytes(key))
            .setStartRevision(server.revisionAfter(1))
            .build();
    for (int i = 0; i < 100 && !hasEnded.get(); i++) {
      WatchGrpc.newStub(channel)
          .watch(new NeverReading())
          .onNext(WatchRequest.newBuilder().setCreateRequest(large).build());
    }
    try {
      server.await("its end", hasEnded::get);
    } finally {
      channel.shutdownNow();
    }
  }

  private static final class NeverReading
      implements ClientResponseObserver<WatchRequest, WatchResponse> {
    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> call) {
      call.disableAutoRequestWithInitial(0);
    }

    @Override
    public void onNext(WatchResponse response) {}

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {}
  }

  @Test
  void random_bytes_result_in_bad_request_or_a_closed_connection() {
    Random random = new Random(7);
    for (int i = 0; i < 50; i++) {
      byte[] bytes = new byte[1 + random.nextInt(2000)];
      random.nextBytes(bytes);
      bytes[0] = 0;
      try (RawClient client = new RawClient(server)) {
        String answer = client.send(bytes).send("\r\n\r\n").readAll();
        assertThat(answer).matches("(?s)|HTTP/1.1 4\\d\\d .*");
      }
    }
  }

  @Test
  void what_only_begins_like_http2_is_closed() {
    try (RawClient client = new RawClient(server)) {
      assertThat(client.send("PRI * HTTP/3.0\r\n\r\nnot really").readAll()).isNotNull();
    }
  }

  @Test
  void invalid_http2_frames_close_the_connection() {
    Random random = new Random(8);
    List<RawClient> clients = new ArrayList<>(); // the server takes a second to close each
    for (int i = 0; i < 20; i++) {
      byte[] frames = new byte[5000];
      random.nextBytes(frames);
      RawClient client = new RawClient(server);
      clients.add(client);
      client.send(RawHttp2.preface(1 << 16));
      client.trySend(frames);
    }
    for (RawClient client : clients) {
      try (client) {
        assertThat(client.readAll()).isNotNull();
      }
    }
  }

  // Requests that are too large

  @Test
  void an_endless_request_line_is_refused() {
    try (RawClient client = new RawClient(server)) {
      assertThat(client.send("GET /" + "a".repeat(9000)).readAll()).startsWith("HTTP/1.1 414 ");
    }
  }

  @Test
  void endless_headers_are_refused() {
    try (RawClient client = new RawClient(server)) {
      client.send("GET /health HTTP/1.1\r\nHost: a\r\n");
      for (int i = 0; i < 140; i++) {
        client.send("x-%d: %s\r\n".formatted(i, "a".repeat(1000)));
      }
      assertThat(client.readAll()).startsWith("HTTP/1.1 431 ");
    }
  }

  @Test
  void a_body_with_a_too_large_content_length_is_refused_before_it_is_sent() {
    try (RawClient client = new RawClient(server)) {
      client.send("POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: 100000000000\r\n\r\n");
      assertThat(client.readAll()).startsWith("HTTP/1.1 413 ").endsWith("\"code\":8}");
    }
  }

  @Test
  void a_chunked_body_that_becomes_too_long_is_refused() {
    try (RawClient client = new RawClient(server)) {
      client.send("POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n");
      byte[] chunk =
          RawHttp2.join("4000\r\n".getBytes(US_ASCII), new byte[0x4000], "\r\n".getBytes(US_ASCII));
      for (int i = 0; i < 200; i++) {
        client.trySend(chunk);
      }
      assertThat(client.readUntil("\r\n")).startsWith("HTTP/1.1 413 ");
    }
  }

  @Test
  void metadata_beyond_the_limit_fails_the_call() {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("x", Metadata.ASCII_STRING_MARSHALLER), "a".repeat(100_000));
    KVGrpc.KVBlockingStub kv =
        server.kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
    assertThatThrownBy(() -> kv.range(RangeRequest.getDefaultInstance()))
        .isInstanceOf(StatusRuntimeException.class);
  }

  @Test
  void a_request_beyond_the_limit_is_refused_as_etcd_does() {
    assertThatThrownBy(() -> server.put("k", 1_572_864))
        .hasMessage("INVALID_ARGUMENT: etcdserver: request is too large");
  }

  @Test
  void a_message_far_beyond_the_limit_is_not_read() {
    assertThatThrownBy(() -> server.put("k", 3 << 20))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED))
        .hasMessageContaining("larger than max (3145736 vs. 2097152)")
        .hasMessageContaining("--max-request-bytes");
  }

  @Test
  void a_message_with_very_many_elements_is_refused_before_parsing() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < TestServer.IMPATIENT.bytes(Share.RESPONSES) / 60; i++) {
      txn.addSuccess(RequestOp.getDefaultInstance());
    }
    assertThatThrownBy(() -> server.kv().txn(txn.build()))
        .hasMessageStartingWith("RESOURCE_EXHAUSTED: quorate: not enough memory to read a request");
    txn.clear();
    for (int i = 0; i < 1000; i++) {
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(TestServer.bytes("k" + "y".repeat(70)));
    }
    assertThatThrownBy(() -> server.kv().txn(txn.build()))
        .hasMessage("INVALID_ARGUMENT: etcdserver: too many operations in txn request");
  }

  // Requests that are never completed

  @Test
  void incomplete_requests_are_closed_without_an_answer() {
    try (RawClient silent = new RawClient(server);
        RawClient withoutEndOfHeaders = new RawClient(server);
        RawClient withoutEndOfBody = new RawClient(server);
        RawClient secondRequest = new RawClient(server);
        RawClient withoutSettings = new RawClient(server)) {
      withoutEndOfHeaders.send("GET /health HTTP/1.1\r\nHost: a\r\nx: ");
      withoutEndOfBody.send(
          "POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000\r\n\r\n{");
      secondRequest.send("GET /version HTTP/1.1\r\nHost: a\r\n\r\nGET /vers");
      withoutSettings.send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
      assertThat(silent.readAll()).isEmpty();
      assertThat(withoutEndOfHeaders.readAll()).isEmpty();
      assertThat(withoutEndOfBody.readAll()).isEmpty();
      assertThat(secondRequest.readAll()).containsOnlyOnce("etcdserver");
      assertThat(withoutSettings.readAll()).isNotNull();
    }
  }

  @Test
  void a_header_that_arrives_byte_by_byte_also_times_out() {
    try (RawClient client = new RawClient(server)) {
      client.send("GET /health HTTP/1.1\r\nHost: a\r\n");
      while (client.trySend("x: y\r\n".getBytes(US_ASCII))) {
        pause();
      }
      assertThat(client.readAll()).isEmpty();
    }
  }

  @Test
  void silent_connections_are_closed_while_others_are_served() {
    List<RawClient> clients = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      clients.add(new RawClient(server));
    }
    assertThat(server.serves()).isTrue();
    for (RawClient client : clients) {
      assertThat(client.readAll()).isEmpty();
      client.close();
    }
  }

  // Too many calls

  @Test
  void incomplete_messages_that_use_too_much_memory_close_the_connection() {
    try (RawClient client = new RawClient(server)) {
      client.send(RawHttp2.preface(1 << 16));
      boolean open = true;
      double most = 0;
      for (int stream = 1; open && stream < 400; stream += 2) {
        open =
            client.trySend(
                RawHttp2.join(
                    RawHttp2.call(stream, PUT), RawHttp2.beginning(stream, LARGE_VALUE_BYTES)));
        for (int i = 0; open && i < LARGE_VALUE_BYTES / FRAME_BYTES - 1; i++) {
          open = client.trySend(RawHttp2.more(stream, FRAME_BYTES));
        }
        most = Math.max(most, heldBytes());
      }
      assertThat(open).isFalse();
      assertThat(most).isLessThan((double) TestServer.IMPATIENT.bytes(Share.CLIENTS) + SLACK_BYTES);
    }
  }

  @Test
  void a_message_in_tiny_fragments_counts_with_its_real_memory() {
    try (RawClient client = new RawClient(server)) {
      client.send(RawHttp2.preface(1 << 16));
      client.send(RawHttp2.join(RawHttp2.call(1, PUT), RawHttp2.beginning(1, LARGE_VALUE_BYTES)));
      byte[] pieces = RawHttp2.join(RawHttp2.more(1, 1), RawHttp2.more(1, 1));
      for (int doubled = 0; doubled < 10; doubled++) {
        pieces = RawHttp2.join(pieces, pieces);
      }
      byte[] all = pieces;
      assertThat(client.trySend(all)).isTrue();
      server.await("the pieces to be booked", () -> heldBytes() > 100.0 * all.length / 10);
    }
  }

  @Test
  void silent_streams_that_use_too_much_memory_close_the_connection() {
    try (RawClient client = new RawClient(server)) {
      client.send(RawHttp2.preface(1 << 16));
      boolean open = true;
      for (int stream = 1; open && stream < 20_000; stream += 2) {
        open = client.trySend(RawHttp2.call(stream, PUT));
      }
      assertThat(client.readAll()).isNotNull();
    }
  }

  @Test
  void too_many_cancelled_calls_close_the_connection() {
    try (RawClient client = new RawClient(server)) {
      client.send(RawHttp2.preface(1 << 16));
      boolean open = true;
      for (int stream = 1; open && stream < 100_000; stream += 2) {
        open = client.trySend(RawHttp2.join(RawHttp2.call(stream, PUT), RawHttp2.cancel(stream)));
      }
      assertThat(client.readAll()).isNotNull();
    }
  }

  // Answers that the client does not read

  private static byte[] readLarge(int stream) {
    RangeRequest request = RangeRequest.newBuilder().setKey(TestServer.bytes("large")).build();
    return RawHttp2.join(RawHttp2.call(stream, RANGE), RawHttp2.message(stream, request));
  }

  @Test
  void unread_answers_that_use_too_much_memory_close_the_connection() {
    try (RawClient client = new RawClient(server)) {
      client.send(RawHttp2.preface(0));
      boolean open = true;
      double most = 0;
      for (int stream = 1; open && stream < 400; stream += 2) {
        open = client.trySend(readLarge(stream));
        most = Math.max(most, heldBytes());
      }
      assertThat(client.readAll()).isNotNull();
      assertThat(most).isLessThan((double) TestServer.IMPATIENT.bytes(Share.CLIENTS) + SLACK_BYTES);
    }
  }

  /// The client reads from its socket, but never extends its flow-control windows.
  @Test
  void a_client_that_reads_only_the_start_of_an_answer_is_closed() {
    try (RawClient client = new RawClient(server)) {
      client.send(RawHttp2.preface((1 << 16) - 1)).send(readLarge(1));
      assertThat(client.readAll()).hasSizeBetween(1 << 16, LARGE_VALUE_BYTES);
    }
  }

  @Test
  void a_client_that_does_not_read_at_all_is_closed() {
    double before = sentBytes();
    try (RawClient client = new RawClient(server)) {
      client.send(RawHttp2.preface(Integer.MAX_VALUE)).send(RawHttp2.window(Integer.MAX_VALUE / 2));
      for (int stream = 1; stream < 20; stream += 2) {
        client.send(readLarge(stream));
      }
      server.await("an answer", () -> sentBytes() - before > LARGE_VALUE_BYTES);
      server.await("its end", () -> !client.trySend(RawHttp2.window(1)));
    }
  }

  @Test
  void pipelined_requests_whose_answers_are_not_read_are_not_all_answered() {
    double before = server.metric("etcd_server_health_success");
    try (RawClient client = new RawClient(server)) {
      String two =
          "GET /metrics HTTP/1.1\r\nHost: a\r\n\r\nGET /health HTTP/1.1\r\nHost: a\r\n\r\n";
      byte[] requests = two.repeat(60).getBytes(US_ASCII);
      while (client.trySend(requests)) {
        pause();
      }
    }
    assertThat(server.metric("etcd_server_health_success") - before).isBetween(1.0, 2500.0);
  }

  @Test
  void a_slow_client_receives_the_complete_answer() {
    try (RawClient client = new RawClient(server)) {
      client.send(
          "POST /v3/kv/range HTTP/1.1\r\n"
              + "Host: a\r\n"
              + "Content-Length: 18\r\n\r\n"
              + "{\"key\":\"bGFyZ2U=\"}");
      String head = client.readUntil("\r\n\r\n");
      assertThat(head).startsWith("HTTP/1.1 200 ");
      assertThat(client.readUntil("\"}],\"count\":\"1\"}").length())
          .isGreaterThan(LARGE_VALUE_BYTES);
    }
  }

  // Many clients

  @Test
  void many_normal_clients_are_served() {
    List<ManagedChannel> channels = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      channels.add(server.newChannel());
    }
    for (ManagedChannel channel : channels) {
      var _ =
          KVGrpc.newBlockingStub(channel)
              .put(PutRequest.newBuilder().setKey(TestServer.bytes("k")).build());
    }
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
