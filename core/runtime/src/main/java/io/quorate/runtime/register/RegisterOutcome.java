package io.quorate.runtime.register;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import org.apiguardian.api.API;

/// The result of a request to a register.
@API(status = STABLE)
public sealed interface RegisterOutcome {
  /// The register contains this value for good. After a write this may be another value that was
  /// chosen first.
  record Holds(Bytes value) implements RegisterOutcome {}

  /// The register was empty at some moment after the read had started.
  record Empty() implements RegisterOutcome {}

  /// The request was not executed and will not be.
  record Refused(Reason reason) implements RegisterOutcome {}

  /// There was no result in time, for example because no quorum is reachable. The value of a write
  /// may have been chosen, may still be chosen later, or never.
  record Unknown() implements RegisterOutcome {}

  enum Reason {
    /// The node has too many pending requests.
    OVERLOADED,
    /// The node's table of registers is full, and this register is not in it.
    TOO_MANY_REGISTERS,
    /// The node's log is full.
    LOG_FULL,
    /// The node is stopping.
    STOPPED
  }
}
