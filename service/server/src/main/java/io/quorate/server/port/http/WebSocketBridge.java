package io.quorate.server.port.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CombinedChannelDuplexHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// Serves the streams of the JSON gateway as WebSockets (RFC 6455), as etcd does. The later
/// handlers see a POST whose body has the client's messages, and each line of their response is a
/// message.
///
/// Used only by the connection's event loop.
final class WebSocketBridge extends ChannelDuplexHandler {
  private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

  /// Browsers cannot set headers. They name the protocols `Bearer` and their token instead.
  private static final String BEARER = "Bearer";

  private final RequestHandler pages;
  private final Origins origins;
  private final int frameBytesMax;

  /// Requests whose responses are not complete. The protocol cannot change before they are.
  private int unanswered;

  /// The request for the upgrade, until its end has arrived.
  private @Nullable HttpRequest upgrade;

  private boolean isUpgraded;
  private boolean isInMessage;

  WebSocketBridge(RequestHandler pages, Origins origins, int frameBytesMax) {
    this.pages = pages;
    this.origins = origins;
    this.frameBytesMax = frameBytesMax;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof WebSocketFrame frame) {
      receive(context, frame);
    } else if (upgrade != null) {
      ReferenceCountUtil.release(message);
      if (message instanceof LastHttpContent) {
        upgrade(context, upgrade);
      }
    } else if (message instanceof HttpRequest request && unanswered++ == 0 && isUpgrade(request)) {
      upgrade = request;
    } else {
      context.fireChannelRead(message);
    }
  }

  private boolean isUpgrade(HttpRequest request) {
    HttpHeaders headers = request.headers();
    return headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
        && request.decoderResult().isSuccess()
        && request.method().equals(HttpMethod.GET)
        && headers.contains(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13", false)
        && headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
        && pages.takesStreams(request.uri().split("[?]", 2)[0])
        && origins.admit(headers);
  }

  private void upgrade(ChannelHandlerContext context, HttpRequest request) {
    upgrade = null;
    isUpgraded = true;
    HttpRequest post =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.POST,
            request.uri(),
            request.headers().remove(HttpHeaderNames.EXPECT));
    HttpUtil.setTransferEncodingChunked(post, true);
    HttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS);
    response
        .headers()
        .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
        .set(
            HttpHeaderNames.SEC_WEBSOCKET_ACCEPT,
            proof(post.headers().get(HttpHeaderNames.SEC_WEBSOCKET_KEY)));
    String[] protocols =
        post.headers().get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "").split(",", 2);
    if (protocols.length == 2 && protocols[0].strip().equals(BEARER)) {
      post.headers().set(HttpHeaderNames.AUTHORIZATION, protocols[1].strip());
      response.headers().set(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, BEARER);
    }
    var _ = context.writeAndFlush(response);
    context
        .pipeline()
        .replace(
            HttpServerCodec.class,
            "frames",
            new CombinedChannelDuplexHandler<>(
                new WebSocket13FrameDecoder(true, false, frameBytesMax),
                new WebSocket13FrameEncoder(false)));
    context.fireChannelRead(post);
  }

  private static String proof(String key) {
    try {
      return Base64.getEncoder()
          .encodeToString(
              MessageDigest.getInstance("SHA-1").digest((key + KEY_SUFFIX).getBytes(US_ASCII)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }

  private static void receive(ChannelHandlerContext context, WebSocketFrame frame) {
    switch (frame) {
      case CloseWebSocketFrame _ ->
          context.writeAndFlush(frame).addListener(ChannelFutureListener.CLOSE);
      case PingWebSocketFrame _ when context.channel().isWritable() -> {
        var _ = context.writeAndFlush(new PongWebSocketFrame(frame.content()));
      }
      case PingWebSocketFrame _, PongWebSocketFrame _ -> frame.release();
      default -> context.fireChannelRead(new DefaultHttpContent(frame.content()));
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (!isUpgraded) {
      boolean isInterim =
          message instanceof HttpResponse head && head.status().equals(HttpResponseStatus.CONTINUE);
      unanswered -= message instanceof LastHttpContent && !isInterim ? 1 : 0;
      var _ = context.write(message, promise);
    } else if (message instanceof LastHttpContent last) {
      if (isInMessage || last.content().isReadable()) {
        var _ = context.write(frame(last.content(), true));
      }
      var _ = context.write(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE), promise);
    } else if (message instanceof HttpContent part) {
      ByteBuf text = part.content();
      boolean endsLine = text.isReadable() && text.getByte(text.writerIndex() - 1) == '\n';
      var _ =
          context.write(
              frame(endsLine ? text.writerIndex(text.writerIndex() - 1) : text, endsLine), promise);
    } else {
      promise.setSuccess(); // the status of the response; an error is in its body, too
    }
  }

  private WebSocketFrame frame(ByteBuf text, boolean isLast) {
    WebSocketFrame frame =
        isInMessage
            ? new ContinuationWebSocketFrame(isLast, 0, text)
            : new TextWebSocketFrame(isLast, 0, text);
    isInMessage = !isLast;
    return frame;
  }
}
