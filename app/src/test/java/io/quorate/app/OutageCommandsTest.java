package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.cli.MetricsPage;
import io.quorate.cli.StandardOutput;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.Outcome;
import io.quorate.client.Watch;
import io.quorate.client.WatchResult;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.QuorateNode;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.SlowTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The commands of an operator, with one endpoint of three members.
@SlowTest
@Timeout(180)
class OutageCommandsTest {
  @RegisterExtension final QuorateServer cluster = QuorateServer.start(3, "--bcrypt-cost=4");

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  private Optional<String> attempt(int exitCode, String command) {
    output.reset();
    PrintWriter writer = new StandardOutput(output, UTF_8, () -> false);
    String line =
        command.contains("--endpoints") ? command : command + " --endpoints " + cluster.endpoint();
    int actual = QuorateCommand.run(writer, writer, line.split(" "));
    writer.flush();
    return actual == exitCode ? Optional.of(output.toString(UTF_8)) : Optional.empty();
  }

  private String expect(int exitCode, String command) {
    return attempt(exitCode, command)
        .orElseThrow(() -> new AssertionError(command + ": " + output));
  }

  private String await(int exitCode, String command, String text) {
    return LocalCluster.await(
        command, () -> attempt(exitCode, command).filter(said -> said.contains(text)));
  }

  @Test
  void one_endpoint_reveals_a_dead_member_and_holds_a_restart_back() {
    await(0, "member safe-to-stop node2", "Member node2 may stop.");
    assertThat(expect(1, "member safe-to-stop node9"))
        .contains("the members are node1, node2, node3");
    cluster.nodes().get(2).kill();
    assertThat(await(1, "status", "DOWN: member node3 does not answer node1"))
        .startsWith("Problems found: node1 reaches 2 of 3 members");
    JsonNode health =
        JsonMapper.shared()
            .readTree(await(1, "status --json", "under_replicated"))
            .get(0)
            .get("health");
    assertThat(health.get("findings").findValuesAsString("name")).contains("node3", "default");
    assertThat(expect(1, "member safe-to-stop node2 --wait 1s"))
        .contains(
            "Do not stop member node2.",
            "without node2, keyspace default would have 1 of 3 voters");
    await(0, "member safe-to-stop node3", "may stop");

    cluster.nodes().get(2).start();
    expect(0, "member safe-to-stop node2 --wait 1m");
  }

  @Test
  void a_tenant_sees_its_keyspace_and_root_gets_in_without_a_majority(@TempDir Path folder) {
    await(0, "keyspace create shop --replicas 3", "shop");
    for (String command :
        List.of(
            "keyspace create full --quota-bytes 1000",
            "put --keyspace full k " + "v".repeat(800),
            "user add root:pw",
            "user add ann:pw",
            "user bind ann shop",
            "auth enable")) {
      expect(0, command);
    }
    assertThat(await(0, "status --user ann:pw", "No problem found")).doesNotContain("full");
    await(1, "status --user root:pw", "NO SPACE: keyspace full");

    cluster.nodes().get(1).kill();
    cluster.nodes().get(2).kill();
    assertThat(await(1, "status --user root:pw", "NO MAJORITY: the cluster state"))
        .contains("recover-quorum", "ENDPOINT")
        .doesNotContain("no answer");
    await(0, "du --keyspace full --user root:pw", "k");
    expect(0, "snapshot save --keyspace full --user root:pw " + folder.resolve("last.db"));
  }

  @Test
  void a_backup_names_the_lost_keyspace_although_the_last_endpoint_is_down(@TempDir Path folder) {
    // Each member gets one of them.
    List<String> names = List.of("a", "b", "c");
    names.forEach(name -> await(0, "keyspace create %s --replicas 1".formatted(name), name));
    cluster.nodes().get(2).kill();
    assertThat(
            expect(
                1,
                "backup %s --endpoints %s,%s --command-timeout 2m"
                    .formatted(
                        folder.resolve("b.db"),
                        cluster.endpoint(),
                        cluster.nodes().get(2).endpoint())))
        .containsPattern("cannot save keyspace '[abc]'.*--exclude");
  }

  @Test
  void rejoin_finishes_whatever_step_has_been_done() {
    await(0, "keyspace create shop --replicas 3", "shop");
    await(0, "status", "timeline");
    expect(0, "placement pause");
    cluster.nodes().get(2).kill();
    await(1, "rejoin node3 --wait 0s", "its removal goes on");
    expect(0, "placement resume");
    LocalCluster.await(
        "the removal",
        () ->
            Optional.of(cluster.nodes().getFirst().client().members())
                .filter(members -> members.size() == 2));

    String report = await(0, "rejoin node3", "by the new member");
    assertThat(report).contains("node3=http://");
    assertThat(expect(0, "rejoin node3")).isEqualTo(report);
    assertThat(cluster.nodes().getFirst().client().members()).hasSize(3);
  }

  @Test
  void rejoin_does_not_bring_back_a_member_that_was_removed_on_purpose() {
    await(0, "status", "timeline");
    QuorateNode last = cluster.nodes().get(2);
    String id = Long.toHexString(last.client().status().memberId());
    last.kill();
    await(0, "member remove " + id, "removed");
    assertThat(expect(1, "rejoin node3")).contains("no member 'node3'");
  }

  @Test
  void a_member_that_is_cut_off_is_asked_last(@TempDir Path folder) {
    for (String command : List.of("user add root:pw", "auth enable")) {
      await(0, command, "");
    }
    cluster.nodes().getFirst().isolate();
    await(1, "status --user root:pw", "NO MAJORITY");
    String everywhere =
        " --user root:pw --endpoints "
            + cluster.endpoints().stream().map(Endpoint::toString).collect(Collectors.joining(","));
    await(0, "member safe-to-stop node1" + everywhere, "may stop");
    // A stream is refused only after three election timeouts without a leader.
    LocalCluster.await(
        "a current backup",
        () ->
            attempt(0, "snapshot save " + folder.resolve("b.db") + everywhere)
                .filter(said -> !said.contains("may be behind")));
  }

  @Test
  void endpoints_of_different_clusters_are_no_healthy_cluster() {
    try (QuorateServer other = QuorateServer.start()) {
      await(
          1,
          "status --endpoints %s,%s".formatted(cluster.endpoint(), other.endpoint()),
          "different clusters");
    }
  }

  @Test
  void a_client_that_follows_the_members_outlives_its_endpoint() throws Exception {
    Bytes key = Bytes.utf8("k");
    try (EtcdClient client =
            EtcdClient.of(cluster.endpoint(), Duration.ofSeconds(20)).followMembers();
        Watch watch = client.watch(KeyRange.key(key))) {
      EtcdClient other = cluster.nodes().get(1).client();
      // The client checks each address with this call, and so has learned it.
      for (QuorateNode node : cluster.nodes().subList(1, 3)) {
        LocalCluster.await(
            "the check",
            () ->
                Optional.of(metrics(node))
                    .filter(page ->
                        page.matches(
                            "(?s).*handled_total\\{[^}]*\"OK\"[^}]*MemberList[^}]*} [1-9].*")));
      }
      cluster.nodes().getFirst().kill();
      LocalCluster.await(
          "a put", () -> Optional.of(other.put(key, key)).filter(Outcome.Done.class::isInstance));
      assertThat(watch.next()).isInstanceOf(WatchResult.Changed.class);
      assertThat(client.endpoint()).isNotEqualTo(cluster.endpoint());
    }
  }

  private static String metrics(QuorateNode node) {
    try {
      return MetricsPage.of(node.endpoint()).text();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
