package io.quorate.runtime.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The outcome of a request. A callback runs on the node's thread, and only this thread can
/// complete requests. If a callback waited for another request, the node would stand still for
/// ever. So waiting fails there, also for futures that depend on this one.
public final class RequestFuture<T> extends CompletableFuture<T> {
  private static final ScopedValue<Boolean> ON_NODE_THREAD = ScopedValue.newInstance();

  /// Runs a part of a node, which may call callbacks.
  public static <T> T callOnNodeThread(ScopedValue.CallableOp<T, RuntimeException> part) {
    return ScopedValue.where(ON_NODE_THREAD, true).call(part);
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new RequestFuture<>();
  }

  @Override
  public T join() {
    requireMayWait();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    requireMayWait();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    requireMayWait();
    return super.get(timeout, unit);
  }

  private void requireMayWait() {
    if (!isDone() && ON_NODE_THREAD.isBound()) {
      throw new IllegalStateException(
          "a callback must not wait for a request: it runs on the node's thread, which has to"
              + " answer the request. Use thenCompose, or go to another thread with"
              + " thenApplyAsync");
    }
  }
}
