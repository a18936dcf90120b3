package io.quorate.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.specification.NilResult;
import io.quorate.checker.transaction.Step;
import io.quorate.histories.AmbiguousName;
import io.quorate.histories.HistoryFile;
import io.quorate.histories.HistoryTooLargeException;
import io.quorate.histories.Level;
import io.quorate.histories.LevelSurvey;
import io.quorate.histories.LoadedHistory;
import io.quorate.histories.MalformedInputException;
import io.quorate.histories.ObjectKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The tables of the pages on consistency are those of the command. With `-Dquorate.rewrite=true`
/// the test writes them.
class ConsistencyDocumentTest {
  private static final Pattern GENERATED =
      Pattern.compile("(<!-- generated: (\\w+) -->\n).*?(<!-- end -->)", Pattern.DOTALL);

  @ParameterizedTest
  @ValueSource(strings = {"docs/consistency.md", "docs/internals/checker.md"})
  void the_document_has_the_levels_names_and_examples_of_the_command(String page)
      throws IOException {
    Path file = Repository.ROOT.resolve(page);
    Map<String, String> tables =
        Map.of(
            "operations", levels(ObjectKind.KV),
            "transactions", levels(ObjectKind.TXN),
            "names", names(),
            "figures", figures(),
            "examples", examples());
    String text = Files.readString(file);
    String expected =
        GENERATED
            .matcher(text)
            .replaceAll(part ->
                Matcher.quoteReplacement(
                    part.group(1) + tables.get(part.group(2)) + part.group(3)));
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(file, expected);
    }
    assertThat(file).hasContent(expected);
  }

  private static String levels(ObjectKind object) {
    String rows =
        Level.of(object).stream()
            .map(level ->
                "| `%s` | %s | %s | %s |%n"
                    .formatted(
                        level.word(),
                        level.definition(),
                        level.forbids(),
                        level.next().stream()
                            .map(next -> "`" + next.word() + "`")
                            .collect(Collectors.joining(", "))))
            .collect(Collectors.joining());
    return "| level | guarantees | forbids, for example | implies |\n| --- | --- | --- | --- |\n"
        + rows;
  }

  private static String names() {
    Map<List<AmbiguousName.Meaning>, String> names = new LinkedHashMap<>();
    for (AmbiguousName name : AmbiguousName.ALL) {
      names.merge(name.meanings(), "`" + name.word() + "`", (one, other) -> one + ", " + other);
    }
    StringBuilder rows = new StringBuilder("| name | can mean |\n| --- | --- |\n");
    names.forEach((meanings, words) -> {
      String text =
          meanings.stream()
              .map(each -> "`%s`: %s".formatted(each.model(), each.usage()))
              .collect(Collectors.joining("; "));
      rows.append("| %s | %s |%n".formatted(words, text));
    });
    return rows.toString();
  }

  private static String figures() throws IOException {
    StringBuilder text = new StringBuilder("```\n");
    for (String name : List.of("a", "b", "c")) {
      LoadedHistory history = figure(Repository.EXAMPLES.resolve("figure-" + name + ".edn"));
      String line = new CounterExample(history.operations(), "").timeLine();
      text.append(
          "%s: %s%n%s%n"
              .formatted(name, LevelSurvey.of(history, Limit.ordinary()).summary(), line));
    }
    return text.toString().stripTrailing() + "\n```\n";
  }

  private static LoadedHistory figure(Path path) throws IOException {
    try (HistoryFile file = HistoryFile.open(path)) {
      return file.read(ObjectKind.KV, Optional.empty(), NilResult.ABSENT);
    } catch (MalformedInputException | HistoryTooLargeException e) {
      throw new AssertionError(path.toString(), e);
    }
  }

  private static String examples() {
    String rows =
        ExampleHistory.all().stream()
            .map(example ->
                "| `%s` | `%s` | `%s` |%n"
                    .formatted(
                        example.allowed().word(),
                        example.forbidden().word(),
                        compact(example.load().operations())))
            .collect(Collectors.joining());
    return "| level | not | history |\n| --- | --- | --- |\n" + rows;
  }

  private static String compact(List<Operation> operations) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < operations.size(); i++) {
      Operation each = operations.get(i);
      if (i > 0) {
        text.append(operations.get(i - 1).precedes(each) ? "; " : " \\|\\| ");
      }
      text.append(each.process()).append(": ").append(steps(each));
    }
    boolean written = operations.stream().anyMatch(each -> steps(each).contains("w "));
    text.append(written ? "" : ", which a failed transaction wrote");
    return text.toString().replace(":x", "x").replace(":y", "y");
  }

  private static String steps(Operation operation) {
    if (operation.result() instanceof List<?> steps && steps.getFirst() instanceof Step) {
      return steps.stream().map(Object::toString).collect(Collectors.joining(", "));
    }
    List<?> pair = (List<?>) operation.result();
    boolean reads = ((List<?>) operation.argument()).get(1) == Nil.NIL;
    return "%s %s %s".formatted(reads ? "r" : "w", pair.get(0), pair.get(1));
  }
}
