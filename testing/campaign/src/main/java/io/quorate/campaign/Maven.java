package io.quorate.campaign;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs Maven in a checkout, and appends its output to a log.
///
/// @param timeLimit after which a run without progress is killed, so that a test that hangs cannot
///   stop the campaign
record Maven(Path root, Path log, Duration timeLimit) {
  private static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(1);

  /// As in `folder/module/target/failsafe-reports/failsafe-summary.xml`.
  private static final int SUMMARY_DEPTH = 5;

  /// Reports how far a run has come.
  @FunctionalInterface
  interface Progress {
    /// Returns the number of classes that have ended.
    int show() throws IOException;
  }

  /// Packages what these classes need, and runs no tests.
  ///
  /// @return why Maven failed, if it did
  Optional<String> build(List<TestClass> classes) throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("verify", "-DskipTests"));
    // Servers also need the AOT caches, which the module of the archive creates.
    if (classes.stream().noneMatch(TestClass::isProcessTest)) {
      arguments.addAll(modules(classes));
    }
    return run(arguments, () -> 0);
  }

  /// Runs classes that [#build] has built. The goals are named, because the phase `verify` would
  /// make the jars and the AOT caches again for each stage.
  ///
  /// @return why Maven failed, if it did
  Optional<String> test(List<TestClass> classes, List<String> options, Progress progress)
      throws IOException, InterruptedException {
    deleteSummaries();
    List<String> arguments =
        new ArrayList<>(List.of("--fail-at-end", "-Dmaven.main.skip", "test-compile"));
    arguments.addAll(List.of("surefire:test", "failsafe:integration-test", "failsafe:verify"));
    arguments.addAll(modules(classes));
    arguments.add("-Dtest=" + files(classes, false));
    arguments.add("-Dit.test=" + files(classes, true));
    arguments.addAll(options);
    return run(arguments, progress);
  }

  /// The goal `failsafe:verify` would find the failure of an earlier run in a module's summary.
  private void deleteSummaries() throws IOException {
    try (Stream<Path> summaries =
        Files.find(root, SUMMARY_DEPTH, (file, _) -> file.endsWith("failsafe-summary.xml"))) {
      for (Path summary : summaries.toList()) {
        Files.delete(summary);
      }
    }
  }

  private static List<String> modules(List<TestClass> classes) {
    String folders =
        classes.stream().map(TestClass::module).distinct().collect(Collectors.joining(","));
    return List.of("--projects", folders, "--also-make");
  }

  private static String files(List<TestClass> classes, boolean areProcessTests) {
    String files =
        classes.stream()
            .filter(test -> test.isProcessTest() == areProcessTests)
            .map(TestClass::fileInModule)
            .collect(Collectors.joining(","));
    return files.isEmpty() ? "none" : files;
  }

  private Optional<String> run(List<String> arguments, Progress progress)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(root.resolve(".ci/maven").toString()));
    command.addAll(arguments);
    Process maven =
        new ProcessBuilder(command)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    Thread onSignal = new Thread(() -> kill(maven));
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      return await(maven, progress);
    } finally {
      kill(maven);
      Runtime.getRuntime().removeShutdownHook(onSignal);
    }
  }

  private Optional<String> await(Process maven, Progress progress)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeLimit.toNanos();
    int endedBefore = 0;
    while (!maven.waitFor(
        Math.min(PROGRESS_INTERVAL.toNanos(), deadline - System.nanoTime()),
        TimeUnit.NANOSECONDS)) {
      int ended = progress.show();
      if (ended > endedBefore) {
        endedBefore = ended;
        deadline = System.nanoTime() + timeLimit.toNanos();
      } else if (System.nanoTime() - deadline >= 0) {
        return Optional.of(
            "Maven was killed after %d minutes without progress".formatted(timeLimit.toMinutes()));
      }
    }
    int code = maven.exitValue();
    return code == 0 ? Optional.empty() : Optional.of("Maven exited with code " + code);
  }

  private static void kill(Process maven) {
    List<ProcessHandle> descendants = maven.descendants().toList();
    maven.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
  }
}
