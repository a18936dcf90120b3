package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.quorate.api.etcd.DowngradeRequest;
import io.quorate.api.etcd.DowngradeRequest.DowngradeAction;
import io.quorate.api.etcd.DowngradeResponse;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.StatusRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Errors and answers of etcd 3.6 to `etcdctl downgrade`.
class DowngradeTest {
  @TempDir private static Path folder;

  private static TestServer server;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() {
    server = TestServer.alone(folder, TestServer.TIGHT);
    channel = server.newChannel();
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    server.close();
  }

  private static DowngradeResponse request(DowngradeAction action, String version) {
    return MaintenanceGrpc.newBlockingStub(channel)
        .downgrade(DowngradeRequest.newBuilder().setAction(action).setVersion(version).build());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "3", "3.x", "3.5.0.1", "-3.5"})
  void a_version_in_a_wrong_format_is_refused(String version) {
    assertThatThrownBy(() -> request(DowngradeAction.VALIDATE, version))
        .hasMessage("INVALID_ARGUMENT: etcdserver: wrong downgrade target version format");
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.5", "3.5.0", "3.5.1-rc.0", "4.0"})
  void there_is_no_version_to_downgrade_to(String version) {
    assertThatThrownBy(() -> request(DowngradeAction.ENABLE, version))
        .hasMessage("INVALID_ARGUMENT: etcdserver: invalid downgrade target version");
  }

  @Test
  void nothing_is_cancelled_and_the_status_says_so() {
    assertThat(request(DowngradeAction.CANCEL, "").getVersion()).isEqualTo("3.6");
    var status =
        MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
    assertThat(status.hasDowngradeInfo()).isTrue();
    assertThat(status.getDowngradeInfo().getEnabled()).isFalse();
  }
}
