package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.function.Function;
import java.util.function.Supplier;
import org.apiguardian.api.API;

/// How far a state machine has come with a command when [StateMachine#begin] returns.
///
/// @param <R> the result of the command
@API(status = STABLE)
public sealed interface Execution<R> {
  /// The command is executed.
  record Done<R>(R result) implements Execution<R> {}

  /// The command takes long.
  ///
  /// @param work the long part. It is called on another thread, while the node does something else,
  ///   and may change what no other thread reads
  /// @param end gets what `work` returns, and completes the command on the node's thread
  record InBackground<T, R>(Supplier<T> work, Function<? super T, ? extends R> end)
      implements Execution<R> {}

  /// Continues with the result, on the node's thread.
  default <Q> Execution<Q> then(Function<? super R, ? extends Q> next) {
    return switch (this) {
      case Done<R>(var result) -> new Done<>(next.apply(result));
      case InBackground<?, R> rest -> andThen(rest, next);
    };
  }

  private static <T, R, Q> Execution<Q> andThen(
      InBackground<T, R> rest, Function<? super R, ? extends Q> next) {
    return new InBackground<>(rest.work, value -> next.apply(rest.end.apply(value)));
  }

  /// Completes the command on this thread.
  default R complete() {
    return switch (this) {
      case Done<R>(var result) -> result;
      case InBackground<?, R> rest -> complete(rest);
    };
  }

  private static <T, R> R complete(InBackground<T, R> rest) {
    return rest.end.apply(rest.work.get());
  }
}
