package io.quorate.server.port.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.quorate.bytes.Bytes;
import io.quorate.grpc.ClientAddress;
import io.quorate.grpc.ClientHeadroom;
import io.quorate.grpc.HttpStream;
import io.quorate.grpc.LongAnswer;
import io.quorate.memory.AbandonedRequest;
import io.quorate.memory.Account;
import io.quorate.server.call.auth.ClientCertificate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An HTTP/1.1 connection. It processes one request at a time: it reads the request, waits for the
/// handler, and lets a [ResponseWriter] send the response. While it waits for the client, a timeout
/// is active that closes the connection.
///
/// Used only by the connection's event loop.
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  /// Event that tells a connection that the port is closing.
  static final Object DRAIN = new Object();

  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

  private static final Response FOREIGN_ORIGIN =
      Response.text(
          HttpResponseStatus.FORBIDDEN,
          "this server does not accept requests of this web page; list its origin in --cors\n");

  private static final Duration LINGER = Duration.ofSeconds(2);

  /// How long a stream continues after a half-close: enough to answer a keep-alive.
  private static final Duration STREAM_GRACE = Duration.ofSeconds(1);

  /// How many times longer than for its first request a connection may be idle between two
  /// requests. That is longer than common clients and proxies keep one in their pools, so they do
  /// not send into a connection that is being closed.
  private static final int IDLE_FACTOR = 2;

  private final HttpLimits limits;
  private final Account memory;
  private final ClientTimeout timeout;
  private final ResponseWriter writer;
  private final Origins origins;
  private final RequestHandler handler;
  private final RequestBody body;

  /// The current request, from its first line until the client has received the response.
  private @Nullable HttpRequest head;

  /// Whether [#head] begins a stream of requests. It is decided once, since a chunk can be a byte.
  private boolean isStreamed;

  /// Whether the last request that was passed to the handler has a stream of answers.
  private boolean expectsStream;

  private boolean readRequested;

  /// Whether the client has closed the connection, or only its sending side.
  private boolean hasInputEnded;

  /// Whether the response is a [LongAnswer], which ends by itself, unlike a watch.
  private boolean isLongAnswer;

  /// Whether the handler has the beginning of the current request, and the client is still writing.
  private boolean isOpen;

  /// Waits for the next objects of an open request.
  private @Nullable Consumer<Optional<Bytes>> reader;

  /// Number of requests passed to the handler.
  private long requests;

  /// Whether the handler has not answered the last request yet.
  private boolean awaitsAnswer;

  /// Counts the last request if the connection ends before it is answered.
  private AbandonedRequest abandoned;

  private boolean closeAfterResponse;

  /// Whether the current request was refused before it was read completely.
  private boolean refused;

  /// The response that is being created, if it is a stream.
  private @Nullable StreamedResponse stream;

  /// What happens if the client goes away while a request waits long for its answer.
  private @Nullable Runnable onClose;

  /// The beginning of the next request, if the client has sent it before the end of the response.
  private @Nullable HttpObject early;

  HttpConnection(HttpLimits limits, Account memory, Origins origins, RequestHandler handler) {
    this.limits = limits;
    this.memory = memory;
    this.timeout = new ClientTimeout(limits.stallTimeout());
    this.writer = new ResponseWriter(origins, timeout);
    this.body = new RequestBody(memory);
    this.abandoned = new AbandonedRequest(memory);
    this.origins = origins;
    this.handler = handler;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    awaitRequest(context);
  }

  private void awaitRequest(ChannelHandlerContext context) {
    body.restart();
    head = null;
    stream = null;
    isLongAnswer = false;
    onClose = null;
    timeout.start(context, limits.stallTimeout().multipliedBy(requests == 0 ? 1 : IDLE_FACTOR));
    HttpObject next = early;
    if (next == null) {
      requestRead(context);
    } else {
      early = null;
      channelRead0(context, next);
    }
  }

  private void requestRead(ChannelHandlerContext context) {
    readRequested = true;
    context.read();
    if (hasInputEnded) {
      context.executor().execute(() -> continueWithoutInput(context));
    }
  }

  /// Requests before a half-close are answered. But a client that has gone looks the same, so it
  /// must not stay in the queue of a lock, or keep a watch.
  private void continueWithoutInput(ChannelHandlerContext context) {
    if (isLongAnswer || !context.channel().isActive()) {
      return;
    }
    boolean waitsLong = onClose != null && awaitsAnswer;
    boolean needsInput = onClose == null && readRequested;
    if (stream != null || (waitsLong && expectsStream)) {
      long request = requests;
      Runnable end =
          () -> {
            if (request == requests) {
              var _ = context.close();
            }
          };
      var _ = context.executor().schedule(end, STREAM_GRACE.toNanos(), TimeUnit.NANOSECONDS);
    } else if (waitsLong || needsInput) {
      var _ = context.close();
    } else if (awaitsAnswer) {
      timeout.start(context);
    }
  }

  /// Reads again if the last read did not complete a part of the request.
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (readRequested && !hasInputEnded) {
      context.read();
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    readRequested = false;
    if (refused) {
      return;
    }
    if (isOpen && part instanceof HttpContent content) {
      receive(context, content);
      return;
    }
    if (stream != null || onClose != null) {
      early = part; // nothing is read any more until it is handled
      return;
    }
    Optional<HttpResponseStatus> refusal =
        lacksHost(context, part) ? Optional.of(HttpResponseStatus.BAD_REQUEST) : refusal(part);
    if (refusal.isPresent()) {
      refused = true;
      body.drop();
      HttpRequest request = part instanceof HttpRequest begun ? begun : head;
      String path = request == null ? "" : request.uri();
      respond(context, PageRouter.refusal(path, refusal.get()));
      return;
    }
    if (part instanceof HttpRequest request) {
      head = request;
      isStreamed = takesStream(request);
      if (HttpUtil.is100ContinueExpected(request)) {
        var _ =
            context.writeAndFlush(
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
      }
    }
    if (part instanceof HttpContent content) {
      body.append(content);
    }
    if (part instanceof LastHttpContent && head != null) {
      dispatch(context, head, body.takeAll());
    } else if (head != null && isStreamed && body.hasObject()) {
      isOpen = true;
      closeAfterResponse = true; // the response may end before the request
      dispatch(context, head, body.takeObjects());
    } else {
      requestRead(context);
    }
  }

  private boolean takesStream(HttpRequest request) {
    return HttpUtil.isTransferEncodingChunked(request)
        && handler.takesStreams(new QueryStringDecoder(request.uri()).path());
  }

  /// Receives the next part of an open request.
  private void receive(ChannelHandlerContext context, HttpContent part) {
    if (refusal(part).isPresent()) {
      var _ = context.close(); // the response may have begun
      return;
    }
    body.append(part);
    isOpen = !(part instanceof LastHttpContent);
    readOn(context);
    if (!isOpen && (stream != null || onClose != null)) {
      requestRead(context); // to notice when the client closes the connection
    }
  }

  private void readOn(ChannelHandlerContext context) {
    Consumer<Optional<Bytes>> waiting = reader;
    if (waiting == null) {
      return;
    }
    if (isOpen && !body.hasObject()) {
      requestRead(context);
      return;
    }
    reader = null;
    waiting.accept(isOpen ? Optional.of(body.takeObjects()) : body.takeRest());
  }

  /// As in etcd, a request of HTTP/1.1 must name one host (RFC 9112 §3.2).
  private static boolean lacksHost(ChannelHandlerContext context, HttpObject part) {
    return part instanceof HttpRequest request
        && request.decoderResult().isSuccess()
        && request.protocolVersion().equals(HttpVersion.HTTP_1_1)
        && !(context.channel() instanceof HttpStream)
        && request.headers().getAll(HttpHeaderNames.HOST).size() != 1;
  }

  private Optional<HttpResponseStatus> refusal(HttpObject part) {
    if (part.decoderResult().isFailure()) {
      return Optional.of(
          switch (part.decoderResult().cause()) {
            case TooLongHttpLineException _ -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
            case TooLongHttpHeaderException _ -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
            default -> HttpResponseStatus.BAD_REQUEST;
          });
    }
    long length =
        switch (part) {
          case HttpRequest request -> HttpUtil.getContentLength(request, 0L);
          case HttpContent content -> body.length() + content.content().readableBytes();
          default -> 0;
        };
    if (length > limits.bodyBytesMax()) {
      return Optional.of(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
    }
    return part instanceof HttpContent content
            && !body.hasRoomFor(content.content().readableBytes())
        ? Optional.of(HttpResponseStatus.SERVICE_UNAVAILABLE)
        : Optional.empty();
  }

  private void dispatch(ChannelHandlerContext context, HttpRequest request, Bytes content) {
    timeout.cancel();
    closeAfterResponse |= !HttpUtil.isKeepAlive(request);
    long number = ++requests;
    awaitsAnswer = true;
    abandoned = new AbandonedRequest(memory);
    if (!origins.admit(request.headers())) {
      answer(context, number, FOREIGN_ORIGIN);
      return;
    }
    if (request.method().equals(HttpMethod.OPTIONS)
        && request.headers().contains(HttpHeaderNames.ORIGIN)) {
      answer(
          context, number, Response.text(HttpResponseStatus.OK, "")); // a browser asks in advance
      return;
    }
    try {
      QueryStringDecoder uri = new QueryStringDecoder(request.uri());
      expectsStream = handler.takesStreams(uri.path());
      handler.handle(
          new Request(
              request.method(),
              uri.path(),
              uri.parameters(),
              request.headers(),
              ClientCertificate.commonName(context.channel()),
              Optional.empty(),
              content),
          new Exchange(context, number, body.reservation()));
    } catch (IllegalArgumentException e) {
      LOG.debug("invalid request from {}", context.channel().remoteAddress(), e);
      answer(context, number, Response.of(HttpResponseStatus.BAD_REQUEST));
    } catch (RuntimeException | Error e) {
      LOG.error("failed to answer a request: {}", e.toString(), e);
      answer(context, number, Response.of(HttpResponseStatus.INTERNAL_SERVER_ERROR));
    }
  }

  /// Receives the response to one request.
  private final class Exchange implements Responder {
    private final ChannelHandlerContext context;
    private final long number;
    private final Account reservation;
    private final AbandonedRequest request = abandoned;

    Exchange(ChannelHandlerContext context, long number, Account reservation) {
      this.context = context;
      this.number = number;
      this.reservation = reservation;
    }

    @Override
    public void accept(Response response) {
      request.release();
      reservation.add(response.length());
      context.executor().execute(() -> answer(context, number, response));
    }

    @Override
    public ResponseStream stream(Runnable onReady, Runnable onClose) {
      request.release();
      StreamedResponse begun =
          new StreamedResponse(context, memory, timeout, onReady, onClose, () -> finish(context));
      context.executor().execute(() -> begin(context, number, begun));
      return begun;
    }

    @Override
    public void addHeaders(Consumer<HttpHeaders> source) {
      writer.addToNextHead(source);
    }

    @Override
    public boolean takesLongAnswers() {
      return true;
    }

    @Override
    public void sendInParts(LongAnswer answer) {
      request.release();
      context
          .executor()
          .execute(() -> {
            isLongAnswer = true;
            new ChunkedAnswer(answer, context, this, timeout, reservation).start();
          });
    }

    @Override
    public void readOn(Consumer<Optional<Bytes>> next) {
      context
          .executor()
          .execute(() -> {
            if (number == requests && (awaitsAnswer || stream != null)) {
              reader = next;
              HttpConnection.this.readOn(context);
            }
          });
    }

    @Override
    public void onClose(Runnable action) {
      context.executor().execute(() -> watchClient(context, number, action));
    }

    @Override
    public boolean hold(long bytes, boolean isAssured) {
      return ClientHeadroom.hold(reservation, bytes, isAssured);
    }

    @Override
    public boolean claim(long bytes) {
      return context.channel().isActive() && reservation.claim(bytes);
    }

    @Override
    public String clientAddress() {
      return ClientAddress.of(context.channel());
    }

    @Override
    public void assignTo(String keyspace) {
      ClientHeadroom.assign(connection(), keyspace);
    }

    @Override
    public Channel connection() {
      Channel channel = context.channel();
      return channel instanceof HttpStream ? channel.parent() : channel;
    }

    @Override
    public boolean isClosed() {
      return !context.channel().isActive();
    }

    @Override
    public void drop() {
      request.release();
    }
  }

  /// Reads on, because a closed connection is only noticed by reading.
  private void watchClient(ChannelHandlerContext context, long request, Runnable action) {
    if (!context.channel().isActive()) {
      action.run();
    } else if (awaitsAnswer && request == requests && onClose == null) {
      onClose = action;
      requestRead(context);
    }
  }

  private void begin(ChannelHandlerContext context, long request, StreamedResponse begun) {
    if (!awaitsAnswer || request != requests) {
      return;
    }
    awaitsAnswer = false;
    if (!context.channel().isActive()) {
      begun.closed();
      return;
    }
    stream = begun;
    boolean isChunked = head == null || !head.protocolVersion().equals(HttpVersion.HTTP_1_0);
    closeAfterResponse |= !isChunked; // the end of the connection ends the response
    writer.begin(context, head, isChunked, closeAfterResponse);
    if (onClose == null) {
      requestRead(context); // otherwise nobody notices when the client closes the connection
    }
  }

  /// Sends the response to a request unless it was already answered. If this fails, the connection
  /// is closed, since the client would otherwise wait for ever.
  private void answer(ChannelHandlerContext context, long request, Response response) {
    if (!awaitsAnswer || request != requests) {
      return;
    }
    awaitsAnswer = false;
    try {
      respond(context, response);
    } catch (RuntimeException | Error e) {
      LOG.error("failed to send a response: {}", e.toString(), e);
      var _ = context.close();
    }
  }

  private void respond(ChannelHandlerContext context, Response response) {
    if (context.channel().isActive()) {
      writer.write(context, response, head, closeAfterResponse || refused, () -> finish(context));
    }
  }

  /// The client has received the response.
  private void finish(ChannelHandlerContext context) {
    if (isOpen) {
      refused = true; // the rest of the request
      linger(context);
    } else if (closeAfterResponse) {
      var _ = context.close();
    } else if (refused) {
      linger(context);
    } else {
      awaitRequest(context);
    }
  }

  /// Closes only the outgoing direction, and discards incoming data for a while. Closing a
  /// connection while the client is still sending would reset it, and the response could be lost.
  private void linger(ChannelHandlerContext context) {
    timeout.start(context, LINGER);
    context.channel().config().setAutoRead(true);
    if (context.channel() instanceof DuplexChannel channel) {
      channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
      var _ = channel.shutdownOutput();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      hasInputEnded = true;
      continueWithoutInput(context);
    } else if (event == DRAIN) {
      closeAfterResponse = true;
      if (head == null) {
        var _ = context.close();
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    timeout.cancel();
    long requestBytes = awaitsAnswer ? body.reservation().bytes() : 0;
    body.drop();
    abandoned.keep(
        requestBytes,
        (delay, task) -> {
          var _ = context.executor().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        });
    if (stream != null) {
      stream.closed();
    }
    if (onClose != null) {
      onClose.run();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("the connection of {} failed", context.channel().remoteAddress(), cause);
    var _ = context.close();
  }
}
