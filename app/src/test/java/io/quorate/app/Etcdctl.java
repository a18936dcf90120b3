package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.Programs;
import java.io.IOException;
import java.nio.file.Path;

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
    return runWith("", endpoints, arguments);
  }

  /// As [#run], with an input.
  static String runWith(String input, String endpoints, String... arguments)
      throws IOException, InterruptedException {
    return command(endpoints, arguments).input(input).runChecked().strip();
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
    Child.Result result = command(endpoints, arguments).run();
    assertThat(result.exitCode()).as(result.output()).isNotZero();
    return result.output().strip();
  }

  private static Child command(String endpoints, String... arguments) {
    return Child.of(COMMAND.toString(), "--endpoints=" + endpoints)
        .arguments("--dial-timeout=60s", "--command-timeout=60s")
        .arguments(arguments)
        .variable("ETCDCTL_API", "3");
  }
}
