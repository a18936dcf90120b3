package io.quorate.app.extreme;

/// An encoded request.
///
/// @param shape describes it for the report of a failure
record ExtremeRequest(String shape, byte[] bytes) {
  @Override
  public String toString() {
    return "%s (%d bytes)".formatted(shape, bytes.length);
  }
}
