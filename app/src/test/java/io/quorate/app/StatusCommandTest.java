package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyspaceSettings;
import io.quorate.client.Outcome;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SlowTest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class StatusCommandTest {
  private static final int NOBODY = 1;

  @TempDir private Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void a_cluster_with_a_leader_is_healthy() {
    int port = LocalCluster.freePorts(1).getFirst();
    try (EtcdServer _ = server(port)) {
      LocalCluster.await(
          "a leader",
          () -> status("127.0.0.1:" + port) == 0 ? Optional.of(true) : Optional.empty());
      assertThat(out.toString()).contains("ENDPOINT", "leader", "voters ", "3 of 3", "RESIDENT");
      assertThat(out.toString()).doesNotContain("reported by");

      assertThat(status("127.0.0.1:" + port, "--json")).isZero();
      JsonNode account = JsonMapper.shared().readTree(out.toString()).get(0).get("memory").get(0);
      assertThat(account.get("name").asString()).isEqualTo("clients");
      assertThat(account.get("bytesMax").asLong()).isGreaterThan(account.get("bytes").asLong());
      JsonNode member = JsonMapper.shared().readTree(out.toString()).get(0).get("member");
      assertThat(member.get("role").asString()).isEqualTo("leader");
      assertThat(member.get("leader").asString()).isEqualTo(member.get("id").asString());
      assertThat(member.get("lagEntries").asInt()).isZero();
      assertThat(member.get("leaderHeardMs").asInt()).isZero();
      assertThat(member.get("electionTimeoutMs").asInt()).isEqualTo(200);
      assertThat(member.get("leaseDriftPercent").asInt()).isEqualTo(10);
      assertThat(member.get("leaderPriority").asInt()).isEqualTo(3);
      assertThat(member.get("diskBytes").asInt()).isPositive();
      assertThat(member.get("groups").get("hosted").asInt()).isEqualTo(3);
      assertThat(member.get("groups").get("led").asInt()).isEqualTo(3);
      assertThat(member.get("groups").get("troubled").asInt()).isZero();
      assertThat(member.get("groups").get("troubles")).isEmpty();

      assertThat(status("127.0.0.1:%d,127.0.0.1:%d".formatted(port, NOBODY))).isOne();
      assertThat(out.toString()).contains("leader", "no answer");
    }
  }

  @Test
  void a_pin_holds_the_cluster_version_and_is_refused_after_the_raise() {
    int port = LocalCluster.freePorts(1).getFirst();
    String endpoint = "127.0.0.1:" + port;
    try (EtcdServer _ = LoneServer.start(folder, port, "--cluster-version=0.4")) {
      awaitStatus(endpoint, "is pinned to 0.4");
      assertThat(out.toString()).contains("cluster version 0.4, not raised because");
      assertThat(status(endpoint, "--json")).isZero();
      JsonNode report = JsonMapper.shared().readTree(out.toString()).get(0);
      assertThat(report.get("clusterVersion").asString()).isEqualTo("0.4");
      assertThat(report.get("version").asString()).isEqualTo(ClusterVersion.LATEST.toString());
    }
    try (EtcdServer _ = server(port)) {
      awaitStatus(endpoint, "cluster version " + ClusterVersion.LATEST);
      assertThat(out.toString()).doesNotContain("not raised");
    }
    assertThatThrownBy(() -> LoneServer.start(folder, port, "--cluster-version=0.4"))
        .hasMessageStartingWith("--cluster-version: the cluster version cannot be pinned to 0.4");
    assertThatThrownBy(() -> LoneServer.start(folder, port, "--cluster-version=0.3"))
        .hasMessageContaining("supports the cluster versions 0.4 to");
  }

  private void awaitStatus(String endpoint, String text) {
    LocalCluster.await(
        text,
        () ->
            Optional.of(status(endpoint))
                .filter(code -> code == 0 && out.toString().contains(text)));
  }

  @Test
  void the_status_of_any_keyspace_can_be_shown() {
    int port = LocalCluster.freePorts(1).getFirst();
    String endpoint = "127.0.0.1:" + port;
    try (EtcdServer _ = server(port);
        EtcdClient client =
            EtcdClient.of(Endpoint.parseList(endpoint).getFirst(), Duration.ofSeconds(10))) {
      LocalCluster.await(
          "a leader", () -> status(endpoint) == 0 ? Optional.of(true) : Optional.empty());
      var _ = client.createKeyspace("orders");
      assertThat(client.inKeyspace("orders").put(Bytes.utf8("k"), Bytes.utf8("v")))
          .isInstanceOf(Outcome.Done.class);
      assertThat(status(endpoint, "--json", "--keyspace", "orders")).isZero();
      assertThat(revision()).isEqualTo(2);
      assertThat(status(endpoint, "--json")).isZero();
      assertThat(revision()).isEqualTo(LoneServer.revisionAfter(0));
      assertThat(status(endpoint, "--keyspace", "stock")).isOne();
      assertThat(out.toString())
          .startsWith("Problems found")
          .contains("NOT_FOUND: quorate: keyspace 'stock' does not exist");

      assertThat(status(endpoint + ",127.0.0.1:" + NOBODY)).isOne();
      assertThat(out.toString()).startsWith("Problems found");
    }
  }

  @Test
  void a_full_keyspace_is_named_with_its_size_and_a_remedy() {
    int port = LocalCluster.freePorts(1).getFirst();
    String endpoint = "127.0.0.1:" + port;
    try (EtcdServer _ = server(port);
        EtcdClient client = EtcdClient.of(Endpoint.parse(endpoint), Duration.ofSeconds(10))) {
      LocalCluster.await(
          "a leader", () -> status(endpoint) == 0 ? Optional.of(true) : Optional.empty());
      var _ = client.createKeyspace("orders", KeyspaceSettings.DEFAULT.withQuotaBytes(100_000));
      Bytes value = Bytes.wrap(new byte[90_000]);
      assertThat(client.inKeyspace("orders").put(Bytes.utf8("k"), value))
          .isInstanceOf(Outcome.Done.class);
      assertThat(status(endpoint)).isOne();
      assertThat(out.toString())
          .containsPattern(
              "NO SPACE: keyspace orders takes 8[0-9.]+ KiB of its quota of 100 kB \\(reported by a\\); delete keys, then compact, or raise the quota \\[quota_reached]");
    }
  }

  private long revision() {
    return JsonMapper.shared()
        .readTree(out.toString())
        .get(0)
        .get("member")
        .get("revision")
        .asLong();
  }

  @SlowTest
  @Test
  void groups_without_a_leader_are_listed() {
    int port = LocalCluster.freePorts(1).getFirst();
    List<Integer> peers = LocalCluster.freePorts(2);
    String self = "http://127.0.0.1:" + peers.get(0);
    try (EtcdServer _ =
        LoneServer.startWithoutWaiting(
            folder,
            port,
            "--listen-peer-urls=" + self,
            "--initial-advertise-peer-urls=" + self,
            "--initial-cluster=a=%s,b=http://127.0.0.1:%d".formatted(self, peers.get(1)))) {
      String endpoint = "127.0.0.1:" + port;
      assertThat(status(endpoint)).isOne();
      assertThat(out.toString())
          .contains(
              "NO MAJORITY: the cluster state has no majority: 1 of 2 voters answer a; start b",
              "DOWN: member b has not joined",
              "NOT CHECKED: keyspace default",
              "quorate recover-quorum");
      assertThat(status(endpoint, "--json")).isOne();
      JsonNode groups =
          JsonMapper.shared().readTree(out.toString()).get(0).get("member").get("groups");
      assertThat(groups.get("withoutLeader").asInt()).isEqualTo(3);
      JsonNode trouble = groups.get("troubles").get(1);
      assertThat(trouble.get("group").asInt()).isEqualTo(2);
      assertThat(trouble.get("keyspace").asString()).isEqualTo("default");
      assertThat(trouble.get("hasLeader").asBoolean()).isFalse();
      assertThat(groups.get("troubles").get(0).get("keyspace").isNull()).isTrue();
    }
  }

  @Test
  void a_member_that_does_not_answer_is_listed() {
    assertThat(status("127.0.0.1:" + NOBODY)).isOne();
    assertThat(out.toString())
        .contains(
            "no answer from 127.0.0.1:1: Connection refused: /127.0.0.1:1 (no server listens"
                + " there:");
    assertThat(status("127.0.0.1:" + NOBODY, "--json")).isOne();
    JsonNode report = JsonMapper.shared().readTree(out.toString()).get(0);
    assertThat(report.get("endpoint").asString()).isEqualTo("127.0.0.1:1");
    assertThat(report.get("problem").asString()).isNotEmpty();
    assertThat(report.get("member").isNull()).isTrue();
  }

  @Test
  void an_invalid_endpoint_is_rejected() {
    assertThat(status("here")).isEqualTo(64);
    assertThat(err.toString()).contains("--endpoints", "here");
  }

  private int status(String endpoints, String... more) {
    out.getBuffer().setLength(0);
    String[] arguments =
        Stream.concat(Stream.of("status", "--endpoints", endpoints), Arrays.stream(more))
            .toArray(String[]::new);
    return QuorateCommand.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
  }

  private EtcdServer server(int port) {
    return LoneServer.start(
        folder,
        port,
        "--heartbeat-interval=20",
        "--election-timeout=200",
        "--quorate-lease-drift-percent=10",
        "--quorate-leader-priority=3");
  }
}
