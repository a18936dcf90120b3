package io.quorate.testkit;

import io.quorate.bytes.system.Child;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A server in a process of its own, for tests whose JVM is too old for it. The process has the
/// class path of the tests, and writes its log to their standard error.
final class ServerInProcess implements NodeServer {
  private static final List<String> OPTIONS =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-Xmx512m",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  private final Process process;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  private ServerInProcess(Process process) {
    this.process = process;
  }

  /// Returns when the server listens.
  ///
  /// @param java the program
  /// @param flags as for the command `quorate server`
  /// @throws IllegalStateException if the server does not start; the message says why
  static NodeServer start(Path java, List<String> flags) {
    List<String> command = new ArrayList<>(List.of(java.toString()));
    command.addAll(OPTIONS);
    command.addAll(List.of("-cp", classPath(), ServerMain.class.getName()));
    command.addAll(flags);
    try {
      Process process = Child.of(command).errorsTo(Redirect.INHERIT).start();
      ServerInProcess server = new ServerInProcess(process);
      BufferedReader answers = process.inputReader();
      server.expect(ServerMain.STARTED, answers);
      Thread reader = new Thread(() -> server.awaitReady(answers), "server-process");
      reader.setDaemon(true);
      reader.start();
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + java, e);
    }
  }

  /// The tests may be modules.
  private static String classPath() {
    return Stream.of("java.class.path", "jdk.module.path")
        .map(System::getProperty)
        .filter(Objects::nonNull)
        .filter(path -> !path.isEmpty())
        .collect(Collectors.joining(System.getProperty("path.separator")));
  }

  private void expect(String word, BufferedReader answers) throws IOException {
    String answer = answers.readLine();
    if (!word.equals(answer)) {
      kill();
      throw new IllegalStateException(
          answer == null
              ? "the process of the server has ended with exit code " + process.exitValue()
              : "the server does not start: " + answer);
    }
  }

  private void awaitReady(BufferedReader answers) {
    try {
      expect(ServerMain.READY, answers);
      ready.complete(null);
    } catch (IOException | RuntimeException e) {
      ready.completeExceptionally(e);
    }
  }

  @Override
  public void awaitReady() {
    ready.orTimeout(QuorateServer.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  @Override
  public void stop() {
    try {
      process.getOutputStream().write(ServerMain.STOP);
      process.getOutputStream().flush();
      process.waitFor(QuorateServer.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (IOException e) {
      // It has ended already.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    kill();
  }

  @Override
  public void kill() {
    process.destroyForcibly().onExit().join();
  }
}
