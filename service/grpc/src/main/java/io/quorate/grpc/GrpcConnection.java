package io.quorate.grpc;

import static io.netty.handler.codec.http.HttpResponseStatus.METHOD_NOT_ALLOWED;
import static io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Attributes;
import io.grpc.Codec;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.internal.GrpcUtil;
import io.grpc.internal.KeepAliveManager;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.grpc.http2.Http2Session;
import io.quorate.grpc.http2.RequestHeaders;
import io.quorate.grpc.http2.Stream;
import io.quorate.memory.Account;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A connection with HTTP/2. Begins a call or an [HttpStream] for each request of its
/// [Http2Session], and applies gRPC's rules for pings and for the end of a connection.
///
/// Used only by the connection's event loop, except for [#execute] and [#allocate].
final class GrpcConnection extends ByteToMessageDecoder implements Http2Session.Listener {
  private static final long KEEP_ALIVE_PING = 1;
  private static final long SHUTDOWN_PING = 2;

  /// How long a client may take to answer the ping with which the server begins to close the
  /// connection.
  private static final int SHUTDOWN_SECONDS_MAX = 10;

  private static final Status CANCELLED =
      Status.CANCELLED.withDescription("the client has cancelled the call");

  /// Only the metrics see it. As in etcd, a client that leaves is no failure of the server.
  private static final Status DISCONNECTED =
      Status.CANCELLED.withDescription("the client has disconnected");

  private static final AsciiString POST = AsciiString.cached(GrpcUtil.HTTP_METHOD);

  /// With so many answers that the client does not take, no more of its requests are read. A few
  /// long ones do not hold up its other requests.
  private static final int UNSENT_ANSWERS_MAX = 100;

  private final GrpcConnections server;
  private final LoopTasks tasks;
  private final Account memory;
  private final Account unfinishedHeaders;
  private final Account unsentAnswers;
  private final PingRule pings;

  @SuppressWarnings("NullAway.Init") // Netty sets it before it calls anything else
  private ChannelHandlerContext context;

  @SuppressWarnings("NullAway.Init") // as the context
  private Http2Session session;

  @SuppressWarnings("NullAway.Init") // as the context
  private KeepAliveManager keepAlive;

  private Attributes attributes = Attributes.EMPTY;
  private String address = ClientAddress.LOCAL;
  private @Nullable Consumer<MethodDescriptor<?, ?>> clientCalls;
  private boolean isFlushDue;

  /// Whether it has carried pages or JSON, whose clients do not know gRPC's rule for pings.
  private boolean hasPages;

  private @Nullable ScheduledFuture<?> shutdown;
  private @Nullable ScheduledFuture<?> prefaceCheck;

  /// Why calls end without an answer.
  private Status reasonToCancel = CANCELLED;

  GrpcConnection(PingRule pings, GrpcConnections server, LoopTasks tasks, Account memory) {
    this.pings = pings;
    this.server = server;
    this.tasks = tasks;
    this.memory = memory;
    this.unfinishedHeaders = memory.part();
    this.unsentAnswers = memory.part();
  }

  /// The account of the large answers that are ready but not sent yet.
  Account unsentAnswers() {
    return unsentAnswers;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
    attributes = server.attributes(added.channel());
    address = ClientAddress.of(added.channel());
    session =
        new Http2Session(
            added, server.limits().streamsMax(), server.limits().headerBytesMax(), this);
    keepAlive =
        new KeepAliveManager(
            new Pinger(),
            added.executor(),
            KeepAliveManager.clampKeepAliveTimeInNanos(
                server.limits().keepAliveInterval().toNanos()),
            KeepAliveManager.clampKeepAliveTimeoutInNanos(
                server.limits().keepAliveTimeout().toNanos()),
            true);
    keepAlive.onTransportStarted();
    prefaceCheck =
        added
            .executor()
            .schedule(
                () -> {
                  if (!session.hasPreface()) {
                    var _ = added.close();
                  }
                },
                server.limits().handshakeTimeout().toNanos(),
                TimeUnit.NANOSECONDS);
  }

  @Override
  protected void decode(ChannelHandlerContext sender, ByteBuf in, List<Object> out) {
    session.read(in);
    unfinishedHeaders.set(2L * session.unfinishedHeaderBytes()); // their buffer grows in steps
  }

  private void limitReading() {
    context
        .channel()
        .config()
        .setAutoRead(
            context.channel().isWritable() || session.unsentAnswers() < UNSENT_ANSWERS_MAX);
  }

  /// The inherited method would go on reading when [#limitReading] has stopped that, because this
  /// decoder passes no messages on.
  @Override
  public void channelReadComplete(ChannelHandlerContext sender) {
    keepAlive.onDataReceived();
    discardSomeReadBytes();
    limitReading();
    sender.fireChannelReadComplete();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext sender) {
    if (sender.channel().isWritable()) {
      session.resume();
    }
    limitReading();
    sender.fireChannelWritabilityChanged();
  }

  /// Grows while data are sent.
  long dataFrames() {
    return session.dataFrames();
  }

  // ---- for calls

  EventLoop loop() {
    return context.channel().eventLoop();
  }

  Attributes attributes() {
    return attributes;
  }

  Status reasonToCancel() {
    return reasonToCancel;
  }

  /// Executes a task on the event loop, and then sends what it has written. From any thread.
  void execute(Runnable task) {
    tasks.add(task);
  }

  /// Returns an empty buffer. Short ones are copied later, so they need no memory outside of the
  /// heap.
  ByteBuf allocate(int length) {
    return length <= Stream.COPIED_BYTES_MAX
        ? Unpooled.wrappedBuffer(new byte[length]).clear()
        : context.alloc().directBuffer(length, length);
  }

  @Override
  public void flushSoon() {
    if (!isFlushDue) {
      isFlushDue = true;
      tasks.flushLater(this);
    }
  }

  /// An error, such as too little memory, ends only this connection.
  void flushNow() {
    isFlushDue = false;
    try {
      session.flush();
    } catch (RuntimeException | Error e) {
      var _ = context.close();
      throw e;
    }
  }

  // ---- new calls

  @Override
  public void onRequest(Stream stream, RequestHeaders headers) {
    AsciiString path = headers.path();
    AsciiString type = headers.get(GrpcHeaders.CONTENT_TYPE);
    if (type == null || !GrpcHeaders.isOfGrpc(type) || server.methods().isEmpty()) {
      hasPages = true;
      HttpStream.begin(context.channel(), stream, headers, memory, server.pages());
    } else if (path.charAt(0) != '/') {
      refuse(stream, NOT_FOUND, Status.UNIMPLEMENTED, "Expected path to start with /: " + path);
    } else if (!POST.equals(headers.method())) {
      refuse(
          stream,
          METHOD_NOT_ALLOWED,
          Status.INTERNAL,
          "Method '%s' is not supported".formatted(headers.method()));
    } else {
      beginCall(stream, path, headers);
    }
  }

  /// Answers a request that does not follow the rules of gRPC. The text never waits, because no
  /// call counts its memory; the headers have it, too.
  private static void refuse(
      Stream stream, HttpResponseStatus httpStatus, Status status, String reason) {
    stream.begin(GrpcHeaders.refusal(httpStatus, status.withDescription(reason)));
    byte[] text = reason.getBytes(UTF_8);
    if (stream.takesAtOnce(text.length)) {
      stream.write(Unpooled.wrappedBuffer(text));
    }
    stream.end(null);
  }

  private void beginCall(Stream stream, AsciiString path, RequestHeaders headers) {
    ServerMethodDefinition<?, ?> method = server.methods().find(path);
    Metadata metadata = GrpcHeaders.read(headers);
    String encoding = metadata.get(GrpcUtil.MESSAGE_ENCODING_KEY);
    Decompressor decompressor =
        encoding == null
            ? Codec.Identity.NONE
            : DecompressorRegistry.getDefaultInstance().lookupDecompressor(encoding);
    if (decompressor == null) {
      stream.end(
          GrpcHeaders.unknownEncoding(
              Status.UNIMPLEMENTED.withDescription("Can't find decompressor for " + encoding)));
    } else if (method == null) {
      end(stream, Status.UNIMPLEMENTED.withDescription("Method not found: " + path.subSequence(1)));
    } else {
      beginCall(stream, method, metadata, decompressor, headers.bytes());
    }
  }

  private static void end(Stream stream, Status status) {
    stream.end(GrpcHeaders.endOnly(status, new Metadata()));
  }

  private <Q, A> void beginCall(
      Stream stream,
      ServerMethodDefinition<Q, A> method,
      Metadata metadata,
      Decompressor decompressor,
      int headerBytes) {
    int bytesMax =
        method.getMethodDescriptor().getRequestMarshaller() instanceof LimitedRequests limited
            ? limited.messageBytesMax()
            : server.limits().messageBytesMax();
    Long timeoutNanos = metadata.get(GrpcUtil.TIMEOUT_KEY);
    if (clientCalls == null) {
      clientCalls = server.counts().ofClient(metadata);
    }
    clientCalls.accept(method.getMethodDescriptor());
    CallTracer tracer =
        new CallTracer(
            context.channel(),
            server.counts(),
            method.getMethodDescriptor(),
            address,
            memory,
            unsentAnswers,
            headerBytes);
    GrpcCall<Q, A> call =
        new GrpcCall<>(
            this,
            stream,
            method.getMethodDescriptor(),
            tracer,
            new RequestFrames(decompressor, bytesMax, tracer));
    stream.listen(call);
    call.start(method, metadata, timeoutNanos);
  }

  // ---- pings

  @Override
  public void onPing() {
    if (!hasPages && !pings.accepts(session.answerFrames(), session.hasStreams())) {
      reasonToCancel = Status.RESOURCE_EXHAUSTED.withDescription("Too many pings from client");
      session.fail(Http2Exception.connectionError(Http2Error.ENHANCE_YOUR_CALM, "too_many_pings"));
    }
  }

  @Override
  public void onPingAnswered(long data) {
    if (data == SHUTDOWN_PING && shutdown != null) {
      session.finish();
    }
  }

  private final class Pinger implements KeepAliveManager.KeepAlivePinger {
    @Override
    public void ping() {
      session.ping(KEEP_ALIVE_PING);
    }

    @Override
    public void onPingTimeout() {
      closeNow(Status.CANCELLED.withDescription("the client does not answer pings"));
    }
  }

  // ---- end

  /// Usually the client has broken the connection.
  @Override
  public void exceptionCaught(ChannelHandlerContext sender, Throwable cause) {
    reasonToCancel = DISCONNECTED;
    session.fail(
        Http2Exception.connectionError(Http2Error.INTERNAL_ERROR, cause, "%s", cause.getMessage()));
  }

  /// Closes the connection when its calls have ended. The client is told first that it should send
  /// no more calls. Those that it sends before it knows are executed, too.
  void shutDown() {
    if (shutdown == null) {
      session.announceEnd();
      session.ping(SHUTDOWN_PING);
      shutdown = loop().schedule(session::finish, SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS);
    }
  }

  /// Cancels all calls and closes the connection.
  void closeNow(Status reason) {
    reasonToCancel = reason;
    session.cancel();
    flushNow();
  }

  @Override
  public void channelInactive(ChannelHandlerContext sender) throws Exception {
    keepAlive.onTransportTermination();
    if (prefaceCheck != null) {
      prefaceCheck.cancel(false);
    }
    if (shutdown != null) {
      shutdown.cancel(false);
    }
    reasonToCancel = DISCONNECTED;
    session.closed();
    super.channelInactive(sender);
  }
}
