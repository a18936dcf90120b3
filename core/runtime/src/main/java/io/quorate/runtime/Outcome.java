package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.function.Function;
import org.apiguardian.api.API;

/// How a request to a group has ended. [Unknown] is not a failure: the request may have been
/// executed.
///
/// Requests to a server end with the same three cases, of the type `io.quorate.client.Outcome`.
@API(status = STABLE)
public sealed interface Outcome<R> {
  /// Returns the result. This is for programs that treat all failures alike; others distinguish the
  /// outcomes with a `switch`.
  ///
  /// @throws IllegalStateException if the request was refused or its outcome is unknown
  default R orElseThrow() {
    return switch (this) {
      case Done<R>(var result, _) -> result;
      case Refused<R>(var reason) -> throw new IllegalStateException("refused: " + reason);
      case Unknown<R>(var doubt) ->
          throw new IllegalStateException("it may have been executed or not: " + doubt);
    };
  }

  /// The same outcome with what `answer` makes of the result.
  default <T> Outcome<T> map(Function<? super R, ? extends T> answer) {
    return switch (this) {
      case Done<R>(var result, var index) -> new Done<>(answer.apply(result), index);
      case Refused<R>(var reason) -> new Refused<>(reason);
      case Unknown<R>(var doubt) -> new Unknown<>(doubt);
    };
  }

  /// Executed once. The index is that of the command's log entry; for a query it is the last entry
  /// that was applied to the state it has read.
  record Done<R>(R result, long index) implements Outcome<R> {}

  /// Not executed, and never will be: it is safe to try again.
  record Refused<R>(Reason reason) implements Outcome<R> {}

  /// Executed once or not at all; which of both is not known in time. Trying again may execute it
  /// twice.
  record Unknown<R>(Doubt doubt) implements Outcome<R> {}

  /// Why a request was not executed.
  enum Reason {
    /// More requests are outstanding than the node accepts.
    OVERLOADED,
    /// No leader was known in time.
    NO_LEADER,
    /// The leader changed before the command was decided.
    LEADER_CHANGED,
    /// The node's disk has no room for more log.
    LOG_FULL,
    /// The node is stopping.
    STOPPED,
    /// The session it belongs to has ended.
    SESSION_ENDED,
    /// The state that a query waited for was not reached in time.
    STATE_NOT_REACHED
  }

  /// Why the outcome of a request is unknown.
  enum Doubt {
    /// It was proposed, and no answer came in time.
    TIMED_OUT,
    /// The node stopped after it was proposed.
    STOPPED,
    /// The replica has installed another member's snapshot, which may contain the command or not.
    SKIPPED,
    /// The session it belongs to ended before its outcome was known.
    SESSION_ENDED
  }
}
