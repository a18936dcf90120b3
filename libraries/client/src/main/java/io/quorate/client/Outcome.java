package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.function.Function;
import org.apiguardian.api.API;

/// How a write ended. A program either distinguishes the three cases with a `switch`, or takes the
/// result with [#orElseThrow]. A write whose outcome it ignores may have failed.
///
/// Commands of an embedded node end with the same three cases, of the type
/// `io.quorate.runtime.Outcome`.
///
/// @param <T> the result of an executed write
@API(status = STABLE)
public sealed interface Outcome<T> {
  /// Returns the result if the write was executed.
  ///
  /// @throws UnknownOutcomeException if the write may have been executed or not
  /// @throws EtcdException if it has had no effect and never will
  default T orElseThrow() {
    if (this instanceof Done<T> done) {
      return done.value();
    }
    if (this instanceof Unknown<T> unknown) {
      throw new UnknownOutcomeException(unknown.failure());
    }
    throw new EtcdException(((Failed<T>) this).failure());
  }

  /// What `next` makes of the result if the write was executed; otherwise the same outcome.
  default <U> Outcome<U> then(Function<? super T, Outcome<U>> next) {
    if (this instanceof Done<T> done) {
      return next.apply(done.value());
    }
    return this instanceof Unknown<T> unknown
        ? new Unknown<>(unknown.failure())
        : new Failed<>(((Failed<T>) this).failure());
  }

  /// The write was executed and is durable.
  record Done<T>(T value) implements Outcome<T> {}

  /// The write has had no effect and never will: it did not leave this process, or the server
  /// refused it.
  record Failed<T>(Failure failure) implements Outcome<T> {}

  /// The write may have been executed, may be executed later, or never.
  record Unknown<T>(Failure failure) implements Outcome<T> {}
}
