package io.quorate.server.call;

import io.grpc.Status;
import io.quorate.server.base.rpc.Attachment;
import io.quorate.server.base.rpc.OpenCall;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A client's call, from its transport through the [steps][Step] to its handler. It passes the
/// results on to the transport, and tells its listeners of them.
///
/// One step at a time has the call. Its client may cancel it at any time.
public abstract sealed class Call<Q, A> implements OpenCall permits UnaryCall, StreamCall {
  static final Status CANCELLED =
      Status.CANCELLED.withDescription("the client has cancelled the call");

  /// A list, the latest listener first.
  record Listeners(CallListener first, @Nullable Listeners rest) {}

  private final ApiMethod<Q, A> method;
  private final CallHead head;
  private final AtomicBoolean hasEnded = new AtomicBoolean();
  private volatile @Nullable Listeners listeners;
  private List<Step> steps = List.of();
  private int nextStep;
  private Attachment attachment = Attachment.NONE;

  Call(ApiMethod<Q, A> method, CallHead head) {
    this.method = method;
    this.head = head;
  }

  public final ApiMethod<Q, A> method() {
    return method;
  }

  public final CallHead head() {
    return head;
  }

  /// The name of the selected keyspace.
  public final String keyspace() {
    return head.keyspace();
  }

  public final CallScope scope() {
    return head.scope();
  }

  /// Begins the first of these steps.
  public final void begin(List<Step> all) {
    steps = all;
    proceed();
  }

  /// As [#begin(List)], for the part of a lasting call that one replica serves.
  public final void begin(List<Step> all, Attachment part) {
    attachment = part;
    begin(all);
  }

  @Override
  public final Attachment attachment() {
    return attachment;
  }

  /// The steps from the present one on.
  public final List<Step> remainingSteps() {
    return steps.subList(nextStep - 1, steps.size());
  }

  /// Begins the next step.
  public final void proceed() {
    steps.get(nextStep++).apply(this);
  }

  /// The last step: gives the call to the handler of its method.
  public abstract void execute();

  /// To be called by a step.
  public final void listen(CallListener listener) {
    listeners = new Listeners(listener, listeners);
  }

  final @Nullable Listeners listeners() {
    return listeners;
  }

  /// Tells the listeners that were added after `kept` of a failure, and removes them.
  final void endListenersAfter(@Nullable Listeners kept, Status status) {
    Listeners each = listeners;
    listeners = kept;
    for (; each != null && !each.equals(kept); each = each.rest) {
      each.first.onResult(status, null);
    }
  }

  final void tellResult(Status status, @Nullable Object response) {
    for (Listeners each = listeners; each != null; each = each.rest) {
      each.first.onResult(status, response);
    }
  }

  final void tellReceived(long bytes) {
    for (Listeners each = listeners; each != null; each = each.rest) {
      each.first.onReceived(bytes);
    }
  }

  final void tellSent(long bytes) {
    for (Listeners each = listeners; each != null; each = each.rest) {
      each.first.onSent(bytes);
    }
  }

  final void tellEnd(Status status) {
    if (hasEnded.compareAndSet(false, true)) {
      for (Listeners each = listeners; each != null; each = each.rest) {
        each.first.onEnd(status);
      }
    }
  }

  /// Whether the listeners were told of the end.
  public final boolean hasEnded() {
    return hasEnded.get();
  }
}
