package io.quorate.server.call.forward;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.server.base.rpc.Attachment;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.UnaryCall;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/// A call that waits for a lock or an election. Its position is its key in the queue, which the
/// next replica finds by the lease in the checkpoint.
///
/// Thread-safe.
final class LastingWait<Q, A> extends LastingCall {
  private final OrphanedPlaces orphans;
  private final UnaryCall<Q, A> client;
  private volatile CompletableFuture<Boolean> innerAbandoned = new CompletableFuture<>();
  private volatile Optional<Attachment> lastFailed = Optional.empty();
  private volatile boolean isAbandoned;
  private volatile boolean mayHaveEffect;
  private final AtomicBoolean followsClient = new AtomicBoolean();

  /// Either the client gets the lock or its key is deleted, and never both.
  private final AtomicBoolean isDecided = new AtomicBoolean();

  LastingWait(
      ForwardingParts parts,
      DetachedCalls detached,
      OrphanedPlaces orphans,
      UnaryCall<Q, A> client) {
    super(parts, detached, client);
    this.orphans = orphans;
    this.client = client;
  }

  @Override
  void attach() {
    Inner inner = new Inner();
    innerAbandoned = inner.abandoned;
    if (isAbandoned) {
      inner.abandoned.complete(true);
    }
    beginInner(inner.call, Bytes.EMPTY);
  }

  private void abandon() {
    isAbandoned = true;
    innerAbandoned.complete(true);
    leaveQueue();
  }

  private void leaveQueue() {
    if (isEstablished() && !isDecided.getAndSet(true)) {
      orphans.leave(client, checkpoint(), steps());
    }
  }

  @Override
  void finish(Status error) {
    lastFailed.ifPresent(Attachment::giveUp);
    leaveQueue();
    client.fail(mayHaveEffect ? error.withCause(null) : error);
  }

  /// The transport of an inner call.
  private final class Inner implements Reply<A> {
    final UnaryCall<Q, A> call =
        new UnaryCall<>(client.method(), client.head(), client.request(), this);
    final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();

    Inner() {
      Optional.ofNullable(client.timer()).ifPresent(call::useTimer);
    }

    @Override
    public void answer(A answer) {
      if (isDecided.getAndSet(true)) {
        client.drop();
      } else {
        client.answer(answer);
      }
    }

    @Override
    public void fail(Status status) {
      lastFailed = Optional.of(call.attachment());
      if (!Errors.isWithoutEffect(status)) {
        mayHaveEffect = true;
      }
      if (!isAbandoned()
          && (isEstablished() || !mayHaveEffect || client.repeat() == Repeat.ALWAYS)) {
        detach(call.attachment(), status, false);
      } else {
        finish(status);
      }
    }

    @Override
    public boolean isAbandoned() {
      return isAbandoned || client.isAbandoned();
    }

    @Override
    public void onAbandon(Runnable action) {
      var _ = abandoned.thenRun(action);
      if (!followsClient.getAndSet(true)) {
        client.onAbandon(LastingWait.this::abandon);
      }
    }

    @Override
    public void drop() {
      if (isAbandoned()) {
        client.drop();
      }
    }

    @Override
    public Object client() {
      return client.client();
    }
  }
}
