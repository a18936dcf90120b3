package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.load.LoadReport;
import io.quorate.bench.load.Quantiles;
import io.quorate.cli.Json;
import io.quorate.cli.process.EtcdBinary;
import io.quorate.cli.process.Quorate;
import io.quorate.testkit.ClusterTiming;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.NightlyTest;
import io.quorate.testsupport.Programs;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Runs the benchmarks as processes, with sizes that are too small for measurements.
@SystemTest
class BenchProcessTest {
  @TempDir private Path folder;

  @Test
  void bench_put_measures_a_real_node() throws Exception {
    try (LocalCluster cluster = new LocalCluster(folder, 1, Quorate.server(), List.of())) {
      cluster.start();

      LoadReport report =
          Json.read(
              run(
                  "bench put --json --total 500 --warm-up 100 --clients 10 --endpoints "
                      + cluster.endpoints()),
              LoadReport.class);

      assertThat(report.succeeded()).isEqualTo(500);
      assertThat(report.failed()).isZero();
      assertThat(report.connections()).isEqualTo(10);
      assertThat(report.requestsPerSecond()).isPositive();
      assertThat(report.latencyMicros().p99()).isGreaterThanOrEqualTo(report.latencyMicros().p50());
    }
  }

  @Test
  @CampaignTest
  void bench_fairness_measures_a_client_in_each_keyspace() throws Exception {
    assertThat(run("bench fairness --reads --clients 200 --seconds 1 --rounds 1 --warm-up 0"))
        .contains("RATIO", "default", "other");
  }

  @Test
  @CampaignTest
  void bench_compare_measures_both_servers_and_deletes_its_files() throws Exception {
    requireEtcd();

    Comparison comparison =
        Json.read(
            run(
                "bench compare --json --starts 1 --rounds 1 --requests 1000 --warm-up 600"
                    + " --workloads put --dir "
                    + folder),
            Comparison.class);

    Comparison.Result result = comparison.results().getFirst();
    assertThat(result.ours().keySet())
        .contains(
            Metric.requestsPerSecond,
            Metric.p99Millis,
            Metric.leaderCpuMicrosPerRequest,
            Metric.nodeThreadsCpuMicrosPerRequest,
            Metric.leaderThreadCpuMicrosPerRequest,
            Metric.writtenBytesPerRequest);
    assertThat(result.theirs())
        .containsKey(Metric.syncsPerRequest)
        .doesNotContainKey(Metric.nodeThreadsCpuMicrosPerRequest);
    assertThat(result.ratios().get(Metric.requestsPerSecond)).isPositive();
    assertThat(comparison.startUp().theirs().median()).isPositive();
    assertThatFolderIsEmpty();
  }

  @Test
  @NightlyTest
  void bench_compare_stores_the_same_data_in_both_servers() throws Exception {
    requireEtcd();

    Comparison comparison =
        Json.read(
            run(
                "bench compare --json --starts 1 --workloads store --store-puts 2000 --store-keys"
                    + " 1000 --dir "
                    + folder),
            Comparison.class);

    Comparison.Result store = comparison.results().getFirst();
    assertThat(store.ratios().keySet()).contains(Metric.ownMegabytes, Metric.restartSeconds);
    assertThat(store.ours().keySet()).isEqualTo(Metric.OF_STORE);
    assertThat(store.theirs().keySet()).isEqualTo(Metric.OF_STORE);
    assertThat(store.theirs())
        .containsEntry(Metric.failedRequests, new Quantiles(0, 0, 0, 0, 0, 0));
    assertThatFolderIsEmpty();
  }

  @Test
  @NightlyTest
  void bench_failover_measures_both_servers() throws Exception {
    requireEtcd();

    FailoverReport failover =
        Json.read(
            run("bench failover --json --kills 2 " + timing() + " --dir " + folder),
            FailoverReport.class);

    assertThat(failover.ourGaps()).hasSize(2).allSatisfy(gap -> assertThat(gap).isPositive());
    assertThat(failover.theirGaps()).hasSize(2);
    assertThatFolderIsEmpty();
  }

  @Test
  @NightlyTest
  void bench_failover_injects_gray_faults_into_both_servers() throws Exception {
    requireEtcd();
    String options = "--faults hung-disk,slow-disk,cut-link --rounds 1 --rate 20 --warm-up 600";

    GrayReport report =
        Json.read(
            run("bench failover --json %s --dir %s".formatted(options, folder)), GrayReport.class);

    assertThat(report.faults()).hasSize(3).allMatch(fault -> fault.sides().size() == 2);
    GrayRound ofEtcd = report.faults().getFirst().sides().getLast().rounds().getFirst();
    assertThat(ofEtcd.missedPercent()).as("etcd needs an election").isGreaterThan(5);
    assertThatFolderIsEmpty();
  }

  /// Like the comparison with etcd, with other servers.
  @Test
  @NightlyTest
  void bench_failover_measures_both_engines() throws Exception {
    FailoverReport failover =
        Json.read(
            run("bench failover --engines --json --kills 1 " + timing() + " --dir " + folder),
            FailoverReport.class);

    assertThat(failover.setting().ours().name()).isEqualTo("Multi-Paxos");
    assertThat(failover.setting().theirs().name()).isEqualTo("Raft");
    assertThat(failover.ourGaps()).hasSize(1).allSatisfy(gap -> assertThat(gap).isPositive());
    assertThatFolderIsEmpty();
  }

  @Test
  @CampaignTest
  void bench_snapshots_measures_puts() throws Exception {
    JsonNode reports =
        Json.read(
            run("bench snapshots --json --store 4 --rate 200 --every 1 --seconds 4"),
            JsonNode.class);

    assertThat(reports.findValues("puts").stream().mapToLong(JsonNode::asLong).sum()).isPositive();
  }

  @Test
  @NightlyTest
  void bench_join_measures_puts_while_a_server_joins() throws Exception {
    JsonNode report =
        Json.read(run("bench join --json --store 25 --rate 200 --before 2"), JsonNode.class);

    assertThat(report.get("voterSeconds").asDouble()).isPositive();
    assertThat(report.get("readSeconds").asDouble())
        .isGreaterThanOrEqualTo(report.get("voterSeconds").asDouble());
    assertThat(report.get("bytesReceived").asLong()).isGreaterThan(25 << 20);
    assertThat(report.get("before").get("puts").asLong()).isPositive();
    assertThat(report.get("joining").get("puts").asLong()).isPositive();
  }

  @Test
  @CampaignTest
  void bench_scale_shows_that_a_server_of_a_larger_cluster_stores_less() throws Exception {
    ScaleReport report =
        Json.read(
            run(
                "bench scale --json --servers 3,4 --keyspaces 4 --clients 3 --warm-up 100 --requests 2000 --rounds 1 --dir "
                    + folder),
            ScaleReport.class);

    assertThat(report.clusters())
        .extracting(ScaleReport.Cluster::replicasMax)
        .containsExactly(4L, 3L);
    assertThat(report.clusters().getLast().busiest(ScaleReport.ServerCost::storedBytes))
        .isPositive()
        .isLessThan(report.clusters().getFirst().busiest(ScaleReport.ServerCost::storedBytes));
    assertThatFolderIsEmpty();
  }

  @Test
  @CampaignTest
  void bench_tenants_measures_both_servers() throws Exception {
    requireEtcd();

    IdleTenants.TenantsReport report =
        Json.read(
            run("bench tenants --json --tenants 2 --seconds 1 --dir " + folder),
            IdleTenants.TenantsReport.class);

    assertThat(report.ours().tenants()).isEqualTo(2);
    assertThat(report.ours().memory().get(Metric.residentMegabytes)).isPositive();
    assertThat(report.theirs().tenants()).isOne();
    assertThatFolderIsEmpty();
  }

  @Test
  @CampaignTest
  void bench_tenants_forwards_calls_of_bound_users_in_the_reference_deployment() throws Exception {
    requireEtcd();

    TenantComparison report = tenants("--workload reference --tenants 3 --seconds 2 --warm-up 0");

    assertThat(report.sides()).extracting(TenantComparison.Side::tenants).containsExactly(1, 3, 3);
    for (TenantComparison.Side side : report.sides()) {
      assertThat(median(side, Metric.eventsPerUpdate)).isPositive();
    }
    assertThat(median(report.sides().get(1), Metric.forwardedPerUpdate)).isPositive();
    assertThat(report.toRivals().getFirst().ratios()).containsKey(Metric.overallCpuMicros);
    assertThatFolderIsEmpty();
  }

  @Test
  @CampaignTest
  void bench_tenants_measures_a_busy_tenant_beside_others() throws Exception {
    TenantComparison report =
        tenants("--workload busy --alone --tenants 3 --seconds 1 --warm-up 0");

    assertThat(report.toFewest().getFirst().ratios())
        .containsKeys(
            Metric.busyUpdatesPerSecond, Metric.p99Millis, Metric.nodeThreadsCpuMicrosPerRequest);
    assertThat(report.sides().getLast().figures()).containsKey(Metric.snapshots);
  }

  @Test
  @CampaignTest
  void bench_tenants_measures_starts_next_to_an_empty_cluster() throws Exception {
    TenantComparison report = tenants("--workload starts --tenants 6 --warm-up 100");

    assertThat(report.sides()).extracting(TenantComparison.Side::tenants).containsExactly(0, 6);
    assertThat(report.toFewest().getFirst().ratios()).containsOnlyKeys(Metric.OF_TENANT_STARTS);
    assertThat(median(report.sides().getLast(), Metric.interruptedGroups)).isBetween(2.0, 6.0);
  }

  @Test
  @CampaignTest
  void bench_tenants_adds_a_member_to_both_servers() throws Exception {
    requireEtcd();
    TenantComparison report = tenants("--workload grow --tenants 3 --seconds 1 --warm-up 0");

    assertThat(report.sides()).extracting(TenantComparison.Side::tenants).containsExactly(3, 3);
    assertThat(report.toRivals().getFirst().ratios())
        .containsKeys(Metric.p99Millis, Metric.memberReadySeconds);
    assertThat(median(report.sides().getFirst(), Metric.failedRequests)).isZero();
  }

  private TenantComparison tenants(String options) throws IOException, InterruptedException {
    return Json.read(
        run("bench tenants --json --rounds 1 %s --dir %s".formatted(options, folder)),
        TenantComparison.class);
  }

  private static double median(TenantComparison.Side side, Metric metric) {
    return side.figures().get(metric).median();
  }

  /// Clients must be able to write within the deadline, or the load never begins.
  private static String timing() {
    long election = ClusterTiming.ofThisMachine().electionTimeout().toMillis();
    return "--heartbeat %d --election %d --deadline %d"
        .formatted(election / 10, election, election);
  }

  private static void requireEtcd() {
    var _ = EtcdBinary.find(null).orElseThrow(() -> Programs.missing("etcd", "etcd-server"));
  }

  private void assertThatFolderIsEmpty() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files.filter(file -> !file.endsWith("errors"))).isEmpty();
    }
  }

  private String run(String arguments) throws IOException, InterruptedException {
    return Quorate.process(Quorate.command(List.of(arguments.split(" ", -1))))
        .separateErrors()
        .runChecked();
  }
}
