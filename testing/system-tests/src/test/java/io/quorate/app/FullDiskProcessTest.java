package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.cli.process.Quorate;
import io.quorate.client.Deleted;
import io.quorate.client.EtcdClient;
import io.quorate.client.Failure;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Written;
import io.quorate.protocol.EngineName;
import io.quorate.testkit.ClusterTiming;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Real nodes whose disk becomes full while they are under load, and is freed again.
@SystemTest
@Timeout(1200)
@ParameterizedClass
@EnumSource(EngineName.class)
class FullDiskProcessTest {
  /// Room for the first three segments of a log: the second is there when the rest is filled, and
  /// there is room for the third when it is freed.
  private static final int DISK_MEGABYTES = 140;

  /// Room for the first segment of a log only, which is short.
  private static final int DEVICE_MEGABYTES = 16;

  private static final Bytes LARGE = Bytes.wrap(new byte[64 << 10]);

  private static final Failure FULL =
      new Failure("RESOURCE_EXHAUSTED", "etcdserver: mvcc: database space exceeded");

  @TempDir private Path folder;
  @Parameter private EngineName engine;

  private Optional<SmallDisk> disk = Optional.empty();
  private Optional<LocalCluster> started = Optional.empty();

  @BeforeEach
  void choose(TestInfo test) {
    DefaultEngines.Selection.assume(test, engine);
  }

  @AfterEach
  void stop() throws Exception {
    started.ifPresent(LocalCluster::close);
    if (disk.isPresent()) {
      disk.get().close();
    }
  }

  @Test
  @DefaultEngines(EngineName.MULTI_PAXOS)
  void servers_reject_writes_while_the_disk_is_full_and_continue_when_it_has_space()
      throws Exception {
    LocalCluster cluster = clusterOnSmallDisk();
    AcknowledgedWrites writes = new AcknowledgedWrites(cluster);
    writes.during(() -> {
      disk.orElseThrow().fill();
      cluster.nodes().forEach(node -> awaitMetric(node, "quorate_log_full", 1));
      disk.orElseThrow().free();
    });
    disk.orElseThrow().fill();
    for (ServerProcess node : cluster.nodes()) {
      try (EtcdClient client = EtcdClient.of(node.endpoint(), Duration.ofSeconds(60))) {
        assertThat(writeUntilRefused(client)).as(node.name()).isEqualTo(FULL);
        assertThat(client.getPrefix(Bytes.utf8("key"), ReadLevel.LINEARIZABLE).keyValues())
            .isNotEmpty();
      }
    }
    assertThat(cluster.nodes()).allMatch(ServerProcess::isAlive);
    assertThat(full(cluster)).as("a majority").isGreaterThan(1);
    writes.verify();

    disk.orElseThrow().free();

    writes.during(() -> {});
    writes.verify();
    assertThat(full(cluster)).isZero();
  }

  @Test
  @DefaultEngines(EngineName.RAFT)
  void a_volume_that_is_full_of_old_versions_is_freed_by_a_compaction() throws Exception {
    Path data = folder.resolve(engine.word());
    disk = Optional.of(SmallDisk.mount(data, 3 * DISK_MEGABYTES));
    LocalCluster cluster =
        new LocalCluster(
            data,
            1,
            Quorate.server(),
            List.of("--engine=" + engine.word(), "--quorate-disarm-alarms"));
    started = Optional.of(cluster);
    cluster.start();
    try (EtcdClient client =
        EtcdClient.of(cluster.nodes().getFirst().endpoint(), Duration.ofSeconds(60))) {
      assertThat(writeUntilRefused(client)).isEqualTo(FULL);
      var deleted = (Outcome.Done<Deleted>) client.delete(Bytes.utf8("large0"));
      assertThat(client.compact(deleted.value().revision())).isInstanceOf(Outcome.Done.class);
      var _ =
          LocalCluster.await(
              "space",
              Duration.ofMinutes(1),
              () ->
                  Optional.of(client.put(Bytes.utf8("large0"), LARGE))
                      .filter(Outcome.Done.class::isInstance));
    }
  }

  @Test
  @DefaultEngines({})
  void a_preferred_leader_gives_up_leadership_while_its_disk_is_full() throws Exception {
    LocalCluster cluster = clusterIn(folder);
    ServerProcess preferred =
        cluster.withFlags(cluster.nodes().getFirst(), "--quorate-leader-priority=10");
    List<ServerProcess> others = cluster.others(preferred);
    disk = Optional.of(SmallDisk.mount(preferred.dataFolder(), DISK_MEGABYTES));
    cluster.start();
    var _ = LocalCluster.leaderAmong(List.of(preferred));
    AcknowledgedWrites writes = new AcknowledgedWrites(cluster);
    writes.during(() -> {
      disk.orElseThrow().fill();
      while (Metrics.metric(preferred, "quorate_log_full") == 0) { // a segment may be prepared
        writeMoreThanTheFirstSegment(others.getFirst());
      }
      var _ = LocalCluster.leaderAmong(others);
      writes.awaitProgress();
      disk.orElseThrow().free();
      var _ = LocalCluster.leaderAmong(List.of(preferred));
    });
    assertThat(cluster.nodes()).allMatch(ServerProcess::isAlive);
    writes.verify();
  }

  /// The metrics of the other servers stay at 0.
  @Test
  @DefaultEngines(EngineName.RAFT)
  void metrics_show_a_stalled_disk_a_full_disk_and_an_exhausted_reserve() throws Exception {
    LocalCluster cluster = clusterIn(folder);
    ServerProcess small = cluster.nodes().getLast();
    List<ServerProcess> others = cluster.others(small);
    SmallDisk device = SmallDisk.mountDevice(small.dataFolder(), DEVICE_MEGABYTES);
    disk = Optional.of(device);
    cluster.start();
    ServerProcess leader = LocalCluster.leaderAmong(others);
    awaitMetric(small, "quorate_log_full", 1);

    device.stall();
    try (EtcdClient client = EtcdClient.of(leader.endpoint(), Duration.ofSeconds(60))) {
      assertThat(client.put(Bytes.utf8("large"), LARGE)).isInstanceOf(Outcome.Done.class);
      awaitMetric(small, "quorate_disk_stalled", 1);
    } finally {
      device.resume();
    }
    awaitMetric(small, "quorate_disk_stalled", 0);
    assertThat(Metrics.metric(small, "quorate_log_spent")).isZero();

    writeMoreThanTheFirstSegment(leader);
    awaitMetric(small, "quorate_log_spent", 1);
    assertThat(small.isAlive()).isTrue();
    for (String metric : List.of("quorate_log_full", "quorate_log_spent", "quorate_disk_stalled")) {
      assertThat(others).as(metric).allMatch(node -> Metrics.metric(node, metric) == 0);
    }
  }

  private static void awaitMetric(ServerProcess node, String name, double value) {
    var _ =
        LocalCluster.await(
            name + " of " + node.name() + " to be " + value,
            () -> Optional.of(Metrics.metric(node, name)).filter(now -> now == value));
  }

  /// The number of servers that report a full log.
  private static long full(LocalCluster cluster) {
    return cluster.nodes().stream()
        .filter(node -> Metrics.metric(node, "quorate_log_full") == 1)
        .count();
  }

  private static void writeMoreThanTheFirstSegment(ServerProcess node) {
    try (EtcdClient client = EtcdClient.of(node.endpoint(), Duration.ofSeconds(60))) {
      for (int i = 0; i < 100; i++) {
        assertThat(client.put(Bytes.utf8("large" + i % 8), LARGE)).isInstanceOf(Outcome.Done.class);
      }
    }
  }

  /// All nodes keep their data on the same disk.
  private LocalCluster clusterOnSmallDisk() throws IOException {
    Path data = folder.resolve(engine.word());
    disk = Optional.of(SmallDisk.mount(data, 3 * DISK_MEGABYTES));
    Files.createDirectories(data);
    LocalCluster cluster = clusterIn(data);
    cluster.start();
    return cluster;
  }

  private LocalCluster clusterIn(Path data) {
    LocalCluster cluster =
        new LocalCluster(
            data,
            3,
            Quorate.server(),
            ClusterTiming.ofThisMachine()
                .flags("--engine=" + engine.word(), "--log-format=console"));
    started = Optional.of(cluster);
    return cluster;
  }

  private static Failure writeUntilRefused(EtcdClient client) {
    for (int i = 0; true; i++) {
      switch (client.put(Bytes.utf8("large" + i % 8), LARGE)) {
        case Outcome.Done<Written> _ -> {}
        case Outcome.Failed<Written>(var failure) -> {
          return failure;
        }
        case Outcome.Unknown<Written>(var failure) -> {
          return failure;
        }
      }
    }
  }
}
