package io.quorate.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.quorate.grpc.memory.ConnectionMemory;
import java.util.Map;

/// Counts the memory in the decoder of a connection: headers or a frame that have not arrived
/// completely. The decoder keeps a buffer for the longest headers, so these count from then on.
///
/// Used only by the connection's event loop.
final class UndecodedBytes {
  /// The limit for connections allows for so much.
  private static final int FREE_BYTES = 4 << 10;

  /// The bytes are in two buffers that grow in steps, or in one of them and in texts.
  private static final int COPIES = 3;

  private final ConnectionMemory memory;
  private long undecoded;
  private long longestHead;
  private long counted;

  UndecodedBytes(ConnectionMemory memory) {
    this.memory = memory;
  }

  ChannelHandler beforeDecoder() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        undecoded += ((ByteBuf) message).readableBytes();
        context.fireChannelRead(message);
        long bytes = COPIES * Math.max(0, Math.max(undecoded, longestHead) - FREE_BYTES);
        if (bytes != counted) {
          memory.add(bytes - counted);
          counted = bytes;
        }
      }
    };
  }

  ChannelHandler afterDecoder() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        undecoded = 0;
        if (message instanceof HttpRequest request) {
          long head = request.uri().length();
          for (Map.Entry<String, String> header : request.headers()) {
            head += header.getKey().length() + header.getValue().length();
          }
          longestHead = Math.max(longestHead, head);
        }
        context.fireChannelRead(message);
      }
    };
  }
}
