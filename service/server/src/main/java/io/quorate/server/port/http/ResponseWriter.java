package io.quorate.server.port.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.quorate.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes the responses of an [HttpConnection]. Used only by the connection's event loop.
final class ResponseWriter {
  /// Size of the parts in which the body of a response is written.
  private static final int PART_BYTES = 256 << 10;

  private final Origins origins;
  private final ClientTimeout timeout;
  private volatile @Nullable Consumer<HttpHeaders> moreHeaders;

  ResponseWriter(Origins origins, ClientTimeout timeout) {
    this.origins = origins;
    this.timeout = timeout;
  }

  /// May be called by any thread.
  void addToNextHead(Consumer<HttpHeaders> source) {
    moreHeaders = source;
  }

  /// Writes a complete response.
  ///
  /// @param request the head of the request, if it has arrived
  /// @param isLast whether the connection ends with this response
  /// @param onReceived called when the client has received the response
  void write(
      ChannelHandlerContext context,
      Response response,
      @Nullable HttpRequest request,
      boolean isLast,
      Runnable onReceived) {
    HttpResponse head = head(response.status(), response.contentType(), request, isLast);
    head.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, response.length());
    response.allow().ifPresent(method -> head.headers().set(HttpHeaderNames.ALLOW, method.name()));
    var _ = context.write(head);
    send(context, new ArrayDeque<>(response.body()), onReceived);
  }

  /// Writes the head of a [StreamedResponse].
  ///
  /// @param request the head of the request, if it has arrived
  /// @param isChunked whether the client knows the chunks of HTTP/1.1
  /// @param isLast whether the connection ends with this response
  void begin(
      ChannelHandlerContext context,
      @Nullable HttpRequest request,
      boolean isChunked,
      boolean isLast) {
    HttpResponse head = head(HttpResponseStatus.OK, Response.JSON, request, isLast);
    HttpUtil.setTransferEncodingChunked(head, isChunked);
    var _ = context.writeAndFlush(head);
  }

  private HttpResponse head(
      HttpResponseStatus status,
      String contentType,
      @Nullable HttpRequest request,
      boolean isLast) {
    HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
    head.headers()
        .set(HttpHeaderNames.CONTENT_TYPE, contentType)
        .set("x-content-type-options", "nosniff");
    if (request != null) {
      origins.addTo(head.headers(), request.headers());
    }
    Consumer<HttpHeaders> source = moreHeaders;
    moreHeaders = null;
    if (source != null) {
      source.accept(head.headers());
    }
    if (isLast) {
      head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }
    return head;
  }

  /// Sends the body of a response in parts, each after the client has received the previous one.
  /// Netty copies what is written, and a large copy would delay the other connections of this event
  /// loop.
  private void send(ChannelHandlerContext context, Deque<Bytes> rest, Runnable onReceived) {
    timeout.start(context);
    Bytes next = rest.isEmpty() ? Bytes.EMPTY : rest.remove();
    int length = Math.min(PART_BYTES, next.length());
    if (length < next.length()) {
      rest.addFirst(next.slice(length, next.length() - length));
    }
    ByteBuf part = Unpooled.wrappedBuffer(next.slice(0, length).asBuffer());
    context
        .writeAndFlush(
            rest.isEmpty() ? new DefaultLastHttpContent(part) : new DefaultHttpContent(part))
        .addListener(
            (ChannelFutureListener)
                written -> {
                  timeout.cancel();
                  if (!written.isSuccess()) {
                    var _ = context.close();
                  } else if (!rest.isEmpty()) {
                    send(context, rest, onReceived);
                  } else {
                    onReceived.run();
                  }
                });
  }
}
