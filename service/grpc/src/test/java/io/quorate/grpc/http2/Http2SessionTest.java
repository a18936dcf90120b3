package io.quorate.grpc.http2;

import static io.quorate.grpc.http2.SessionClient.cancel;
import static io.quorate.grpc.http2.SessionClient.data;
import static io.quorate.grpc.http2.SessionClient.headers;
import static io.quorate.grpc.http2.SessionClient.ping;
import static io.quorate.grpc.http2.SessionClient.request;
import static io.quorate.grpc.http2.SessionClient.window;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Settings;
import io.quorate.grpc.http2.SessionClient.Frame;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The beginning and the end of a connection, and frames that break its rules (RFC 9113).
class Http2SessionTest {
  @AutoClose private final SessionClient client = SessionClient.connected();

  private void assertEndsWith(String... frames) {
    assertThat(client.frames()).containsExactly(frames);
    assertThat(client.channel.isOpen()).isFalse();
  }

  // ---- the beginning

  @Test
  void the_server_begins_with_its_settings_and_the_window_of_the_connection() {
    try (SessionClient silent = new SessionClient()) {
      assertThat(silent.frames())
          .containsExactly("settings window=1048576 streams=3 headers=40000", "window 0 983041");
    }
  }

  @Test
  void the_preface_may_arrive_byte_by_byte() {
    try (SessionClient slow = new SessionClient()) {
      ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
      while (preface.isReadable()) {
        slow.channel.writeInbound(Unpooled.buffer().writeByte(preface.readByte()));
      }
      slow.settings(new Http2Settings());
      assertThat(slow.frames()).isEmpty();
    }
  }

  /// Another text, a ping instead of settings, and an acknowledgement instead of settings.
  @ParameterizedTest
  @ValueSource(strings = {"XX\r\n\r\n\0\0\0\4\0", "SM\r\n\r\n\0\0\10\6\0", "SM\r\n\r\n\0\0\0\4\1"})
  void a_client_must_begin_with_the_preface_and_its_settings(String rest) {
    try (SessionClient wrong = new SessionClient()) {
      wrong.channel.writeInbound(
          Unpooled.copiedBuffer("PRI * HTTP/2.0\r\n\r\n" + rest + "\0\0\0\0", US_ASCII));
      assertThat(wrong.frames()).endsWith("goaway 0 PROTOCOL_ERROR");
    }
  }

  @Test
  void pings_are_answered_and_reported_in_both_directions() {
    client.session.ping(1);
    client.send(ping(2), (writer, to, sent) -> writer.writePing(to, true, 1, sent));
    assertThat(client.frames()).containsExactly("ping 1", "pong 2");
    assertThat(client.events()).containsExactly("ping", "pong 1");
  }

  // ---- ids of streams

  @Test
  void a_client_cannot_begin_a_stream_with_an_even_id() {
    client.send(request(2, true));
    assertEndsWith("goaway 0 PROTOCOL_ERROR");
  }

  @Test
  void a_stream_with_an_earlier_id_is_not_begun() {
    client.open(5, true);
    client.send(request(3, true));
    assertThat(client.events()).doesNotContain("request 3");
    assertEndsWith("goaway 5 PROTOCOL_ERROR");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5})
  void a_frame_of_a_stream_that_has_not_begun_ends_the_connection(int id) {
    for (Frame frame : List.of(data(id, 1, false), window(id, 1), cancel(id))) {
      try (SessionClient wrong = SessionClient.connected()) {
        wrong.send(request(3, false), frame);
        assertThat(wrong.frames()).containsExactly("goaway 3 PROTOCOL_ERROR");
      }
    }
  }

  @Test
  void a_stream_beyond_the_limit_is_refused_until_another_is_closed() {
    client.send(request(1, true), request(3, true), request(5, true));
    client.send(request(7, false), data(7, 1, true), cancel(1), request(9, true));
    assertThat(client.frames()).containsExactly("reset 7 REFUSED_STREAM");
    assertThat(client.events()).contains("request 9").doesNotContain("request 7");
  }

  @Test
  void a_client_cannot_push() {
    client.open(1, false);
    client.send((writer, to, sent) -> writer.writePushPromise(to, 1, 2, headers(), 0, sent));
    assertEndsWith("goaway 1 PROTOCOL_ERROR");
  }

  @Test
  void a_failure_of_the_listener_ends_only_its_stream() {
    client.onRequest =
        _ -> {
          throw new IllegalStateException("a defect");
        };
    client.send(request(1, true), ping(1));
    assertThat(client.frames()).containsExactly("reset 1 INTERNAL_ERROR", "pong 1");
    assertThat(client.events()).containsExactly("request 1", "closed 1", "ping");
  }

  // ---- floods

  @Test
  void a_client_that_cancels_too_many_streams_is_disconnected() {
    int id = 1;
    for (int i = 0; i < FrameLimits.RESETS_MAX; i++, id += 2) {
      client.send(request(id, false), cancel(id));
    }
    assertThat(client.frames()).isEmpty();
    client.send(request(id, false), cancel(id));
    assertEndsWith("goaway " + id + " ENHANCE_YOUR_CALM");
  }

  @Test
  void a_client_that_makes_the_server_reset_too_many_streams_is_disconnected() {
    int id = 1;
    for (int i = 0; i < FrameLimits.RESETS_MAX; i++, id += 2) {
      client.send(request(id, SessionClient.post(""), true));
    }
    assertThat(client.frames())
        .hasSize(FrameLimits.RESETS_MAX)
        .allMatch(frame -> frame.startsWith("reset"));
    client.send(request(id, SessionClient.post(""), true));
    assertEndsWith("reset " + id + " PROTOCOL_ERROR", "goaway " + id + " ENHANCE_YOUR_CALM");
  }

  /// Go's client renews a lease once like this.
  @Test
  void streams_that_were_answered_may_be_cancelled_without_a_limit() {
    for (int id = 1; id < 2 * FrameLimits.RESETS_MAX + 10; id += 2) {
      client.open(id, false).begin(SessionClient.headers(":status", "200"));
      client.send(cancel(id));
      assertThat(client.frames()).noneMatch(frame -> frame.startsWith("goaway"));
    }
  }

  @Test
  void frames_of_a_stream_that_the_client_has_closed_are_mistakes() {
    client.open(1, false);
    client.open(3, false);
    client.send(cancel(1), cancel(3), data(1, 1, true), request(3, true));
    assertEndsWith("reset 1 STREAM_CLOSED", "goaway 3 STREAM_CLOSED");
  }

  @Test
  void only_unread_answers_to_pings_and_settings_count_as_a_flood() {
    sendMany(FrameLimits.WAITING_MAX, ping(1));
    assertThat(client.frames()).containsOnly("pong 1");
    sendMany(FrameLimits.WAITING_MAX, ping(1));
    client.send((writer, to, sent) -> writer.writeSettings(to, new Http2Settings(), sent));
    assertThat(client.frames()).endsWith("acknowledged", "goaway 0 ENHANCE_YOUR_CALM");
  }

  @Test
  void frames_that_were_on_their_way_when_the_stream_was_closed_are_discarded() {
    client.open(1, false).cancel();
    sendMany(FrameLimits.RESETS_MAX + 1, data(1, 1, false));
    sendMany(FrameLimits.RESETS_MAX + 1, cancel(1));
    client.send(window(1, 1));
    assertThat(client.frames()).containsExactly("reset 1 CANCEL");
    assertThat(client.events()).containsExactly("closed 1");
  }

  private void sendMany(int count, Frame frame) {
    Frame[] frames = new Frame[count];
    Arrays.fill(frames, frame);
    client.send(frames);
  }

  // ---- the end

  @Test
  void streams_are_still_begun_after_the_end_was_announced() {
    client.session.announceEnd();
    client.send(request(1, false));
    assertThat(client.frames()).containsExactly("goaway 2147483647 NO_ERROR");
    assertThat(client.events()).containsExactly("request 1");
  }

  @Test
  void no_stream_is_begun_after_the_last_one_was_named() {
    client.open(1, false);
    client.session.finish();
    client.send(request(3, false), data(3, 1, false), window(3, 1), cancel(3), data(1, 1, true));
    assertThat(client.frames()).containsExactly("goaway 1 NO_ERROR");
    assertThat(client.events()).containsExactly("data 1 1 end");
  }

  @Test
  void the_last_stream_that_was_named_never_changes() {
    client.open(1, false);
    client.session.finish();
    client.send(request(3, true));
    client.session.announceEnd();
    client.session.finish();
    client.session.fail(Http2Exception.connectionError(Http2Error.INTERNAL_ERROR, "a defect"));
    assertEndsWith("goaway 1 NO_ERROR", "goaway 1 INTERNAL_ERROR");
  }

  @Test
  void a_finishing_connection_is_closed_when_its_last_answer_was_sent() {
    Stream stream = client.open(1, true);
    client.session.finish();
    assertThat(client.frames()).containsExactly("goaway 1 NO_ERROR");
    stream.end(headers(":status", "200"));
    assertEndsWith("headers 1 :status=200 end");
  }

  @Test
  void a_finishing_connection_without_streams_is_closed_at_once() {
    client.session.finish();
    assertEndsWith("goaway 0 NO_ERROR");
  }

  @Test
  void cancelling_a_connection_resets_its_streams() {
    client.open(1, true);
    client.session.cancel();
    assertEndsWith("goaway 1 NO_ERROR", "reset 1 CANCEL");
    assertThat(client.events()).containsExactly("closed 1");
  }

  @Test
  void nothing_is_read_or_written_after_a_failure() {
    Stream stream = client.open(1, true);
    client.onRequest =
        _ -> client.session.fail(Http2Exception.connectionError(Http2Error.CANCEL, "enough"));
    client.send(request(3, true), request(5, true), ping(1), data(5, 600_000, true));
    stream.write(client.bytes("late"));
    client.session.ping(2);
    assertEndsWith("goaway 3 CANCEL");
    assertThat(client.events()).containsExactlyInAnyOrder("request 3", "closed 1", "closed 3");
  }

  @Test
  void a_client_that_does_not_read_the_reason_for_the_end_has_ten_seconds() {
    client.isDeaf = true;
    client.session.finish();
    assertThat(client.frames()).isEmpty();
    assertThat(client.channel.isOpen()).isTrue();
    client.channel.advanceTimeBy(10, TimeUnit.SECONDS);
    client.channel.runPendingTasks();
    assertThat(client.channel.isOpen()).isFalse();
  }

  @Test
  void a_lost_connection_closes_its_streams_and_releases_their_data() {
    Stream stream = client.open(1, true);
    stream.write(client.bytes("joined"));
    stream.write(client.bytes(100_000));
    stream.end(null);
    var _ = client.channel.close();
    assertThat(client.events()).containsExactly("closed 1");
  }
}
