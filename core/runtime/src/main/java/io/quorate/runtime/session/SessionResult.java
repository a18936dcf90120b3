package io.quorate.runtime.session;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// The result of a command to [Sessions].
@API(status = STABLE)
public sealed interface SessionResult<R> {
  /// The command was executed, now or earlier with the same number.
  record Executed<R>(R result) implements SessionResult<R> {}

  /// A session with this id was opened.
  record Opened<R>(long session) implements SessionResult<R> {}

  record Closed<R>() implements SessionResult<R> {}

  /// The command was not executed.
  record Refused<R>(Reason reason) implements SessionResult<R> {}

  enum Reason {
    /// The session was closed, has expired, was evicted because of the limits, or never existed.
    SESSION_ENDED,
    /// The client has acknowledged this number; it is never executed again.
    ACKNOWLEDGED,
    /// The session has too many unacknowledged commands. The number can be executed later.
    TOO_MANY_OPEN
  }
}
