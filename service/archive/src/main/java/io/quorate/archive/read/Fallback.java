package io.quorate.archive.read;

import io.quorate.archive.format.Point;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.store.ArchiveException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Finds what can be restored in spite of damaged or missing objects, by trying it.
///
/// A chain goes on when it gets a new base. So an older base with more links gives the same state,
/// and the loss of a base costs nothing while the one before it is kept.
final class Fallback {
  private final Timeline timeline;
  private final Replay replay;
  private final EarlierStates earlier;

  Fallback(Timeline timeline, Replay replay) {
    this.timeline = timeline;
    this.replay = replay;
    this.earlier = new EarlierStates(timeline);
  }

  /// Replaces the states of a selection that cannot be restored.
  ///
  /// @param allowsPartial whether a keyspace may come from an earlier point, or be left out
  Selection repair(Selection wanted, boolean allowsPartial) throws IOException {
    List<Selection.State> states = new ArrayList<>();
    List<String> warnings = new ArrayList<>(wanted.warnings());
    boolean isWhole = true;
    for (Selection.State state : wanted.keyspaces()) {
      String name = state.entry().name();
      try {
        states.add(exact(state));
        if (!states.getLast().equals(state)) {
          warnings.add(
              "%s cannot be used, so keyspace %s comes from an older base and its changes; nothing is lost"
                  .formatted(timeline.nameOf(state.base().name()), name));
        }
      } catch (ArchiveException damage) {
        Optional<Selection.State> good = lastGood(state, damage);
        if (!allowsPartial || (good.isEmpty() && wanted.keyspaces().size() == 1)) {
          throw refusal(name, damage, good, wanted.keyspaces().size() > 1);
        }
        good.ifPresent(states::add);
        warnings.add(
            Selection.substitution(state.entry(), good) + ", because " + damage.getMessage());
        isWhole = false;
      }
    }
    if (!isWhole && states.size() > 1 && !warnings.contains(Selection.NOT_WHOLE)) {
      warnings.add(Selection.NOT_WHOLE);
    }
    return new Selection(wanted.timeline(), wanted.point(), states, warnings, wanted.reached());
  }

  private static ArchiveException refusal(
      String name, ArchiveException damage, Optional<Selection.State> good, boolean hasOthers) {
    return new ArchiveException(
        "cannot restore keyspace %s: %s. %s"
            .formatted(
                name,
                damage.getMessage(),
                good.map(state ->
                        "--allow-partial takes it from its last good point, of "
                            + state.stamp().time())
                    .orElse(
                        "No earlier point has a complete copy"
                            + (hasOthers ? "; --allow-partial restores the others" : ""))));
  }

  /// Takes users and settings from an earlier point if those of the selection are damaged.
  Selection withSettings(Selection wanted, boolean allowsPartial) throws IOException {
    List<String> warnings = new ArrayList<>(wanted.warnings());
    for (Point point = wanted.point(); ; ) {
      try {
        var _ = timeline.read(point.settings());
        return new Selection(
            wanted.timeline(),
            wanted.point().withSettings(point.settings()),
            wanted.keyspaces(),
            warnings,
            wanted.reached());
      } catch (ArchiveException damage) {
        Optional<Point> before = earlier.lastPoint(point.settings().point() - 1);
        if (!allowsPartial || before.isEmpty()) {
          throw new ArchiveException(
              "cannot restore the users and settings: %s. %s"
                  .formatted(
                      damage.getMessage(),
                      before.isPresent()
                          ? "--allow-partial takes earlier ones"
                          : "'quorate keyspace restore' does not need them"));
        }
        point = before.get();
        warnings.add(
            "the users and settings after %s are lost, because %s"
                .formatted(point.time(), damage.getMessage()));
      }
    }
  }

  /// The state with the newest base from which it can be restored.
  ///
  /// @throws ArchiveException for the first obstacle, if there is no such base
  Selection.State exact(Selection.State wanted) throws IOException {
    var _ = timeline.read(wanted.entry().leases().block());
    ArchiveException first = null;
    for (Selection.State state = wanted; ; ) {
      try {
        replay.read(state, _ -> {});
        return state;
      } catch (ArchiveException damage) {
        first = first == null ? damage : first;
        Optional<Selection.State> older =
            timeline.pointOf(damage.object()).isPresent()
                ? Optional.empty()
                : earlier.withOlderBase(state);
        // A doubtful base must not silently stand in for one that was compared with the cluster.
        if (older.isEmpty() || (older.get().base().isDoubtful() && !wanted.base().isDoubtful())) {
          throw first;
        }
        state = older.get();
      }
    }
  }

  /// The last state of a keyspace that can be restored, before one that cannot.
  Optional<Selection.State> lastGood(Selection.State failed, ArchiveException cause)
      throws IOException {
    Optional<Selection.State> next = before(failed, cause);
    while (next.isPresent()) {
      try {
        return Optional.of(exact(next.get()));
      } catch (ArchiveException damage) {
        next = before(next.get(), damage);
      }
    }
    return next;
  }

  /// The last state that does not need the damaged object.
  private Optional<Selection.State> before(Selection.State state, ArchiveException damage)
      throws IOException {
    OptionalLong damaged = timeline.pointOf(damage.object());
    Optional<Point> point =
        damaged.isPresent()
            ? earlier.lastPoint(damaged.getAsLong() - 1)
            : earlier.beforeBase(state);
    return point.isPresent()
        ? earlier.lastState(state.entry().name(), point.get())
        : Optional.empty();
  }
}
