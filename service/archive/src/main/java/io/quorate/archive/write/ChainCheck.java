package io.quorate.archive.write;

import io.quorate.archive.format.Base;
import io.quorate.archive.format.Extent;
import io.quorate.archive.format.MissingObjects;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Timeline;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks in the background that the objects of the newest point exist, so that the archiver can
/// report and replace those that do not.
final class ChainCheck {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final Host host;
  private final PeriodicTask task;
  private volatile Set<Base> broken = Set.of();
  private volatile long damagedUntil;

  ChainCheck(Host host) {
    this.host = host;
    this.task = new PeriodicTask(host, "cannot check that the objects of the archive exist");
  }

  /// Whether the base is cut short, or it or a point with a link after it has disappeared.
  boolean isBroken(Base base) {
    return broken.contains(base);
  }

  /// Whether the block may have disappeared, and so should be written again.
  boolean mayLack(Extent block) {
    return block.point() <= damagedUntil;
  }

  Optional<String> problem() {
    return task.problem();
  }

  void follow(Timeline timeline, Point stored) {
    task.runIfDue(INTERVAL, () -> check(timeline, stored));
  }

  private void check(Timeline timeline, Point point) throws IOException {
    MissingObjects missing = MissingObjects.of(timeline, point);
    broken =
        missing.keyspaces().stream()
            .flatMap(entry -> entry.base().stream())
            .collect(Collectors.toUnmodifiableSet());
    if (!missing.isEmpty()) {
      damagedUntil = point.number();
      host.log()
          .accept(
              "objects have disappeared from the archive (keyspaces that get a new base: %d); run 'quorate archive verify', and check the rules of the store"
                  .formatted(broken.size()));
    }
    var _ = timeline.archive().create(timeline.id()); // its announcement is the oldest object
  }
}
