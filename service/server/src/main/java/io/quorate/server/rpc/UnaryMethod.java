package io.quorate.server.rpc;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.grpc.CallConnection;
import io.quorate.grpc.LongAnswer;
import io.quorate.server.rpc.BoundedMarshaller.Parsed;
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

  /// Limit for the nesting of messages in a request. etcd allows txns to be nested as deep as
  /// `--max-txn-ops`, and each level takes two messages. The default of protocol buffers is 100
  /// messages.
  public static final int NESTED_MESSAGES_MAX = 600;

  /// In the trailers of an error: `no` if the request has certainly had no effect.
  private static final Metadata.Key<String> EXECUTED =
      Metadata.Key.of("quorate-executed", Metadata.ASCII_STRING_MARSHALLER);

  @Override
  public ServerMethodDefinition<Parsed<Q>, A> overGrpc(int messageBytesMax, long parsedBytesMax) {
    return ServerMethodDefinition.create(
        method.toBuilder(
                new BoundedMarshaller<>(
                    deep(method.getRequestMarshaller()), messageBytesMax, parsedBytesMax),
                method.getResponseMarshaller())
            .build(),
        ServerCalls.asyncUnaryCall((request, observer) -> {
          Reply<A> reply = replyTo(observer);
          switch (request) {
            case Parsed.Request(var message) -> handler.accept(message, reply);
            case Parsed.Refused(var reason) -> reply.fail(Errors.withoutEffect(reason));
          }
        }));
  }

  /// A parser that accepts [#NESTED_MESSAGES_MAX] levels.
  @SuppressWarnings("unchecked") // the prototype determines the message type
  public static <Q> Marshaller<Q> deep(Marshaller<Q> usual) {
    return usual instanceof PrototypeMarshaller<Q> known
            && known.getMessagePrototype() instanceof Message prototype
        ? (Marshaller<Q>) ProtoUtils.marshallerWithRecursionLimit(prototype, NESTED_MESSAGES_MAX)
        : usual;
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
    private Runnable onAbandon = () -> {};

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
      action.run();
    }

    void abandoned() {
      Runnable action;
      synchronized (this) {
        isAbandoned = true;
        action = onAbandon;
      }
      action.run();
    }
  }
}
