package io.quorate.app;

import static io.quorate.app.ArchiverProcess.ARCHIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.cli.process.Quorate;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The launcher finds the libraries for S3 and encryption, and only for these commands.
@SystemTest
class ArchiverProcessTest {
  @TempDir private Path folder;

  @Test
  void the_archive_outlives_its_store_its_archiver_and_a_member() throws Exception {
    try (LocalCluster cluster = new LocalCluster(folder, 3, Quorate.server(), List.of())) {
      cluster.start();
      try (EtcdClient client =
              EtcdClient.of(cluster.nodes().getLast().endpoint(), Duration.ofSeconds(30));
          ArchiverProcess archiver =
              new ArchiverProcess(
                  folder.resolve("archiver"), List.of("--endpoints=" + cluster.endpoints()))) {
        client.createKeyspace("blue");
        put(client, "before");
        archiver.awaitPoint();
        archiver.store().close();
        put(client, "without-store");
        cluster.nodes().getFirst().kill();
        archiver.store().start();
        Instant afterOutage = archiver.awaitPoint();
        archiver.kill();
        put(client, "without-archiver");
        archiver.start();
        archiver.awaitPoint();

        archiver
            .asRoot("keyspace restore then %s --from blue --at %s".formatted(ARCHIVE, afterOutage))
            .runChecked();
        archiver
            .asRoot("keyspace restore now %s --from blue --at latest".formatted(ARCHIVE))
            .runChecked();
        assertThat(keys(client, "then")).containsExactly("before", "without-store");
        assertThat(keys(client, "now"))
            .containsExactly("before", "without-archiver", "without-store");
        assertThat(archiver.reading("archive verify " + ARCHIVE).runChecked()).contains("intact");
        assertThat(
                archiver
                    .reading("archive list " + ARCHIVE)
                    .variable("AWS_SECRET_ACCESS_KEY", "wrong")
                    .run()
                    .output())
            .contains("SignatureDoesNotMatch")
            .hasLineCount(1);
        try (Stream<Path> open =
            Files.list(Path.of("/proc", Long.toString(cluster.nodes().getLast().pid()), "fd"))) {
          assertThat(open.map(ArchiverProcessTest::target))
              .noneMatch(file -> file.contains("/lib/archive/"));
        }
      }
    }
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException _) {
      return ""; // it was closed meanwhile
    }
  }

  private static void put(EtcdClient client, String key) {
    LocalCluster.await(
        "a put",
        () ->
            Optional.of(client.inKeyspace("blue").put(Bytes.utf8(key), Bytes.EMPTY))
                .filter(Outcome.Done.class::isInstance));
  }

  private static List<String> keys(EtcdClient client, String keyspace) {
    return client
        .inKeyspace(keyspace)
        .getPrefix(Bytes.EMPTY, ReadLevel.LINEARIZABLE)
        .keyValues()
        .stream()
        .map(each -> each.key().toUtf8())
        .toList();
  }
}
