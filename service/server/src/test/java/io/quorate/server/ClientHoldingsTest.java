package io.quorate.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.WatchCancelRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What clients make the server hold is counted, and released when they go.
@Timeout(60)
class ClientHoldingsTest {
  private static final String HELD = "quorate_client_held_bytes";
  private static final String WATCHERS = "etcd_debugging_mvcc_watcher_total";
  private static final String LONG_TEXT = "t".repeat(100_000);

  private static TestServer server;

  private final BlockingQueue<WatchResponse> answers = new LinkedBlockingQueue<>();
  private final CompletableFuture<Status> ended = new CompletableFuture<>();

  @BeforeAll
  static void start(@TempDir Path folder) {
    server = TestServer.alone(folder, TestServer.TIGHT);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void everything_is_released() {
    server.await("the release", () -> metric(HELD) < LONG_TEXT.length() && metric(WATCHERS) == 0);
  }

  private static double metric(String name) {
    return server
        .get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.split(" ", -1)[1]))
        .sum();
  }

  private StreamObserver<WatchRequest> watch(Metadata headers) {
    return WatchGrpc.newStub(server.channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .watch(
            new StreamObserver<>() {
              @Override
              public void onNext(WatchResponse answer) {
                answers.add(answer);
              }

              @Override
              public void onError(Throwable error) {
                ended.complete(Status.fromThrowable(error));
              }

              @Override
              public void onCompleted() {}
            });
  }

  private static WatchRequest create(String key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(TestServer.bytes(key)))
        .build();
  }

  @Test
  void watchers_are_refused_when_they_take_half_of_the_memory() throws InterruptedException {
    StreamObserver<WatchRequest> call = watch(new Metadata());
    int created = 0;
    WatchResponse last;
    do {
      call.onNext(create(created++ + LONG_TEXT));
      last = answers.take();
    } while (!last.getCanceled() && created < 1000);
    assertThat(last.getCancelReason()).contains("no memory for more watchers");
    assertThat(metric(WATCHERS)).isEqualTo(created - 1);
    assertThat(server.serves()).isTrue();

    for (int id = 0; id < 2; id++) {
      call.onNext(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
              .build());
      assertThat(answers.take().getCanceled()).isTrue();
    }
    call.onNext(create(LONG_TEXT));
    assertThat(answers.take().getCanceled()).isFalse();
    call.onError(new IOException("the client goes"));
  }

  @Test
  void the_limit_for_requests_applies_to_streams() {
    watch(new Metadata()).onNext(create(LONG_TEXT.repeat(30)));
    assertThat(ended.join().getDescription()).contains("larger than max");
  }

  @Test
  void the_headers_of_a_call_count_while_it_lasts() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("note", Metadata.ASCII_STRING_MARSHALLER), LONG_TEXT);
    StreamObserver<WatchRequest> call = watch(headers);
    server.await("counted headers", () -> metric(HELD) > LONG_TEXT.length());
    call.onError(new IOException("the client goes"));
  }

  @Test
  void unfinished_headers_of_http_1_count() throws IOException {
    try (Socket client = new Socket("127.0.0.1", server.port())) {
      client
          .getOutputStream()
          .write(("GET /health HTTP/1.1\r\nNote: " + LONG_TEXT).getBytes(US_ASCII));
      server.await("counted headers", () -> metric(HELD) > LONG_TEXT.length());
    }
  }

  @Test
  void unfinished_headers_of_http_2_count() throws IOException {
    byte[] settings = {0, 0, 0, 4, 0, 0, 0, 0, 0};
    try (Socket client = new Socket("127.0.0.1", server.port())) {
      client.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
      client.getOutputStream().write(settings);
      for (int i = 0; i < 7; i++) {
        byte headersOrContinuation = (byte) (i == 0 ? 1 : 9);
        client
            .getOutputStream()
            .write(new byte[] {0, 0x40, 0, headersOrContinuation, 0, 0, 0, 0, 1});
        client.getOutputStream().write(new byte[0x4000]);
      }
      server.await("counted headers", () -> metric(HELD) > LONG_TEXT.length());
    }
  }

  @Test
  void a_watch_over_a_websocket_lasts_until_that_is_closed() throws InterruptedException {
    BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          private final StringBuilder text = new StringBuilder();

          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
            text.append(part);
            if (isLast) {
              messages.add(text.toString());
              text.setLength(0);
            }
            return WebSocket.Listener.super.onText(socket, part, isLast);
          }
        };
    try (HttpClient http = HttpClient.newHttpClient()) {
      WebSocket socket =
          http.newWebSocketBuilder()
              .buildAsync(
                  URI.create("ws://127.0.0.1:%d/v3/watch".formatted(server.port())), listener)
              .join();
      for (String key : new String[] {"YQ==", "Yg=="}) {
        socket.sendText("{\"create_request\":{\"key\":\"%s\"}}".formatted(key), true).join();
        assertThat(messages.take()).contains("\"created\":true");
      }
      server.put("b", 1_000_000);
      assertThat(messages.take())
          .startsWith("{\"result\"")
          .endsWith("}")
          .hasSizeGreaterThan(1_000_000);
      socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
    }
  }
}
