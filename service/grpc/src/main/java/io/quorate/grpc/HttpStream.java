package io.quorate.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.ReferenceCountUtil;
import io.quorate.grpc.http2.RequestHeaders;
import io.quorate.grpc.http2.Stream;
import io.quorate.memory.Account;
import java.net.SocketAddress;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;

/// A request of HTTP/2 that is no call of gRPC, as a channel for the handlers of HTTP/1.1. Each
/// read returns one [HttpObject] of the request, and a write succeeds when it was sent.
///
/// Used only by the event loop of its connection, which is the [#parent].
public final class HttpStream extends AbstractChannel implements Stream.Listener {
  private static final ChannelMetadata METADATA = new ChannelMetadata(false);

  /// The memory of a stream with its handlers, and that of a part of its body besides the content.
  private static final int STREAM_BYTES = 8 << 10;

  private static final int PART_BYTES = 256;

  /// @param end how much of the response has to be sent for it
  private record Write(long end, ChannelPromise promise) {}

  private final ChannelConfig config = new DefaultChannelConfig(this).setAutoRead(false);
  private final Stream stream;
  private final boolean isHead;
  private final Account memory;
  private final ArrayDeque<HttpObject> arrived = new ArrayDeque<>();
  private final ArrayDeque<Write> writes = new ArrayDeque<>();
  private long written;
  private long sent;
  private boolean isReadRequested;
  private boolean isDelivering;
  private boolean isAnswered;
  private volatile boolean isOpen = true;

  private HttpStream(Channel connection, Stream stream, boolean isHead, Account memory) {
    super(connection);
    this.stream = stream;
    this.isHead = isHead;
    this.memory = memory.part();
  }

  /// @param handlers adds those that answer the request
  /// @throws IllegalArgumentException if HTTP/1.1 has no such request
  static void begin(
      Channel connection,
      Stream stream,
      RequestHeaders headers,
      Account memory,
      BiConsumer<ChannelPipeline, Account> handlers) {
    HttpRequest request = request(headers);
    HttpStream channel =
        new HttpStream(connection, stream, request.method().equals(HttpMethod.HEAD), memory);
    var _ = connection.eventLoop().register(channel);
    stream.listen(channel);
    channel.memory.add(STREAM_BYTES + 2L * headers.bytes());
    channel.pipeline().addLast(channel.new Writer());
    handlers.accept(channel.pipeline(), memory);
    channel.arrived.add(request);
    channel.deliver();
  }

  private static HttpRequest request(RequestHeaders headers) {
    HttpRequest request =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.valueOf(headers.method().toString()),
            headers.path().toString());
    headers.forEach(request.headers()::add);
    if (!headers.authority().isEmpty()) {
      request.headers().set(HttpHeaderNames.HOST, headers.authority());
    }
    HttpUtil.setTransferEncodingChunked(request, !HttpUtil.isContentLengthSet(request));
    return request;
  }

  // ---- the request

  @Override
  public int onData(ByteBuf data, boolean isLast) {
    ByteBuf copy = Unpooled.copiedBuffer(data);
    memory.add(PART_BYTES + copy.readableBytes());
    arrived.add(isLast ? new DefaultLastHttpContent(copy) : new DefaultHttpContent(copy));
    deliver();
    return 0;
  }

  @Override
  protected void doBeginRead() {
    isReadRequested = true;
    deliver();
  }

  private void deliver() {
    if (isDelivering) {
      return;
    }
    isDelivering = true;
    while (isOpen && !arrived.isEmpty() && (isReadRequested || config.isAutoRead())) {
      isReadRequested = false;
      HttpObject next = arrived.remove();
      if (next instanceof HttpContent part) {
        memory.add(-PART_BYTES - part.content().readableBytes());
        stream.consumed(part.content().readableBytes());
      }
      pipeline().fireChannelRead(next);
    }
    isDelivering = false;
  }

  // ---- the response

  private final class Writer extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      if (!isOpen) {
        ReferenceCountUtil.release(message);
        promise.tryFailure(new ClosedChannelException());
        return;
      }
      boolean isInterim =
          message instanceof HttpResponse head
              && head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
      if (message instanceof HttpResponse head) {
        stream.begin(HttpConversionUtil.toHttp2Headers(head, false));
      }
      if (message instanceof HttpContent part && !isHead) {
        written += part.content().readableBytes();
        stream.write(part.content().retain());
      }
      ReferenceCountUtil.release(message);
      boolean isLast = message instanceof LastHttpContent && !isInterim;
      writes.add(new Write(isLast ? Long.MAX_VALUE : written, promise));
      if (isLast) {
        stream.end(null);
      }
      onSent(0);
    }
  }

  @Override
  public void onSent(int bytes) {
    sent += bytes;
    while (!writes.isEmpty() && writes.element().end <= sent) {
      writes.remove().promise.trySuccess();
    }
  }

  @Override
  public void onAnswered() {
    isAnswered = true;
    sent = Long.MAX_VALUE;
    onSent(0);
  }

  // ---- the end

  @Override
  public void onClosed() {
    var _ = close();
  }

  @Override
  protected void doClose() {
    isOpen = false;
    memory.close();
    arrived.clear();
    if (!isAnswered) {
      stream.cancel();
    }
    while (!writes.isEmpty()) {
      writes.remove().promise.tryFailure(new ClosedChannelException());
    }
  }

  // ---- what else a channel has

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public boolean isActive() {
    return isOpen;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }

  @Override
  protected SocketAddress localAddress0() {
    return parent().localAddress();
  }

  @Override
  protected SocketAddress remoteAddress0() {
    return parent().remoteAddress();
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return true;
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer nothing) {}

  @Override
  protected void doDisconnect() {
    doClose();
  }

  @Override
  protected void doBind(SocketAddress address) {
    throw new AlreadyBoundException();
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new AbstractUnsafe() {
      @Override
      public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
        promise.setFailure(new AlreadyConnectedException());
      }
    };
  }
}
