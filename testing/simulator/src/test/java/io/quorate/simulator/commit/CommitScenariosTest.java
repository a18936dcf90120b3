package io.quorate.simulator.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Runs the scripts in the resources. `-Dquorate.rewrite=true` writes the diagrams again; review
/// the difference as carefully as code.
class CommitScenariosTest {
  private static final Path HOME =
      Path.of(System.getProperty("basedir", "."), "src/main/resources/META-INF/scenarios/commit");
  private static final boolean REWRITE = Boolean.getBoolean("quorate.rewrite");

  @TestFactory
  Stream<DynamicTest> scenarios() throws IOException {
    try (Stream<Path> files = Files.list(HOME)) {
      List<Path> scripts = files.sorted().toList();
      assertThat(scripts).isNotEmpty();
      return scripts.stream()
          .map(file ->
              DynamicTest.dynamicTest(
                  file.getFileName().toString(), file.toUri(), () -> run(file)));
    }
  }

  private static void run(Path file) throws IOException {
    String expected = Files.readString(file);
    CommitScript script = CommitScript.parse(expected);
    CommitResult run = CommitSimulation.runWithTrace(script.scenario());
    assertThat(run.unreached()).isEmpty();
    String actual = script.text(run);
    if (REWRITE) {
      Files.writeString(file, actual);
    } else {
      assertThat(actual).isEqualTo(expected);
    }
  }
}
