package io.quorate.client;

import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.quorate.api.observation.ObservationsGrpc;
import io.quorate.api.observation.WatchObservationsRequest;
import io.quorate.api.observation.WatchObservationsResponse;
import io.quorate.client.callback.CallerFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Passes the events of one node to a listener, on threads that it may block. The node sends the
/// next event when the listener has taken the last one.
final class EventStream
    implements ClientResponseObserver<WatchObservationsRequest, WatchObservationsResponse> {
  private final Endpoint endpoint;
  private final ClientCall<WatchObservationsRequest, WatchObservationsResponse> call;
  private final EventListener listener;
  private final CompletableFuture<Void> ended;
  private final Executor callbackThreads;

  /// Ends when the listener has taken all that has arrived.
  private CompletableFuture<Void> taken = CompletableFuture.completedFuture(null);

  private EventStream(
      Endpoint endpoint,
      ClientCall<WatchObservationsRequest, WatchObservationsResponse> call,
      EventListener listener,
      Executor callbackThreads) {
    this.endpoint = endpoint;
    this.call = call;
    this.listener = listener;
    this.ended = new CallerFuture<>(callbackThreads);
    this.callbackThreads = callbackThreads;
  }

  /// As [EtcdClient#watchEvents].
  static CompletableFuture<Void> start(UnaryCalls calls, EventListener listener) {
    int node = calls.nodes().preferred();
    var call = calls.newCall(node, ObservationsGrpc.getWatchMethod());
    EventStream stream =
        new EventStream(
            calls.nodes().endpoint(node), call, listener, calls.environment().callbackThreads());
    ClientCalls.asyncServerStreamingCall(
        call, WatchObservationsRequest.getDefaultInstance(), stream);
    var unused =
        stream.ended.whenComplete((nothing, error) -> call.cancel("the listener has ended", null));
    return stream.ended;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<WatchObservationsRequest> requests) {
    requests.disableAutoRequestWithInitial(1);
  }

  @Override
  public void onNext(WatchObservationsResponse said) {
    taken =
        taken.thenRunAsync(
            () -> {
              if (said.hasObservation()) {
                listener.happened(ServerEvent.of(said.getObservation()));
              } else {
                listener.missed(said.getMissed());
              }
              call.request(1);
            },
            callbackThreads);
    var unused =
        taken.whenComplete((nothing, error) -> {
          if (error != null) {
            fail(Status.CANCELLED.withDescription("the listener has failed: " + error.getCause()));
          }
        });
  }

  private void fail(Status status) {
    ended.completeExceptionally(new EtcdException(endpoint, Failure.of(status)));
  }

  @Override
  public void onError(Throwable error) {
    var unused = taken.thenRun(() -> fail(Status.fromThrowable(error)));
  }

  @Override
  public void onCompleted() {
    var unused = taken.thenRun(() -> ended.complete(null));
  }
}
