package io.quorate.app;

import static io.quorate.app.ArchivedServer.ARCHIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.archive.format.Archive;
import io.quorate.testsupport.RewriteTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Every later release must read the sample of each format of archives. It has its key beside it.
class StoredArchiveTest {
  private static final Path SAMPLES = Path.of("src/test/resources/io/quorate/app");

  /// More links than one run has.
  private static final int WRITES = 40;

  @TempDir private Path folder;

  /// The present format comes last.
  private static final List<String> FORMATS = List.of("1", "1-with-appendix");

  private static Path sample(String format) {
    return SAMPLES.resolve("archive-%s.zip".formatted(format));
  }

  @Test
  void the_present_format_has_a_sample() {
    assertThat(FORMATS.getLast()).startsWith(Integer.toString(Archive.VERSION));
  }

  @ParameterizedTest
  @FieldSource("FORMATS")
  void each_format_is_restored(String format) throws IOException {
    try (ArchivedServer server = new ArchivedServer(folder)) {
      unpack(sample(format));
      assertThat(server.run(0, "archive verify " + ARCHIVE)).contains("intact");
      server.ask(0, "keyspace restore dropped %s --at latest".formatted(ARCHIVE));
      assertThat(server.keys("dropped")).isEqualTo("gone 1");
      server.ask(0, "keyspace restore early %s --from blue --revision 5".formatted(ARCHIVE));
      assertThat(server.keys("early")).isEqualTo("count 2 first 1");

      server.run(0, "archive extract %s @all.db".formatted(ARCHIVE));
      server.restart("new", () -> server.run(0, "restore @all.db --data-dir @new --name a"));
      server.logIn("ann:a");
      assertThat(server.keys("blue")).isEqualTo("count %d held 1".formatted(WRITES - 1));
      assertThat(server.ask(0, "keyspace list --json")).contains("50000000", "7000", "multi-paxos");
      assertThat(server.ask(0, "lease list")).contains("found 1 lease");
    }
  }

  /// The sample of a released format is never written again.
  @RewriteTask
  @Test
  void writes_the_sample_of_a_new_format() throws IOException {
    if (Files.exists(sample(FORMATS.getLast()))) {
      return;
    }
    try (ArchivedServer server = new ArchivedServer(folder)) {
      server.ask(
          0,
          "keyspace create blue --quota-bytes 50000000 --requests-per-second 7000 --engine multi-paxos");
      server.ask(0, "keyspace create dropped");
      server.ask(0, "put gone 1 --keyspace dropped");
      server.ask(0, "put first 1 --keyspace blue");
      for (String line :
          List.of(
              "user add root:r",
              "user grant-role root root",
              "user add ann:a",
              "user bind ann blue",
              "auth enable")) {
        server.ask(0, line);
      }
      server.logIn("root:r");
      server.startArchiver();
      server.awaitPoint();
      server.ask(0, "keyspace drop dropped");
      for (int i = 0; i < WRITES; i++) {
        server.ask(0, "put count %d --keyspace blue".formatted(i));
        server.awaitPoint();
      }
      String lease = server.ask(0, "lease grant 600 --keyspace blue").split(" ", -1)[1];
      server.ask(0, "put held 1 --keyspace blue --lease " + lease);
      server.ask(0, "del first --keyspace blue");
      server.awaitPoint();
    }
    pack(sample(FORMATS.getLast()));
  }

  private void pack(Path zip) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip));
        Stream<Path> files =
            Stream.concat(
                Stream.of(folder.resolve("key")), Files.walk(folder.resolve("archive")))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        out.putNextEntry(new ZipEntry(folder.relativize(file).toString()));
        Files.copy(file, out);
      }
    }
  }

  private void unpack(Path zip) throws IOException {
    try (ZipInputStream in = new ZipInputStream(Files.newInputStream(zip))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.write(file, in.readAllBytes());
      }
    }
  }
}
