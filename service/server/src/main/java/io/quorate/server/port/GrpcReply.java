package io.quorate.server.port;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.grpc.CallConnection;
import io.quorate.grpc.LongAnswer;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.PartEncoder;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.call.ApiMethod;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The gRPC end of a unary call.
final class GrpcReply<A> implements Reply<A> {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcReply.class);

  /// In the trailers of an error: `no` if the request has certainly had no effect.
  private static final Metadata.Key<String> EXECUTED =
      Metadata.Key.of("quorate-executed", Metadata.ASCII_STRING_MARSHALLER);

  private final ServerCallStreamObserver<A> observer;
  private final ApiMethod<?, A> method;
  private final CallConnection connection;
  private boolean isAbandoned;
  private @Nullable Runnable onAbandon;

  GrpcReply(
      ApiMethod<?, A> method, ServerCallStreamObserver<A> observer, CallConnection connection) {
    this.connection = connection;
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
    return connection.takesLongAnswers() ? method.newGrpcEncoder() : null;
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
  public void assignTo(String keyspace) {
    connection.assignTo(keyspace);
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
    return observer.isCancelled();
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
