package io.quorate.grpc.http2;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// A request and its answer (§5.1): headers, any number of data, and an end. Each direction has a
/// window, which says how many bytes of data may be sent (§5.2).
///
/// Data are written at once if they can be. Otherwise they wait here, and the end behind them,
/// until the stream has its turn ([Streams]). After the stream was closed, nothing is written.
///
/// Used only by the connection's event loop.
public final class Stream {
  /// Short data should be in an array: they are copied anyway.
  public static final int COPIED_BYTES_MAX = FrameWriter.COPIED_BYTES_MAX;

  /// Learns what happens to a stream.
  public interface Listener {
    /// Ignores everything.
    Listener NONE = new Listener() {};

    /// @param data can be read only during the call
    /// @return how many bytes the client may send in addition; see [Stream#consumed]
    default int onData(ByteBuf data, boolean isLast) {
      return data.readableBytes();
    }

    /// Data of this length were sent.
    default void onSent(int bytes) {}

    /// The end of the answer was sent.
    default void onAnswered() {}

    /// Called once, last. If the answer was not sent completely, it will not be.
    default void onClosed() {}
  }

  final int id;
  private final Streams streams;
  private final FrameWriter writer;
  private Listener listener = Listener.NONE;

  private int receiveWindow = Streams.WINDOW_BYTES;

  /// Bytes by which the receive window could be extended.
  private int consumed;

  private boolean hasReceivedAll;

  /// What `content-length` still announces; -1 without it.
  long announcedBytes = -1;

  /// May be negative after the client has changed its settings (§6.9.2).
  private int sendWindow;

  private @Nullable ArrayDeque<ByteBuf> waiting;
  private boolean hasHeaders;
  private @Nullable Http2Headers trailers;

  /// Whether the end of the answer waits, was written, or was sent.
  private boolean isEnding;

  private boolean isClosed;

  /// Whether the stream waits for its turn.
  boolean isInLine;

  Stream(int id, Streams streams, FrameWriter writer, int sendWindow) {
    this.id = id;
    this.streams = streams;
    this.writer = writer;
    this.sendWindow = sendWindow;
  }

  /// To be called at the beginning.
  public void listen(Listener next) {
    listener = next;
  }

  // ---- the request

  void receive(ByteBuf data, int padding, boolean isLast) throws Http2Exception {
    if (hasReceivedAll) {
      throw Http2Exception.streamError(id, Http2Error.STREAM_CLOSED, "the request has ended");
    }
    receiveWindow -= data.readableBytes() + padding;
    if (receiveWindow < 0) {
      throw Http2Exception.streamError(id, Http2Error.FLOW_CONTROL_ERROR, "the window is exceeded");
    }
    if (announcedBytes >= 0) {
      announcedBytes -= data.readableBytes();
      if (announcedBytes < 0 || (isLast && announcedBytes > 0)) {
        throw Http2Exception.streamError(
            id, Http2Error.PROTOCOL_ERROR, "the content has another length");
      }
    }
    hasReceivedAll = isLast;
    consumed(padding + listener.onData(data, isLast));
  }

  boolean hasReceivedAll() {
    return hasReceivedAll;
  }

  /// Allows the client to send so many more bytes. Sends an update when half of the window is free.
  public void consumed(int bytes) {
    consumed += bytes;
    if (consumed >= Streams.WINDOW_BYTES / 2 && !hasReceivedAll && !isClosed) {
      writer.windowUpdate(id, consumed);
      receiveWindow += consumed;
      consumed = 0;
    }
  }

  // ---- the answer

  public boolean hasHeaders() {
    return hasHeaders;
  }

  /// @param headers must not be changed afterwards
  public void begin(Http2Headers headers) {
    if (isWritable()) {
      hasHeaders = true;
      writer.headers(id, headers, false);
    }
  }

  /// Whether data of this length would not have to wait.
  public boolean takesAtOnce(int length) {
    return !hasWaiting() && length <= allowed() && writer.isWritable();
  }

  /// @param data are released when they were written
  public void write(ByteBuf data) {
    int length = data.readableBytes();
    if (!isWritable() || length == 0) {
      data.release();
    } else if (takesAtOnce(length)) {
      try {
        writeFrame(data, length);
      } finally {
        data.release();
      }
    } else {
      if (waiting == null) {
        waiting = new ArrayDeque<>();
      }
      waiting.add(data);
      streams.awaitTurn(this);
    }
  }

  /// Ends the answer when its data were written.
  ///
  /// @param last the trailers, or the only headers; null for none
  public void end(@Nullable Http2Headers last) {
    if (isWritable()) {
      isEnding = true;
      streams.ending++;
      trailers = last;
      if (!hasWaiting()) {
        writeEnd();
      }
    }
  }

  /// Closes the stream, and tells the client that there will be no answer.
  public void cancel() {
    if (!isClosed) {
      writer.reset(id, Http2Error.CANCEL);
      close();
    }
  }

  boolean isWritable() {
    return !isEnding && !isClosed;
  }

  private boolean hasWaiting() {
    return waiting != null && !waiting.isEmpty();
  }

  /// How many bytes of data the next frame may have.
  private int allowed() {
    return Math.min(FrameWriter.FRAME_BYTES_MAX, Math.min(sendWindow, streams.sendWindow()));
  }

  /// Whether data wait that the stream's own window allows.
  boolean needsTurn() {
    return hasWaiting() && sendWindow > 0;
  }

  /// Writes as many of the waiting data as fit into a frame.
  void takeTurn() {
    int rest = allowed();
    while (rest > 0 && waiting != null && !waiting.isEmpty()) {
      ByteBuf data = waiting.element();
      int length = Math.min(rest, data.readableBytes());
      writeFrame(data, length);
      rest -= length;
      if (!data.isReadable()) {
        waiting.remove().release();
        if (isEnding && waiting.isEmpty()) {
          writeEnd();
        }
      }
    }
  }

  private void writeFrame(ByteBuf data, int length) {
    sendWindow -= length;
    streams.sent(length);
    writer.data(id, data, length);
    writer.whenSent(() -> listener.onSent(length));
  }

  private void writeEnd() {
    if (trailers == null) {
      writer.end(id);
    } else {
      writer.headers(id, trailers, true);
    }
    writer.whenSent(this::answered);
  }

  /// The rest of the request is not needed any more (§8.1). Otherwise a client could keep any
  /// number of streams open that belong to no call.
  private void answered() {
    listener.onAnswered();
    if (!hasReceivedAll && !isClosed) {
      writer.reset(id, Http2Error.NO_ERROR);
    }
    close();
  }

  /// @param bytes negative if the client has reduced the windows of all streams
  /// @return false if the window would be larger than allowed (§6.9.1)
  boolean extendSendWindow(long bytes) {
    if (sendWindow + bytes > Integer.MAX_VALUE) {
      return false;
    }
    sendWindow = (int) (sendWindow + bytes);
    streams.awaitTurn(this);
    return true;
  }

  // ---- the end

  void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    streams.ending -= isEnding ? 1 : 0;
    if (waiting != null) {
      waiting.forEach(ByteBuf::release);
      waiting = null;
    }
    Listener last = listener;
    listener = Listener.NONE;
    streams.remove(this);
    last.onClosed();
  }
}
