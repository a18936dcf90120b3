package io.quorate.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.Limit;
import io.quorate.checker.Verdict;
import io.quorate.histories.Level;
import io.quorate.histories.LoadedHistory;
import io.quorate.histories.ObjectKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The example histories are the smallest ones: a search through all histories, the simplest first,
/// finds them. With `-Dquorate.rewrite=true` it writes their files.
class ExampleHistoriesTest {
  private static final int STEPS_MAX = 5;

  private final Map<ExampleHistory, SmallHistory> smallest = new LinkedHashMap<>();

  @ParameterizedTest
  @EnumSource(names = {"KV", "TXN"})
  void neighbouring_levels_are_separated_by_the_smallest_history(ObjectKind object)
      throws IOException {
    List<ExampleHistory> examples =
        ExampleHistory.all().stream().filter(each -> each.object() == object).toList();
    IntStream.rangeClosed(1, STEPS_MAX)
        .boxed()
        .flatMap(steps -> SmallHistory.Shape.of(object != ObjectKind.TXN, steps).stream())
        .takeWhile(shape -> smallest.size() < examples.size())
        .forEach(shape -> SmallHistory.forEach(shape, history -> compare(history, examples)));
    assertThat(smallest).containsOnlyKeys(examples);
    for (ExampleHistory example : examples) {
      Path file = Repository.EXAMPLES.resolve(example.fileName());
      String text = smallest.get(example).text();
      if (Boolean.getBoolean("quorate.rewrite")) {
        Files.writeString(file, text);
      }
      assertThat(file).hasContent(text);
    }
  }

  private void compare(SmallHistory history, List<ExampleHistory> examples) {
    LoadedHistory loaded = history.load();
    Map<Level, Boolean> verdicts = new EnumMap<>(Level.class);
    for (ExampleHistory example : examples) {
      if (!smallest.containsKey(example)
          && holds(loaded, example.allowed(), verdicts)
          && !holds(loaded, example.forbidden(), verdicts)) {
        smallest.put(example, history);
      }
    }
  }

  private static boolean holds(LoadedHistory history, Level level, Map<Level, Boolean> verdicts) {
    return verdicts.computeIfAbsent(
        level, absent -> history.check(Set.of(level), Limit.ordinary()) instanceof Verdict.Holds);
  }
}
