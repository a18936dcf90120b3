package io.quorate.server.base.rpc;

import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Holds back the requests of a call until it is known who executes them.
public class DeferredRequests<Q> implements Requests<Q> {
  private final Queue<Consumer<Requests<Q>>> waiting = new ArrayDeque<>();
  private volatile @Nullable Requests<Q> target;

  /// The next request may come while the one before is passed on. The receiver runs without this
  /// lock, because another thread may hold the receiver's own while it cancels the call.
  public void passTo(Requests<Q> requests) {
    for (var event = nextOrConnect(requests); event != null; event = nextOrConnect(requests)) {
      event.accept(requests);
    }
  }

  private synchronized @Nullable Consumer<Requests<Q>> nextOrConnect(Requests<Q> requests) {
    if (waiting.isEmpty()) {
      target = requests;
    }
    return waiting.poll();
  }

  private void pass(Consumer<Requests<Q>> event) {
    Requests<Q> known = target;
    if (known == null) {
      synchronized (this) {
        known = target;
        if (known == null) {
          waiting.add(event);
          return;
        }
      }
    }
    event.accept(known); // without the lock, since the target has its own
  }

  @Override
  public void request(Q request, Runnable next) {
    pass(requests -> requests.request(request, next));
  }

  @Override
  public void ready() {
    pass(Requests::ready);
  }

  @Override
  public void end() {
    pass(Requests::end);
  }

  @Override
  public void cancel() {
    pass(Requests::cancel);
  }

  @Override
  public void fail(Status status) {
    pass(requests -> requests.fail(status));
  }

  @Override
  public void refuse(Q request, Status reason, Runnable next) {
    pass(requests -> requests.refuse(request, reason, next));
  }
}
