package io.quorate.server.call.forward;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.call.StreamCall;
import io.quorate.server.call.StreamPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// A stream that outlasts its replica. Requests and responses pass on their own threads and without
/// a copy, and update the [StreamPosition].
///
/// Thread-safe. The lock is never held while a handler runs or a response is sent.
final class LastingStream<Q, A> extends LastingCall implements Requests<Q> {
  private final StreamCall<Q, A> client;
  private final StreamPosition<Q, A> position;

  /// Null between two attachments, and after the end.
  private @Nullable Inner inner;

  /// Asks the client for its next request.
  private @Nullable Runnable demand;

  /// Why the stream must not be attached again.
  private @Nullable Status failure;

  private boolean hasAllRequests;
  private boolean hasResponded;
  private long chargedBytes;

  LastingStream(
      ForwardingParts parts,
      DetachedCalls detached,
      StreamCall<Q, A> client,
      StreamPosition<Q, A> position) {
    super(parts, detached, client);
    this.client = client;
    this.position = position;
  }

  void begin() {
    client.passTo(this);
    attach();
  }

  @Override
  void attach() {
    Inner next = new Inner();
    Bytes encoded;
    Status error;
    synchronized (this) {
      error = failure;
      encoded = position.encode();
      next.requests.addAll(position.unanswered());
      inner = error == null ? next : null;
    }
    if (error == null) {
      beginInner(next.call, encoded);
      next.passRequests();
    } else {
      finish(error);
    }
  }

  @Override
  void finish(Status error) {
    if (!client.hasEnded()) {
      client.fail(error);
    }
  }

  @Override
  public void request(Q request, Runnable next) {
    synchronized (this) {
      position.onRequest(request);
      demand = next;
      if (inner != null) {
        inner.requests.add(request);
      }
      chargePosition();
    }
    attached().ifPresent(Inner::passRequests);
  }

  @Override
  public void end() {
    synchronized (this) {
      hasAllRequests = true;
    }
    attached().ifPresent(Inner::passRequests);
  }

  @Override
  public void ready() {
    attached().ifPresent(present -> present.call.requests().ready());
  }

  @Override
  public void cancel() {
    close(Status.CANCELLED).ifPresent(last -> last.call.requests().cancel());
  }

  @Override
  public void fail(Status status) {
    close(status).ifPresent(last -> last.call.requests().fail(status));
  }

  private synchronized Optional<Inner> close(Status reason) {
    failure = reason;
    return attached();
  }

  private synchronized Optional<Inner> attached() {
    return Optional.ofNullable(inner);
  }

  /// What a handler of this member holds includes the position.
  private void chargePosition() {
    long bytes = Math.max(0, position.bytes() - (inner == null ? 0 : inner.heldBytes));
    if (bytes != chargedBytes && !client.hasEnded()) {
      var _ = client.hold(bytes - chargedBytes, true);
      chargedBytes = bytes;
    }
  }

  /// Returns the responses that are for the client: the same list, if all are.
  private synchronized List<A> record(List<A> responses) {
    hasResponded = true;
    List<A> visible = null;
    for (int i = 0; i < responses.size(); i++) {
      boolean isVisible = position.onResponse(responses.get(i));
      if (!isVisible && visible == null) {
        visible = new ArrayList<>(responses.subList(0, i));
      } else if (isVisible && visible != null) {
        visible.add(responses.get(i));
      }
    }
    chargePosition();
    return visible == null ? responses : visible;
  }

  /// The transport of an inner call. The stream's lock guards its fields.
  private final class Inner implements Answers<A> {
    final StreamCall<Q, A> call = new StreamCall<>(client.method(), client.head(), this);
    final Queue<Q> requests = new ArrayDeque<>(1);
    long heldBytes;
    private boolean wantsRequest = true;
    private boolean isPassing;
    private boolean hasPassedEnd;
    private volatile boolean isDetached;

    /// A loop and not a recursion, since a handler may ask for the next request at once.
    void passRequests() {
      synchronized (LastingStream.this) {
        if (isPassing) {
          return;
        }
        isPassing = true;
      }
      for (Runnable action = nextAction(); action != null; action = nextAction()) {
        action.run();
      }
    }

    private @Nullable Runnable nextAction() {
      synchronized (LastingStream.this) {
        Runnable action = isDetached ? null : takeAction();
        isPassing = action != null;
        return action;
      }
    }

    private @Nullable Runnable takeAction() {
      if (requests.isEmpty() && hasAllRequests && !hasPassedEnd) {
        hasPassedEnd = true;
        return call.requests()::end;
      }
      if (!wantsRequest) {
        return null;
      }
      if (requests.isEmpty()) {
        Runnable next = demand;
        demand = null;
        return next;
      }
      wantsRequest = false;
      Q request = requests.remove();
      return () -> call.requests().request(request, this::passNext);
    }

    private void passNext() {
      synchronized (LastingStream.this) {
        wantsRequest = true;
      }
      passRequests();
    }

    @Override
    public void send(A answer) {
      if (!isDetached) {
        record(List.of(answer)).forEach(client::send);
      }
    }

    @Override
    public void sendAll(List<A> answers) {
      List<A> visible = isDetached ? List.of() : record(answers);
      if (!visible.isEmpty()) {
        client.sendAll(visible);
      }
    }

    @Override
    public void end() {
      client.end();
    }

    @Override
    public void fail(Status status) {
      boolean isRepeatable;
      boolean isUrgent;
      synchronized (LastingStream.this) {
        if (isDetached) {
          return;
        }
        var _ = hold(-heldBytes, true);
        isDetached = true;
        inner = null;
        // A replica of an earlier release responds without a checkpoint.
        isRepeatable =
            failure == null && position.isResumable() && (isEstablished() || !hasResponded);
        isUrgent = position.isUrgent();
      }
      call.requests().cancel();
      if (isRepeatable) {
        detach(call.attachment(), status, isUrgent);
      } else {
        finish(status);
      }
    }

    @Override
    public boolean hold(long bytes, boolean isAssured) {
      synchronized (LastingStream.this) {
        if (isDetached) {
          return true;
        }
        boolean isHeld = client.hold(bytes, isAssured);
        heldBytes += isHeld ? bytes : 0;
        chargePosition();
        return isHeld;
      }
    }

    @Override
    public boolean isReady() {
      return !isDetached && client.isReady();
    }

    @Override
    public boolean hasRoomFor(long bytes) {
      return client.hasRoomFor(bytes);
    }

    @Override
    public boolean isMemoryExceeded() {
      return client.isMemoryExceeded();
    }

    @Override
    public Object client() {
      return client.client();
    }
  }
}
