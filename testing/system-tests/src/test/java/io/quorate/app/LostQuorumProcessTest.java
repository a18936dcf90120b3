package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.cli.process.Quorate;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.protocol.EngineName;
import io.quorate.testkit.ClusterTiming;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Two of three real servers are lost permanently.
@SystemTest
class LostQuorumProcessTest {
  private static final Bytes KEY = Bytes.utf8("k");

  /// Documented in `docs/disaster-recovery.md`.
  private static final int REMOVED = 77;

  @TempDir private Path folder;

  private record Said(int exitCode, String text) {}

  @ParameterizedTest
  @EnumSource(EngineName.class)
  @DefaultEngines(EngineName.RAFT)
  void recover_quorum_keeps_all_acknowledged_writes_of_the_only_survivor(
      EngineName engine, TestInfo test) throws Exception {
    DefaultEngines.Selection.assume(test, engine);
    List<String> flags = ClusterTiming.ofThisMachine().flags("--engine=" + engine.word());
    try (LocalCluster cluster = new LocalCluster(folder, 3, Quorate.server(), flags)) {
      cluster.start();
      AcknowledgedWrites writes = new AcknowledgedWrites(cluster);
      writes.during(() -> {});
      assertThat(quorate("keyspace", "create", "orders", "--endpoints", cluster.endpoints()))
          .satisfies(said -> assertThat(said.exitCode()).as(said.text()).isZero());
      ServerProcess behind = cluster.nodes().get(0);
      ServerProcess survivor = cluster.nodes().get(1);
      ServerProcess lost = cluster.nodes().get(2);
      behind.kill();
      writes.during(() -> {});
      writes.verify(List.of(survivor, lost));
      try (EtcdClient client = client(survivor)) {
        assertThat(client.inKeyspace("orders").put(KEY, Bytes.utf8("one")))
            .isInstanceOf(Outcome.Done.class);
      }

      assertThat(recover(survivor, "--yes"))
          .satisfies(said -> assertThat(said.exitCode()).isOne())
          .satisfies(said -> assertThat(said.text()).contains("is in use"));

      survivor.kill();
      assertThat(recover(behind))
          .as("without --yes the command reports the reachable voters")
          .satisfies(said -> assertThat(said.exitCode()).isOne())
          .satisfies(said -> assertThat(said.text()).contains("2 of 3 voters are reachable"));

      lost.kill();
      assertThat(recover(behind, "--compare", survivor.dataFolder().toString(), "--yes"))
          .satisfies(said -> assertThat(said.exitCode()).isOne())
          .satisfies(
              said -> assertThat(said.text()).contains("node2 has, or may have, writes that"));
      assertThat(recover(survivor))
          .satisfies(said -> assertThat(said.exitCode()).isZero())
          .satisfies(said ->
              assertThat(said.text()).contains("No transaction seems", "Nothing was changed"));
      assertThat(
              recover(
                  survivor,
                  "--compare",
                  behind.dataFolder().toString(),
                  "--i-know-that-the-others-are-lost", // a former name
                  "--yes"))
          .satisfies(said -> assertThat(said.exitCode()).as(said.text()).isZero());

      survivor.start();
      cluster.awaitReady(survivor);
      writes.verify(List.of(survivor));
      try (EtcdClient client = client(survivor)) {
        assertThat(client.members()).hasSize(1);
        EtcdClient orders = client.inKeyspace("orders");
        assertThat(orders.get(KEY, ReadLevel.LINEARIZABLE).first())
            .hasValueSatisfying(found -> assertThat(found.value().toUtf8()).isEqualTo("one"));
        assertThat(orders.put(KEY, Bytes.utf8("two"))).isInstanceOf(Outcome.Done.class);
      }
      assertThat(record(survivor))
          .containsSubsequence(
              "quorate recover-quorum started",
              "becomes the only member",
              "last entry",
              "Compared with " + behind.dataFolder(),
              "--force",
              " done");

      // Together they are a majority of the members that they know.
      behind.start();
      lost.start();
      assertThat(List.of(behind, lost)).allMatch(node -> awaitEnd(node) == REMOVED);
      for (ServerProcess former : List.of(behind, lost)) {
        assertThat(Files.readAllLines(former.log()).getLast())
            .containsIgnoringCase("keep ")
            .contains("recover-quorum")
            .doesNotContain("delete");
      }
    }
  }

  private static int awaitEnd(ServerProcess node) {
    return LocalCluster.await(
        node.name() + " to end",
        () -> node.isAlive() ? Optional.empty() : Optional.of(node.exitCode()));
  }

  private static String record(ServerProcess node) throws IOException {
    return Files.readString(node.dataFolder().resolve("recovered-quorum.txt"));
  }

  private static EtcdClient client(ServerProcess node) {
    return EtcdClient.of(node.endpoint(), Duration.ofSeconds(60));
  }

  private static Said recover(ServerProcess node, String... more) {
    List<String> arguments = new ArrayList<>(List.of("recover-quorum", "--data-dir"));
    arguments.add(node.dataFolder().toString());
    arguments.addAll(List.of(more));
    return quorate(arguments.toArray(String[]::new));
  }

  private static Said quorate(String... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    return new Said(QuorateCommand.run(out, out, arguments), text.toString());
  }
}
