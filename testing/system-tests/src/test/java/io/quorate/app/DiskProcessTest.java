package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.cli.process.Quorate;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.protocol.EngineName;
import io.quorate.testkit.ClusterTiming;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ArgumentsSource;

/// Real nodes whose disks were changed while they were down. All tests share the cluster, and each
/// repairs the disk at its end.
@SystemTest
@ParameterizedClass
@ArgumentsSource(DefaultEngines.OfClass.class)
@DefaultEngines(EngineName.RAFT)
class DiskProcessTest {
  @TempDir private static Path folder;
  private static LocalCluster cluster;
  private static AcknowledgedWrites writes;

  @Parameter private EngineName engine;

  @BeforeParameterizedClassInvocation
  static void start(EngineName engine) throws IOException {
    cluster =
        new LocalCluster(
            Files.createDirectories(folder.resolve(engine.word())),
            3,
            Quorate.server(),
            ClusterTiming.ofThisMachine()
                .flags(
                    "--engine=" + engine.word(), "--snapshot-count=100", "--log-format=console"));
    cluster.start();
    writes = new AcknowledgedWrites(cluster);
    keyspace("create", "kept");
    keyspace("create", "gone");
    keyspace("drop", "gone");
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void all_nodes_run_and_have_data(TestInfo test) throws Exception {
    DefaultEngines.Selection.assume(test, engine);
    cluster.ensureReady();
    writes.during(() -> {});
  }

  @Test
  @DefaultEngines({})
  void incomplete_batches_are_removed_after_all_nodes_crash() throws Exception {
    cluster.nodes().forEach(ServerProcess::kill);
    for (ServerProcess node : cluster.nodes()) {
      WalSegmentFile.of(node).beginBatch();
    }

    cluster.start();

    writes.verify();
    for (ServerProcess node : cluster.nodes()) {
      assertThat(lines(node, "removed an incomplete batch"))
          .as(node.name())
          .hasSize(1)
          .allSatisfy(line -> assertThat(line).contains(".wal", "bytes"));
    }
  }

  @Test
  void a_node_with_a_damaged_log_rebuilds_its_disk_from_its_peers() throws Exception {
    ServerProcess damaged = aFollower();
    damaged.kill();
    WalSegmentFile log = WalSegmentFile.of(damaged);
    log.flipBitInTheMiddle();
    int before = lines(damaged, "disk rebuild: ").size();

    writes.during(damaged::start);

    writes.verify();
    List<String> said =
        lines(damaged, "disk rebuild: ").subList(before, lines(damaged, "disk rebuild: ").size());
    assertThat(said.getFirst())
        .containsPattern("\\Q%s\\E is damaged at byte \\d+".formatted(log.path()));
    assertThat(said.getLast()).contains("disk rebuild: done");
    try (EtcdClient client = EtcdClient.of(damaged.endpoint(), Duration.ofSeconds(60))) {
      assertThat(client.inKeyspace("kept").put(Bytes.utf8("k"), Bytes.utf8("v")))
          .isInstanceOf(Outcome.Done.class);
    }
    assertThat(hashes()).as("HashKV of each node").hasSize(1);
  }

  @Test
  @DefaultEngines({})
  void a_node_replaces_a_damaged_snapshot() throws Exception {
    ServerProcess damaged = aFollower();
    damaged.kill();
    Path snapshot = newestSnapshot(damaged);
    flipBitInTheMiddle(snapshot);
    Path copy = Path.of(snapshot + ".copy");
    if (Files.exists(copy)) {
      flipBitInTheMiddle(copy);
    }

    writes.during(damaged::start);

    writes.verify();
    assertThat(lines(damaged, "%s is damaged at byte".formatted(snapshot))).isNotEmpty();
    assertThat(lines(damaged, "disk rebuild: done")).isNotEmpty();
    assertThat(hashes()).as("HashKV of each node").hasSize(1);
  }

  private static void keyspace(String what, String name) {
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said, true);
    assertThat(
            QuorateCommand.run(
                out, out, "keyspace", what, name, "--endpoints", cluster.endpoints()))
        .as(said::toString)
        .isZero();
  }

  private static ServerProcess aFollower() {
    ServerProcess leader = cluster.leader();
    return cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  private static Path newestSnapshot(ServerProcess node) throws IOException {
    try (Stream<Path> files = Files.list(node.dataFolder().resolve("wal"))) {
      return files
          .filter(file -> file.toString().endsWith(".snapshot"))
          .max(Comparator.naturalOrder())
          .orElseThrow();
    }
  }

  private static void flipBitInTheMiddle(Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[content.length / 2] ^= 0x10;
    Files.write(file, content);
  }

  /// The HashKV responses of all nodes for the current revision.
  private static Set<String> hashes() throws IOException {
    Set<String> hashes = new HashSet<>();
    for (ServerProcess node : cluster.nodes()) {
      URI uri = URI.create("http://%s/v3/maintenance/hashkv".formatted(node.endpoint()));
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
      connection.setDoOutput(true);
      try (OutputStream body = connection.getOutputStream()) {
        body.write("{}".getBytes(StandardCharsets.UTF_8));
      }
      try (InputStream in = connection.getInputStream()) {
        String answer = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        assertThat(answer).contains("\"hash\":");
        hashes.add(answer.replaceFirst("\"header\":\\{[^}]*\\},?", ""));
      }
    }
    return hashes;
  }

  @Test
  void a_node_that_lost_its_data_directory_does_not_start_as_a_new_one() throws Exception {
    ServerProcess wiped = cluster.nodes().getLast();
    List<ServerProcess> others = cluster.nodes().subList(0, 2);
    Path aside = folder.resolve("aside");
    wiped.kill();
    Files.move(wiped.dataFolder(), aside);

    wiped.start();

    assertThat(wiped.exitCode()).as("a mistake in the flags").isEqualTo(64);
    assertThat(wiped.lastLogLines()).contains("was started before", "quorate rejoin");
    writes.during(() -> {});
    writes.verify(others);

    assertThat(wiped.dataFolder()).as("nothing was begun there").doesNotExist();
    Files.move(aside, wiped.dataFolder());
    wiped.start();
    writes.verify();
  }

  private static List<String> lines(ServerProcess node, String with) {
    try {
      return Files.readAllLines(node.log()).stream().filter(line -> line.contains(with)).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
