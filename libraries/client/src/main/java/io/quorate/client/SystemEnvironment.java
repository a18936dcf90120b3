package io.quorate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.quorate.client.connection.Channels;
import io.quorate.client.connection.Login;
import io.quorate.client.timer.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The environment of programs.
enum SystemEnvironment implements Environment {
  INSTANCE;

  @Override
  public List<ManagedChannel> connect(List<Endpoint> endpoints) {
    return connect(endpoints, UnaryOperator.identity());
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

  /// A connection to each endpoint. They share the tokens of users.
  ///
  /// @throws EtcdException if the client's certificate cannot be used
  static List<ManagedChannel> connect(
      List<Endpoint> endpoints, UnaryOperator<NettyChannelBuilder> options) {
    List<ManagedChannel> channels = new ArrayList<>();
    AtomicReference<Login.@Nullable Token> token = new AtomicReference<>();
    try {
      for (Endpoint endpoint : endpoints) {
        NettyChannelBuilder channel = options.apply(channelTo(endpoint));
        endpoint
            .credentials()
            .ifPresent(user ->
                channel.intercept(
                    new Login(user.user(), user.password(), FailureReasons.OF_LOGIN, token)));
        channels.add(channel.intercept(endpoint.interceptors()).build());
      }
      return List.copyOf(channels);
    } catch (RuntimeException e) {
      channels.forEach(ManagedChannel::shutdownNow);
      throw e;
    }
  }

  static NettyChannelBuilder channelTo(Endpoint endpoint) {
    NettyChannelBuilder channel = Channels.to(endpoint.target());
    if (endpoint.tls().isEmpty()) {
      return channel.usePlaintext();
    }
    try {
      return channel.sslContext(endpoint.tls().get().dialer());
    } catch (SSLException e) {
      throw new EtcdException(endpoint, new Failure("UNAVAILABLE", String.valueOf(e.getMessage())));
    }
  }
}
