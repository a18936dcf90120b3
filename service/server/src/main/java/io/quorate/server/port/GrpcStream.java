package io.quorate.server.port;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.grpc.AnswerBatch;
import io.quorate.grpc.CallConnection;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.Requests;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The gRPC end of a call with streams.
final class GrpcStream<Q, A> implements Answers<A> {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcStream.class);

  private final ServerCallStreamObserver<A> client;
  private final CallConnection unread;
  private final AtomicBoolean wantsNext = new AtomicBoolean();
  private volatile @Nullable Requests<Q> requests;
  private boolean hasFailed;

  /// Whether the client kept up after the last answer. Then it can get another one.
  private volatile boolean keepsUp;

  /// Whether the call was told that the client is not ready. It waits until it is, even if the
  /// client gets another answer before that is reported.
  private volatile boolean isAwaited;

  GrpcStream(ServerCallStreamObserver<A> client, CallConnection connection) {
    this.client = client;
    this.unread = connection;
    client.disableAutoRequest();
  }

  /// Begins to read the requests.
  StreamObserver<Q> readInto(Requests<Q> target) {
    requests = target;
    client.setOnReadyHandler(() -> {
      var _ = unread.update(true);
      readIfReady();
      if (isAwaited) {
        isAwaited = false;
        target.ready();
      }
    });
    client.setOnCancelHandler(target::cancel);
    client.setOnCloseHandler(target::cancel);
    client.request(1);
    return new StreamObserver<>() {
      @Override
      public void onNext(Q request) {
        target.request(request, GrpcStream.this::readNext);
      }

      @Override
      public void onError(Throwable cause) {
        // reported by the cancel handler
      }

      @Override
      public void onCompleted() {
        target.end();
      }
    };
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
  public void assignTo(String keyspace) {
    unread.assignTo(keyspace);
  }

  @Override
  public Object client() {
    return unread.identity();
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
