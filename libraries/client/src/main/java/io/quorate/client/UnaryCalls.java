package io.quorate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.bytes.Backoff;
import io.quorate.bytes.system.Retry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Sends requests with one response each to the nodes of a cluster.
///
/// Each node gets a request at most once, apart from a first attempt at a replica
/// ([ReplicaRoutes]). A write goes to another node only if it has certainly had no effect. If all
/// nodes fail and one of them is still starting, they are asked again until the time is up.
final class UnaryCalls {
  static final Backoff BACKOFF = Backoff.constant(Duration.ofMillis(100));

  private static final Duration START_POLL = Duration.ofMillis(250);

  private final Nodes nodes;
  private final IntFunction<Channel> newChannel;

  /// Of the nodes that were known at the beginning.
  private final List<Channel> channels;

  private final Duration timeout;

  /// When all requests end, or null if each has the whole timeout.
  private final @Nullable Deadline deadline;

  /// @param newChannel the connection to a node, with the headers that every request has
  private UnaryCalls(
      Nodes nodes, IntFunction<Channel> newChannel, Duration timeout, @Nullable Deadline deadline) {
    this.nodes = nodes;
    this.newChannel = newChannel;
    this.channels = IntStream.range(0, nodes.count()).mapToObj(newChannel).toList();
    this.timeout = timeout;
    this.deadline = deadline;
  }

  UnaryCalls(Nodes nodes, Duration timeout) {
    this(nodes, nodes::connection, timeout, null);
  }

  UnaryCalls inKeyspace(String name) {
    return new UnaryCalls(nodes, node -> nodes.inKeyspace(node, name), timeout, deadline);
  }

  /// The same calls, each of which passes through this interceptor first.
  UnaryCalls with(ClientInterceptor interceptor) {
    return new UnaryCalls(
        nodes,
        node -> ClientInterceptors.intercept(channelTo(node), interceptor),
        timeout,
        deadline);
  }

  /// The same calls, for several requests that belong to one call of the program: all end when the
  /// timeout has passed once from now on.
  UnaryCalls untilTimeout() {
    return new UnaryCalls(nodes, this::channelTo, timeout, deadline());
  }

  Deadline deadline() {
    return deadline == null ? environment().deadlineAfter(timeout.toNanos()) : deadline;
  }

  Nodes nodes() {
    return nodes;
  }

  Environment environment() {
    return nodes.environment();
  }

  Duration timeout() {
    return timeout;
  }

  /// How long a request may take at one node until the next one is asked.
  Duration attemptTimeout() {
    return nodes.attemptTimeout(timeout);
  }

  /// An error that names the preferred node.
  EtcdException failure(String code, String message) {
    return new EtcdException(nodes.endpoint(nodes.preferred()), new Failure(code, message));
  }

  /// A call without a deadline to one node.
  <Q, R> ClientCall<Q, R> newCall(int node, MethodDescriptor<Q, R> method) {
    return channel(node).newCall(method, CallOptions.DEFAULT);
  }

  private Channel channel(int node) {
    var unused = nodes.connection(node); // connects again if necessary
    return channelTo(node);
  }

  private Channel channelTo(int node) {
    return node < channels.size() ? channels.get(node) : newChannel.apply(node);
  }

  /// @param value reads the response. If it throws, the write was executed with an unknown result,
  ///   so the outcome is unknown
  <Q, R, T> CompletableFuture<Outcome<T>> write(
      MethodDescriptor<Q, R> method, Q request, Function<R, T> value) {
    return send(method, request, value).thenApply(Answer::outcome);
  }

  /// A write whose caller does not distinguish failed and unknown: for both, the future fails with
  /// an [EtcdException].
  <Q, R, T> CompletableFuture<T> change(
      MethodDescriptor<Q, R> method, Q request, Function<R, T> value) {
    return send(method, request, value).thenApply(Answer::valueOrThrow);
  }

  private <Q, R, T> CompletableFuture<Answer<T>> send(
      MethodDescriptor<Q, R> method, Q request, Function<R, T> value) {
    var write = new Write<>(method, request, value);
    write.sendToNext();
    return write.answer;
  }

  /// The future fails with an [EtcdException].
  ///
  /// @param value reads the response. If it throws, the read has failed
  <Q, R, T> CompletableFuture<T> read(
      MethodDescriptor<Q, R> method, Q request, Function<R, T> value) {
    var read = new Read<>(method, request, value);
    read.askNext();
    return read.result;
  }

  /// Repeats a request that may be executed more than once, until it succeeds or time is up. Unlike
  /// [#read] alone, it survives a moment in which no node can answer.
  ///
  /// @param request by the same object, which [#untilTimeout] has returned
  <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> request) {
    return retryWhile(
        () -> deadline().timeRemaining(TimeUnit.NANOSECONDS) > BACKOFF.maxNanos(), request);
  }

  /// Repeats a request after each temporary failure, while a condition holds.
  <T> CompletableFuture<T> retryWhile(
      BooleanSupplier condition, Supplier<CompletableFuture<T>> request) {
    CompletableFuture<CompletableFuture<T>> lastAttempt = new CompletableFuture<>();
    Retry.<CompletableFuture<T>>async(
        BACKOFF,
        environment(),
        reply -> {
          // A request that throws must fail the result, also on the timer's thread.
          CompletableFuture<T> attempt =
              CompletableFuture.completedFuture(request).thenCompose(Supplier::get);
          var unused = attempt.whenComplete((response, error) -> reply.accept(attempt));
        },
        attempt ->
            attempt.handle((response, error) -> error != null && isTemporary(error)).join()
                && condition.getAsBoolean(),
        lastAttempt::complete);
    return lastAttempt.thenCompose(attempt -> attempt);
  }

  /// Whether the cluster may answer later what it has not answered now. A failure of TLS may
  /// concern only the node that was asked last.
  boolean isTemporary(Throwable error) {
    Throwable cause = error instanceof CompletionException ? error.getCause() : error;
    return cause instanceof EtcdException failed
        && (failed.isTemporary() || failed.reason() == Failure.Reason.TLS)
        && !nodes.isClosed();
  }

  /// Waits for the result of a read.
  <T> T await(CompletableFuture<T> future) {
    try {
      return environment().join(future);
    } catch (CompletionException e) {
      throw unwrapped(e);
    }
  }

  /// Waits for a result that may take any time. If the thread is interrupted, the future is
  /// cancelled.
  <T> T awaitInterruptibly(CompletableFuture<T> future) throws InterruptedException {
    try {
      environment().await(future, Long.MAX_VALUE);
    } catch (InterruptedException e) {
      if (future.cancel(false)) {
        throw e;
      }
      // The result has come at the same time. It must not be lost.
      Thread.currentThread().interrupt();
    }
    return await(future);
  }

  private static RuntimeException unwrapped(CompletionException e) {
    if (e.getCause() instanceof EtcdException failed) {
      // Thrown by the caller's thread, so that the trace shows the caller and not the event loop.
      failed.setStackTrace(Thread.currentThread().getStackTrace());
      return failed;
    }
    return e;
  }

  /// Runs a task unless the future has a result by then.
  private <T> void afterAttempt(CompletableFuture<T> future, Runnable task) {
    var timer = environment().after(attemptTimeout(), Runnable::run, task);
    var unused = future.whenComplete((result, failure) -> timer.cancel(false));
  }

  /// Begins another round of attempts after a pause.
  ///
  /// @return false if the round would have too little time to get a response
  boolean repeatBefore(Deadline end, Runnable round) {
    boolean hasTime = end.timeRemaining(TimeUnit.NANOSECONDS) > START_POLL.toNanos() * 2;
    if (hasTime) {
      environment().schedule(START_POLL, round);
    }
    return hasTime;
  }

  /// The outcome of a write, and the node that decided it.
  private record Answer<T>(Endpoint endpoint, Outcome<T> outcome) {
    T valueOrThrow() {
      if (outcome instanceof Outcome.Done<T> done) {
        return done.value();
      }
      throw outcome instanceof Outcome.Unknown<T> unknown
          ? new UnknownOutcomeException(endpoint, unknown.failure())
          : new EtcdException(endpoint, ((Outcome.Failed<T>) outcome).failure());
    }
  }

  /// A write. Only one node has it at any time.
  private final class Write<Q, R, T> {
    final CompletableFuture<Answer<T>> answer = new CompletableFuture<>();
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private final Function<R, T> value;
    private final Deadline end = deadline();
    private final int first = nodes.preferred();
    private final int attempts = nodes.attempts(first);
    private int tried;
    private boolean isNodeStarting;

    Write(MethodDescriptor<Q, R> method, Q request, Function<R, T> value) {
      this.method = method;
      this.request = request;
      this.value = value;
    }

    void sendToNext() {
      int node = (first + tried++) % nodes.count();
      boolean isLast = tried == attempts;
      boolean isConnected = nodes.connection(node).getState(false) == ConnectivityState.READY;
      var tracer = new WriteOutcomeTracer();
      var options = CallOptions.DEFAULT.withDeadline(end).withStreamTracerFactory(tracer);
      var call = channel(node).newCall(method, options);
      send(
          call,
          request,
          response -> end(node, new Outcome.Done<>(value.apply(response))),
          status -> failed(node, status, tracer));
      if (!isLast && !isConnected) {
        // Not before, because a call that was cancelled cannot be started any more.
        afterAttempt(
            answer,
            () -> {
              if (!tracer.isSent()) {
                call.cancel("no connection in time", null);
              }
            });
      }
    }

    private void failed(int node, Status status, WriteOutcomeTracer tracer) {
      boolean faulty = !tracer.isSent() || Nodes.isFaultOfNode(status);
      if (faulty) {
        nodes.leave(node);
      }
      Outcome<T> outcome = tracer.of(status);
      boolean mayRepeat = faulty && outcome instanceof Outcome.Failed<T>;
      isNodeStarting |= FailureReasons.isStarting(status);
      if (mayRepeat && tried < attempts && !end.isExpired()) {
        sendToNext();
      } else if (!(mayRepeat && isNodeStarting && repeatBefore(end, this::beginRound))) {
        end(node, outcome);
      }
    }

    private void beginRound() {
      tried = 0;
      isNodeStarting = false;
      sendToNext();
    }

    private void end(int node, Outcome<T> outcome) {
      answer.complete(new Answer<>(nodes.endpoint(node), outcome));
    }
  }

  /// A read. A slow node may still answer while the next ones are asked.
  private final class Read<Q, R, T> {
    final CompletableFuture<T> result = new CompletableFuture<>();
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private final Function<R, T> value;
    private final Deadline end = deadline();
    private final int first = nodes.preferred();
    private final int attempts = nodes.attempts(first);

    // Guarded by this object's lock.
    private int asked;
    private int failed;
    private boolean isNodeStarting;

    Read(MethodDescriptor<Q, R> method, Q request, Function<R, T> value) {
      this.method = method;
      this.request = request;
      this.value = value;
    }

    void askNext() {
      int number;
      synchronized (this) {
        if (asked == attempts || result.isDone()) {
          return;
        }
        number = asked++;
      }
      int node = (first + number) % nodes.count();
      if (number + 1 < attempts) {
        afterAttempt(
            result,
            () -> {
              nodes.leave(node);
              askNext();
            });
      }
      send(
          channel(node).newCall(method, CallOptions.DEFAULT.withDeadline(end)),
          request,
          response -> result.complete(value.apply(response)),
          status -> failed(node, status));
    }

    private void failed(int node, Status status) {
      boolean faulty = Nodes.isFaultOfNode(status);
      boolean last;
      boolean mayRepeat;
      synchronized (this) {
        failed++;
        last = failed == attempts;
        isNodeStarting |= FailureReasons.isStarting(status);
        mayRepeat = faulty && last && isNodeStarting;
      }
      if (faulty) {
        nodes.leave(node);
      }
      if (mayRepeat && repeatBefore(end, this::beginRound)) {
        return;
      }
      if (!faulty || last) {
        result.completeExceptionally(new EtcdException(nodes.endpoint(node), Failure.of(status)));
      } else {
        askNext();
      }
    }

    private void beginRound() {
      synchronized (this) {
        asked = 0;
        failed = 0;
        isNodeStarting = false;
      }
      askNext();
    }
  }

  /// Sends a request. One of the two consumers gets its end, once, even if the call cannot be
  /// started, for example because there is too little memory.
  static <Q, R> void send(
      ClientCall<Q, R> call, Q request, Consumer<R> done, Consumer<Status> failed) {
    var responses = new ResponseObserver<>(done, failed);
    try {
      ClientCalls.asyncUnaryCall(call, request, responses);
    } catch (RuntimeException | Error e) {
      responses.onError(e);
    }
  }

  /// Keeps the response until the call has completed with status OK. Only that acknowledges a
  /// write.
  private static final class ResponseObserver<R> implements StreamObserver<R> {
    private final Consumer<R> done;
    private final Consumer<Status> failed;
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private @Nullable R response;

    ResponseObserver(Consumer<R> done, Consumer<Status> failed) {
      this.done = done;
      this.failed = failed;
    }

    @Override
    public void onNext(R message) {
      response = message;
    }

    @Override
    public void onError(Throwable error) {
      if (!hasEnded.getAndSet(true)) {
        failed.accept(Status.fromThrowable(error));
      }
    }

    @Override
    public void onCompleted() {
      if (hasEnded.getAndSet(true)) {
        return;
      }
      if (response == null) {
        failed.accept(Status.INTERNAL.withDescription("an answer without a message"));
        return;
      }
      try {
        done.accept(response);
      } catch (RuntimeException | Error e) {
        // gRPC would only log it, and the caller would wait for ever.
        failed.accept(Status.INTERNAL.withDescription("an answer that cannot be read: " + e));
      }
    }
  }
}
