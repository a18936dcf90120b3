package io.quorate.app;

import java.util.List;
import java.util.stream.Stream;

/// Runs the usual commands of a client, in the process that records their AOT cache
/// ([AotCacheCommand]).
final class CommandTraining {
  private static final List<String> COMMANDS =
      List.of(
          "put a b",
          "get a",
          "get --prefix a -w json",
          "del a",
          "member list -w table",
          "endpoint status",
          "endpoint health",
          "lease grant 5",
          "status");

  private CommandTraining() {}

  /// @param arguments an endpoint, one with TLS, and the folder with the certificate for that
  public static void main(String[] arguments) {
    LogbackProvider.install();
    for (String command : COMMANDS) {
      run(command, "--endpoints=" + arguments[0]);
    }
    String certificate = arguments[2] + "/cert.pem";
    run(
        "get a",
        "--endpoints=" + arguments[1],
        "--cacert=" + certificate,
        "--cert=" + certificate,
        "--key=" + arguments[2] + "/key.pem");
    System.exit(0);
  }

  private static void run(String command, String... options) {
    var _ =
        Main.runTool(
            Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(options))
                .toArray(String[]::new));
  }
}
