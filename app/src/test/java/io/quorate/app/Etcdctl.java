package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.Programs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// etcd's own command line.
final class Etcdctl {
  private static final Path COMMAND = Path.of("/usr/bin/etcdctl");

  private Etcdctl() {}

  static void requireInstalled() {
    Programs.require(COMMAND, "etcd-client");
  }

  /// Runs a command that must succeed, and returns its output.
  static String run(String endpoints, String... arguments)
      throws IOException, InterruptedException {
    Process process = process(endpoints, arguments);
    String output = output(process);
    assertThat(process.waitFor()).as(output).isZero();
    return output.strip();
  }

  /// As [#run], with an input.
  static String runWith(String input, String endpoints, String... arguments)
      throws IOException, InterruptedException {
    Process process = process(endpoints, arguments);
    try (OutputStream typed = process.getOutputStream()) {
      typed.write(input.getBytes(StandardCharsets.UTF_8));
    }
    String output = output(process);
    assertThat(process.waitFor()).as(output).isZero();
    return output.strip();
  }

  static String run(ServerProcess node, String... arguments)
      throws IOException, InterruptedException {
    return run(node.endpoint().toString(), arguments);
  }

  /// Runs a command that must fail, and returns its error.
  static String fails(ServerProcess node, String... arguments)
      throws IOException, InterruptedException {
    return fails(node.endpoint().toString(), arguments);
  }

  static String fails(String endpoints, String... arguments)
      throws IOException, InterruptedException {
    Process process = process(endpoints, arguments);
    String output = output(process);
    assertThat(process.waitFor()).as(output).isNotZero();
    return output.strip();
  }

  private static Process process(String endpoints, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(COMMAND.toString(), "--endpoints=" + endpoints));
    command.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    return builder.start();
  }

  private static String output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
