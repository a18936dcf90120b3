package io.quorate.jta.cluster;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.system.Retry;
import io.quorate.client.Environment;
import io.quorate.client.Failure;
import io.quorate.client.Outcome;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Repeats requests that may be executed twice, because a cluster does not answer for a moment when
/// it has lost its leader. Thread-safe.
final class Repeated {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Backoff BACKOFF = Backoff.constant(Duration.ofMillis(50));

  private static final Set<String> NO_ANSWER = Set.of("UNAVAILABLE", "DEADLINE_EXCEEDED");

  private static final Set<String> REFUSALS =
      Set.of("PERMISSION_DENIED", "UNAUTHENTICATED", "INVALID_ARGUMENT");

  private volatile boolean isClosed;

  /// The result of a request, which is repeated until this object is closed. Then the future fails.
  <A> CompletableFuture<A> untilDone(Supplier<CompletableFuture<Outcome<A>>> request) {
    return repeat(request, outcome -> !isClosed && !(outcome instanceof Outcome.Done))
        .thenApply(outcome -> {
          if (outcome instanceof Outcome.Done<A> done) {
            return done.value();
          }
          throw closed();
        });
  }

  /// As [#untilDone], but also ends with a refusal that a repetition would not change, unless an
  /// earlier attempt may still be executed. A refusal that is [Outcome.Unknown] was executed
  /// already or never will be: etcd may do that with the write that finds it full.
  ///
  /// @param onRefusal runs after each refusal that is not final
  <A> CompletableFuture<Outcome<A>> untilDoneOrRefused(
      Supplier<CompletableFuture<Outcome<A>>> request, Runnable onRefusal) {
    AtomicBoolean mayBeUnderWay = new AtomicBoolean();
    Predicate<Outcome<A>> isFinal =
        outcome -> outcome instanceof Outcome.Done || (isRefusal(outcome) && !mayBeUnderWay.get());
    return repeat(
            request,
            outcome -> {
              if (isFinal.test(outcome)) {
                return false;
              } else if (isRefusal(outcome)) {
                onRefusal.run();
              }
              mayBeUnderWay.compareAndSet(false, outcome instanceof Outcome.Unknown);
              return !isClosed;
            })
        .thenApply(outcome -> {
          if (!isFinal.test(outcome)) {
            throw closed();
          }
          return outcome;
        });
  }

  private static boolean isRefusal(Outcome<?> outcome) {
    return outcome instanceof Outcome.Failed<?> failed
        ? REFUSALS.contains(failed.failure().code()) || isFull(failed.failure())
        : outcome instanceof Outcome.Unknown<?> unknown && isFull(unknown.failure());
  }

  private static boolean isFull(Failure failure) {
    return failure.reason() == Failure.Reason.NO_SPACE;
  }

  private static IllegalStateException closed() {
    return new IllegalStateException(
        "closed before the cluster has answered whether it has written the decision");
  }

  /// The result of a request that an application needs for its start.
  ///
  /// @throws io.quorate.client.EtcdException if the cluster refuses it, or does not answer in time
  static <A> A untilAnswered(Supplier<CompletableFuture<Outcome<A>>> request) {
    long begun = System.nanoTime();
    return repeat(
            request, outcome -> !isAnswer(outcome) && System.nanoTime() - begun < TIMEOUT.toNanos())
        .join()
        .orElseThrow();
  }

  private static boolean isAnswer(Outcome<?> outcome) {
    return outcome instanceof Outcome.Done<?>
        || (outcome instanceof Outcome.Failed<?> failed
            && !NO_ANSWER.contains(failed.failure().code()));
  }

  private static <A> CompletableFuture<Outcome<A>> repeat(
      Supplier<CompletableFuture<Outcome<A>>> request, Predicate<Outcome<A>> isRepeated) {
    CompletableFuture<Outcome<A>> last = new CompletableFuture<>();
    Retry.async(
        BACKOFF,
        Environment.system(),
        reply -> {
          var unused = request.get().thenAccept(reply);
        },
        isRepeated,
        last::complete);
    return last;
  }

  void close() {
    isClosed = true;
  }
}
