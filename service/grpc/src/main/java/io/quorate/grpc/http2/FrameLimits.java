package io.quorate.grpc.http2;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.concurrent.TimeUnit;

/// Limits the frames with which the server must react to those of a client. Otherwise a client
/// could fill the memory with answers to pings that it does not read, or keep the server busy with
/// invalid frames. Used only by the connection's event loop.
final class FrameLimits {
  static final int WAITING_MAX = 10_000;
  static final int RESETS_MAX = 10_000;

  private static final long RESETS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final FrameWriter writer;
  private int waiting;
  private int resets;
  private long resetsBegin = System.nanoTime();

  FrameLimits(FrameWriter writer) {
    this.writer = writer;
  }

  /// Counts the frame that was just written until it was sent.
  void countAnswer() throws Http2Exception {
    writer.whenSent(() -> waiting--);
    if (++waiting > WAITING_MAX) {
      throw Http2Exception.connectionError(Http2Error.ENHANCE_YOUR_CALM, "too_many_unread_frames");
    }
  }

  /// Counts a call that the client has cancelled before any answer, or a stream that the server has
  /// ended because of an error of the client.
  void countReset() throws Http2Exception {
    long now = System.nanoTime();
    if (now - resetsBegin > RESETS_NANOS) {
      resetsBegin = now;
      resets = 0;
    }
    if (++resets > RESETS_MAX) {
      throw Http2Exception.connectionError(Http2Error.ENHANCE_YOUR_CALM, "too_many_rststreams");
    }
  }
}
