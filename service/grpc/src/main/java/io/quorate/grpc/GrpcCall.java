package io.quorate.grpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Drainable;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.grpc.http2.Stream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A call on a stream of HTTP/2.
///
/// Requests arrive on the connection's event loop, which also calls the listener. Answers may come
/// from any thread, but only from one at a time.
final class GrpcCall<Q, A> extends ServerCall<Q, A> implements Stream.Listener {
  /// Only the metrics see it. As in etcd, a client that stops waiting, for a lock perhaps, is no
  /// failure of the server.
  private static final Status TIMED_OUT = Status.CANCELLED.withDescription("call timed out");

  private static final Logger LOG = LoggerFactory.getLogger(GrpcCall.class);

  /// Longer answers are written in parts, whose memory is released as soon as they were sent.
  private static final int PART_BYTES_MAX = 1 << 20;

  /// The call is ready for more answers while fewer bytes are waiting to be sent.
  private static final int READY_BYTES = 32 << 10;

  private static final Status FAILED =
      Status.UNKNOWN.withDescription("Application error processing RPC");

  private static final Status INCOMPLETE =
      Status.INTERNAL.withDescription("Encountered end-of-stream mid-frame");

  private static final Status NOT_ENCODED =
      Status.CANCELLED.withDescription("Server sendMessage() failed with Error");

  private static final ServerCall.Listener<Object> NOBODY = new ServerCall.Listener<>() {};

  private final GrpcConnection connection;
  private final Stream stream;
  private final MethodDescriptor<Q, A> method;
  private final CallTracer tracer;
  private final RequestFrames frames;
  private final Context context;

  // ---- used by the event loop

  @SuppressWarnings("unchecked") // it ignores everything
  private ServerCall.Listener<Q> listener = (ServerCall.Listener<Q>) NOBODY;

  private @Nullable ScheduledFuture<?> deadline;

  /// How many requests the handler still wants.
  private int wanted;

  /// Received bytes for which the client may not send others yet.
  private int held;

  /// Whether the handler is not called any more because of an error.
  private boolean hasFailed;

  private boolean isReadyDue;
  private boolean hasRequest;
  private boolean hasReceivedAll;
  private boolean isHalfClosed;

  /// Whether the listener is being called. It is never called by itself.
  private boolean isDelivering;

  /// How the call ends, when its last headers are written. Nothing more is sent after them.
  private @Nullable Status result;

  private boolean hasEnded;

  /// The answer that is being encoded in parts.
  private @Nullable LongAnswerSender longAnswer;

  private boolean hasWrittenAllParts;

  /// Writes the end of the call after the last part.
  private @Nullable Runnable afterLongAnswer;

  // ---- used by the threads that answer

  /// The headers, until the first answer is sent.
  private @Nullable Metadata headers;

  /// The answer of a call that has only one. It is passed to the event loop with the end.
  private @Nullable ByteBuf only;

  private boolean isClosed;

  // ---- used by all threads

  private final AtomicInteger unsent = new AtomicInteger();
  private volatile boolean isOpen;
  private volatile boolean isCancelled;

  GrpcCall(
      GrpcConnection connection,
      Stream stream,
      MethodDescriptor<Q, A> method,
      CallTracer tracer,
      RequestFrames frames) {
    this.connection = connection;
    this.stream = stream;
    this.method = method;
    this.tracer = tracer;
    this.frames = frames;
    this.context = Context.ROOT.withValue(CallConnection.KEY, tracer);
  }

  // ---- requests

  /// @param timeoutNanos null if the client waits for ever
  void start(
      ServerMethodDefinition<Q, A> definition, Metadata received, @Nullable Long timeoutNanos) {
    if (timeoutNanos != null) {
      deadline =
          connection.loop().schedule(() -> reset(TIMED_OUT), timeoutNanos, TimeUnit.NANOSECONDS);
    }
    isDelivering = true;
    Context outer = context.attach();
    try {
      listener = definition.getServerCallHandler().startCall(this, received);
    } catch (RuntimeException | Error e) {
      handlerFailed(Status.fromThrowable(e), e);
    } finally {
      context.detach(outer);
      isDelivering = false;
    }
    isOpen = true;
    isReadyDue = true;
    deliver();
  }

  @Override
  public int onData(ByteBuf data, boolean isLast) {
    int length = data.readableBytes();
    if (hasEnded || hasFailed) {
      return length;
    }
    hasReceivedAll |= isLast;
    if (length > 0) {
      tracer.arrived(length);
      frames.add(data);
      held += length;
    }
    deliver();
    frames.keepRest();
    return release();
  }

  /// What was not read of a call that wants no requests at present remains counted, so that the
  /// client cannot send much more.
  private int release() {
    int before = held;
    held = wanted > 0 || hasEnded ? 0 : Math.min(held, frames.unreadBytes());
    return before - held;
  }

  @Override
  public void request(int count) {
    if (connection.loop().inEventLoop()) {
      want(count);
    } else {
      connection.execute(() -> want(count));
    }
  }

  private void want(int count) {
    wanted += count;
    tracer.executed();
    if (!isDelivering && !hasEnded) {
      deliver();
      stream.consumed(release());
    }
  }

  /// Calls the listener for everything that has happened.
  private void deliver() {
    if (isDelivering) {
      return;
    }
    isDelivering = true;
    try {
      while (!hasEnded && !hasFailed && deliverNext()) {}
    } catch (RuntimeException | Error e) {
      handlerFailed(FAILED, e);
    } finally {
      isDelivering = false;
    }
  }

  private boolean deliverNext() {
    if (isReadyDue) {
      isReadyDue = false;
      listener.onReady();
      return true;
    }
    Q request = nextRequest();
    if (request != null) {
      wanted--;
      hasRequest = true;
      listener.onMessage(request);
      return true;
    }
    if (hasFailed || isHalfClosed || !hasReceivedAll) {
      return false;
    }
    if (!frames.isInMessage()) {
      isHalfClosed = true;
      listener.onHalfClose();
    } else if (wanted > 0) {
      refuse(INCOMPLETE);
    }
    return isHalfClosed;
  }

  /// Returns null if there is none, or an invalid one.
  private @Nullable Q nextRequest() {
    if (wanted == 0) {
      return null;
    }
    InputStream message;
    try {
      message = frames.next();
    } catch (StatusRuntimeException e) {
      refuse(e.getStatus());
      return null;
    } catch (UncheckedIOException e) {
      refuse(FAILED.withCause(e));
      return null;
    }
    try (message) {
      return message == null ? null : parse(message);
    } catch (RefusedRequestException e) {
      refuse(e.status());
      return null;
    } catch (IOException | RuntimeException e) {
      refuse(FAILED.withCause(e));
      return null;
    }
  }

  private Q parse(InputStream message) {
    Context outer = context.attach();
    try {
      return method.parseRequest(message);
    } finally {
      context.detach(outer);
    }
  }

  /// Ends the call because the client has sent something invalid.
  private void refuse(Status reason) {
    LOG.debug("refused a request of {}: {}", method.getFullMethodName(), reason);
    fail(reason);
  }

  private void handlerFailed(Status reason, Throwable cause) {
    LOG.error("the handler of {} has failed", method.getFullMethodName(), cause);
    fail(reason);
  }

  private void fail(Status reason) {
    hasFailed = true;
    Metadata trailers = new Metadata();
    if (!hasRequest && reason.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
      trailers.put(GrpcHeaders.EXECUTED, "no");
    }
    connection.execute(() -> writeEnd(null, reason, trailers));
  }

  // ---- answers

  @Override
  public boolean isReady() {
    return isOpen && !isClosed && !isCancelled && unsent.get() < READY_BYTES;
  }

  /// The headers are sent with the first answer.
  @Override
  public void sendHeaders(Metadata first) {
    headers = first;
  }

  @Override
  public void sendMessage(A answer) {
    if (isClosed) {
      throw new IllegalStateException("the call has ended");
    }
    if (answer instanceof LongAnswer parted) {
      Metadata first = Objects.requireNonNull(headers);
      headers = null;
      connection.execute(() -> begin(first, parted));
      return;
    }
    Parts parts = new Parts();
    try {
      encode(answersIn(answer), parts);
      parts.send();
    } catch (IOException | RuntimeException e) {
      LOG.warn("cannot encode an answer of {}", method.getFullMethodName(), e);
      parts.discard();
      connection.execute(() -> reset(Status.INTERNAL.withCause(e)));
    } catch (Error e) {
      parts.discard();
      close(NOT_ENCODED, new Metadata());
      throw e;
    }
  }

  @SuppressWarnings("unchecked") // a batch has answers of its call
  private List<A> answersIn(A answer) {
    return answer instanceof AnswerBatch<?> batch ? (List<A>) batch.answers() : List.of(answer);
  }

  private void encode(List<A> answers, Parts parts) throws IOException {
    InputStream[] messages = new InputStream[answers.size()];
    long bytes = 0;
    for (int i = 0; i < messages.length; i++) {
      messages[i] = method.streamResponse(answers.get(i));
      bytes += messages[i].available();
    }
    parts.begin(bytes + (long) messages.length * RequestFrames.PREFIX_BYTES);
    for (InputStream message : messages) {
      try (message) {
        parts.writePrefix(message.available());
        var _ = ((Drainable) message).drainTo(parts);
      }
    }
    tracer.answered(messages.length, bytes);
  }

  /// Sends what is written to it, in parts.
  private final class Parts extends OutputStream {
    private ByteBuf part = Unpooled.EMPTY_BUFFER;

    /// Length of the parts after this one.
    private long rest;

    void begin(long length) {
      rest = length;
      next();
    }

    /// Begins a message. A prefix is never divided between two parts.
    void writePrefix(int messageBytes) {
      if (!part.isWritable(RequestFrames.PREFIX_BYTES)) {
        rest += part.writableBytes();
        send();
        next();
      }
      part.writeByte(0).writeInt(messageBytes);
    }

    private void next() {
      int length = (int) Math.min(rest, PART_BYTES_MAX);
      rest -= length;
      part = connection.allocate(length);
    }

    @Override
    public void write(int next) {
      write(new byte[] {(byte) next}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
      int written = 0;
      while (written < length) {
        if (!part.isWritable()) {
          send();
          next();
        }
        int now = Math.min(length - written, part.writableBytes());
        part.writeBytes(bytes, from + written, now);
        written += now;
      }
    }

    void send() {
      ByteBuf full = part;
      part = Unpooled.EMPTY_BUFFER;
      unsent.addAndGet(full.readableBytes());
      if (isOnlyPart(full)) {
        only = full;
        return;
      }
      Metadata first = headers;
      headers = null;
      connection.execute(() -> writePart(first, full));
    }

    /// A short one is in the heap, so it is not lost if the call is never closed.
    private boolean isOnlyPart(ByteBuf full) {
      return method.getType().serverSendsOneMessage()
          && headers != null
          && rest == 0
          && !full.isDirect();
    }

    void discard() {
      part.release();
      part = Unpooled.EMPTY_BUFFER;
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (isClosed) {
      throw new IllegalStateException("the call has ended already");
    }
    isClosed = true;
    tracer.releaseRequest();
    Metadata first = headers;
    ByteBuf answer = only;
    connection.execute(() -> {
      if (longAnswer != null && !hasWrittenAllParts) {
        afterLongAnswer = () -> writeEnd(null, status, trailers);
      } else if (answer == null) {
        writeEnd(first, status, trailers);
      } else {
        writePart(first, answer);
        writeEnd(null, status, trailers);
      }
    });
  }

  private void writePart(@Nullable Metadata first, ByteBuf data) {
    if (first != null) {
      stream.begin(GrpcHeaders.start(first));
    }
    stream.write(data);
  }

  @Override
  public void onSent(int bytes) {
    int before = unsent.getAndAdd(-bytes);
    if (longAnswer != null) {
      longAnswer.sent(bytes);
    }
    if (before >= READY_BYTES && before - bytes < READY_BYTES) {
      isReadyDue = true;
      deliver();
    }
  }

  private void writeEnd(@Nullable Metadata first, Status status, Metadata trailers) {
    if (result != null) {
      return;
    }
    result = status;
    if (first != null) {
      stream.begin(GrpcHeaders.start(first));
    }
    stream.end(
        stream.hasHeaders()
            ? GrpcHeaders.end(status, trailers)
            : GrpcHeaders.endOnly(status, trailers));
  }

  // ---- long answers

  private void begin(Metadata first, LongAnswer answer) {
    if (hasEnded) {
      answer.close();
      return;
    }
    tracer.beginsLongAnswer(answer.memory());
    stream.begin(GrpcHeaders.start(first));
    longAnswer = new LongAnswerSender(answer, new PartTransport(), connection.loop());
    longAnswer.start();
  }

  private final class PartTransport implements LongAnswerSender.Transport {
    @Override
    public void write(ByteBuffer part) {
      tracer.answeredPart(part.remaining());
      unsent.addAndGet(part.remaining());
      stream.write(Unpooled.wrappedBuffer(part));
    }

    @Override
    public void charge(long bytes) {
      tracer.awaitSent(bytes);
    }

    @Override
    public void end() {
      hasWrittenAllParts = true;
      if (afterLongAnswer != null) {
        afterLongAnswer.run();
      }
    }

    @Override
    public void fail(Status status) {
      writeEnd(null, status, new Metadata());
    }
  }

  // ---- end

  @Override
  public void onAnswered() {
    end(Objects.requireNonNull(result), false);
  }

  /// Unless the call has ended, the client has cancelled it, or the connection has ended.
  @Override
  public void onClosed() {
    end(connection.reasonToCancel(), true);
  }

  /// Ends the call, and tells the client that there will be no answer.
  private void reset(Status reason) {
    if (!hasEnded) {
      end(reason, true);
      stream.cancel();
    }
  }

  private void end(Status status, boolean isCancel) {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    isCancelled = isCancel;
    if (longAnswer != null) {
      longAnswer.close();
    }
    if (deadline != null) {
      deadline.cancel(false);
    }
    tracer.ended(status);
    // The handler of a unary call gets its request only with the half-close.
    if (method.getType() == MethodDescriptor.MethodType.UNARY ? isHalfClosed : wanted == 0) {
      tracer.keepRequest();
    }
    try {
      if (isCancel) {
        listener.onCancel();
      } else {
        listener.onComplete();
      }
    } catch (RuntimeException | Error e) {
      LOG.warn("the end of a call of {} has failed", method.getFullMethodName(), e);
    }
  }

  @Override
  public boolean isCancelled() {
    return isCancelled;
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return method;
  }

  @Override
  public Attributes getAttributes() {
    return connection.attributes();
  }
}
