package io.quorate.server.rpc;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.grpc.AnswerBatch;
import io.quorate.grpc.CallConnection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A method of the API with streams of requests and answers, independent of the transport.
///
/// @param method name and message types
/// @param call begins a call
/// @param message returns an answer as a protocol buffer, for JSON
public record StreamMethod<Q, A>(
    MethodDescriptor<Q, A> method,
    Function<Answers<A>, Requests<Q>> call,
    Function<A, Message> message)
    implements ApiMethod {
  private static final Logger LOG = LoggerFactory.getLogger(StreamMethod.class);

  /// Sends the answers of one call. Used by one thread at a time. The methods do not throw: if an
  /// answer cannot be sent, the call ends as if the client had cancelled it.
  public interface Answers<A> {
    /// Whether the client has read nearly everything. When it has again, [Requests#ready] is
    /// called.
    boolean isReady();

    /// Whether so much more can be sent without any connection being closed soon for lack of
    /// memory.
    default boolean hasRoomFor(long bytes) {
      return true;
    }

    /// Whether all clients together use more memory than they may.
    default boolean isMemoryExceeded() {
      return false;
    }

    /// See [CallConnection#hold].
    default boolean hold(long bytes, boolean isAssured) {
      return true;
    }

    void send(A answer);

    /// Sends answers in their order, at less cost than one by one.
    default void sendAll(List<A> answers) {
      answers.forEach(this::send);
    }

    /// Ends the call with success.
    void end();

    void fail(Status status);
  }

  /// Receives the requests of one call, in order. Must not block.
  public interface Requests<Q> {
    /// @param next asks for the next request; to be called when this one was executed
    void request(Q request, Runnable next);

    /// The client is ready for more answers.
    void ready();

    /// The client sends no more requests, but still expects answers.
    void end();

    /// The call has ended: the client has gone, or got the last answer. May be called more than
    /// once, and during [Answers#send].
    void cancel();

    /// Ends the call with an error, unless it has ended. From any thread.
    void fail(Status status);

    /// Receives a request, instead of [#request], that the client may not make.
    default void refuse(Q request, Status reason, Runnable next) {
      fail(reason);
    }
  }

  @Override
  public ServerMethodDefinition<Q, A> overGrpc() {
    return ServerMethodDefinition.create(
        method,
        ServerCalls.asyncBidiStreamingCall(
            observer -> begin((ServerCallStreamObserver<A>) observer)));
  }

  private StreamObserver<Q> begin(ServerCallStreamObserver<A> client) {
    client.disableAutoRequest();
    GrpcCall<Q, A> begun = new GrpcCall<>(client);
    Requests<Q> requests = call.apply(begun);
    begun.requests = requests;
    client.setOnReadyHandler(() -> {
      var _ = begun.unread.update(true);
      begun.readIfReady();
      if (begun.isAwaited) {
        begun.isAwaited = false;
        requests.ready();
      }
    });
    client.setOnCancelHandler(requests::cancel);
    client.setOnCloseHandler(requests::cancel);
    client.request(1);
    return new StreamObserver<>() {
      @Override
      public void onNext(Q request) {
        requests.request(request, begun::readNext);
      }

      @Override
      public void onError(Throwable cause) {
        // reported by the cancel handler
      }

      @Override
      public void onCompleted() {
        requests.end();
      }
    };
  }

  private static final class GrpcCall<Q, A> implements Answers<A> {
    private final ServerCallStreamObserver<A> client;
    private final CallConnection unread = CallConnection.KEY.get();
    private final AtomicBoolean wantsNext = new AtomicBoolean();
    private volatile @Nullable Requests<Q> requests;
    private boolean hasFailed;

    /// Whether the client kept up after the last answer. Then it can get another one.
    private volatile boolean keepsUp;

    /// Whether the call was told that the client is not ready. It waits until it is, even if the
    /// client gets another answer before that is reported.
    private volatile boolean isAwaited;

    GrpcCall(ServerCallStreamObserver<A> client) {
      this.client = client;
    }

    /// Reads no more requests of a client that does not read the answers. Otherwise they would fill
    /// the memory.
    void readNext() {
      wantsNext.set(true);
      readIfReady();
    }

    void readIfReady() {
      if (isReady() && wantsNext.compareAndSet(true, false)) {
        client.request(1);
      }
    }

    @Override
    public boolean isReady() {
      if (keepsUp || client.isReady()) {
        return true;
      }
      isAwaited = true;
      return client.isReady(); // that may have been reported just before
    }

    @Override
    public boolean hasRoomFor(long bytes) {
      return unread.hasRoomFor(bytes);
    }

    @Override
    public boolean hold(long bytes, boolean isAssured) {
      return unread.hold(bytes, isAssured);
    }

    @Override
    public boolean isMemoryExceeded() {
      return unread.isMemoryExceeded();
    }

    @Override
    public void send(A answer) {
      unlessFailed(() -> {
        client.onNext(answer);
        keepsUp = unread.update(client.isReady());
      });
    }

    @Override
    @SuppressWarnings("unchecked") // the port does not pass a batch to the marshaller
    public void sendAll(List<A> answers) {
      if (unread.takesBatches()) {
        send((A) new AnswerBatch<>(answers));
      } else {
        answers.forEach(this::send);
      }
    }

    @Override
    public void end() {
      unlessFailed(client::onCompleted);
    }

    @Override
    public void fail(Status status) {
      unlessFailed(() -> client.onError(status.asRuntimeException()));
    }

    /// For example, there is no memory for an answer. gRPC has ended the call then.
    private void unlessFailed(Runnable action) {
      if (hasFailed) {
        return;
      }
      try {
        action.run();
      } catch (RuntimeException | Error e) {
        LOG.error("failed to send an answer: {}", e.toString(), e);
        hasFailed = true;
        Requests<Q> ended = requests;
        if (ended != null) {
          ended.cancel();
        }
      }
    }
  }
}
