package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.NodeStatus;
import io.quorate.protocol.EngineName;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Three members whose builds are exchanged while clients write. Members have the numbers 0 to 2.
final class UpgradedCluster implements AutoCloseable {
  private static final int SNAPSHOT_COUNT = 200;

  private final LocalCluster cluster;
  private final AcknowledgedWrites writes;
  private final BulkWrites bulk = new BulkWrites();

  /// Prepares the cluster without starting it.
  ///
  /// @param command starts the founders
  UpgradedCluster(Path folder, EngineName engine, List<String> command) {
    cluster =
        new LocalCluster(
            folder,
            3,
            command,
            List.of(
                "--engine=" + engine.word(),
                "--heartbeat-interval=100",
                "--election-timeout=1000",
                "--snapshot-count=" + SNAPSHOT_COUNT,
                "--snapshot-catchup-entries=50",
                "--log-format=console"));
    writes = new AcknowledgedWrites(cluster);
  }

  LocalCluster servers() {
    return cluster;
  }

  ServerProcess member(int number) {
    return cluster.nodes().get(number);
  }

  /// Runs an action while clients write. Then checks that every member has every acknowledged
  /// write.
  void underWrites(AcknowledgedWrites.ClusterAction action) throws Exception {
    writes.during(action);
    writes.verify();
    for (ServerProcess node : cluster.nodes()) {
      bulk.verify(node);
      assertThat(Metrics.metric(node, "quorate_diverged_replicas")).isZero();
    }
  }

  /// Stops a member, if it runs, and starts it with another command. Writes must succeed while it
  /// is down and afterwards.
  ///
  /// A member that takes its files for damaged fetches the state of the others, which would hide
  /// that it cannot read them. So its log must not report damage.
  void restart(int number, List<String> command) throws IOException {
    member(number).stop();
    writes.awaitProgress();
    int logged = log(number).size();
    ServerProcess restarted = cluster.withCommand(member(number), command);
    restarted.start();
    awaitCurrent(number);
    writes.awaitProgress();
    assertThat(logSince(number, logged))
        .as("the log of %s", restarted.name())
        .noneMatch(line -> line.matches("(?i).*(damage|rebuild|\\bERROR\\b).*"));
  }

  /// Writes 16 MiB, and then enough commands for each running member to take a snapshot.
  void writeInBulk() {
    bulk.write(cluster.leader());
    int target = writes.count() + 2 * SNAPSHOT_COUNT;
    while (writes.count() < target) {
      writes.awaitProgress();
    }
  }

  /// Keeps a member down during bulk writes, so that it needs a snapshot of another member.
  void catchUpBySnapshot(int number) throws IOException {
    member(number).stop();
    int logged = log(number).size();
    writeInBulk();
    member(number).start();
    awaitCurrent(number);
    assertThat(logSince(number, logged))
        .as("the log of %s", member(number).name())
        .anyMatch(line -> line.matches(".*group 2\\b.*got a snapshot.*"));
  }

  /// Waits until a member has applied what the leader has now.
  private void awaitCurrent(int number) {
    ServerProcess node = member(number);
    cluster.awaitReady(node);
    long revision = LocalCluster.await("the leader's revision", () -> revision(cluster.leader()));
    var _ =
        LocalCluster.await(
            node.name() + " to catch up",
            () -> {
              assertThat(node.isAlive()).withFailMessage(node::lastLogLines).isTrue();
              return revision(node).filter(reached -> reached >= revision);
            });
  }

  private static Optional<Long> revision(ServerProcess node) {
    return LocalCluster.status(node).map(NodeStatus::revision);
  }

  private List<String> log(int number) throws IOException {
    return Files.readAllLines(member(number).log());
  }

  private List<String> logSince(int number, int line) throws IOException {
    List<String> lines = log(number);
    return lines.subList(line, lines.size());
  }

  @Override
  public void close() {
    cluster.close();
  }
}
