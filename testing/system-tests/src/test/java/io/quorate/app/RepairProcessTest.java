package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.cli.process.Quorate;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.Written;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.testkit.ClusterTiming;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.SystemTest;
import io.quorate.wal.FileDisk;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One of three real servers comes to another state than the others, in a keyspace beside
/// `default`.
@SystemTest
class RepairProcessTest {
  private static final long ORDERS = 1000;
  private static final int WRITES = 300;
  private static final Pattern HAS_SNAPSHOT = Pattern.compile("\"snapshotIndex\" : [1-9]");

  @TempDir private Path folder;

  private record Said(int exitCode, String text) {}

  @Test
  void a_diverged_server_stops_is_reported_and_can_be_repaired() throws Exception {
    List<String> flags = ClusterTiming.ofThisMachine().flags("--snapshot-count=100");
    try (LocalCluster cluster = new LocalCluster(folder, 3, Quorate.server(), flags)) {
      cluster.start();
      AcknowledgedWrites writes = new AcknowledgedWrites(cluster);
      writes.during(() -> {});
      ServerProcess leader = cluster.leader();
      assertThat(quorate("keyspace", "create", "orders", "--endpoints", endpoint(leader)).exitCode)
          .isZero();
      writeOrders(leader);
      ServerProcess differing =
          cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
      List<ServerProcess> others =
          cluster.nodes().stream().filter(node -> node != differing).toList();
      LocalCluster.await(
          "a snapshot of the orders",
          () ->
              Optional.of(
                      quorate(
                          "status",
                          "--json",
                          "--keyspace",
                          "orders",
                          "--endpoints",
                          endpoint(differing)))
                  .filter(said -> HAS_SNAPSHOT.matcher(said.text).find()));
      differing.kill();
      pretendAnotherPast(differing);

      differing.start();
      writes.during(() -> {
        writeOrders(leader);
        assertThat(differing.exitCode()).isOne();
      });

      assertThat(differing.lastLogLines()).contains("quorate repair");
      Said status = quorate("status", "--endpoints", endpoint(leader));
      assertThat(status.exitCode()).as("though nothing is wrong with default").isOne();
      assertThat(status.text()).contains("CORRUPT: keyspace orders has another state");
      assertThat(Metrics.metric(leader, "quorate_diverged_replicas")).isOne();
      writes.verify(others);

      assertThat(quorate("repair", "--data-dir", differing.dataFolder().toString()).exitCode())
          .isZero();
      differing.start();
      cluster.awaitReady(differing);
      Etcdctl.run(differing, "alarm", "disarm");
      writes.verify();
      LocalCluster.await(
          "nobody to be named any more, though no orders are written",
          () ->
              Optional.of(quorate("status", "--endpoints", cluster.endpoints()))
                  .filter(said -> said.exitCode() == 0));
    }
  }

  private static String endpoint(ServerProcess node) {
    return node.endpoint().toString();
  }

  /// On a busy machine the leader may change.
  private static void writeOrders(ServerProcess node) {
    try (EtcdClient client = EtcdClient.of(node.endpoint(), Duration.ofSeconds(60))) {
      EtcdClient orders = client.inKeyspace("orders");
      for (int i = 0; i < WRITES; i++) {
        Bytes key = Bytes.utf8("order" + i);
        LocalCluster.await(
            "a put",
            () ->
                orders.put(key, key) instanceof Outcome.Done<Written> done
                    ? Optional.of(done)
                    : Optional.empty());
      }
    }
  }

  /// The keys are what they were, but the sum over all that was done to them is another.
  private static void pretendAnotherPast(ServerProcess node) throws IOException {
    try (FileDisk disk = FileDisk.open(node.dataFolder().resolve("wal"))) {
      SnapshotStore store = SnapshotStore.open(disk);
      Snapshot snapshot =
          store.newest().stream().filter(each -> each.group() == ORDERS).findFirst().orElseThrow();
      SnapshotMetadata facts = SnapshotMetadata.decode(store.head(snapshot));
      SnapshotMetadata another =
          new SnapshotMetadata(facts.head(), facts.millis(), facts.checksum() + 1);
      byte[] state;
      try (InputStream content = store.content(snapshot)) {
        state = content.readAllBytes();
      }
      store.write(ORDERS, snapshot.index(), another.encode(), out -> out.write(state));
    }
  }

  private static Said quorate(String... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    int exitCode = QuorateCommand.run(out, out, arguments);
    return new Said(exitCode, text.toString());
  }
}
