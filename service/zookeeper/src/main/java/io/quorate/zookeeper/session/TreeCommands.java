package io.quorate.zookeeper.session;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.system.Retry;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResult;
import io.quorate.kv.state.KvStore;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.session.SessionResult;
import io.quorate.store.KvGroup;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Submits the commands of ZooKeeper's clients. While there is no leader, they wait for one for
/// some seconds, because clients would only come back with the same request.
///
/// Thread-safe. Results are delivered on the node's thread.
record TreeCommands(KvGroup keys, Scheduler scheduler) {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Backoff BACKOFF = Backoff.constant(Duration.ofMillis(50));

  /// The time for the nodes that a command changes.
  long wallMillis() {
    return scheduler.wallMillis();
  }

  /// Executes a command at most once.
  ///
  /// @param isWanted whether the command may still be submitted
  void submit(
      ClientConnection client,
      Command command,
      BooleanSupplier isWanted,
      Consumer<Outcome<KvResult>> then) {
    this.<SessionResult<KvResult>>repeat(
        reply -> {
          if (keys.floor().isReached()) {
            keys.group().submit(client, KvGroup.encode(command), reply);
          } else {
            keys.floor()
                .reach(() -> keys.group().submit(client, KvGroup.encode(command), reply), reply);
          }
        },
        isWanted,
        outcome ->
            then.accept(
                outcome.map(result -> ((SessionResult.Executed<KvResult>) result).result())));
  }

  /// Reads the store when a majority has answered this member.
  <A> void read(
      Function<KvStore, A> question, BooleanSupplier isWanted, Consumer<Outcome<A>> then) {
    repeat(reply -> keys.query(Consistency.LINEARIZABLE, question, reply), isWanted, then);
  }

  private <R> void repeat(
      Consumer<Consumer<Outcome<R>>> attempt, BooleanSupplier isWanted, Consumer<Outcome<R>> then) {
    long deadline = scheduler.nanoTime() + PATIENCE.toNanos();
    AtomicReference<@Nullable Outcome<R>> lastOutcome = new AtomicReference<>();
    Retry.async(
        BACKOFF,
        scheduler,
        reply -> {
          Outcome<R> refusal = lastOutcome.get();
          if (refusal == null || isWanted.getAsBoolean()) {
            attempt.accept(reply);
          } else {
            then.accept(refusal);
          }
        },
        outcome -> {
          lastOutcome.set(outcome);
          return outcome instanceof Outcome.Refused(var reason)
              && reason != Outcome.Reason.STOPPED
              && scheduler.nanoTime() - deadline < 0;
        },
        then);
  }

  /// Says why a client does not get the answer that it expects.
  static String failure(Outcome<?> outcome) {
    return switch (outcome) {
      case Outcome.Done(var result, _) when result == KvError.TREE_SESSION_ENDED ->
          "its session has ended, or continues on another connection";
      case Outcome.Done(var result, _) -> "a request has failed: " + result;
      case Outcome.Refused(var reason) -> "a request was not executed: " + reason;
      case Outcome.Unknown(var doubt) -> "it is not known whether a request was executed: " + doubt;
    };
  }
}
