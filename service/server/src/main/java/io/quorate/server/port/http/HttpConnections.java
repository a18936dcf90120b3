package io.quorate.server.port.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.quorate.memory.Account;
import java.time.Duration;
import java.util.Map;

/// All connections of a port that use HTTP/1.1, and the pages and JSON for those with HTTP/2.
public final class HttpConnections implements AutoCloseable {

  /// A decoder has its bytes in two buffers that grow in steps, or in one of them and in texts.
  private static final int DECODER_COPIES = 3;

  /// The limit for connections allows for headers of this size.
  private static final int FREE_HEAD_BYTES = 4 << 10;

  /// The memory of a decoded message without its content.
  private static final int QUEUED_BYTES = 128;

  private final HttpLimits limits;
  private final Origins origins;
  private final PageRouter pages;
  private final HttpDecoderConfig decoding;
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final HalfClosedConnections halfClosed = new HalfClosedConnections();

  /// @param origins the web pages that may use the server
  public HttpConnections(HttpLimits limits, Origins origins, PageRouter pages) {
    this.limits = limits;
    this.origins = origins;
    this.pages = pages;
    this.decoding =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(limits.requestLineBytesMax())
            .setMaxHeaderSize(limits.headerBytesMax());
  }

  /// Adds the HTTP/1.1 handlers to the end of a connection's pipeline.
  ///
  /// A single read may return many requests. They wait in the [FlowControlHandler] until
  /// [HttpConnection] asks for the next one; until then nothing more is read.
  ///
  /// @param memory the account of the connection
  public void take(ChannelPipeline pipeline, Account memory) {
    open.add(pipeline.channel());
    pipeline.channel().config().setAutoRead(false);
    pipeline.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    Account decoder = memory.part();
    Account queued = memory.part();
    pipeline.addLast(
        halfClosed,
        chargeReads(decoder),
        new HttpServerCodec(decoding),
        releaseDecoded(decoder),
        new WebSocketBridge(pages, origins, limits.bodyBytesMax()),
        countQueued(queued, 1),
        new FlowControlHandler(),
        countQueued(queued, -1),
        new HttpConnection(limits, memory, origins, pages));
  }

  /// Charges the bytes that enter the decoder, which keeps incomplete headers and frames.
  private static ChannelHandler chargeReads(Account decoder) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        decoder.add((long) DECODER_COPIES * ((ByteBuf) message).readableBytes());
        context.fireChannelRead(message);
      }
    };
  }

  /// Releases these bytes when a message leaves the decoder, except for the buffer that the decoder
  /// keeps for the longest headers.
  private static ChannelHandler releaseDecoded(Account decoder) {
    return new ChannelInboundHandlerAdapter() {
      private long longestHead = FREE_HEAD_BYTES;

      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request) {
          long head = request.uri().length();
          for (Map.Entry<String, String> header : request.headers()) {
            head += header.getKey().length() + header.getValue().length();
          }
          longestHead = Math.max(longestHead, head);
        }
        decoder.set(DECODER_COPIES * (longestHead - FREE_HEAD_BYTES));
        context.fireChannelRead(message);
      }
    };
  }

  /// Charges or releases a message that waits for the connection. One read can have thousands of
  /// chunks or frames with one byte each.
  private static ChannelHandler countQueued(Account queued, int sign) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        long content = message instanceof HttpContent part ? part.content().readableBytes() : 0;
        queued.add(sign * (QUEUED_BYTES + content));
        context.fireChannelRead(message);
      }
    };
  }

  /// Adds the handler of a stream of HTTP/2, which is treated like a connection with one request.
  public void takeStream(ChannelPipeline stream, Account ofConnection) {
    stream.addLast(new HttpConnection(limits, ofConnection, origins, pages));
  }

  /// Finishes current requests, including those that are being received, and accepts no others.
  public void drain() {
    open.forEach(connection -> connection.pipeline().fireUserEventTriggered(HttpConnection.DRAIN));
  }

  /// Waits until all connections are closed, or the time is over.
  public void awaitEnd(Duration atMost) {
    var _ = open.newCloseFuture().awaitUninterruptibly(atMost.toMillis());
  }

  /// Closes all remaining connections.
  @Override
  public void close() {
    open.close().awaitUninterruptibly();
  }
}
