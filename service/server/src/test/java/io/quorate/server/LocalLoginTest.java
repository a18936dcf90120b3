package io.quorate.server;

import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.finding.FindingsGrpc;
import io.quorate.api.finding.FindingsResponse;
import io.quorate.api.finding.ListFindingsRequest;
import io.quorate.api.usage.UsageGrpc;
import io.quorate.api.usage.UsageRequest;
import io.quorate.server.flags.LogOptions;
import io.quorate.testsupport.SlowTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Member 0 has the keyspace `shop`, and loses the majority with member 1, which has `far`.
@SlowTest
@Isolated // for the audit log
@Timeout(120)
class LocalLoginTest {
  private static final RangeRequest READ =
      RangeRequest.newBuilder().setKey(bytes("k")).setSerializable(true).build();

  private final LogCapture audit = new LogCapture(LogOptions.AUDIT);
  private PlacedCluster cluster;

  @AfterEach
  void stop() {
    cluster.close();
    audit.detach();
  }

  private Channel with(String token, int member, String keyspace) {
    return cluster.channel(member, keyspace, "token", token);
  }

  private void assertLoginFails(String name, String password, String message) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(name).setPassword(password).build();
    assertThatThrownBy(
            () -> AuthGrpc.newBlockingStub(cluster.server(0).channel()).authenticate(request))
        .hasMessageStartingWith("UNAVAILABLE")
        .hasMessageContaining(message);
  }

  private static long downloadedBytes(Channel channel) {
    long bytes = 0;
    for (var parts =
            MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
        parts.hasNext(); ) {
      bytes += parts.next().getBlob().size();
    }
    return bytes;
  }

  private static FindingsResponse findings(Channel channel) {
    return FindingsGrpc.newBlockingStub(channel).list(ListFindingsRequest.getDefaultInstance());
  }

  @Test
  void without_a_leader_root_reads_what_the_member_has_and_nothing_else(@TempDir Path folder) {
    cluster = new PlacedCluster(2, folder, _ -> List.of("--audit-log=stderr"));
    cluster.create("shop", 0);
    cluster.create("far", 1);
    cluster.bindUser("shop");
    assertThat(cluster.token(0, "root")).doesNotStartWith("local:");
    cluster.kill(1);
    cluster
        .server(0)
        .await(
            "the loss of the leader",
            () -> cluster.server(0).server().core().cluster().status().engine().leader().isEmpty());

    // The login does not wait for the request timeout of seven seconds.
    String token =
        AuthGrpc.newBlockingStub(cluster.server(0).channel())
            .withDeadlineAfter(Duration.ofSeconds(6))
            .authenticate(
                AuthenticateRequest.newBuilder().setName("root").setPassword("root").build())
            .getToken();
    Channel shop = with(token, 0, "shop");
    assertThat(findings(shop).getFindings(0).getKind()).isEqualTo("no_majority");
    assertThat(downloadedBytes(shop)).isPositive();
    assertThat(
            UsageGrpc.newBlockingStub(shop)
                .measure(UsageRequest.getDefaultInstance())
                .next()
                .hasSummary())
        .isTrue();
    cluster
        .server(0)
        .await(
            "the audit lines",
            () ->
                audit.lines.stream().filter(line -> line.contains("local_login=true")).count()
                    == 4);
    assertThat(audit.lines)
        .anyMatch(
            line -> line.matches("user=root .*Usage.Measure local_login=true keyspace=shop.*"));

    // The keyspace has its leader, so only the login stands in the way.
    assertThatThrownBy(() -> KVGrpc.newBlockingStub(shop).range(READ))
        .hasMessageContaining("allows only status");
    assertThatThrownBy(() ->
            KVGrpc.newBlockingStub(shop).put(PutRequest.newBuilder().setKey(bytes("k")).build()))
        .hasMessageContaining("allows only status");
    assertThatThrownBy(() -> downloadedBytes(with(token, 0, "far")))
        .hasMessageContaining("no replica of keyspace 'far'");
    assertThatThrownBy(() -> findings(with("local:guess", 0, "shop")))
        .hasMessageContaining("invalid auth token");
    assertLoginFails("root", "wrong", "has stored another password");
    assertThat(cluster.server(0).metric("quorate_failed_logins_total")).isOne();
    assertLoginFails("shop", "shop", "etcdserver: request timed out");

    cluster.restart(1);
    cluster
        .server(0)
        .await(
            "a leader",
            () ->
                cluster.server(0).server().core().cluster().status().engine().leader().isPresent());
    for (int member = 0; member < 2; member++) {
      Channel later = with(token, member, "shop");
      assertThatThrownBy(() -> findings(later)).hasMessageContaining("invalid auth token");
    }
  }
}
