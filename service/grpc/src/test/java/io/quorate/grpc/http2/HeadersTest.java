package io.quorate.grpc.http2;

import static io.quorate.grpc.http2.SessionClient.headers;
import static io.quorate.grpc.http2.SessionClient.post;
import static io.quorate.grpc.http2.SessionClient.request;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The headers of requests and answers (RFC 9113 §8.2, §8.3; RFC 7541).
class HeadersTest {
  @AutoClose private final SessionClient client = SessionClient.connected();

  private final List<String> seen = new ArrayList<>();
  private int lastId = -1;

  private void noteRequests() {
    client.onRequest =
        headers -> {
          seen.add(
              headers.method() + " " + headers.path() + " " + headers.get(AsciiString.of("a")));
          Arrays.stream(headers.toArrays()).forEach(text -> seen.add(new String(text, US_ASCII)));
        };
  }

  // ---- requests

  @Test
  void a_request_has_its_own_headers_and_none_of_the_one_before() {
    noteRequests();
    client.send(request(1, post("/p", "a", "1", "a", "2"), true));
    client.send(request(3, post("/q", "b", "3"), true));
    assertThat(seen).containsExactly("POST /p 1", "a", "1", "a", "2", "POST /q null", "b", "3");
  }

  @Test
  void headers_may_have_a_priority_padding_and_several_frames() {
    noteRequests();
    Http2Headers headers = post("/p", "b", "~".repeat(30_000));
    client.send((writer, to, sent) ->
        writer.writeHeaders(to, 1, headers, 0, (short) 16, false, 100, true, sent));
    assertThat(seen).endsWith("b", "~".repeat(30_000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "A", "a b", "a:b", "\177", "ä", ":other", ":status", ":path", "te"})
  void an_invalid_or_repeated_name_resets_only_its_stream(String name) {
    noteRequests();
    client.send(request(1, post("/p", name, "x", "a", "1"), true));
    client.send(request(3, post("/p", "a", "1"), true));
    assertThat(client.frames()).containsExactly("reset 1 PROTOCOL_ERROR");
    assertThat(seen).containsExactly("POST /p 1", "a", "1");
  }

  @ParameterizedTest
  @ValueSource(strings = {":method", ":scheme", ":path"})
  void a_request_needs_each_pseudo_header(String name) {
    Http2Headers incomplete = post("/p");
    incomplete.remove(name);
    client.send(request(1, incomplete, true), request(3, post(""), true));
    assertThat(client.frames()).containsExactly("reset 1 PROTOCOL_ERROR", "reset 3 PROTOCOL_ERROR");
    assertThat(client.events()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "3", "-2", "two"})
  void content_of_another_length_than_announced_resets_its_stream(String length) {
    client.send(
        request(1, post("/p", "content-length", length), false), SessionClient.data(1, 2, true));
    client.send(
        request(3, post("/p", "content-length", "2"), false), SessionClient.data(3, 2, true));
    assertThat(client.frames()).containsExactly("reset 1 PROTOCOL_ERROR");
  }

  @Test
  void too_long_headers_are_answered_and_the_connection_goes_on() {
    client.send(request(1, headers("a", "~".repeat(SessionClient.HEADER_BYTES_MAX)), false));
    client.send(request(3, false));
    assertThat(client.frames())
        .containsExactly("headers 1 :status=431 end", "reset 1 PROTOCOL_ERROR");
    assertThat(client.events()).containsExactly("request 3");
  }

  @Test
  void a_block_that_cannot_be_decoded_ends_the_connection() {
    ByteBuf unknownPosition = Unpooled.buffer().writeByte(0xfe);
    Http2Flags flags = new Http2Flags().endOfHeaders(true);
    client.send((writer, to, sent) ->
        writer.writeFrame(to, Http2FrameTypes.HEADERS, 1, flags, unknownPosition, sent));
    assertThat(client.frames()).containsExactly("goaway 0 COMPRESSION_ERROR");
  }

  // ---- answers

  private void assertArrives(Http2Headers headers, String expected) {
    lastId += 2;
    client.open(lastId, true).end(headers);
    assertThat(client.frames()).containsExactly("headers " + lastId + " " + expected + " end");
  }

  @Test
  void long_headers_are_sent_in_several_frames() {
    assertArrives(headers("a", "~".repeat(40_000)), "a=" + "~".repeat(40_000));
  }

  @Test
  void a_block_is_kept_when_the_table_has_all_its_fields() {
    HeaderBlocks blocks = new HeaderBlocks();
    Http2Headers usual = headers(":status", "200", "a", "1");
    assertThat(blocks.encode(1, usual)).hasSizeGreaterThan(2);
    assertThat(blocks.encode(3, usual)).hasSize(2).isSameAs(blocks.encode(5, usual));
  }

  /// Other fields first move the usual one in the table, and later evict it.
  @Test
  void a_kept_block_is_not_used_after_the_table_has_changed() {
    Http2Headers usual = headers("a", "1");
    for (int i = 0; i < 150; i++) {
      assertArrives(usual, "a=1");
      assertArrives(usual, "a=1");
      assertArrives(headers("b", "" + i), "b=" + i);
    }
  }

  /// The client refuses the next block unless that begins with the new size (RFC 7541 §4.2).
  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void a_kept_block_is_not_used_after_the_client_has_reduced_the_table(int bytes)
      throws Http2Exception {
    Http2Headers usual = headers("a", "1");
    assertArrives(usual, "a=1");
    assertArrives(usual, "a=1");
    client.settings(new Http2Settings().headerTableSize(bytes));
    client.decoder.maxHeaderTableSize(bytes);
    for (int i = 0; i < 3; i++) {
      assertArrives(usual, "a=1");
    }
  }

  /// The client's decoder keeps the usual limit, and refuses a larger size.
  @Test
  void a_larger_table_than_usual_is_not_used() {
    client.settings(new Http2Settings().headerTableSize(1 << 20));
    assertArrives(headers("a", "1"), "a=1");
  }
}
