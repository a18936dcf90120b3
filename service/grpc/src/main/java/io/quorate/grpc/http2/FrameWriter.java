package io.quorate.grpc.http2;

import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
import static io.netty.handler.codec.http2.Http2CodecUtil.FRAME_HEADER_LENGTH;
import static io.netty.handler.codec.http2.Http2CodecUtil.SETTING_ENTRY_LENGTH;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the frames of a connection (§4.1, §6). They are joined in one buffer until the next
/// flush, because a small answer has three of them. Used only by the connection's event loop.
final class FrameWriter {
  /// Longer data are not joined with others, because that copies them.
  static final int COPIED_BYTES_MAX = 2 << 10;

  /// The limit that every client accepts. Longer frames would save little.
  static final int FRAME_BYTES_MAX = DEFAULT_MAX_FRAME_SIZE;

  /// Size from which on joined frames are written without waiting for others.
  private static final int JOINED_BYTES_MAX = 32 << 10;

  private static final int JOINED_BYTES_MIN = 1 << 10;

  /// A new buffer is as long as the last one had to be, up to this size. Growing would copy it.
  private static final int EXPECTED_BYTES_MAX = 8 << 10;

  private static final int CONNECTION = 0;
  private static final int REMEMBERED_RESETS = 64;

  private final ChannelHandlerContext context;
  private final Runnable flushSoon;
  private final HeaderBlocks blocks = new HeaderBlocks();

  private @Nullable ByteBuf joined;
  private int expectedBytes = JOINED_BYTES_MIN;

  /// What happens when everything that was written until now has been sent.
  private List<Runnable> actions = new ArrayList<>();

  /// The stream of the last joined frame if it has data, so that more can be added, and its place.
  private int lastDataStream = CONNECTION;

  private int lastDataAt;

  /// The streams that were reset last, in a ring.
  private final int[] resets = new int[REMEMBERED_RESETS];

  private int nextReset;

  private long headerFrames;
  private long dataFrames;

  /// @param flushSoon causes a call of [#flush]
  FrameWriter(ChannelHandlerContext context, Runnable flushSoon) {
    this.context = context;
    this.flushSoon = flushSoon;
  }

  long headerFrames() {
    return headerFrames;
  }

  long dataFrames() {
    return dataFrames;
  }

  /// Whether the connection can take more without filling the memory.
  boolean isWritable() {
    return context.channel().isWritable();
  }

  // ---- answers

  void headers(int stream, Http2Headers headers, boolean isLast) {
    headerFrames++;
    byte[] block = blocks.encode(stream, headers);
    int from = 0;
    do {
      int length = Math.min(FRAME_BYTES_MAX, block.length - from);
      int flags =
          (isLast && from == 0 ? Http2Flags.END_STREAM : 0)
              | (from + length == block.length ? Http2Flags.END_HEADERS : 0);
      byte type = from == 0 ? Http2FrameTypes.HEADERS : Http2FrameTypes.CONTINUATION;
      begin(type, flags, stream, length).writeBytes(block, from, length);
      from += length;
    } while (from < block.length);
  }

  /// Writes the next bytes of the data, at most [#FRAME_BYTES_MAX]. Short ones continue the last
  /// frame if they can, which saves the clients of watches much work.
  void data(int stream, ByteBuf data, int length) {
    dataFrames++;
    ByteBuf frames = joined;
    if (length > COPIED_BYTES_MAX) {
      writeHead(room(FRAME_HEADER_LENGTH), Http2FrameTypes.DATA, 0, stream, length);
      writeJoined();
      var _ = context.write(data.readRetainedSlice(length), context.voidPromise());
    } else if (frames != null
        && lastDataStream == stream
        && frames.isWritable(length)
        && frames.getUnsignedMedium(lastDataAt) + length <= FRAME_BYTES_MAX) {
      frames.writeBytes(data, length);
      frames.setMedium(lastDataAt, frames.getUnsignedMedium(lastDataAt) + length);
    } else {
      ByteBuf target = begin(Http2FrameTypes.DATA, 0, stream, length);
      lastDataStream = stream;
      lastDataAt = target.writerIndex() - FRAME_HEADER_LENGTH;
      target.writeBytes(data, length);
    }
  }

  /// Ends a stream without headers.
  void end(int stream) {
    var _ = begin(Http2FrameTypes.DATA, Http2Flags.END_STREAM, stream, 0);
  }

  // ---- other frames

  /// Whether the client may not know yet that the server has reset a stream.
  boolean hasResetRecently(int stream) {
    return Arrays.stream(resets).anyMatch(each -> each == stream);
  }

  void reset(int stream, Http2Error error) {
    resets[nextReset] = stream;
    nextReset = (nextReset + 1) % resets.length;
    begin(Http2FrameTypes.RST_STREAM, 0, stream, Integer.BYTES).writeInt((int) error.code());
  }

  /// @param stream 0 for the connection
  void windowUpdate(int stream, int bytes) {
    begin(Http2FrameTypes.WINDOW_UPDATE, 0, stream, Integer.BYTES).writeInt(bytes);
  }

  void settings(Http2Settings settings) {
    ByteBuf target =
        begin(Http2FrameTypes.SETTINGS, 0, CONNECTION, settings.size() * SETTING_ENTRY_LENGTH);
    settings.forEach((id, value) -> target.writeChar(id).writeInt(value.intValue()));
  }

  /// Follows the client's settings, and tells it so.
  void acknowledge(Http2Settings settings) throws Http2Exception {
    Long tableBytes = settings.headerTableSize();
    if (tableBytes != null) {
      blocks.limitTable(tableBytes);
    }
    var _ = begin(Http2FrameTypes.SETTINGS, Http2Flags.ACK, CONNECTION, 0);
  }

  void ping(long data, boolean isAnswer) {
    begin(Http2FrameTypes.PING, isAnswer ? Http2Flags.ACK : 0, CONNECTION, Long.BYTES)
        .writeLong(data);
  }

  void goAway(int lastStream, Http2Error error, String reason) {
    byte[] text = reason.getBytes(UTF_8);
    int length = Math.min(text.length, JOINED_BYTES_MIN);
    begin(Http2FrameTypes.GO_AWAY, 0, CONNECTION, 2 * Integer.BYTES + length)
        .writeInt(lastStream)
        .writeInt((int) error.code())
        .writeBytes(text, 0, length);
  }

  /// Begins a frame, and returns where its content is to be written.
  private ByteBuf begin(byte type, int flags, int stream, int length) {
    ByteBuf target = room(FRAME_HEADER_LENGTH + length);
    writeHead(target, type, flags, stream, length);
    return target;
  }

  private void writeHead(ByteBuf target, byte type, int flags, int stream, int length) {
    lastDataStream = CONNECTION;
    target.writeInt(length << Byte.SIZE | type).writeByte(flags).writeInt(stream);
  }

  /// If there is no memory, a frame is missing on which later ones depend. So the connection ends.
  private ByteBuf room(int bytes) {
    if (joined != null && joined.readableBytes() > JOINED_BYTES_MAX) {
      writeJoined();
    }
    try {
      if (joined == null) {
        flushSoon.run();
        joined = context.alloc().directBuffer(expectedBytes);
      }
      return joined.ensureWritable(bytes);
    } catch (OutOfMemoryError e) {
      var _ = context.close();
      throw e;
    }
  }

  // ---- sending

  /// Runs an action when all frames until now were sent; never if the connection ends before.
  void whenSent(Runnable action) {
    if (joined == null) {
      flushSoon.run();
    }
    actions.add(action);
  }

  void flush() {
    writeJoined();
    context.flush();
  }

  private void writeJoined() {
    if (joined == null && actions.isEmpty()) {
      return;
    }
    ByteBuf frames = joined == null ? Unpooled.EMPTY_BUFFER : joined;
    List<Runnable> afterwards = actions;
    int usedBytes = Math.clamp(frames.readableBytes(), JOINED_BYTES_MIN, EXPECTED_BYTES_MAX);
    expectedBytes = Integer.highestOneBit(2 * usedBytes - 1);
    joined = null;
    actions = new ArrayList<>(afterwards.size());
    context
        .write(frames)
        .addListener(written -> {
          if (written.isSuccess()) {
            afterwards.forEach(Runnable::run);
          } else {
            var _ = context.close();
          }
        });
  }

  /// The connection has ended.
  void close() {
    if (joined != null) {
      joined.release();
      joined = null;
    }
    actions.clear();
    blocks.close();
  }
}
