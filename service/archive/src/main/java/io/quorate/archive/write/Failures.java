package io.quorate.archive.write;

import java.util.Optional;

/// The failures in a row of some work in the background.
///
/// @param last a sentence about the last one
record Failures(int count, String last) {
  static final Failures NONE = new Failures(0, "");

  private static final int REPORTED_FROM = 3;
  private static final int DOUBLINGS_MAX = 6;

  Failures next(String sentence) {
    return new Failures(count + 1, sentence);
  }

  /// What the cluster is told, if the failure does not seem to pass.
  Optional<String> problem() {
    return count >= REPORTED_FROM ? Optional.of(last) : Optional.empty();
  }

  /// Exponential backoff: whether expensive work is tried again at this point.
  boolean allowAttemptAt(long point) {
    return point % (1L << Math.clamp(count - 1, 0, DOUBLINGS_MAX)) == 0;
  }
}
