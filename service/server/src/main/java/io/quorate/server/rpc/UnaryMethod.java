package io.quorate.server.rpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.grpc.CallConnection;
import io.quorate.grpc.LongAnswer;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A method of the API with a single request and response, independent of the transport.
///
/// @param method name and message types
/// @param handler executes a request; must not block
public record UnaryMethod<Q, A>(MethodDescriptor<Q, A> method, BiConsumer<Q, Reply<A>> handler)
    implements ApiMethod {
  private static final Logger LOG = LoggerFactory.getLogger(UnaryMethod.class);

  /// In the trailers of an error: `no` if the request has certainly had no effect.
  private static final Metadata.Key<String> EXECUTED =
      Metadata.Key.of("quorate-executed", Metadata.ASCII_STRING_MARSHALLER);

  @Override
  public ServerMethodDefinition<Q, A> overGrpc() {
    return ServerMethodDefinition.create(
        method,
        ServerCalls.asyncUnaryCall(
            (request, observer) -> handler.accept(request, replyTo(observer))));
  }

  /// An encoder for a long response over gRPC.
  public static PartEncoder partEncoder(MethodDescriptor<?, ?> method) {
    return method.getFullMethodName().equals(KVGrpc.getRangeStreamMethod().getFullMethodName())
        ? new RangeStreamEncoder()
        : new MessageEncoder();
  }

  private Reply<A> replyTo(StreamObserver<A> observer) {
    GrpcReply<A> reply = new GrpcReply<>(method, observer);
    if (observer instanceof ServerCallStreamObserver<A> call) {
      call.setOnCancelHandler(
          reply::abandoned); // without a handler, answering a cancelled call throws
    }
    return reply;
  }

  private static final class GrpcReply<A> implements Reply<A> {
    private final StreamObserver<A> observer;
    private final MethodDescriptor<?, A> method;
    private final CallConnection connection = CallConnection.KEY.get();
    private boolean isAbandoned;
    private @Nullable Runnable onAbandon;

    GrpcReply(MethodDescriptor<?, A> method, StreamObserver<A> observer) {
      this.method = method;
      this.observer = observer;
    }

    @Override
    public void answer(A answer) {
      try {
        observer.onNext(answer);
        observer.onCompleted();
      } catch (RuntimeException | Error e) {
        // For example, there is no memory for the answer. gRPC has ended the call. Do not rethrow:
        // the caller is often the node's thread, which must continue.
        LOG.error("failed to send an answer: {}", e.toString(), e);
      }
    }

    @Override
    public @Nullable PartEncoder newPartEncoder() {
      return connection.takesLongAnswers() ? partEncoder(method) : null;
    }

    @Override
    @SuppressWarnings("unchecked") // the port does not pass such an answer to the marshaller
    public void answerInParts(LongAnswer answer) {
      answer((A) answer);
    }

    @Override
    public void fail(Status status) {
      Metadata trailers = new Metadata();
      if (Errors.isWithoutEffect(status)) {
        trailers.put(EXECUTED, "no");
      }
      observer.onError(status.asRuntimeException(trailers));
    }

    @Override
    public Object client() {
      return connection.identity();
    }

    @Override
    public void drop() {
      connection.releaseRequest();
    }

    @Override
    public boolean isAbandoned() {
      return observer instanceof ServerCallStreamObserver<A> call && call.isCancelled();
    }

    @Override
    public void onAbandon(Runnable action) {
      synchronized (this) {
        onAbandon = action;
        if (!isAbandoned) {
          return;
        }
      }
      leave(action);
    }

    void abandoned() {
      Runnable action;
      synchronized (this) {
        isAbandoned = true;
        action = onAbandon;
      }
      if (action != null) {
        leave(action);
      }
    }

    private void leave(Runnable action) {
      action.run();
      drop();
    }
  }
}
