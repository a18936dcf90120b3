package io.quorate.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.quorate.grpc.memory.ClientMemory;
import io.quorate.grpc.memory.ConnectionMemory;
import java.time.Duration;

/// All connections of a port that do not use gRPC.
public final class HttpConnections implements AutoCloseable {
  private static final int STREAMS_MAX = 100;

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
    pipeline.addLast(
        new HttpServerCodec(decoding),
        new FlowControlHandler(),
        new HttpConnection(limits, memory.forConnection(pipeline.channel()), origins, pages));
  }

  /// Adds the HTTP/2 handlers to the end of a connection's pipeline. Each stream of the connection
  /// is treated like an HTTP/1.1 connection with one request.
  public void takeHttp2(ChannelPipeline pipeline) {
    open.add(pipeline.channel());
    pipeline.channel().config().setAutoRead(true);
    ConnectionMemory connectionMemory = memory.forConnection(pipeline.channel());
    pipeline.addLast(
        Http2FrameCodecBuilder.forServer()
            .initialSettings(
                Http2Settings.defaultSettings()
                    .maxConcurrentStreams(STREAMS_MAX)
                    .maxHeaderListSize(limits.headerBytesMax()))
            .build(),
        new Http2MultiplexHandler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel stream) {
                stream.config().setAutoRead(false);
                stream
                    .pipeline()
                    .addLast(
                        new Http2StreamFrameToHttpObjectCodec(true),
                        new FlowControlHandler(),
                        new HttpConnection(limits, connectionMemory, origins, pages));
              }
            }));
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
