package io.quorate.client;

import static org.apiguardian.api.API.Status.DEPRECATED;

import java.time.Duration;
import org.apiguardian.api.API;

/// The progress of a step of a load.
///
/// @param amount of the step
/// @param elapsed since this step began
/// @param done requests of this step that have ended, with errors
/// @param errors failed requests among them
/// @param ended whether this is the step's last report
@API(status = DEPRECATED)
public record LoadProgress(
    Step step, Amount amount, Duration elapsed, long done, long errors, boolean ended) {
  /// The steps of a load, in their order.
  public enum Step {
    FILL,
    WARM_UP,
    MEASURE
  }

  /// The part of the step that is done, from 0 to 1.
  public double part() {
    if (amount instanceof Amount.Lasting time) {
      return Math.min(1, (double) elapsed.toNanos() / time.duration().toNanos());
    }
    var count = ((Amount.Requests) amount).count();
    return count == 0 ? 1 : Math.min(1, (double) done / count);
  }

  /// Requests per second since the step began.
  public double requestsPerSecond() {
    return elapsed.isZero() ? 0 : done * 1e9 / elapsed.toNanos();
  }
}
