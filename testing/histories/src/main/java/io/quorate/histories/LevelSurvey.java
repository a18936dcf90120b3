package io.quorate.histories;

import io.quorate.checker.Limit;
import io.quorate.checker.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Which levels a history has. A history that has a level has all weaker ones, too, so only a few
/// of them are checked.
///
/// @param verdicts of the strongest levels that the history has, of the weakest ones that it does
///   not have, and of those that are undecided
public record LevelSurvey(Map<Level, Verdict> verdicts) implements Findings {
  /// Most histories have the strongest level. Otherwise the weakest ones are checked first, because
  /// their checks are fast. Each check may use half of the time that is left.
  ///
  /// @param limit for all checks together
  public static LevelSurvey of(LoadedHistory history, Limit limit) {
    long end = System.nanoTime() + limit.time().toNanos();
    List<Level> levels = new ArrayList<>(history.levels().reversed());
    levels.addFirst(levels.removeLast());
    Map<Level, Verdict> verdicts = new EnumMap<>(Level.class);
    for (Level level : levels) {
      if (!follows(level, verdicts)) {
        Duration half = Duration.ofNanos(Math.max(0, end - System.nanoTime()) / 2);
        verdicts.put(level, history.check(Set.of(level), new Limit(half, limit.bytes())));
      }
    }
    Map<Level, Verdict> all = Map.copyOf(verdicts);
    verdicts.keySet().removeIf(level -> follows(level, all));
    return new LevelSurvey(verdicts);
  }

  /// Whether the verdict about a level follows from those about others.
  private static boolean follows(Level level, Map<Level, Verdict> verdicts) {
    return verdicts.entrySet().stream()
        .filter(other -> other.getKey() != level)
        .anyMatch(other ->
            switch (other.getValue()) {
              case Verdict.Holds _ -> other.getKey().implies(level);
              case Verdict.Violated _ -> level.implies(other.getKey());
              case Verdict.Undecided _ -> false;
            });
  }

  /// The names of the levels, such as `sequential, not linearizable`.
  public String summary() {
    return Stream.of(
            names(Verdict.Holds.class, ""),
            names(Verdict.Violated.class, "not "),
            names(Verdict.Undecided.class, "undecided "))
        .flatMap(each -> each)
        .collect(Collectors.joining(", "));
  }

  private Stream<String> names(Class<? extends Verdict> verdict, String before) {
    return verdicts.keySet().stream()
        .filter(level -> verdict.isInstance(verdicts.get(level)))
        .map(level -> before + level.word());
  }

  /// `holds` if the history has some level, and `violated` if it does not even have the weakest.
  @Override
  public Verdict verdict() {
    return verdicts.values().stream()
        .min((one, other) -> Integer.compare(rank(one), rank(other)))
        .orElseThrow();
  }

  private static int rank(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Holds _ -> 0;
      case Verdict.Undecided _ -> 1;
      case Verdict.Violated _ -> 2;
    };
  }
}
