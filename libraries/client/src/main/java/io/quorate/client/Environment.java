package io.quorate.client;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.quorate.bytes.system.Retry;
import io.quorate.client.callback.CallerFuture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.apiguardian.api.API;

/// All that a client gets from outside: connections, time and chance. The simulator has an
/// environment of its own, in which the same clients run deterministically. So a client blocks only
/// here, and never while it holds a lock.
@API(status = INTERNAL)
public interface Environment extends Retry.Clock, Retry.Timer {
  /// Sockets, and the clock of this machine.
  static Environment system() {
    return SystemEnvironment.INSTANCE;
  }

  /// A connection to each endpoint. They connect with the first requests.
  ///
  /// @throws EtcdException if the client's certificate cannot be used
  List<ManagedChannel> connect(List<Endpoint> endpoints);

  /// Sends a request, and waits for its response.
  ///
  /// @throws io.grpc.StatusRuntimeException if it fails
  <Q, R> R call(Channel channel, MethodDescriptor<Q, R> method, CallOptions options, Q request);

  /// As [System#nanoTime].
  @Override
  long nanoTime();

  Deadline deadlineAfter(long nanos);

  /// Hands a task to an executor after a delay.
  ///
  /// @param task must not block
  /// @return cancels the task when it is cancelled
  CompletableFuture<Void> after(Duration delay, Executor executor, Runnable task);

  /// Blocks until a future is complete in any way, or the time has passed.
  ///
  /// @return whether it is complete
  boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException;

  /// Completes the futures that the program has got.
  default Executor callbackThreads() {
    return CallerFuture.THREADS;
  }

  /// For the calling thread.
  RandomGenerator random();

  @Override
  default long random(long bound) {
    return random().nextLong(bound);
  }

  @Override
  default void schedule(Duration delay, Runnable action) {
    var unused = after(delay, Runnable::run, action);
  }

  @Override
  default void sleep(long nanos) throws InterruptedException {
    await(new CompletableFuture<>(), nanos);
  }

  /// As [CompletableFuture#join].
  default <T> T join(CompletableFuture<T> future) {
    boolean isInterrupted = false;
    while (!future.isDone()) {
      try {
        await(future, Long.MAX_VALUE);
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return future.join();
  }

  /// As [EtcdClient#of(List, Duration)].
  default EtcdClient client(List<Endpoint> endpoints, Duration timeout) {
    return new EtcdClient(Nodes.of(this, endpoints, timeout), timeout);
  }

  /// As [Session#open(List, Duration)].
  default Session session(List<Endpoint> endpoints, Duration timeout) {
    return new Session(Nodes.of(this, endpoints, timeout), timeout, new SessionState());
  }

  /// As [Transactions#of(List, Duration)].
  default Transactions transactions(List<Endpoint> endpoints, Duration timeout) {
    return new Transactions(Nodes.of(this, endpoints, timeout), timeout);
  }
}
