package io.quorate.grpc.http2;

import static io.quorate.grpc.http2.SessionClient.cancel;
import static io.quorate.grpc.http2.SessionClient.data;
import static io.quorate.grpc.http2.SessionClient.headers;
import static io.quorate.grpc.http2.SessionClient.ping;
import static io.quorate.grpc.http2.SessionClient.request;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The frames of a request and its answer (RFC 9113 §5.1, §8.1).
class StreamTest {
  @AutoClose private final SessionClient client = SessionClient.connected();

  @Test
  void a_request_ends_with_its_headers_its_data_or_its_trailers() {
    client.send(request(1, true));
    client.send(request(3, false), data(3, 5, true));
    client.send(request(5, false), request(5, headers("a", "b"), true));
    assertThat(client.events())
        .containsExactly(
            "request 1", "data 1 0 end", "request 3", "data 3 5 end", "request 5", "data 5 0 end");
  }

  @Test
  void trailers_must_be_valid_and_end_the_request() {
    client.send(request(1, false), request(1, headers("a", "b"), false));
    client.send(request(3, false), request(3, headers("A", "b"), true));
    assertThat(client.frames()).containsExactly("reset 1 PROTOCOL_ERROR", "reset 3 PROTOCOL_ERROR");
  }

  @Test
  void data_after_the_end_of_the_request_close_only_the_stream() {
    client.open(1, true);
    client.send(data(1, 1, false), ping(1));
    assertThat(client.frames()).containsExactly("reset 1 STREAM_CLOSED", "pong 1");
    assertThat(client.events()).containsExactly("closed 1", "ping");
  }

  @Test
  void an_answer_is_reported_and_its_stream_closed_only_when_it_was_sent() {
    Stream stream = client.open(1, true);
    client.isDeaf = true;
    stream.begin(headers(":status", "200"));
    stream.write(client.bytes("a"));
    stream.end(headers("result", "0"));
    assertThat(client.events()).isEmpty();
    assertThat(client.session.hasStreams()).isTrue();
    client.isDeaf = false;
    assertThat(client.frames())
        .containsExactly("headers 1 :status=200", "data 1 'a'", "headers 1 result=0 end");
    assertThat(client.events()).containsExactly("sent 1 1", "answered 1", "closed 1");
    assertThat(client.session.hasStreams()).isFalse();
    assertThat(client.session.dataFrames()).isEqualTo(1);
    assertThat(client.session.answerFrames()).isEqualTo(3);
  }

  @Test
  void an_answer_that_cannot_be_sent_is_not_reported() {
    client.isDeaf = true;
    client.open(1, true).end(null);
    assertThat(client.events()).isEmpty();
    var _ = client.channel.close();
    assertThat(client.events()).containsExactly("closed 1");
  }

  @Test
  void an_answer_before_the_end_of_the_request_closes_the_stream_without_an_error() {
    client.open(1, false).end(headers(":status", "404"));
    assertThat(client.frames()).containsExactly("headers 1 :status=404 end", "reset 1 NO_ERROR");
    assertThat(client.events()).containsExactly("answered 1", "closed 1");
  }

  @Test
  void a_stream_that_is_cancelled_while_its_end_is_sent_is_closed_once() {
    client.open(1, false).end(null);
    client.send(cancel(1));
    assertThat(client.frames()).containsExactly("data 1 '' end");
    assertThat(client.events()).containsExactly("closed 1");
  }

  @Test
  void nothing_is_written_after_the_end_of_the_answer() {
    Stream stream = client.open(1, true);
    stream.end(null);
    writeEverything(stream);
    assertThat(client.frames()).containsExactly("data 1 '' end");
  }

  @Test
  void nothing_is_written_after_the_client_has_cancelled() {
    Stream stream = client.open(1, false);
    stream.write(client.bytes(100_000));
    client.send(cancel(1));
    writeEverything(stream);
    stream.consumed(Streams.WINDOW_BYTES);
    stream.cancel();
    assertThat(client.frames()).isEmpty();
    assertThat(client.events()).containsExactly("closed 1");
  }

  private void writeEverything(Stream stream) {
    stream.begin(headers(":status", "200"));
    stream.write(client.bytes("late"));
    stream.end(null);
  }

  @Test
  void short_data_continue_the_last_frame_only_if_it_has_data_of_their_stream() {
    Stream first = client.open(1, true);
    Stream second = client.open(3, true);
    first.write(client.bytes("a"));
    first.write(client.bytes("b"));
    second.write(client.bytes(""));
    first.write(client.bytes("c"));
    second.write(client.bytes("d"));
    client.session.ping(1);
    second.write(client.bytes("e"));
    assertThat(client.frames())
        .containsExactly("data 1 'abc'", "data 3 'd'", "ping 1", "data 3 'e'");
    second.write(client.bytes("f"));
    assertThat(client.frames()).containsExactly("data 3 'f'");
  }

  /// The client refuses a frame that is too long.
  @Test
  void continued_frames_do_not_exceed_the_limit_for_frames() {
    Stream stream = client.open(1, true);
    stream.begin(headers(":status", "200", "long", "~".repeat(5_000)));
    for (int i = 0; i < 600; i++) {
      stream.write(client.bytes(100));
    }
    assertThat(client.frames()).contains("data 1 16300");
  }

  @Test
  void long_data_keep_their_place_between_short_ones() {
    Stream stream = client.open(1, true);
    stream.write(client.bytes("a"));
    stream.write(client.bytes(3_000));
    stream.write(client.bytes("b"));
    stream.write(client.bytes(20_000));
    stream.write(client.bytes("c"));
    assertThat(client.frames())
        .containsExactly(
            "data 1 'a'", "data 1 3000", "data 1 'b'", "data 1 16384", "data 1 3616", "data 1 'c'");
  }
}
