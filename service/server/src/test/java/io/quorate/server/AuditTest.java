package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.AuthDisableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.server.flags.LogOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// All servers of a JVM share their loggers.
@Isolated
class AuditTest {
  private static final String ON = "--audit-log=stderr";

  @TempDir private Path folder;
  private final LogCapture audit = new LogCapture(LogOptions.AUDIT);
  private final LogCapture serverLog = new LogCapture("io.quorate.server.call.steps.CallAudit");

  @AfterEach
  void detach() {
    audit.detach();
    serverLog.detach();
  }

  private static void post(TestServer server, String path, String json) {
    var _ = server.post("/v3/" + path, json.replace('\'', '"'));
  }

  private static void enableUsers(TestServer server) {
    post(server, "auth/user/add", "{'name':'root','password':'secret'}");
    post(server, "auth/user/grant", "{'user':'root','role':'root'}");
    post(server, "auth/enable", "{}");
  }

  @Test
  void logins_and_changes_name_their_client_over_json_and_grpc() {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT, ON)) {
      server.put("not recorded", 1);
      post(server, "maintenance/alarm", "{'action':'GET'}");
      enableUsers(server);
      post(server, "auth/authenticate", "{'name':'eve','password':'secret'}");
      post(server, "cluster/member/remove", "{'ID':255}");
      var auth = AuthGrpc.newBlockingStub(server.channel());
      Metadata token = new Metadata();
      token.put(
          Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
          auth.authenticate(
                  AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build())
              .getToken());
      var _ =
          auth.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
              .authDisable(AuthDisableRequest.getDefaultInstance());

      assertThat(audit.lines)
          .containsExactly(
              "user= ip=127.0.0.1 operation=Auth.UserAdd target_user=root result=success",
              "user= ip=127.0.0.1 operation=Auth.UserGrantRole target_user=root role=root result=success",
              "user= ip=127.0.0.1 operation=Auth.AuthEnable result=success",
              "user=eve ip=127.0.0.1 operation=Auth.Authenticate result=failure error=etcdserver: authentication failed, invalid user ID or password",
              "user= ip=127.0.0.1 operation=Cluster.MemberRemove member=ff result=failure error=etcdserver: user name is empty",
              "user=root ip=127.0.0.1 operation=Auth.Authenticate result=success",
              "user=root ip=127.0.0.1 operation=Auth.AuthDisable result=success");
    }
  }

  @Test
  void without_an_audit_log_the_servers_log_has_changes_and_some_of_a_flood_of_failed_logins() {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      enableUsers(server);
      for (int i = 0; i < 150; i++) {
        post(server, "auth/authenticate", "{'name':'%s'}".formatted("e".repeat(5000)));
      }
      assertThat(server.metric("quorate_failed_logins_total")).isEqualTo(150);
    }
    assertThat(audit.lines).isEmpty();
    assertThat(serverLog.lines.get(1)).contains("target_user=root role=root");
    // On a busy machine, the flood may reach into a second minute.
    assertThat(serverLog.lines)
        .hasSizeBetween(3 + 60, 3 + 120)
        .allMatch(line -> line.length() < 500);
  }

  @Test
  void a_backup_and_a_refused_attempt_are_recorded() {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT, ON)) {
      post(server, "maintenance/snapshot", "{}");
      enableUsers(server);
      post(server, "maintenance/snapshot", "{}");
      server.server().core().calls().audit().flush();

      String request = "user= ip=127.0.0.1 operation=Maintenance.Snapshot keyspace=default result=";
      for (LogCapture log : List.of(audit, serverLog)) {
        assertThat(log.lines)
            .filteredOn(line -> line.contains("Snapshot"))
            .containsExactly(
                request + "success", request + "failure error=etcdserver: user name is empty");
      }
    }
  }

  @Test
  void writes_and_the_alarm_that_they_cause_are_recorded() {
    try (TestServer server =
        TestServer.alone(
            folder, TestServer.TIGHT, ON, "--audit-writes", "--quota-backend-bytes=500000")) {
      assertThat(server.serves()).isTrue();
      post(server, "kv/txn", "{'success':[{'request_range':{'key':'aw=='}}]}");
      post(server, "kv/deleterange", "{'key':'aw=='}");
      assertThat(audit.lines)
          .containsExactly(
              "user= ip=127.0.0.1 operation=KV.Put keyspace=default change=put key=k result=success",
              "user= ip=127.0.0.1 operation=KV.DeleteRange keyspace=default change=delete key=k deleted=1 result=success");

      server.await(
          "an alarm",
          () -> {
            assertThatThrownBy(() -> server.put("large", 600_000))
                .hasMessageContaining("space exceeded");
            return audit.lines.stream()
                .anyMatch(line -> line.contains("action=ACTIVATE alarm=NOSPACE"));
          });
      assertThat(audit.lines).anyMatch(line -> line.contains("key=large result=failure"));
    }
  }

  @Test
  void audit_lines_and_slow_requests_are_written_by_threads_that_serve_nothing_else() {
    LogCapture slow = new LogCapture("io.quorate.server.call.activity.SlowLog");
    try (TestServer server =
        TestServer.alone(folder, TestServer.TIGHT, ON, "--warning-unary-request-duration=1us")) {
      post(server, "auth/role/add", "{'name':'reader'}");
      server.await("both lines", () -> !slow.lines.isEmpty() && !audit.lines.isEmpty());

      assertThat(audit.threadNames).allMatch(name -> name.startsWith("log-"));
      assertThat(slow.threadNames).allMatch(name -> name.startsWith("log-"));
    } finally {
      slow.detach();
    }
  }
}
