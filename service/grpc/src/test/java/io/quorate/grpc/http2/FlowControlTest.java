package io.quorate.grpc.http2;

import static io.quorate.grpc.http2.SessionClient.cancel;
import static io.quorate.grpc.http2.SessionClient.data;
import static io.quorate.grpc.http2.SessionClient.headers;
import static io.quorate.grpc.http2.SessionClient.request;
import static io.quorate.grpc.http2.SessionClient.window;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Settings;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The windows of streams and of the connection in both directions (RFC 9113 §6.9).
class FlowControlTest {
  @AutoClose private final SessionClient client = SessionClient.connected();

  private static final int HALF = Streams.WINDOW_BYTES / 2;

  private void firstWindow(int bytes) {
    client.settings(new Http2Settings().initialWindowSize(bytes));
  }

  private static SessionClient.Frame padding(int id, int bytes) {
    return (writer, to, sent) ->
        writer.writeData(to, id, Unpooled.EMPTY_BUFFER, bytes, false, sent);
  }

  // ---- requests

  @Test
  void both_windows_are_extended_when_half_of_them_was_read() {
    client.open(1, false);
    for (int i = 0; i < 3; i++) {
      client.send(data(1, HALF - 1, false));
      assertThat(client.frames()).isEmpty();
      client.send(data(1, 1, false));
      assertThat(client.frames()).containsExactly("window 0 " + HALF, "window 1 " + HALF);
    }
  }

  @Test
  void unread_data_hold_up_only_their_stream() {
    Stream stream = client.open(1, false);
    client.holdsData = true;
    client.send(data(1, HALF, false));
    assertThat(client.frames()).containsExactly("window 0 " + HALF);
    stream.consumed(HALF);
    assertThat(client.frames()).containsExactly("window 1 " + HALF);
  }

  @Test
  void the_window_of_a_complete_request_is_not_extended() {
    client.send(request(1, false), data(1, HALF, true));
    assertThat(client.frames()).containsExactly("window 0 " + HALF);
  }

  @Test
  void padding_counts_for_both_windows_and_needs_no_reader() {
    client.open(1, false);
    client.holdsData = true;
    for (int i = 0; i < HALF / 256; i++) {
      client.send(padding(1, 256));
    }
    assertThat(client.frames()).containsExactly("window 0 " + HALF, "window 1 " + HALF);
  }

  @Test
  void data_of_closed_and_ignored_streams_count_for_the_connection() {
    client.send(request(1, false), cancel(1), request(3, false));
    client.session.finish();
    client.send(data(1, HALF / 2, false), request(5, false), data(5, HALF / 2, false));
    assertThat(client.frames())
        .containsExactly("goaway 3 NO_ERROR", "reset 1 STREAM_CLOSED", "window 0 " + HALF);
  }

  @Test
  void a_stream_that_exceeds_its_window_is_reset() {
    client.holdsData = true;
    client.send(request(1, false), data(1, Streams.WINDOW_BYTES, false));
    assertThat(client.frames()).containsOnly("window 0 " + HALF);
    client.send(padding(1, 1));
    assertThat(client.frames()).containsExactly("reset 1 FLOW_CONTROL_ERROR");
  }

  // ---- answers

  @Test
  void data_wait_for_the_window_of_their_stream_and_the_end_waits_for_them() {
    firstWindow(2);
    Stream stream = client.open(1, true);
    stream.write(client.bytes("abc"));
    stream.write(client.bytes("d"));
    stream.end(headers("result", "0"));
    assertThat(client.frames()).containsExactly("data 1 'ab'");
    client.send(window(1, 2));
    assertThat(client.frames()).containsExactly("data 1 'cd'", "headers 1 result=0 end");
  }

  @Test
  void headers_and_the_end_need_no_window() {
    firstWindow(0);
    Stream stream = client.open(1, true);
    stream.begin(headers(":status", "200"));
    stream.end(null);
    assertThat(client.frames()).containsExactly("headers 1 :status=200", "data 1 '' end");
  }

  @Test
  void data_wait_for_the_window_of_the_connection() {
    client.open(1, true).write(client.bytes(65_535));
    assertThat(client.frames()).hasSize(4);
    client.open(3, true).write(client.bytes("abc"));
    assertThat(client.frames()).isEmpty();
    client.send(window(0, 2));
    assertThat(client.frames()).containsExactly("data 3 'ab'");
  }

  @Test
  void waiting_streams_take_turns() {
    client.open(1, true).write(client.bytes(20_000));
    client.open(3, true).write(client.bytes(20_000));
    assertThat(client.frames())
        .containsExactly("data 1 16384", "data 3 16384", "data 1 3616", "data 3 3616");
  }

  @Test
  void a_stream_without_a_window_does_not_hold_up_others() {
    firstWindow(0);
    client.open(1, true).write(client.bytes("a"));
    client.open(3, true).write(client.bytes("b"));
    client.send(window(3, 1));
    assertThat(client.frames()).containsExactly("data 3 'b'");
  }

  @Test
  void settings_change_the_windows_of_open_streams_even_below_zero() {
    firstWindow(3);
    client.open(1, true).write(client.bytes("abcdefg"));
    assertThat(client.frames()).containsExactly("data 1 'abc'");
    firstWindow(1);
    client.send(window(1, 2));
    assertThat(client.frames()).isEmpty();
    firstWindow(3);
    assertThat(client.frames()).containsExactly("data 1 'de'");
  }

  @Test
  void data_wait_while_the_socket_is_full() {
    firstWindow(Integer.MAX_VALUE);
    client.send(window(0, 1 << 20));
    Stream first = client.open(1, true);
    Stream second = client.open(3, true);
    client.isDeaf = true;
    first.write(client.bytes(20 * FrameWriter.FRAME_BYTES_MAX));
    assertThat(client.frames()).isEmpty();
    second.write(client.bytes("a"));
    assertThat(client.session.dataFrames()).isEqualTo(4);
    client.isDeaf = false;
    assertThat(client.frames()).hasSize(21);
  }

  @Test
  void a_stream_whose_window_becomes_too_large_is_reset() {
    client.send(request(1, true), window(1, Integer.MAX_VALUE - 65_535));
    assertThat(client.frames()).isEmpty();
    client.send(window(1, 1));
    assertThat(client.frames()).containsExactly("reset 1 FLOW_CONTROL_ERROR");
  }

  @Test
  void a_connection_whose_window_becomes_too_large_ends() {
    client.send(window(0, Integer.MAX_VALUE - 65_535));
    assertThat(client.frames()).isEmpty();
    client.send(window(0, 1));
    assertThat(client.frames()).containsExactly("goaway 0 FLOW_CONTROL_ERROR");
  }

  @Test
  void settings_that_make_a_window_too_large_end_the_connection() {
    Http2Settings largest = new Http2Settings().initialWindowSize(Integer.MAX_VALUE);
    client.send(
        request(1, true),
        window(1, 1),
        (writer, to, sent) -> writer.writeSettings(to, largest, sent));
    assertThat(client.frames()).containsExactly("goaway 1 FLOW_CONTROL_ERROR");
  }
}
