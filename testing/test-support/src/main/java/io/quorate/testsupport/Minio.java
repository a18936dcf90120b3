package io.quorate.testsupport;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// A MinIO server with one bucket, which `.ci/install` has installed.
public final class Minio implements AutoCloseable {
  public static final String USER = "archiver";
  public static final String PASSWORD = "password-of-the-test";
  public static final String BUCKET = "backups";

  /// With these variables, the AWS SDK looks nowhere else for credentials or a region.
  public static final Map<String, String> CLIENT_VARIABLES =
      Map.of(
          "AWS_ACCESS_KEY_ID",
          USER,
          "AWS_SECRET_ACCESS_KEY",
          PASSWORD,
          "AWS_REGION",
          "us-east-1",
          "AWS_EC2_METADATA_DISABLED",
          "true");

  private static final Path PROGRAM =
      Path.of(System.getProperty("user.home"), ".cache/quorate/minio/bin/minio");
  private static final Duration START_MAX = Duration.ofMinutes(1);

  private final Path folder;
  private final int port;
  private Process process;

  /// On the loopback interface.
  public Minio(Path folder) throws IOException, InterruptedException {
    if (!Files.isExecutable(PROGRAM)) {
      throw new AssertionError(PROGRAM + " is missing; run .ci/install");
    }
    this.folder = folder;
    this.port = FreePorts.find(1).get(0);
    Files.createDirectories(folder.resolve("minio").resolve(BUCKET));
    this.process = launch();
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  /// After [#close], with the same objects.
  public void start() throws IOException, InterruptedException {
    process = launch();
  }

  private Process launch() throws IOException, InterruptedException {
    Path log = folder.resolve("minio.log");
    ProcessBuilder builder =
        new ProcessBuilder(
                PROGRAM.toString(),
                "server",
                folder.resolve("minio").toString(),
                "--address",
                "127.0.0.1:" + port)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "MINIO_ROOT_USER",
                USER,
                "MINIO_ROOT_PASSWORD",
                PASSWORD,
                "MINIO_BROWSER",
                "off",
                "MINIO_UPDATE",
                "off",
                "HOME",
                folder.toString()));
    Process started = builder.start();
    long begun = System.nanoTime();
    while (!isReady()) {
      if (!started.isAlive() || System.nanoTime() - begun > START_MAX.toNanos()) {
        started.destroyForcibly();
        throw new AssertionError("MinIO does not start: " + Files.readString(log));
      }
      Thread.sleep(50);
    }
    return started;
  }

  private boolean isReady() {
    try {
      endpoint().resolve("/minio/health/cluster").toURL().openStream().close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
