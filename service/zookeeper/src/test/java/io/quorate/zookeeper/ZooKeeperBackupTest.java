package io.quorate.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.etcd.SnapshotResponse;
import io.quorate.backup.EtcdBackup;
import io.quorate.kv.Command;
import io.quorate.server.TestServer;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZooKeeperBackupTest {
  @TempDir private Path folder;

  @Test
  void znodes_return_with_a_backup_of_their_keyspace() throws Exception {
    Path file = folder.resolve("backup.db");
    int port = FreePorts.find(1).getFirst();
    String flag = "--zookeeper-listen=127.0.0.1:" + port;
    try (TestServer server = TestServer.alone(folder.resolve("data"), TestServer.TIGHT, flag);
        CuratorFramework client = connect(port)) {
      client.create().forPath("/kept", new byte[] {7});
      save(server, file);
    }
    Path restored = folder.resolve("restored");
    ServerOptions options = ServerOptions.parse(List.of("--data-dir=" + restored));
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      assertThatThrownBy(() -> new Restore(backup, options, 1000, _ -> {}).run())
          .hasMessageContaining("restore it with --keyspace zookeeper=");
    }
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      Map<String, EtcdBackup> znodes = Map.of("zookeeper", backup);
      var _ = new Restore(Optional.empty(), Optional.empty(), znodes, options, 1000, _ -> {}).run();
    }
    try (TestServer server = TestServer.alone(restored, TestServer.TIGHT, flag);
        CuratorFramework client = connect(port)) {
      assertThat(client.getData().forPath("/kept")).containsExactly(7);
      client.setData().forPath("/kept", new byte[] {8});
      server.put("a key of etcd's clients", 1);
    }
  }

  @Test
  void a_watcher_learns_that_a_restore_has_undone_a_change() throws Exception {
    Path file = folder.resolve("backup.db");
    int port = FreePorts.find(1).getFirst();
    String flag = "--zookeeper-listen=127.0.0.1:" + port;
    long seen;
    try (TestServer server = TestServer.alone(folder.resolve("data"), TestServer.TIGHT, flag);
        RawTreeClient client = RawTreeClient.connected(port)) {
      client.create("/config", "old");
      save(server, file);
      seen =
          client
              .call(
                  RawTreeClient.SET_DATA,
                  new RawTreeClient.Record().text("/config").text("new").i32(-1))
              .zxid();
    }
    Path restored = folder.resolve("restored");
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      ServerOptions options = ServerOptions.parse(List.of("--data-dir=" + restored));
      var _ =
          new Restore(
                  Optional.empty(),
                  Optional.empty(),
                  Map.of("zookeeper", backup),
                  options,
                  1000,
                  _ -> {})
              .run();
    }

    try (TestServer _ = TestServer.alone(restored, TestServer.TIGHT, flag);
        RawTreeClient client = RawTreeClient.connected(port)) {
      client.send(
          -8,
          RawTreeClient.SET_WATCHES,
          new RawTreeClient.Record().i64(seen).texts("/config").texts().texts());
      assertThat(client.readEvent().path()).isEqualTo("/config");

      long present = client.read().zxid();
      assertThat(
              client
                  .call(
                      RawTreeClient.SET_WATCHES,
                      new RawTreeClient.Record().i64(present).texts("/config").texts().texts())
                  .error())
          .isZero();
    }
  }

  /// The values are large enough for files, from which the second start reads the marker.
  @Test
  void skipped_zxids_end_the_sessions_of_connected_clients() throws Exception {
    int port = FreePorts.find(1).getFirst();
    String[] flags = {"--zookeeper-listen=127.0.0.1:" + port, "--snapshot-count=5"};
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT, flags)) {
      for (int i = 1; i <= 12; i++) {
        try (RawTreeClient client = new RawTreeClient(port)) {
          RawTreeClient.Session session = client.connect(0, new byte[16], 60_000);
          long seen = client.create("/n" + i, "x".repeat(400_000)).zxid();
          var keys = server.keyspaces().find("zookeeper").orElseThrow().keys();
          var _ =
              keys.submit(new Command.SkipRevisions(server.revisionAfter(i * 1000L - 1)))
                  .join()
                  .orElseThrow();
          assertThat(client.isEnded()).isTrue();
          assertThat(RawTreeClient.continues(port, session, seen)).isFalse();
        }
      }
      try (RawTreeClient client = RawTreeClient.connected(port)) {
        assertThat(client.create("/last", "").zxid()).isEqualTo(server.revisionAfter(12_001));
      }
    }
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT, flags);
        RawTreeClient client = RawTreeClient.connected(port)) {
      client.send(
          -8,
          RawTreeClient.SET_WATCHES,
          new RawTreeClient.Record()
              .i64(server.revisionAfter(11_499))
              .texts("/n2")
              .texts()
              .texts());
      assertThat(client.readEvent().path()).isEqualTo("/n2");
    }
  }

  static void save(TestServer server, Path file) throws IOException {
    save(server, "zookeeper", file);
  }

  static void save(TestServer server, String keyspace, Path file) throws IOException {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), keyspace);
    Iterator<SnapshotResponse> parts =
        MaintenanceGrpc.newBlockingStub(server.channel())
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .snapshot(SnapshotRequest.getDefaultInstance());
    try (OutputStream out = Files.newOutputStream(file)) {
      while (parts.hasNext()) {
        parts.next().getBlob().writeTo(out);
      }
    }
  }

  private static CuratorFramework connect(int port) {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient("127.0.0.1:" + port, new RetryNTimes(100, 100));
    client.start();
    return client;
  }
}
