package io.quorate.checker;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Duration;
import org.apiguardian.api.API;

/// The time and memory that a search may use. Beyond them its verdict is `undecided`.
///
/// @param time elapsed time; the search for a small counter-example may take the same time again
/// @param bytes of memory that the search uses in addition to the history, estimated
@API(status = STABLE)
public record Limit(Duration time, long bytes) {
  public Limit {
    if (time.isNegative() || bytes < 0) {
      throw new IllegalArgumentException("a limit of %s and %d bytes".formatted(time, bytes));
    }
  }

  /// The default: one minute, and half of the maximum heap of this JVM.
  public static Limit ordinary() {
    return new Limit(Duration.ofMinutes(1), Runtime.getRuntime().maxMemory() / 2);
  }
}
