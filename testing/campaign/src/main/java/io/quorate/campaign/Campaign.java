package io.quorate.campaign;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds a checkout, runs the stages, and prints their table.
public final class Campaign {
  private static final int EXIT_FAILED = 1;
  private static final int EXIT_USAGE = 64;

  /// For the build, and until the next test class ends, before the time factor.
  private static final Duration TIME_LIMIT = Duration.ofMinutes(30);

  private record Row(String stage, boolean hasPassed, long nanos) {}

  private final Path root;
  private final Path results;
  private final Options options;
  private final PrintStream out;
  private final List<Row> rows = new ArrayList<>();

  /// The source files of the classes whose last run has passed.
  private final Set<String> passed = new TreeSet<>();

  private Campaign(Path root, Path results, Options options, PrintStream out) {
    this.root = root;
    this.results = results;
    this.options = options;
    this.out = out;
  }

  /// @param arguments the checkout, the folder for results, and the user's arguments
  public static void main(String[] arguments) throws IOException, InterruptedException {
    List<String> given = List.of(arguments).subList(2, arguments.length);
    System.exit(run(Path.of(arguments[0]), Path.of(arguments[1]), given, System.out));
  }

  /// Returns the exit code.
  static int run(Path root, Path results, List<String> arguments, PrintStream out)
      throws IOException, InterruptedException {
    Options options;
    List<TestClass> selected;
    try {
      options = Options.parse(arguments);
      selected = options.select(TestClass.in(root));
    } catch (IllegalArgumentException e) {
      out.println("campaign: " + e.getMessage());
      return EXIT_USAGE;
    }
    return new Campaign(root, results, options, out).run(selected) ? 0 : EXIT_FAILED;
  }

  private boolean run(List<TestClass> selected) throws IOException, InterruptedException {
    if (Files.exists(passedFile())) {
      passed.addAll(Files.readAllLines(passedFile()));
    }
    List<TestClass> left = selected.stream().filter(test -> !passed.contains(test.path())).toList();
    return switch (options.mode()) {
      case RUN -> runStages(selected, selected.size());
      case CONTINUE -> runStages(left, selected.size());
      case LEFT -> {
        list(left, selected.size());
        yield left.isEmpty();
      }
      case HELP -> {
        out.print(Options.USAGE);
        yield true;
      }
    };
  }

  private void list(List<TestClass> left, int selected) {
    out.printf("campaign: %d of %d test classes are left%n", left.size(), selected);
    Map<String, String> byModule =
        left.stream()
            .collect(
                Collectors.groupingBy(
                    TestClass::module,
                    TreeMap::new,
                    Collectors.mapping(TestClass::simpleName, Collectors.joining(" "))));
    byModule.forEach((module, names) -> out.printf("  %s: %s%n", module, names));
  }

  private boolean runStages(List<TestClass> classes, int selected)
      throws IOException, InterruptedException {
    classes.forEach(test -> passed.remove(test.path()));
    savePassed();
    if (!classes.isEmpty() && build(classes)) {
      for (Stage stage : Stage.values()) {
        List<TestClass> ofStage = classes.stream().filter(test -> Stage.of(test) == stage).toList();
        if (!ofStage.isEmpty()) {
          runStage(stage, ofStage);
        }
      }
    }
    printTable(classes.size(), selected);
    return hasPassed();
  }

  private boolean build(List<TestClass> classes) throws IOException, InterruptedException {
    long start = System.nanoTime();
    out.println("build");
    Maven maven = maven("build");
    Optional<String> failure = maven.build(classes);
    failure.ifPresent(why -> out.printf("  %s; see %s%n", why, maven.log()));
    rows.add(new Row("build", failure.isEmpty(), System.nanoTime() - start));
    return failure.isEmpty();
  }

  private void runStage(Stage stage, List<TestClass> classes)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    out.printf("%s: %d classes%n", stage.word(), classes.size());
    Maven maven = maven(stage.word());
    Path reports = emptyFolder(results.resolve(stage.word()));
    List<String> mavenOptions = new ArrayList<>(stage.mavenOptions());
    mavenOptions.addAll(options.mavenOptions());
    mavenOptions.add("-Dquorate.test.reports=" + reports);

    StageRun.Verdict verdict =
        new StageRun(maven, new Reports(reports), mavenOptions, out).run(classes);

    if (stage == Stage.SPEED) {
      printOutputOfTests(maven.log());
    }
    verdict.problems().forEach(problem -> out.println("  " + problem));
    verdict.passed().forEach(test -> passed.add(test.path()));
    savePassed();
    rows.add(new Row(stage.word(), verdict.problems().isEmpty(), System.nanoTime() - start));
  }

  /// Maven's own lines begin with their level in brackets.
  private void printOutputOfTests(Path log) throws IOException {
    Files.readAllLines(log, ISO_8859_1).stream()
        .filter(line -> !line.isEmpty() && !line.matches("(\\[[A-Z]+]|\tat |\u001b).*"))
        .forEach(line -> out.println("  " + line));
  }

  private Maven maven(String stage) throws IOException {
    Path log = results.resolve(stage + ".log");
    Files.deleteIfExists(log);
    int factor = options.timeFactor() * (options.isNightly() ? 2 : 1);
    return new Maven(root, log, TIME_LIMIT.multipliedBy(factor));
  }

  private static Path emptyFolder(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(Files.createDirectories(folder))) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    return folder;
  }

  private Path passedFile() {
    return results.resolve("passed.txt");
  }

  private void savePassed() throws IOException {
    Files.createDirectories(results);
    Files.write(passedFile(), passed);
  }

  private boolean hasPassed() {
    return rows.stream().allMatch(Row::hasPassed);
  }

  private void printTable(int classes, int selected) {
    out.printf("%n%-10s %-7s %7s%n", "stage", "result", "minutes");
    rows.forEach(this::print);
    print(new Row("total", hasPassed(), rows.stream().mapToLong(Row::nanos).sum()));
    if (classes < selected) {
      out.printf(
          "%d of %d test classes were left out, because they had passed in an earlier run.%n",
          selected - classes, selected);
    }
  }

  private void print(Row row) {
    out.printf(
        Locale.ROOT,
        "%-10s %-7s %7.1f%n",
        row.stage(),
        row.hasPassed() ? "passed" : "FAILED",
        row.nanos() / 60e9);
  }
}
