package io.quorate.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.SplittableRandom;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A closed-loop client: it sends the next request in the callback of the last response, on the
/// connection's event loop. It is its own listener, which saves an object for each request.
///
/// Callbacks run one after the other, though on changing threads; gRPC and the executor order them.
/// Only [#cancelOverdue] is called from outside.
final class LoadClient<Q, R> extends ClientCall.Listener<R> {
  /// The pause after a failed request. Without it an unreachable node would cause a busy loop.
  private static final long PAUSE_AFTER_ERROR_MILLIS = 20;

  private final ManagedChannel channel;
  private final RequestKind<Q, R> kind;
  private final KeyPlan keys;
  private final SplittableRandom random;
  private final LoadPhase phase;
  private final ScheduledExecutorService executor;

  private boolean foundNothing;
  private volatile long startNanos;
  private volatile @Nullable ClientCall<Q, R> outstanding;

  LoadClient(
      ManagedChannel channel,
      RequestKind<Q, R> kind,
      KeyPlan keys,
      SplittableRandom random,
      LoadPhase phase,
      ScheduledExecutorService executor) {
    this.channel = channel;
    this.kind = kind;
    this.keys = keys;
    this.random = random;
    this.phase = phase;
    this.executor = executor;
  }

  void begin() {
    next(System.nanoTime());
  }

  private void next(long nowNanos) {
    var number = phase.take(nowNanos);
    if (number == LoadPhase.ENOUGH) {
      phase.retire(nowNanos);
      return;
    }
    var key = keys.sequential() ? number % keys.space() : random.nextLong(keys.space());
    var call = channel.newCall(kind.method(), CallOptions.DEFAULT);
    foundNothing = false;
    startNanos = nowNanos;
    outstanding = call;
    call.start(this, new Metadata());
    call.request(2);
    call.sendMessage(kind.request(key));
    call.halfClose();
  }

  @Override
  public void onMessage(R message) {
    foundNothing = kind.missed(message);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    outstanding = null;
    var nowNanos = System.nanoTime();
    if (status.isOk()) {
      phase.succeeded(nowNanos - startNanos, foundNothing);
      next(nowNanos);
    } else {
      phase.failed(Failure.of(status));
      if (phase.isStopped()) {
        phase.retire(nowNanos); // the executor may be gone by now
      } else {
        var unused =
            executor.schedule(this::begin, PAUSE_AFTER_ERROR_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  /// Cancels a request that has been open for longer than this.
  void cancelOverdue(long nowNanos, long timeoutNanos) {
    var call = outstanding;
    if (call != null && nowNanos - startNanos > timeoutNanos) {
      call.cancel("no answer within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms", null);
    }
  }
}
