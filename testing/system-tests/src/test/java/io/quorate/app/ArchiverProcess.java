package io.quorate.app;

import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.Minio;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/// `quorate archive run` as a process, with a bucket in MinIO.
final class ArchiverProcess implements AutoCloseable {
  static final String ARCHIVE = "s3://%s/prod".formatted(Minio.BUCKET);

  private final Path folder;
  private final List<String> connection;
  private final Minio minio;
  private Process process;

  /// @param connection the options with which root reaches the cluster
  ArchiverProcess(Path folder, List<String> connection) throws Exception {
    this.folder = Files.createDirectories(folder);
    this.connection = connection;
    this.minio = new Minio(folder);
    quorate("archive key archive.key").runChecked();
    start();
  }

  Minio store() {
    return minio;
  }

  private Child quorate(String line) {
    return Quorate.process(Quorate.command(List.of(line.split(" "))))
        .variables(Minio.CLIENT_VARIABLES)
        .variable("AWS_ENDPOINT_URL", minio.endpoint().toString())
        .in(folder);
  }

  /// A command that needs the key.
  Child reading(String line) {
    return quorate(line + " --key-file archive.key");
  }

  /// A command that needs the cluster, too.
  Child asRoot(String line) {
    return reading(line).arguments(connection.toArray(String[]::new));
  }

  /// A command that needs only the cluster.
  Child withoutKey(String line) {
    return quorate(line).arguments(connection.toArray(String[]::new));
  }

  void start() throws IOException {
    process =
        asRoot("archive run --interval 2s --to " + ARCHIVE)
            .appendLog(folder.resolve("archiver.log"))
            .start();
  }

  void kill() {
    process.destroyForcibly().onExit().join();
  }

  /// Waits for a point with all keyspaces that has everything written so far, and returns its time.
  /// The next point may have read a keyspace already.
  Instant awaitPoint() {
    return awaitPointAfter(awaitPointAfter(Instant.now()));
  }

  private Instant awaitPointAfter(Instant time) {
    return LocalCluster.await(
        "a restore point",
        () -> {
          try {
            Child.Result list = reading("archive list --keyspace * --json " + ARCHIVE).run();
            return list.exitCode() != 0
                ? Optional.empty()
                : JsonMapper.shared().readTree(list.output()).findValuesAsString("to").stream()
                    .map(Instant::parse)
                    .filter(time::isBefore)
                    .findFirst();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Override
  public void close() {
    kill();
    minio.close();
  }
}
