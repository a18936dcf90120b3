package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.CampaignTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Release 0.6 leaves most keys out of the copies of a keyspace at revision 3,000,000,000.
@CampaignTest
@Timeout(600)
class BackupUpgradeProcessTest {
  private static final List<String> THIS_BUILD = Quorate.command(List.of());
  private static final String RUN = "archive run --to archive --no-encryption --interval 1s";

  @TempDir private Path folder;
  private final Deque<Process> archivers = new ArrayDeque<>();

  @AfterEach
  void stopArchivers() {
    while (!archivers.isEmpty()) {
      archivers.remove().destroyForcibly().onExit().join();
    }
  }

  @Test
  void its_copies_are_doubtful_and_an_upgraded_archiver_replaces_them() throws Exception {
    ReleaseBuild release = ReleaseBuild.of("0.6");
    List<String> old = List.of(release.launcher().toString());
    try (LocalCluster cluster = new LocalCluster(folder, 1, Quorate.server(), List.of())) {
      ServerProcess server =
          cluster.withCommand(cluster.nodes().getFirst(), release.serverCommand());
      cluster.start();
      String at = " --endpoints=" + cluster.endpoints();
      fill(server);
      assertThat(run(THIS_BUILD, "backup old.db" + at)).contains("keyspace blue may lack keys");
      startArchiver(old, RUN + at);
      await("archive list archive", "doubtful: keyspace blue");
      assertThat(command(THIS_BUILD, "archive verify archive").run().exitCode()).isOne();
      String restore = "keyspace restore blue archive --at latest --replace" + at;
      assertThat(run(THIS_BUILD, restore)).contains("Nothing was changed");

      startArchiver(THIS_BUILD, RUN + at);
      await("status" + at, "NOT ARCHIVED");
      server.stop();
      cluster.withCommand(server, Quorate.command(List.of("server"))).start();
      assertThat(await("archive verify archive", "with 100 keys"))
          .contains("doubtful: keyspace blue");
      assertThat(run(THIS_BUILD, "backup new.db" + at)).contains("match the count and digest");

      // The way back: release 0.6 reads both, and continues the archive.
      assertThat(run(old, "keyspace restore one new.db --from blue" + at)).contains("Keys: 100,");
      startArchiver(old, RUN + at);
      assertThat(run(old, "keyspace restore two archive --at latest --from blue" + at))
          .contains("Keys: 100,");
      await("archive list archive", "two");
      assertThat(await("status" + at, "upgrade the archiver")).contains("Problems found");
      assertThat(run(THIS_BUILD, "keyspace drop blue --dry-run" + at)).contains("may lack keys");
    }
  }

  private static void fill(ServerProcess server) {
    try (EtcdClient client = EtcdClient.of(server.endpoint(), Duration.ofSeconds(30))) {
      LocalCluster.await(
          "a timeline", () -> Optional.of(client.versions().timeline()).filter(id -> id != 0));
      client.createKeyspace("blue");
      for (int i = 0; i < 3; i++) {
        client.dropKeyspace("blue");
        client.createKeyspace("blue");
      }
      for (int i = 0; i < 100; i++) {
        assertThat(client.inKeyspace("blue").put(Bytes.utf8("k" + i), Bytes.utf8("v".repeat(1000))))
            .isInstanceOf(Outcome.Done.class);
      }
    }
  }

  private void startArchiver(List<String> program, String line) throws IOException {
    stopArchivers();
    archivers.add(command(program, line).appendLog(folder.resolve("archiver.log")).start());
  }

  private Child command(List<String> program, String line) {
    return Quorate.process(program).arguments(line.split(" ")).in(folder);
  }

  private String run(List<String> program, String line) {
    try {
      return command(program, line).run().output();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String await(String line, String text) {
    return LocalCluster.await(
        text, () -> Optional.of(run(THIS_BUILD, line)).filter(output -> output.contains(text)));
  }
}
