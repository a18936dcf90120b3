package io.quorate.server.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HttpConnectionTest {
  private final Account memory = new Account(1 << 20);
  private final EmbeddedChannel client = new EmbeddedChannel();
  private final List<Responder> replies = new ArrayList<>();
  private Optional<Error> failure = Optional.empty();

  HttpConnectionTest() {
    Account connection = memory.part();
    client.closeFuture().addListener(_ -> connection.close());
    client
        .pipeline()
        .addLast(
            new HttpConnection(
                HttpLimits.forMessages(1000, Duration.ofMinutes(1)),
                connection,
                new Origins(List.of("https://ui.example")),
                (_, reply) -> {
                  replies.add(reply);
                  failure.ifPresent(error -> {
                    throw error;
                  });
                }));
  }

  private void ask() {
    receive(new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/"));
  }

  private void receive(HttpRequest request) {
    request.headers().set(HttpHeaderNames.HOST, "localhost");
    client.writeInbound(request);
  }

  private void reply() {
    replies.removeFirst().accept(Response.text(HttpResponseStatus.OK, "x".repeat(1000)));
    client.runPendingTasks();
  }

  /// Reads the next response completely and returns its status.
  private HttpResponseStatus answered() {
    HttpResponse head = client.readOutbound();
    while (!(client.readOutbound() instanceof LastHttpContent)) {
      assertThat(client.outboundMessages()).isNotEmpty();
    }
    return head.status();
  }

  @Test
  void requests_are_processed_one_at_a_time() {
    ask();
    reply();
    ask();
    reply();
    assertThat(answered()).isEqualTo(HttpResponseStatus.OK);
    assertThat(answered()).isEqualTo(HttpResponseStatus.OK);
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void an_exception_in_a_handler_returns_a_single_error() {
    failure = Optional.of(new OutOfMemoryError("a test"));
    ask();
    reply();
    assertThat(answered()).isEqualTo(HttpResponseStatus.INTERNAL_SERVER_ERROR);
    assertThat(client.outboundMessages()).as("what the handler said later").isEmpty();
    failure = Optional.empty();
    ask();
    reply();
    assertThat(answered()).isEqualTo(HttpResponseStatus.OK);
  }

  @Test
  void a_failure_to_send_a_response_closes_the_connection() {
    ask();
    replies
        .removeFirst()
        .accept(new Response(HttpResponseStatus.OK, "a\nb", List.of(), Optional.empty()));
    client.runPendingTasks();
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void a_body_that_exceeds_the_memory_limit_is_refused() {
    memory.part().add(1_000_000);
    receive(
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1, HttpMethod.POST, "/", Unpooled.wrappedBuffer(new byte[100_000])));
    assertThat(answered()).isEqualTo(HttpResponseStatus.SERVICE_UNAVAILABLE);
    assertThat(replies).isEmpty();
  }

  @Test
  void a_response_counts_as_memory_until_the_client_has_disconnected() {
    ask();
    Responder responder = replies.removeFirst();
    responder.accept(Response.text(HttpResponseStatus.OK, "x".repeat(1000)));
    assertThat(memory.bytes()).isEqualTo(1000);
    assertThat(responder.isClosed()).isFalse();
    var _ = client.close();
    assertThat(memory.bytes()).isZero();
    assertThat(responder.isClosed()).isTrue();
  }

  @Test
  void a_response_in_parts_is_received_completely() {
    ask();
    replies
        .removeFirst()
        .accept(
            Response.json(
                HttpResponseStatus.OK, List.of(Bytes.utf8("x".repeat(300_000)), Bytes.utf8("yz"))));
    client.runPendingTasks();
    HttpResponse head = client.readOutbound();
    assertThat(head.headers().get("content-length")).isEqualTo("300002");
    StringBuilder body = new StringBuilder();
    while (client.readOutbound() instanceof HttpContent part) {
      body.append(part.content().toString(StandardCharsets.UTF_8));
    }
    assertThat(body).hasToString("x".repeat(300_000) + "yz");
  }

  @Test
  void an_answer_after_a_disconnect_is_discarded() {
    ask();
    var _ = client.close();
    reply();
    assertThat(client.outboundMessages()).isEmpty();
    assertThat(memory.bytes()).isZero();
    assertThat(client.runScheduledPendingTasks()).as("no alarm is set").isEqualTo(-1);
  }

  @Test
  void a_partly_received_request_is_answered_before_the_port_closes() {
    receive(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/"));
    client.pipeline().fireUserEventTriggered(HttpConnection.DRAIN);
    assertThat(client.isOpen()).isTrue();
    client.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
    reply();
    assertThat(answered()).isEqualTo(HttpResponseStatus.OK);
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void idle_connections_are_closed_with_the_port() {
    ask();
    reply();
    client.pipeline().fireUserEventTriggered(HttpConnection.DRAIN);
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void a_large_response_is_sent_at_the_speed_of_the_client() {
    Queue<ChannelPromise> written = new ArrayDeque<>();
    client
        .pipeline()
        .addFirst(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void write(
                  ChannelHandlerContext context, Object part, ChannelPromise promise) {
                written.add(promise);
              }
            });
    client.freezeTime();
    ask();
    replies.removeFirst().accept(Response.text(HttpResponseStatus.OK, "x".repeat(1 << 20)));
    client.runPendingTasks();
    assertThat(written).as("the head and a part").hasSize(2);
    written.remove().setSuccess();
    for (int part = 0; part < 3; part++) {
      client.advanceTimeBy(50, TimeUnit.SECONDS);
      client.runScheduledPendingTasks();
      written.remove().setSuccess();
      assertThat(written).as("the next part").hasSize(1);
    }
    assertThat(client.isOpen()).isTrue();
    client.advanceTimeBy(61, TimeUnit.SECONDS);
    client.runScheduledPendingTasks();
    assertThat(client.isOpen()).as("the client takes nothing any more").isFalse();
  }

  private void halfClose() {
    client.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    client.runPendingTasks();
  }

  @Test
  void a_half_close_abandons_a_request_that_may_wait_for_ever() {
    List<String> events = new ArrayList<>();
    ask();
    halfClose();
    replies.removeFirst().onClose(() -> events.add("abandoned"));
    client.runPendingTasks();

    assertThat(events).containsExactly("abandoned");
  }

  @Test
  void the_request_of_a_closed_connection_counts_until_its_handler_drops_it() {
    ask();
    Responder reply = replies.removeFirst();
    reply.onClose(() -> {});
    assertThat(reply.claim(100_000)).isTrue();
    client.pipeline().fireChannelInactive();
    assertThat(memory.bytes()).isEqualTo(100_000);

    reply.drop();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void a_stream_ends_soon_after_a_half_close() {
    client.freezeTime();
    ask();
    var _ = replies.removeFirst().stream(() -> {}, () -> {});
    halfClose();
    assertThat(client.isOpen()).isTrue();

    client.advanceTimeBy(2, TimeUnit.SECONDS);
    client.runPendingTasks();
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void a_half_closed_connection_does_not_wait_for_an_answer_for_ever() {
    ask();
    halfClose();
    client.advanceTimeBy(2, TimeUnit.MINUTES);
    client.runPendingTasks();

    assertThat(client.isOpen()).isFalse();
  }
}
