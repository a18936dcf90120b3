package io.quorate.server.call;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.quorate.grpc.LongAnswer;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.PartEncoder;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.RequestTimer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A call with one request and one answer.
///
/// A handler that finds its call cancelled may never answer, although it has executed the request.
/// So the call ends for its listeners as soon as anybody notices that.
public final class UnaryCall<Q, A> extends Call<Q, A> implements Reply<A> {
  /// @param outer the listeners from before the attempt
  private record Attempt(Consumer<Status> elsewhere, @Nullable Listeners outer) {}

  private final Q request;
  private final Work work;
  private final Reply<A> transport;
  private final AtomicBoolean hasResult = new AtomicBoolean();

  /// Only for a call that waits for other clients, and must leave their queue when it is aborted.
  private final @Nullable CompletableFuture<Boolean> abandoned;

  private @Nullable RequestTimer timer;
  private @Nullable Attempt attempt;
  private @Nullable CompletableFuture<Boolean> release;

  public UnaryCall(ApiMethod<Q, A> method, CallHead head, Q request, Reply<A> transport) {
    super(method, head);
    this.request = request;
    this.work = method.effect().apply(request, head.read());
    this.transport = transport;
    this.abandoned = work.effect() == Effect.WAIT ? new CompletableFuture<>() : null;
  }

  public Q request() {
    return request;
  }

  public int requestBytes() {
    return ((MessageLite) request).getSerializedSize();
  }

  public Work work() {
    return work;
  }

  public Repeat repeat() {
    return method().repeat().apply(request);
  }

  @Override
  public void execute() {
    ((Handler.Unary<Q, A>) method().handler()).body().accept(request, this);
  }

  /// Measures the stages of the call from now on.
  public void useTimer(RequestTimer stages) {
    timer = stages;
  }

  /// The following steps try this member's replica. If that is gone and the call may be repeated,
  /// `elsewhere` gets the error instead of the client.
  public void ifReplicaIsGone(Consumer<Status> elsewhere) {
    attempt = new Attempt(elsewhere, listeners());
  }

  /// Holds the result back from the client until the returned action runs. For one listener, during
  /// [CallListener#onResult].
  public Runnable holdResult() {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    release = released;
    return () -> released.complete(true);
  }

  // ---- results

  @Override
  public void answer(A answer) {
    if (hasResult.getAndSet(true)) {
      return;
    }
    try {
      if (listeners() != null) {
        tellResult(Status.OK, answer);
        if (!isAbandoned()) {
          tellSent(((MessageLite) answer).getSerializedSize());
          tellEnd(Status.OK);
        }
      }
      respond(() -> transport.answer(answer));
    } catch (RuntimeException | Error e) {
      hasResult.set(false); // the caller reports the failure
      throw e;
    }
  }

  @Override
  public void answerInParts(LongAnswer answer) {
    if (hasResult.getAndSet(true)) {
      answer.close();
      return;
    }
    tellResult(Status.OK, null);
    respond(() -> transport.answerInParts(new ReportedParts(answer)));
  }

  @Override
  public void fail(Status status) {
    Attempt failed = attempt;
    attempt = null;
    if (failed != null
        && !hasResult.get()
        && Errors.isReplicaGone(status)
        && (Errors.isWithoutEffect(status) || repeat() == Repeat.ALWAYS)) {
      endListenersAfter(failed.outer, status);
      failed.elsewhere.accept(status);
      return;
    }
    var _ = endWith(status);
  }

  @Override
  public void abort(Status status) {
    attachment().noteFailure(status);
    if (endWith(status) && abandoned != null) {
      abandoned.complete(true);
    }
  }

  private boolean endWith(Status status) {
    if (hasResult.getAndSet(true)) {
      return false;
    }
    tellResult(status, null);
    tellEnd(status);
    respond(() -> transport.fail(status));
    return true;
  }

  private void respond(Runnable response) {
    if (release == null) {
      response.run();
    } else {
      var _ = release.thenRun(response);
    }
  }

  @Override
  public boolean isAbandoned() {
    boolean isAbandoned = transport.isAbandoned();
    if (isAbandoned) {
      tellEnd(CANCELLED);
    }
    return isAbandoned;
  }

  @Override
  public void onAbandon(Runnable action) {
    if (abandoned != null) {
      var _ = abandoned.thenRun(action);
    }
    transport.onAbandon(() -> {
      tellEnd(CANCELLED);
      if (abandoned == null) {
        action.run();
      } else {
        abandoned.complete(true);
      }
    });
  }

  @Override
  public void drop() {
    transport.drop();
  }

  @Override
  public @Nullable RequestTimer timer() {
    return timer;
  }

  @Override
  public void assignTo(String keyspace) {
    transport.assignTo(keyspace);
  }

  @Override
  public Object client() {
    return transport.client();
  }

  @Override
  public int shortBytesMax() {
    return transport.shortBytesMax();
  }

  @Override
  public @Nullable PartEncoder newPartEncoder() {
    return transport.newPartEncoder();
  }

  private final class ReportedParts implements LongAnswer {
    private final LongAnswer answer;

    ReportedParts(LongAnswer answer) {
      this.answer = answer;
    }

    @Override
    public long memory() {
      return answer.memory();
    }

    @Override
    public boolean takesTurns() {
      return answer.takesTurns();
    }

    @Override
    public void next(Consumer<LongAnswer.Part> receiver, Consumer<Status> failed) {
      answer.next(
          part -> {
            tellSent(part.bytes().remaining());
            if (part.isLast()) {
              tellEnd(Status.OK);
            }
            receiver.accept(part);
          },
          status -> {
            tellEnd(status);
            failed.accept(status);
          });
    }

    @Override
    public void close() {
      tellEnd(CANCELLED);
      answer.close();
    }
  }
}
