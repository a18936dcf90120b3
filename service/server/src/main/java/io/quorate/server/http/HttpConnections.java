package io.quorate.server.http;

import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.quorate.grpc.memory.ClientMemory;
import io.quorate.grpc.memory.ConnectionMemory;
import java.time.Duration;

/// All connections of a port that use HTTP/1.1, and the pages and JSON for those with HTTP/2.
public final class HttpConnections implements AutoCloseable {

  private final HttpLimits limits;
  private final ClientMemory memory;
  private final Origins origins;
  private final PageRouter pages;
  private final HttpDecoderConfig decoding;
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  /// @param memory accounts for the memory of the connections
  /// @param origins the web pages that may use the server
  public HttpConnections(
      HttpLimits limits, ClientMemory memory, Origins origins, PageRouter pages) {
    this.limits = limits;
    this.memory = memory;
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
  public void take(ChannelPipeline pipeline) {
    open.add(pipeline.channel());
    pipeline.channel().config().setAutoRead(false);
    ConnectionMemory own = memory.forConnection(pipeline.channel());
    UndecodedBytes undecoded = new UndecodedBytes(own);
    pipeline.addLast(
        undecoded.beforeDecoder(),
        new HttpServerCodec(decoding),
        undecoded.afterDecoder(),
        new WebSocketBridge(pages, origins, limits.bodyBytesMax()),
        new FlowControlHandler(),
        new HttpConnection(limits, own, origins, pages));
  }

  /// Adds the handler of a stream of HTTP/2, which is treated like a connection with one request.
  public void takeStream(ChannelPipeline stream, ConnectionMemory ofConnection) {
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
