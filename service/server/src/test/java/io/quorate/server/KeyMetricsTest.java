package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchProgressRequest;
import io.quorate.api.etcd.WatchRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The metrics of keys and watchers that dashboards for Kubernetes show.
class KeyMetricsTest {
  private static final String APPLIED =
      "etcd_server_apply_duration_seconds_count{op=\"%s\",success=\"%s\",version=\"v3\"}";

  @TempDir private Path folder;

  @Test
  void keys_and_the_last_compaction_are_reported() {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      List.of("a", "b", "a").forEach(key -> server.put(key, 1));
      var _ =
          server
              .kv()
              .compact(CompactionRequest.newBuilder().setRevision(server.revisionAfter(2)).build());
      assertThat(server.metric("etcd_debugging_mvcc_keys_total")).isEqualTo(2);
      assertThat(server.metric("etcd_debugging_mvcc_compact_revision"))
          .isEqualTo(server.revisionAfter(2));
      server.await(
          "the end of the compaction",
          () -> server.metric("etcd_debugging_mvcc_db_compaction_last") > 0);
      assertThat(
              server.metric("etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count"))
          .isOne();
      assertThat(server.metric("etcd_debugging_mvcc_db_compaction_keys_total")).isZero();
      var _ =
          server
              .kv()
              .compact(CompactionRequest.newBuilder().setRevision(server.revisionAfter(3)).build());
      server.await(
          "the first version of a",
          () -> server.metric("etcd_debugging_mvcc_db_compaction_keys_total") == 1);
      assertThat(
              server.metric(
                  "etcd_server_request_duration_seconds_count{success=\"true\",type=\"Compaction\"}"))
          .isEqualTo(2);
      assertThat(server.metric(APPLIED.formatted("Put", true))).isEqualTo(3);
      assertThat(
              server.metric(
                  "etcd_server_client_requests_total{client_api_version=\"unknown\",type=\"unary\"}"))
          .isEqualTo(5);
    }
  }

  @Test
  void leases_are_counted_from_their_grant_to_their_end() {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      server.post("/v3/lease/grant", "{\"ID\":1,\"TTL\":1}");
      server.post("/v3/lease/grant", "{\"ID\":2,\"TTL\":600}");
      for (String call : List.of("keepalive", "timetolive", "revoke", "revoke", "keepalive")) {
        server.post("/v3/lease/" + call, "{\"ID\":2}");
      }
      server.await(
          "an expiry", () -> server.metric("etcd_debugging_server_lease_expired_total") == 1);

      assertThat(
              server
                  .get("/metrics")
                  .body()
                  .lines()
                  .filter(line -> line.matches("etcd_.*[Ll]ease.*")))
          .contains(
              "etcd_debugging_lease_granted_total 2",
              "etcd_debugging_lease_renewed_total 1",
              "etcd_debugging_lease_revoked_total 2",
              "etcd_debugging_lease_ttl_total_bucket{le=\"512\"} 1",
              "etcd_debugging_lease_ttl_total_bucket{le=\"1024\"} 2",
              APPLIED.formatted("LeaseRevoke", false) + " 1");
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
      assertThat(server.metric("etcd_debugging_mvcc_events_total")).isBetween(1.0, 100.0);
    }
  }

  @Test
  void a_watch_times_each_kind_of_response() throws Exception {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      var watch = WatchGrpc.newBlockingV2Stub(server.channel()).watch();
      watch.write(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(TestServer.bytes("k")))
              .build());
      assertThat(watch.read().getCreated()).isTrue();
      server.put("k", 1);
      assertThat(watch.read().getEventsCount()).isOne();
      watch.write(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
      assertThat(watch.read().getWatchId()).isEqualTo(-1);
      for (String kind : List.of("control_stream", "watch_stream", "progress")) {
        String name = "etcd_debugging_server_watch_send_loop_%s_duration_seconds_count";
        server.await(kind, () -> server.metric(name.formatted(kind)) == 1);
      }
    }
  }
}
