package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A process that runs beside a test, with its output in a file.
record RunningProgram(Process process, Path log) implements AutoCloseable {
  static RunningProgram start(Child child, Path folder) throws IOException {
    Path log = Files.createTempFile(folder, "program", ".log");
    return new RunningProgram(child.log(log).start(), log);
  }

  void awaitOutput(String text) {
    var _ =
        LocalCluster.await(
            "the output " + text,
            () -> {
              boolean wasAlive = process.isAlive();
              String output = output();
              if (!wasAlive) {
                assertThat(output).as("the output of a program that has ended").contains(text);
              }
              return Optional.of(output).filter(all -> all.contains(text));
            });
  }

  private String output() {
    try {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Sends SIGTERM, and fails unless that ends the program.
  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroy();
    try {
      assertThat(process.onExit()).as(this::output).succeedsWithin(2, TimeUnit.MINUTES);
    } finally {
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
