package io.quorate.client.callback;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// A future that the client returns to the program. Callbacks of the program run on threads of
/// their own, so they may block, for example to wait for the next request. On an event loop they
/// would hold up the requests and the leases of all clients in this process.
///
/// As usual, the first one who completes the future decides its result.
public final class CallerFuture<T> extends CompletableFuture<T> {
  public static final Executor THREADS = new CallerThreads();

  private final Executor threads;
  private final Future<?> request;
  private final AtomicBoolean isDecided = new AtomicBoolean();

  /// For results that have to reach exactly one caller: the client completes this object itself,
  /// and learns whether the program has given up before.
  ///
  /// @param threads completes this future, and so runs the program's callbacks
  public CallerFuture(Executor threads) {
    this(threads, CompletableFuture.completedFuture(null));
  }

  private CallerFuture(Executor threads, Future<?> request) {
    this.threads = threads;
    this.request = request;
  }

  /// The result of a request, which is cancelled when the program gives up.
  public static <T> CompletableFuture<T> of(Executor threads, CompletableFuture<T> request) {
    // What is attached to a finished request runs at once, on the program's own thread.
    return request.isDone() ? request : following(threads, request);
  }

  private static <T> CompletableFuture<T> following(
      Executor threads, CompletableFuture<T> request) {
    CallerFuture<T> caller = new CallerFuture<>(threads, request);
    var unused =
        request.whenComplete((result, error) -> {
          if (error == null) {
            caller.complete(result);
          } else {
            caller.completeExceptionally(error);
          }
        });
    return caller;
  }

  /// As [#of(Executor, CompletableFuture)], for a result that has to be closed. If the program has
  /// completed the future in any way, it never gets the result, so this closes it.
  ///
  /// @param request closes its result itself if it is cancelled first
  public static <T> CompletableFuture<T> of(
      Executor threads, CompletableFuture<T> request, Consumer<T> close) {
    CompletableFuture<T> caller = following(threads, request);
    var unused =
        caller.whenComplete((received, error) -> {
          request.cancel(false);
          var unusedClose =
              request.thenAccept(result -> {
                if (!result.equals(received)) {
                  close.accept(result);
                }
              });
        });
    return caller;
  }

  @Override
  public boolean complete(T result) {
    return decide() && run(() -> super.complete(result));
  }

  @Override
  public boolean completeExceptionally(Throwable error) {
    return decide() && run(() -> super.completeExceptionally(error));
  }

  /// Ends at once, on the program's own thread.
  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    return decide() && super.cancel(mayInterruptIfRunning);
  }

  private boolean decide() {
    boolean isFirst = !isDecided.getAndSet(true);
    if (isFirst) {
      request.cancel(false); // without effect if the request has ended
    }
    return isFirst;
  }

  private boolean run(Runnable end) {
    try {
      threads.execute(end);
    } catch (RuntimeException | Error e) { // no thread can be started
      end.run();
    }
    return true;
  }
}
