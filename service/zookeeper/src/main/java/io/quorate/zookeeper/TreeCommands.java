package io.quorate.zookeeper;

import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResult;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.session.SessionResult;
import io.quorate.store.KvGroup;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.function.Consumer;

/// Submits the commands of ZooKeeper's clients. While there is no leader, they wait for one for
/// some seconds, because clients would only come back with the same request.
///
/// Thread-safe. Results are delivered on the node's thread.
record TreeCommands(KvGroup keys, Scheduler scheduler) {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// The time for the nodes that a command changes.
  long wallMillis() {
    return scheduler.wallMillis();
  }

  /// Executes a command at most once.
  ///
  /// @param client equal for all commands of a client
  void submit(Object client, Command command, Consumer<Outcome<KvResult>> then) {
    submit(client, command, scheduler.nanoTime() + PATIENCE.toNanos(), then);
  }

  private void submit(
      Object client, Command command, long until, Consumer<Outcome<KvResult>> then) {
    keys.group()
        .submit(
            client,
            KvGroup.encode(command),
            outcome -> {
              if (outcome instanceof Outcome.Refused(var reason)
                  && reason != Outcome.Reason.STOPPED
                  && scheduler.nanoTime() - until < 0) {
                scheduler.schedule(PAUSE, () -> submit(client, command, until, then));
              } else {
                then.accept(
                    outcome.map(result -> ((SessionResult.Executed<KvResult>) result).result()));
              }
            });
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
