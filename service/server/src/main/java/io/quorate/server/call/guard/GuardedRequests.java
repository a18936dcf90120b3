package io.quorate.server.call.guard;

import io.grpc.Status;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.call.StreamCall;

/// Checks each request of a stream before it is executed.
///
/// A check may have to wait. No further request comes before [#request] has asked for it, but the
/// end of the requests may come, and is passed on after the request.
final class GuardedRequests<Q> implements Requests<Q> {
  private final StreamCall<Q, ?> call;
  private final Requests<Q> target;
  private final AccessGuard guard;
  private final StreamAccess access;

  /// The number of requests that are not passed on yet.
  private int pending;

  private boolean hasEnded;

  GuardedRequests(StreamCall<Q, ?> call, Requests<Q> target, AccessGuard guard) {
    this.call = call;
    this.target = target;
    this.guard = guard;
    this.access = new StreamAccess(target::fail, call.attachment());
  }

  @Override
  public void request(Q request, Runnable next) {
    synchronized (this) {
      pending++;
    }
    OpenCall refusal = reason -> pass(() -> target.refuse(request, reason, next));
    call.head().identity().forget();
    guard.check(call, request, access, refusal, () -> pass(() -> target.request(request, next)));
  }

  private void pass(Runnable request) {
    request.run();
    boolean endsNow;
    synchronized (this) {
      pending--;
      endsNow = hasEnded && pending == 0;
    }
    if (endsNow) {
      target.end();
    }
  }

  @Override
  public void end() {
    synchronized (this) {
      hasEnded = true;
      if (pending > 0) {
        return;
      }
    }
    target.end();
  }

  @Override
  public void ready() {
    target.ready();
  }

  @Override
  public void cancel() {
    guard.ended(access);
    target.cancel();
  }

  @Override
  public void fail(Status status) {
    target.fail(status);
  }
}
