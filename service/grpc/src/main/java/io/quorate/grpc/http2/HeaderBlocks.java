package io.quorate.grpc.http2;

import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.util.IdentityHashMap;
import java.util.Map;

/// Encodes the headers that a connection sends (HPACK, RFC 7541). The blocks must be sent in the
/// order in which they were encoded.
///
/// Most answers have the same headers. Once the connection's table has all their fields, their
/// block is a list of positions in it, and stays the same until the table changes. So it is kept.
final class HeaderBlocks {
  private static final int KEPT_MAX = 4;

  private final DefaultHttp2HeadersEncoder encoder =
      new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.NEVER_SENSITIVE, true);
  private final ByteBuf buffer = Unpooled.buffer();

  @SuppressWarnings("IdentityHashMapUsage") // comparing headers takes as long as encoding them
  private final Map<Http2Headers, byte[]> kept = new IdentityHashMap<>(KEPT_MAX);

  /// @param headers must not be changed afterwards
  byte[] encode(int stream, Http2Headers headers) {
    byte[] block = kept.get(headers);
    if (block != null) {
      return block;
    }
    try {
      encoder.encodeHeaders(stream, headers, buffer.clear());
    } catch (Http2Exception e) {
      throw new IllegalStateException("cannot encode the headers of an answer", e);
    }
    block = ByteBufUtil.getBytes(buffer);
    boolean hasOnlyPositions = block.length == headers.size(); // everything else is longer
    if (!hasOnlyPositions || kept.size() == KEPT_MAX) {
      kept.clear();
    }
    if (hasOnlyPositions) {
      kept.put(headers, block);
    }
    return block;
  }

  /// The client allows a table of this size. One that is larger than usual is not used.
  void limitTable(long bytes) throws Http2Exception {
    encoder.maxHeaderTableSize(Math.min(bytes, DEFAULT_HEADER_TABLE_SIZE));
    kept.clear();
  }

  void close() {
    encoder.close();
  }
}
