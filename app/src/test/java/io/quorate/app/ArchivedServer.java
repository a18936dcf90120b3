package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Program;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A server and its archivers in this process, with the commands of a user.
final class ArchivedServer implements AutoCloseable {
  /// The archive in the folder of the test, with its key.
  static final String ARCHIVE = "@archive --key-file @key";

  private final Path folder;
  private final int port = LocalCluster.freePorts(1).getFirst();
  private final List<Thread> archivers = new ArrayList<>();
  private final StringWriter archiverLog = new StringWriter();
  private EtcdServer server;
  private String login = "";
  private String out = "";

  ArchivedServer(Path folder, String... flags) {
    this.folder = folder;
    this.server = LoneServer.start(folder.resolve("data"), port, flags);
    run(0, "archive key @key");
  }

  /// Another server takes over the address.
  void restart(String directory, Runnable meanwhile, String... flags) {
    server.close();
    meanwhile.run();
    server = LoneServer.start(folder.resolve(directory), port, flags);
  }

  void logIn(String user) {
    login = " --user " + user;
  }

  EtcdClient client() {
    return EtcdClient.of(new Endpoint("127.0.0.1", port), Duration.ofMinutes(1));
  }

  void startArchiver() {
    startArchiver(ARCHIVE);
  }

  void startArchiver(String target) {
    String line = "archive run --interval 1s --to " + target;
    archivers.add(
        Thread.ofPlatform()
            .start(
                () -> CommandRun.of(Program.QUORATE, located(line + connection()), archiverLog)));
  }

  void awaitLog(String text) {
    LocalCluster.await(
        text, () -> Optional.of(archiverLog.toString()).filter(log -> log.contains(text)));
  }

  void stopArchivers() {
    archivers.forEach(Thread::interrupt);
    for (Thread archiver : archivers) {
      LocalCluster.await(
          "the end of an archiver", () -> Optional.of(archiver).filter(each -> !each.isAlive()));
    }
    archivers.clear();
  }

  /// Waits for a point with all keyspaces that has everything written so far, and returns its time.
  String awaitPoint() {
    return awaitPointAfter(Instant.parse(awaitPointAfter(Instant.now())));
  }

  private String awaitPointAfter(Instant time) {
    return LocalCluster.await(
        "a restore point",
        () -> {
          CommandRun list = CommandRun.of(located("archive list --json --keyspace * " + ARCHIVE));
          return list.code() != 0
              ? Optional.empty()
              : JsonMapper.shared().readTree(list.out()).findValuesAsString("to").stream()
                  .filter(end -> Instant.parse(end).isAfter(time))
                  .findFirst();
        });
  }

  /// Repeats a command until it succeeds with this text.
  void await(String line, String text) {
    LocalCluster.await(
        text,
        () ->
            Optional.of(CommandRun.of(located(line)))
                .filter(run -> run.code() == 0 && run.out().contains(text)));
  }

  String ask(int exitCode, String line) {
    return run(exitCode, line + connection());
  }

  /// @param err gets the messages while the command runs
  CommandRun ask(String line, StringWriter err) {
    return CommandRun.of(Program.QUORATE, located(line + connection()), err);
  }

  private String connection() {
    return " --command-timeout=60s --endpoints=127.0.0.1:" + port + login;
  }

  /// Returns both outputs. An `@` stands for the folder of the test.
  String run(int exitCode, String line) {
    CommandRun run = CommandRun.of(located(line));
    assertThat(run.code()).as(() -> line + ": " + run).isEqualTo(exitCode);
    assertThat(run.err()).doesNotContain("\tat ");
    out = run.out();
    return run.out() + run.err();
  }

  private String located(String line) {
    return line.replace("@", folder + "/");
  }

  /// The output of the last command.
  JsonNode json() {
    return JsonMapper.shared().readTree(out);
  }

  /// The keys and values of a keyspace, in one line.
  String keys(String keyspace) {
    return ask(0, "get  --prefix --keyspace " + keyspace).strip().replace('\n', ' ');
  }

  /// The files in a folder of each timeline, sorted by name.
  List<Path> objects(String kind) throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("archive"))) {
      return files.filter(file -> file.getParent().endsWith(kind)).sorted().toList();
    }
  }

  @Override
  public void close() {
    stopArchivers();
    server.close();
  }
}
