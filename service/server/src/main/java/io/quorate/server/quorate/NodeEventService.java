package io.quorate.server.quorate;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.observation.ObservationsGrpc;
import io.quorate.api.observation.WatchObservationsRequest;
import io.quorate.api.observation.WatchObservationsResponse;
import io.quorate.runtime.event.EventDelivery;
import io.quorate.runtime.event.NodeEvents;
import io.quorate.server.guard.AccessGuard;
import io.quorate.server.guard.StreamAccess;
import io.quorate.server.metadata.CallScope;
import io.quorate.server.rpc.OpenCall;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/// Quorate's `Observations` service, which streams node events. A client that reads too slowly
/// misses events, and is told how many.
public final class NodeEventService extends ObservationsGrpc.ObservationsImplBase
    implements AutoCloseable {
  /// Number of events that are read from the buffer at once.
  private static final int BATCH = 64;

  private final NodeEvents observations;
  private final AccessGuard guard;
  private final Executor executor;
  private final Set<Stream> open = ConcurrentHashMap.newKeySet();

  /// @param executor sends the events
  public NodeEventService(NodeEvents observations, AccessGuard guard, Executor executor) {
    this.observations = observations;
    this.guard = guard;
    this.executor = executor;
  }

  @Override
  public void watch(
      WatchObservationsRequest request, StreamObserver<WatchObservationsResponse> observer) {
    Stream stream = new Stream((ServerCallStreamObserver<WatchObservationsResponse>) observer);
    CallScope scope = CallScope.current();
    if (scope.isConfined()) {
      stream.fail(scope.beyondKeyspace("the stream of events"));
    } else {
      guard.check(request, stream.access, stream, () -> begin(stream));
    }
  }

  private void begin(Stream stream) {
    Optional<NodeEvents.Reader> reader = observations.subscribe(stream::sendSoon);
    if (reader.isEmpty()) {
      stream.fail(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "quorate: too many clients are watching the events of this server"));
    } else {
      open.add(stream);
      stream.begin(reader.get());
    }
  }

  /// Ends all calls.
  @Override
  public void close() {
    open.forEach(Stream::end);
  }

  private final class Stream implements OpenCall {
    private final ServerCallStreamObserver<WatchObservationsResponse> call;
    private final AtomicBoolean due = new AtomicBoolean();
    private final StreamAccess access = new StreamAccess(this::end);
    private Optional<NodeEvents.Reader> reader = Optional.empty();

    Stream(ServerCallStreamObserver<WatchObservationsResponse> call) {
      this.call = call;
      call.setOnCancelHandler(this::cancelled);
      call.setOnReadyHandler(this::sendSoon);
    }

    void begin(NodeEvents.Reader reads) {
      synchronized (this) {
        reader = Optional.of(reads);
      }
      if (call.isCancelled()) {
        cancelled();
      } else {
        sendSoon();
      }
    }

    @Override
    public void fail(Status status) {
      call.onError(status.asRuntimeException());
    }

    /// Called by any thread, including the node's, so the events are sent by the executor.
    void sendSoon() {
      if (!due.getAndSet(true)) {
        executor.execute(this::send);
      }
    }

    private synchronized void send() {
      due.set(false);
      while (reader.isPresent() && call.isReady()) {
        List<EventDelivery> seen = reader.get().next(BATCH);
        if (seen.isEmpty()) {
          return;
        }
        seen.forEach(each -> call.onNext(NodeEventMapper.of(each)));
      }
    }

    synchronized void end() {
      if (reader.isPresent()) {
        cancelled();
        call.onCompleted();
      }
    }

    private synchronized void end(Status reason) {
      if (reader.isPresent()) {
        cancelled();
        call.onError(reason.asRuntimeException());
      }
    }

    private synchronized void cancelled() {
      guard.ended(access);
      reader.ifPresent(NodeEvents.Reader::close);
      reader = Optional.empty();
      open.remove(this);
    }
  }
}
