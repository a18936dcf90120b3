package io.quorate.server.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A client that writes JSON objects into a request, one by one.
class OpenRequestTest implements RequestHandler {
  private final Account memory = new Account(1 << 20);
  private final EmbeddedChannel client = new EmbeddedChannel();
  private final List<String> received = new ArrayList<>();
  private ResponseStream answers;
  private int pathsDecoded;

  @Override
  public boolean takesStreams(String path) {
    pathsDecoded++;
    return path.equals("/stream");
  }

  @Override
  public void handle(Request request, Responder reply) {
    answers = reply.stream(() -> {}, () -> received.add("closed"));
    receive(Optional.of(request.body()), reply);
  }

  private void receive(Optional<Bytes> part, Responder reply) {
    received.add(part.map(Bytes::toUtf8).orElse("end"));
    if (part.isPresent()) {
      reply.readOn(next -> receive(next, reply));
    }
  }

  @BeforeEach
  void begin() {
    client
        .pipeline()
        .addLast(
            new HttpConnection(
                HttpLimits.forMessages(1000, Duration.ofMinutes(1)),
                memory.part(),
                new Origins(List.of()),
                this));
    DefaultHttpRequest head =
        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/stream?x");
    head.headers().set(HttpHeaderNames.HOST, "localhost");
    HttpUtil.setTransferEncodingChunked(head, true);
    client.writeInbound(head);
  }

  private void write(String text) {
    client.writeInbound(
        new DefaultHttpContent(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8)));
    client.runPendingTasks();
  }

  @Test
  void the_path_is_not_decoded_again_for_each_chunk() {
    write("{");
    write(" ");
    assertThat(pathsDecoded).isOne();
  }

  @Test
  void each_object_is_handled_when_it_has_arrived() {
    write("{\"a\":\"}\\\"\"");
    assertThat(received).isEmpty();
    write("}\n{");
    assertThat(received).containsExactly("{\"a\":\"}\\\"\"}");
    write("}{\"b\":{}}{\"c\"");
    assertThat(received).hasSize(2).last().isEqualTo("\n{}{\"b\":{}}");
    write(":1}");
    client.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
    client.runPendingTasks();
    assertThat(received).hasSize(4).endsWith("{\"c\":1}", "end");
  }

  @Test
  void the_connection_closes_after_the_response_because_the_request_may_go_on() {
    write("{}");
    answers.end();
    client.runPendingTasks();
    write("{}");
    client.advanceTimeBy(10, TimeUnit.SECONDS);
    client.runScheduledPendingTasks();
    assertThat(received).containsExactly("{}", "closed");
    assertThat(client.isOpen()).isFalse();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void objects_without_an_end_are_limited() {
    write("{}");
    for (int i = 0; i < 10 && client.isOpen(); i++) {
      write("{\"a\":\"" + "x".repeat(200));
    }
    assertThat(client.isOpen()).isFalse();
    assertThat(memory.bytes()).isZero();
  }
}
