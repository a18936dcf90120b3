package io.quorate.testkit.wire;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Duration;
import org.apiguardian.api.API;

/// What a [PeerLink] does to frames.
///
/// @param loss the share of lost frames, from 0 to 1
/// @param duplication the share of duplicated frames, from 0 to 1
/// @param delayMin the shortest delay
/// @param delayMax the longest delay
/// @param ordered whether frames arrive in the order in which they were sent; otherwise those with
///   a shorter delay overtake others
@API(status = STABLE)
public record LinkConditions(
    double loss, double duplication, Duration delayMin, Duration delayMax, boolean ordered) {
  public static final LinkConditions RELIABLE =
      new LinkConditions(0, 0, Duration.ZERO, Duration.ZERO, true);

  public LinkConditions {
    requirePart("loss", loss);
    requirePart("duplication", duplication);
    if (delayMin.isNegative() || delayMax.compareTo(delayMin) < 0) {
      throw new IllegalArgumentException(
          "a delay of %s to %s is no range".formatted(delayMin, delayMax));
    }
  }

  private static void requirePart(String name, double value) {
    if (!(value >= 0 && value <= 1)) {
      throw new IllegalArgumentException(name + " must be from 0 to 1, not " + value);
    }
  }

  public LinkConditions withLoss(double part) {
    return new LinkConditions(part, duplication, delayMin, delayMax, ordered);
  }

  public LinkConditions withDuplication(double part) {
    return new LinkConditions(loss, part, delayMin, delayMax, ordered);
  }

  /// Each frame has a random delay, and later frames wait for it.
  public LinkConditions withDelay(Duration min, Duration max) {
    return new LinkConditions(loss, duplication, min, max, ordered);
  }

  /// Frames may overtake each other.
  public LinkConditions withoutOrder() {
    return new LinkConditions(loss, duplication, delayMin, delayMax, false);
  }
}
