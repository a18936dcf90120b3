package io.quorate.checker.specification;

/// The meaning of the result `nil` of a read, which depends on the tool that recorded it.
public enum NilResult {
  /// There was no value.
  ABSENT,
  /// The result is unknown: there may have been any value.
  ANY
}
