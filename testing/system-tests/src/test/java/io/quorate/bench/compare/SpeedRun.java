package io.quorate.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.ReleaseBuild;
import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.ListedRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// The output of a benchmark that has exited with 0. It needs an idle machine.
///
/// Each benchmark has a test class of its own. The campaign measures progress and keeps verdicts by
/// class, and would take a class with several benchmarks for one that hangs.
record SpeedRun(List<String> lines) {
  /// Variables that change the settings of a server or its JVM. The build sets one of them for
  /// other tests.
  private static final Pattern SETTINGS =
      Pattern.compile("(QUORATE|ETCD)_.*|JDK_JAVA_OPTIONS|JAVA_TOOL_OPTIONS|_JAVA_OPTIONS");

  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /// Has the verdicts, or the error.
  private static final int LAST_LINES = 20;

  static SpeedRun of(String command, Path folder) throws IOException, InterruptedException {
    return of(List.of(command.split(" ", -1)), folder);
  }

  static SpeedRun nextToPreviousRelease(String options, Path folder) throws Exception {
    System.out.println("The baseline is release " + previousRelease() + ".");
    Path baseline = ReleaseBuild.of(previousRelease()).launcher();
    requireAotCache(baseline.getParent());
    List<String> compare =
        new ArrayList<>(
            List.of("bench", "compare", "--fail-on-regression", "--baseline=" + baseline));
    compare.addAll(List.of(options.split(" ", -1)));
    return of(compare, folder);
  }

  /// `-Dquorate.previous=0.3` names another one.
  static String previousRelease() throws Exception {
    String given = System.getProperty("quorate.previous", "");
    return given.isEmpty() ? ListedRelease.previous().number() : given;
  }

  String lastLine() {
    return lines.getLast();
  }

  /// From the row of the verdicts that begins with these words.
  double medianRatio(String cost) {
    String row = lines.reversed().stream().filter(l -> l.startsWith(cost)).findFirst().get();
    return Double.parseDouble(row.split(" {2,}", -1)[1]);
  }

  /// The report, which follows the lines about the progress.
  String json() {
    return String.join("\n", lines.stream().dropWhile(line -> !line.startsWith("{")).toList());
  }

  private static SpeedRun of(List<String> command, Path folder)
      throws IOException, InterruptedException {
    // The launcher creates the AOT caches if they are missing or outdated.
    var _ = run("record", List.of("version"));
    requireAotCache(Checkout.ROOT);

    List<String> arguments = new ArrayList<>(command);
    arguments.add("--dir=" + folder);
    return new SpeedRun(run("no", arguments));
  }

  private static void requireAotCache(Path checkout) {
    assertThat(checkout.resolve("app/target/server.aot")).isNotEmptyFile();
  }

  /// Runs `quorate` with the default settings of users, and prints its output as it comes.
  ///
  /// @param build the value of `QUORATE_BUILD`
  private static List<String> run(String build, List<String> arguments)
      throws IOException, InterruptedException {
    Process process =
        Child.of(Quorate.command(arguments))
            .withoutVariables(SETTINGS.asMatchPredicate())
            .variable("QUORATE_BUILD", build)
            .start();
    // After SIGTERM the command stops its servers.
    CompletableFuture.delayedExecutor(TIMEOUT.toMinutes(), TimeUnit.MINUTES)
        .execute(process::destroy);
    try {
      List<String> lines = process.inputReader(UTF_8).lines().peek(System.out::println).toList();
      List<String> last = lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size());
      int exitCode = process.waitFor();
      assertThat(exitCode)
          .withFailMessage(() -> "exit code %d:%n%s".formatted(exitCode, String.join("\n", last)))
          .isZero();
      return lines;
    } finally {
      process.destroy();
    }
  }
}
