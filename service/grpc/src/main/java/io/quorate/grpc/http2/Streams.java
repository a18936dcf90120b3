package io.quorate.grpc.http2;

import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_WINDOW_SIZE;
import static io.netty.handler.codec.http2.Http2Error.FLOW_CONTROL_ERROR;

import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.collection.IntObjectHashMap;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The open streams of a connection, and the windows that they share (§6.9). Streams whose data
/// wait take turns, a frame each.
///
/// The connection's own receive window is extended as soon as data arrive. So a stream whose
/// requests wait does not hold up others; its own window limits what it takes.
final class Streams {
  /// How much a client may send on a stream, and on all of them, before the server has read it.
  static final int WINDOW_BYTES = 1 << 20;

  private final FrameWriter writer;
  private final Runnable flushSoon;
  private final Runnable onEmpty;

  /// By their ids. These are odd, so the map has free places between them. Consecutive keys would
  /// form one run, which the map searches to its end for each removal.
  private final IntObjectHashMap<Stream> open = new IntObjectHashMap<>();

  private final ArrayDeque<Stream> line = new ArrayDeque<>();

  /// How many streams have a complete answer that was not sent yet.
  int ending;

  private int received;
  private int sendWindow = DEFAULT_WINDOW_SIZE;

  /// The send window of a new stream.
  private int firstWindow = DEFAULT_WINDOW_SIZE;

  /// @param flushSoon causes a call of [#writeWaiting]
  /// @param onEmpty called when the last stream was closed
  Streams(FrameWriter writer, Runnable flushSoon, Runnable onEmpty) {
    this.writer = writer;
    this.flushSoon = flushSoon;
    this.onEmpty = onEmpty;
  }

  int count() {
    return open.size();
  }

  @Nullable Stream get(int id) {
    return open.get(id);
  }

  /// A copy, so that they can be closed meanwhile.
  List<Stream> all() {
    return List.copyOf(open.values());
  }

  Stream add(int id) {
    Stream stream = new Stream(id, this, writer, firstWindow);
    open.put(id, stream);
    return stream;
  }

  void remove(Stream stream) {
    open.remove(stream.id);
    if (stream.isInLine) {
      line.remove(stream);
    }
    if (open.isEmpty()) {
      onEmpty.run();
    }
  }

  // ---- windows

  /// Data have arrived, also of a stream that is closed.
  void received(int bytes) {
    received += bytes;
    if (received >= WINDOW_BYTES / 2) {
      writer.windowUpdate(0, received);
      received = 0;
    }
  }

  int sendWindow() {
    return sendWindow;
  }

  void sent(int bytes) {
    sendWindow -= bytes;
  }

  void extendSendWindow(int bytes) throws Http2Exception {
    if (bytes > Integer.MAX_VALUE - sendWindow) {
      throw Http2Exception.connectionError(FLOW_CONTROL_ERROR, "the window is too large");
    }
    sendWindow += bytes;
    resume();
  }

  /// The client has set the window of new streams. Those of open ones change by as much.
  void changeFirstWindow(int bytes) throws Http2Exception {
    long change = (long) bytes - firstWindow;
    firstWindow = bytes;
    for (Stream stream : open.values()) {
      if (!stream.extendSendWindow(change)) {
        throw Http2Exception.connectionError(FLOW_CONTROL_ERROR, "a window is too large");
      }
    }
  }

  // ---- turns

  /// Lets a stream write soon, if it has data that its window allows.
  void awaitTurn(Stream stream) {
    if (!stream.isInLine && stream.needsTurn()) {
      stream.isInLine = true;
      line.add(stream);
      flushSoon.run();
    }
  }

  /// More can be written than before.
  void resume() {
    if (!line.isEmpty()) {
      flushSoon.run();
    }
  }

  /// Writes what the windows allow, and the connection can take.
  void writeWaiting() {
    while (!line.isEmpty() && sendWindow > 0 && writer.isWritable()) {
      Stream next = line.remove();
      next.isInLine = false;
      next.takeTurn();
      awaitTurn(next);
    }
  }
}
