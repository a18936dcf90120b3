package io.quorate.server.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.quorate.server.http.HttpLimits;

/// Looks at the first request of an HTTP/2 connection without consuming it.
enum FirstHttp2Request {
  /// It has not arrived completely.
  INCOMPLETE,
  GRPC,
  /// A page or JSON.
  OTHER;

  private static final int PREFACE_BYTES = 24;
  private static final int FRAME_HEAD_BYTES = 9;
  private static final int TYPE_OFFSET = 3;
  private static final int FLAGS_OFFSET = 4;
  private static final int STREAM_OFFSET = 5;
  private static final int HEADERS = 1;
  private static final int CONTINUATION = 9;
  private static final int END_HEADERS = 0x4;
  private static final int PADDED = 0x8;
  private static final int PRIORITY = 0x20;
  private static final int PRIORITY_BYTES = 5;

  /// More than any client sends before its first request and in it. Then gRPC reports what is
  /// wrong.
  private static final int BYTES_MAX = HttpLimits.HEADER_BYTES_MAX + (64 << 10);

  /// @param in everything that the client has sent, from the connection preface on
  static FirstHttp2Request in(ByteBuf in) {
    if (in.readableBytes() > BYTES_MAX) {
      return GRPC;
    }
    ByteBuf headers = Unpooled.buffer(0);
    int frame = in.readerIndex() + PREFACE_BYTES;
    while (frame + FRAME_HEAD_BYTES <= in.writerIndex()) {
      int length = in.getUnsignedMedium(frame);
      int type = in.getByte(frame + TYPE_OFFSET);
      int flags = in.getByte(frame + FLAGS_OFFSET);
      int content = frame + FRAME_HEAD_BYTES;
      if (content + length > in.writerIndex()) {
        return INCOMPLETE;
      }
      if (type == HEADERS || type == CONTINUATION) {
        try {
          headers.writeBytes(block(type == HEADERS ? flags : 0, in.slice(content, length)));
        } catch (IndexOutOfBoundsException _) {
          return GRPC; // which reports the mistake
        }
        if ((flags & END_HEADERS) != 0) {
          return of(in.getInt(frame + STREAM_OFFSET), headers);
        }
      }
      frame = content + length;
    }
    return INCOMPLETE;
  }

  /// Whether the client has sent its settings, which come first.
  static boolean hasSettings(ByteBuf in) {
    int frame = in.readerIndex() + PREFACE_BYTES;
    return frame + FRAME_HEAD_BYTES <= in.writerIndex()
        && frame + FRAME_HEAD_BYTES + in.getUnsignedMedium(frame) <= in.writerIndex();
  }

  /// The content of a frame without padding and priority.
  private static ByteBuf block(int flags, ByteBuf content) {
    int padding = (flags & PADDED) == 0 ? 0 : content.readUnsignedByte();
    content.skipBytes((flags & PRIORITY) == 0 ? 0 : PRIORITY_BYTES);
    return content.slice(content.readerIndex(), content.readableBytes() - padding);
  }

  private static FirstHttp2Request of(int stream, ByteBuf headers) {
    try {
      CharSequence type =
          new DefaultHttp2HeadersDecoder(false, HttpLimits.HEADER_BYTES_MAX)
              .decodeHeaders(stream, headers)
              .get(HttpHeaderNames.CONTENT_TYPE);
      return type != null && type.toString().startsWith("application/grpc") ? GRPC : OTHER;
    } catch (Http2Exception | IndexOutOfBoundsException _) {
      return GRPC;
    }
  }
}
