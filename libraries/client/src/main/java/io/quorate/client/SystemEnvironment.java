package io.quorate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.quorate.client.timer.Timers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/// The environment of programs.
enum SystemEnvironment implements Environment {
  INSTANCE;

  @Override
  public List<ManagedChannel> connect(List<Endpoint> endpoints) {
    return Channels.toAll(endpoints, UnaryOperator.identity());
  }

  @Override
  public <Q, R> R call(
      Channel channel, MethodDescriptor<Q, R> method, CallOptions options, Q request) {
    return ClientCalls.blockingUnaryCall(channel, method, options, request);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public Deadline deadlineAfter(long nanos) {
    return Deadline.after(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public CompletableFuture<Void> after(Duration delay, Executor executor, Runnable task) {
    return Timers.after(delay, executor, task);
  }

  @Override
  public boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
    try {
      future.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | CancellationException | TimeoutException e) {
      return future.isDone();
    }
  }

  /// A thread of the common pool would run other tasks while it waits for a future.
  @Override
  public void sleep(long nanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanos);
  }

  @Override
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }
}
