package io.quorate.checker.specification;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// The meaning of the result `nil` of a read, which depends on the tool that recorded it.
@API(status = STABLE)
public enum NilResult {
  /// There was no value.
  ABSENT,
  /// The result is unknown: there may have been any value.
  ANY
}
