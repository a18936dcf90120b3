package io.quorate.app;

import static io.quorate.app.ArchivedServer.ARCHIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.EtcdBackupWriter;
import io.quorate.backup.EtcdUsers;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A tenant that was dropped and created three times, so that its revisions are in the billions.
@SlowTest
class OldTenantBackupTest {
  private static final int KEYS = 100;

  @TempDir private Path folder;
  private ArchivedServer server;

  @BeforeEach
  void createTenant() {
    server = new ArchivedServer(folder);
    try (EtcdClient client = server.client()) {
      client.createKeyspace("blue");
      for (int i = 0; i < 3; i++) {
        client.dropKeyspace("blue");
        client.createKeyspace("blue");
      }
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.inKeyspace("blue").put(Bytes.utf8("k" + i), Bytes.utf8("v".repeat(1000))))
            .isInstanceOf(Outcome.Done.class);
      }
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private long revision(String keyspace) {
    try (EtcdClient client = server.client()) {
      return client
          .inKeyspace(keyspace)
          .getPrefix(Bytes.utf8("?"), ReadLevel.LINEARIZABLE)
          .revision();
    }
  }

  @Test
  void each_kind_of_backup_has_all_keys_and_no_restore_repeats_a_revision() {
    String keys = server.keys("blue");
    server.startArchiver();
    assertThat(server.ask(0, "backup @all.db")).contains("match the count and digest");
    server.ask(0, "snapshot save @blue.db --keyspace blue");
    String early = ARCHIVE + " --at " + server.awaitPoint();
    assertThat(server.run(0, "archive verify " + ARCHIVE)).contains("intact", "with 100 keys");
    assertThat(server.run(0, "archive verify --since latest " + ARCHIVE)).contains("Points: 1,");
    server.run(64, "archive verify --since soon " + ARCHIVE);
    for (String source : List.of("@all.db", "@blue.db", early)) {
      assertThat(server.ask(0, "keyspace restore blue --replace " + source))
          .doesNotContain("warning");
      assertThat(server.keys("blue")).isEqualTo(keys);
    }
    server.ask(0, "keyspace restore later @blue.db --from blue");
    long ofBlue = revision("blue");
    long ofLater = revision("later");
    server.awaitPoint();
    assertThat(server.ask(0, "status")).contains("/archive: no gap since");
    server.stopArchivers();

    server.run(0, "archive extract %s @early.db".formatted(early));
    server.restart("new", () -> server.run(0, "restore @early.db --data-dir @new --name a"));
    assertThat(server.keys("blue")).isEqualTo(keys);
    assertThat(revision("blue")).isGreaterThan(ofBlue);
    server.ask(0, "keyspace create later");
    assertThat(revision("later")).isGreaterThan(ofLater);
  }

  @Test
  void a_doubtful_file_replaces_a_keyspace_only_on_request() throws IOException {
    String keys = server.keys("blue");
    try (EtcdBackupWriter writer =
        EtcdBackupWriter.create(folder.resolve("old.db"), revision("blue"), -1)) {
      writer.finish(List.of(), EtcdUsers.NONE);
    }
    assertThat(server.ask(1, "keyspace restore blue @old.db --replace"))
        .contains("may lack keys", "--allow-doubtful");
    assertThat(server.ask(0, "keyspace restore blue @old.db --replace --dry-run"))
        .contains("may lack keys", "The restore needs --allow-doubtful");
    assertThat(server.keys("blue")).isEqualTo(keys);
    assertThat(
            List.of(
                server.run(0, "snapshot status @old.db"),
                server.run(0, "restore @old.db --data-dir @new"),
                server.ask(0, "keyspace restore look @old.db"),
                server.ask(0, "keyspace restore blue @old.db --replace --allow-doubtful")))
        .allMatch(output -> output.contains("warning: the keyspace may lack keys"));
  }

  @Test
  void an_archiver_that_never_stores_a_point_is_a_finding() {
    assertThat(server.ask(1, "archive run --to @key/below --no-encryption")).contains("is a file");
    assertThat(server.ask(1, "status")).contains("NOT ARCHIVED", "is a file", "archive forget");
    server.ask(1, "archive run --to @key/below --key-file @none");
    assertThat(server.ask(1, "status")).contains("none does not exist");
    server.ask(0, "archive forget @key/below");
    assertThat(server.ask(0, "status")).doesNotContain("archive");
  }
}
