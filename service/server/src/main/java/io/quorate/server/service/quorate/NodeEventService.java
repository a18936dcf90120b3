package io.quorate.server.service.quorate;

import io.grpc.Status;
import io.quorate.api.observation.ObservationsGrpc;
import io.quorate.api.observation.WatchObservationsRequest;
import io.quorate.api.observation.WatchObservationsResponse;
import io.quorate.runtime.event.EventDelivery;
import io.quorate.runtime.event.NodeEvents;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Handler.Trait;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.auth.Access.General;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/// Quorate's `Observations` service, which streams node events. A client that reads too slowly
/// misses events, and is told how many.
public final class NodeEventService implements AutoCloseable {
  /// Number of events that are read from the buffer at once.
  private static final int BATCH = 64;

  private final NodeEvents observations;
  private final Executor executor;
  private final Set<Stream> open = ConcurrentHashMap.newKeySet();

  /// @param executor sends the events
  public NodeEventService(NodeEvents observations, Executor executor) {
    this.observations = observations;
    this.executor = executor;
  }

  public ApiMethod<WatchObservationsRequest, WatchObservationsResponse> method() {
    return new ApiMethod<>(
        ObservationsGrpc.getWatchMethod(),
        Reach.CLUSTER,
        (_, _) -> General.ROOT,
        (_, _) -> Effect.FOLLOW.work(),
        _ -> Repeat.ALWAYS,
        Audit.never(),
        List.of(),
        Handler.with(Handler.streamAtMember(Stream::new), Trait.AT_LEARNERS));
  }

  /// Ends all calls.
  @Override
  public void close() {
    open.forEach(Stream::complete);
  }

  private final class Stream implements Requests<WatchObservationsRequest> {
    private final Answers<WatchObservationsResponse> client;
    private final AtomicBoolean due = new AtomicBoolean();
    private Optional<NodeEvents.Reader> reader = Optional.empty();
    private boolean hasEnded;

    Stream(Answers<WatchObservationsResponse> client) {
      this.client = client;
    }

    /// There is only one request.
    @Override
    public synchronized void request(WatchObservationsRequest request, Runnable next) {
      if (hasEnded || reader.isPresent()) {
        return;
      }
      reader = observations.subscribe(this::ready);
      if (reader.isEmpty()) {
        fail(
            Status.RESOURCE_EXHAUSTED.withDescription(
                "quorate: too many clients are watching the events of this server"));
      } else {
        open.add(this);
        ready();
      }
    }

    /// Called by any thread, including the node's, so the events are sent by the executor.
    @Override
    public void ready() {
      if (!due.getAndSet(true)) {
        executor.execute(this::send);
      }
    }

    private synchronized void send() {
      due.set(false);
      while (reader.isPresent() && client.isReady()) {
        List<EventDelivery> seen = reader.get().next(BATCH);
        if (seen.isEmpty()) {
          return;
        }
        seen.forEach(each -> client.send(NodeEventMapper.of(each)));
      }
    }

    @Override
    public void end() {}

    synchronized void complete() {
      if (!hasEnded) {
        cancel();
        client.end();
      }
    }

    @Override
    public synchronized void fail(Status status) {
      if (!hasEnded) {
        cancel();
        client.fail(status);
      }
    }

    @Override
    public synchronized void cancel() {
      hasEnded = true;
      reader.ifPresent(NodeEvents.Reader::close);
      reader = Optional.empty();
      open.remove(this);
    }
  }
}
