package io.quorate.server.port;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Frame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2PingFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;

/// Sends frames of HTTP/2 that no client of gRPC would send, and tells what comes back.
final class FrameClient implements AutoCloseable {
  private final Channel connection;
  private volatile CompletableFuture<Void> pong = new CompletableFuture<>();
  private final List<String> reasons = new CopyOnWriteArrayList<>();

  FrameClient(EventLoopGroup loops, SocketAddress server) {
    connection =
        new Bootstrap()
            .group(loops)
            .channel(NioSocketChannel.class)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            Http2FrameCodecBuilder.forClient()
                                .encoderIgnoreMaxHeaderListSize(true)
                                .validateHeaders(false)
                                .build(),
                            new Http2MultiplexHandler(new Ignore()),
                            new ConnectionFrames());
                  }
                })
            .connect(server)
            .syncUninterruptibly()
            .channel();
  }

  /// Notes why the server ends the connection.
  private final class ConnectionFrames extends SimpleChannelInboundHandler<Http2Frame> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, Http2Frame frame) {
      if (frame instanceof Http2GoAwayFrame end) {
        String reason = end.content().toString(UTF_8);
        reasons.add(
            "go away after %d: %d %s".formatted(end.lastStreamId(), end.errorCode(), reason));
      } else if (frame instanceof Http2PingFrame ping && ping.ack()) {
        pong.complete(null);
      }
    }
  }

  /// Waits until the server has closed the connection, and returns why.
  List<String> untilEnd() {
    connection.closeFuture().awaitUninterruptibly(20, TimeUnit.SECONDS);
    assertThat(connection.isOpen()).isFalse();
    return List.copyOf(reasons);
  }

  /// Pings until the server closes the connection.
  void pingUntilEnd() {
    while (connection.isOpen()) {
      CompletableFuture<Void> next = new CompletableFuture<>();
      pong = next;
      connection.closeFuture().addListener(_ -> next.complete(null));
      var _ = connection.writeAndFlush(new DefaultHttp2PingFrame(7));
      next.orTimeout(20, TimeUnit.SECONDS).join();
    }
  }

  private static final class Ignore extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel channel) {}
  }

  /// The headers that gRPC requires.
  static Http2Headers call(String method) {
    return new DefaultHttp2Headers(false)
        .method("POST")
        .scheme("http")
        .authority("localhost")
        .path("/" + method)
        .set("content-type", "application/grpc")
        .set("te", "trailers");
  }

  /// Returns the headers, the data and the end of the answer to one request.
  ///
  /// @param padding of each part
  List<String> send(Http2Headers headers, int padding, byte[]... parts) {
    return begin(headers, padding, parts).join();
  }

  /// As [#send], without waiting for the answer.
  CompletableFuture<List<String>> begin(Http2Headers headers, int padding, byte[]... parts) {
    Answer answer = new Answer();
    Http2StreamChannel stream =
        new Http2StreamChannelBootstrap(connection)
            .handler(answer)
            .open()
            .syncUninterruptibly()
            .getNow();
    var _ = stream.write(new DefaultHttp2HeadersFrame(headers, parts.length == 0));
    for (int i = 0; i < parts.length; i++) {
      boolean isLast = i == parts.length - 1;
      var _ =
          stream.write(
              new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(parts[i]), isLast, padding));
    }
    stream.flush();
    return answer.seen.orTimeout(20, TimeUnit.SECONDS);
  }

  private static final class Answer extends SimpleChannelInboundHandler<Http2Frame> {
    private final CompletableFuture<List<String>> seen = new CompletableFuture<>();
    private final List<String> frames = new ArrayList<>();
    private final ByteBuf data = Unpooled.buffer();

    @Override
    protected void channelRead0(ChannelHandlerContext context, Http2Frame frame) {
      switch (frame) {
        case Http2HeadersFrame headers -> {
          addData();
          frames.add(text(headers.headers()));
          endIf(headers.isEndStream());
        }
        case Http2DataFrame part -> {
          data.writeBytes(part.content());
          endIf(part.isEndStream());
        }
        default -> {}
      }
    }

    private static String text(Http2Headers headers) {
      return StreamSupport.stream(headers.spliterator(), false)
          .map(entry -> entry.getKey() + ": " + entry.getValue())
          .sorted()
          .toList()
          .toString();
    }

    private void addData() {
      if (data.isReadable()) {
        frames.add(ByteBufUtil.hexDump(data));
        data.clear();
      }
    }

    private void endIf(boolean isLast) {
      if (isLast) {
        addData();
        seen.complete(List.copyOf(frames));
      }
    }

    /// Both ports may reset a stream after its end.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof Http2ResetFrame reset) {
        addData();
        frames.add("reset " + reset.errorCode());
        seen.complete(List.copyOf(frames));
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      frames.add("closed");
      seen.complete(List.copyOf(frames));
    }
  }

  @Override
  public void close() {
    connection.close().awaitUninterruptibly();
  }
}
