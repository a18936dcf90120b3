package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The metrics of keys and watchers that dashboards for Kubernetes show.
class KeyMetricsTest {
  @TempDir private Path folder;

  @Test
  void keys_and_the_last_compaction_are_reported() {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      List.of("a", "b", "a").forEach(key -> server.put(key, 1));
      var _ = server.kv().compact(CompactionRequest.newBuilder().setRevision(3).build());
      assertThat(server.metric("etcd_debugging_mvcc_keys_total")).isEqualTo(2);
      assertThat(server.metric("etcd_debugging_mvcc_compact_revision")).isEqualTo(3);
    }
  }

  @Test
  void a_watcher_whose_client_does_not_read_is_slow() throws Exception {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      var watch = WatchGrpc.newBlockingV2Stub(server.channel()).watch();
      watch.write(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(TestServer.bytes("k")))
              .build());
      assertThat(watch.read().getCreated()).isTrue();
      assertThat(server.metric("etcd_debugging_mvcc_slow_watcher_total")).isZero();
      for (int i = 0; i < 100; i++) {
        server.put("k", 100_000);
      }
      server.await(
          "a slow watcher", () -> server.metric("etcd_debugging_mvcc_slow_watcher_total") == 1);
      assertThat(server.metric("etcd_debugging_mvcc_pending_events_total")).isBetween(1.0, 100.0);
    }
  }
}
