package io.quorate.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.ManagedChannel;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.runtime.Consistency;
import io.quorate.server.TestServer;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.flags.LogOptions;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import io.quorate.zookeeper.RawTreeClient.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ClientInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;

/// The settings that secured installations need, each on a server of its own.
@Timeout(120)
class ZooKeeperSettingsTest {
  private final int port = FreePorts.find(1).getFirst();
  @TempDir private Path folder;

  private TestServer start(ServerLimits bounds, String... flags) {
    String[] all =
        Stream.concat(Stream.of("--zookeeper-listen=127.0.0.1:" + port), Stream.of(flags))
            .toArray(String[]::new);
    return TestServer.alone(folder.resolve("data"), bounds, all);
  }

  private TestServer start(String... flags) {
    return start(TestServer.TIGHT, flags);
  }

  private Path jaas(TestKdc kdc) throws IOException {
    return Files.writeString(
        folder.resolve("jaas.conf"),
        """
        Server {
          com.sun.security.auth.module.Krb5LoginModule required
          useKeyTab=true storeKey=true keyTab="%s" principal="zookeeper/localhost";
        };
        """
            .formatted(kdc.serverKeytab()));
  }

  @Test
  @SlowTest
  @ResourceLock("JAAS")
  void a_client_logs_in_with_kerberos_and_may_be_a_superuser() throws Exception {
    try (TestKdc kdc = new TestKdc(folder);
        TestServer _ =
            start(
                "--zookeeper-jaas-file=" + jaas(kdc),
                "--zookeeper-config="
                    + Files.writeString(
                        folder.resolve("zoo.cfg"),
                        "security.auth_to_local=RULE:[2:$1](app)s/.*/hdfs/ DEFAULT"),
                "--zookeeper-kerberos-remove-host",
                "--zookeeper-kerberos-remove-realm",
                "--zookeeper-require-auth=sasl",
                "--zookeeper-sasl-superusers=hdfs")) {
      Configuration.setConfiguration(
          new Configuration() {
            @Override
            public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String section) {
              return section.equals("Kerberos")
                  ? new AppConfigurationEntry[] {
                    new AppConfigurationEntry(
                        "com.sun.security.auth.module.Krb5LoginModule",
                        LoginModuleControlFlag.REQUIRED,
                        kdc.clientLogin())
                  }
                  : null;
            }
          });
      ZKClientConfig config = new ZKClientConfig();
      config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, "Kerberos");
      config.setProperty(
          ZKClientConfig.ZOOKEEPER_SERVER_PRINCIPAL, "zookeeper/localhost@" + TestKdc.REALM);
      ZooKeeper client = new ZooKeeper("127.0.0.1:" + port, 30_000, _ -> {}, config);
      try {
        assertThat(client.whoAmI())
            .contains(new ClientInfo("sasl", "hdfs"), new ClientInfo("super", ""));
      } finally {
        client.close();
      }
    }
  }

  @Test
  void a_client_without_a_required_identity_is_sent_away() throws IOException {
    try (TestServer _ = start("--zookeeper-require-auth=digest");
        RawTreeClient stranger = RawTreeClient.connected(port);
        RawTreeClient user = RawTreeClient.connected(port)) {
      stranger.pipeline(() -> {
        stranger.send(RawTreeClient.CREATE, new Record().text("/a").text("").open().i32(0));
        stranger.send(RawTreeClient.AUTH, new Record().i32(0).text("digest").text("late:secret"));
        stranger.send(RawTreeClient.CREATE, new Record().text("/a").text("").open().i32(0));
      });
      assertThat(stranger.read().error()).isEqualTo(-124);
      assertThat(stranger.isEnded()).isTrue();

      user.call(RawTreeClient.AUTH, new Record().i32(0).text("digest").text("ann:secret"));
      assertThat(user.create("/a", "").error()).isZero();
    }
  }

  @Test
  void writes_wait_for_their_turn_while_another_keyspace_is_active() throws IOException {
    String waiting = "quorate_keyspace_waiting_requests{keyspace=\"zookeeper\"}";
    List<RawTreeClient> clients = new ArrayList<>();
    try (TestServer server = start("--quorate-keyspace-window=1")) {
      for (int i = 0; i < 30; i++) {
        clients.add(RawTreeClient.connected(port));
      }
      clients.getFirst().create("/a", "");
      boolean hasWaited = false;
      for (int round = 0; round < 300 && !hasWaited; round++) {
        server.put("k", 1);
        for (RawTreeClient client : clients) {
          client.send(
              RawTreeClient.SET_DATA, new Record().text("/a").text("x".repeat(20_000)).i32(-1));
        }
        hasWaited = server.metric(waiting) > 0;
        for (RawTreeClient client : clients) {
          assertThat(client.read().error()).isZero();
        }
      }
      assertThat(hasWaited).isTrue();
    } finally {
      for (RawTreeClient client : clients) {
        client.close();
      }
    }
  }

  @Test
  void acls_can_be_skipped_and_connections_and_timeouts_be_limited() throws IOException {
    try (TestServer server =
        start(
            "--zookeeper-skip-acl",
            "--zookeeper-max-client-cnxns=1",
            "--zookeeper-max-session-timeout=5m")) {
      try (RawTreeClient client = new RawTreeClient(port)) {
        assertThat(client.connect(0, new byte[16], 600_000).timeout()).isEqualTo(300_000);
        client.call(
            RawTreeClient.CREATE,
            new Record().text("/a").text("").i32(1).i32(0).text("world").text("anyone").i32(0));
        assertThat(client.create("/a/b", "").error()).isZero();
        try (RawTreeClient second = new RawTreeClient(port)) {
          assertThat(second.isEnded()).isTrue();
        }
      }
      server.await("its end", () -> server.metric("zk_num_alive_connections") == 0);
      RawTreeClient.connected(port).close();
    }
  }

  /// To be called when the server runs. Earlier, another test may still be initializing logback.
  private static ListAppender<ILoggingEvent> captureAudit() {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    ch.qos.logback.classic.Logger audit =
        (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(LogOptions.AUDIT);
    audit.setLevel(Level.INFO);
    audit.setAdditive(false);
    audit.addAppender(lines);
    return lines;
  }

  @Test
  void the_common_audit_log_has_logins_and_acls_but_no_other_writes() throws IOException {
    ListAppender<ILoggingEvent> lines;
    try (TestServer server = start("--audit-log=stderr");
        RawTreeClient client = RawTreeClient.connected(port)) {
      lines = captureAudit();
      client.call(RawTreeClient.AUTH, new Record().i32(0).text("digest").text("ann:secret"));
      client.call(RawTreeClient.CREATE, new Record().text("/n").text("").open().i32(0));
      client.call(RawTreeClient.SET_ACL, new Record().text("/n").open().i32(-1));
      client.call(RawTreeClient.AUTH, new Record().i32(0).text("x509").text("secret"));
      assertThat(server.metric("quorate_failed_logins_total")).isOne();
      server.await("three lines", () -> lines.list.size() >= 3);
    }

    assertThat(
            lines.list.stream()
                .map(line -> line.getKeyValuePairs().toString().replaceAll("\"|session=\\S+ ", "")))
        .containsExactly(
            "[user=ann, ip=127.0.0.1, operation=login, scheme=digest, result=success]",
            "[user=127.0.0.1,ann, ip=127.0.0.1, znode=/n, operation=setAcl, acl=world:anyone:cdrwa, result=success]",
            "[user=, ip=127.0.0.1, operation=login, scheme=x509, result=failure]");
  }

  @Test
  void the_audit_log_names_who_has_changed_what_without_secrets() throws IOException {
    ListAppender<ILoggingEvent> lines;
    try (TestServer server = start("--zookeeper-audit-log=stderr");
        RawTreeClient client = RawTreeClient.connected(port)) {
      lines = captureAudit();
      client.call(RawTreeClient.AUTH, new Record().i32(0).text("digest").text("ann:secret"));
      client.call(RawTreeClient.AUTH, new Record().i32(0).text("digest").text("password-alone"));
      client.call(RawTreeClient.CREATE, new Record().text("/n-").text("").open().i32(3));
      client.call(
          RawTreeClient.SET_ACL,
          new Record()
              .text("/missing")
              .i32(2)
              .i32(5)
              .text("digest")
              .text("bob:hash")
              .i32(1)
              .text("auth")
              .text("ann:secret")
              .i32(-1));
      client.call(RawTreeClient.CLOSE, new Record());
      server.await("three lines", () -> lines.list.size() == 3);
    }

    List<String> fields =
        lines.list.stream()
            .map(line -> line.getKeyValuePairs().toString().replace("\"", ""))
            .toList();
    assertThat(fields.get(0))
        .contains(
            "user=127.0.0.1,ann, ip=127.0.0.1, znode=/n-0000000000, operation=create, znode_type=ephemeral_sequential, result=success");
    assertThat(fields.get(1))
        .contains("znode=/missing, operation=setAcl, acl=digest:bob:cr,auth:ann:r, result=failure");
    assertThat(fields.get(2))
        .contains("znode=/n-0000000000, operation=ephemeralZNodeDeletionOnSessionCloseOrExpire");
  }

  /// All rounds together write several times what fits, with few revisions.
  @Test
  @SlowTest
  void history_does_not_fill_the_quota_and_deletions_free_it() throws IOException {
    createKeyspace(4 << 20);
    try (TestServer server = start();
        RawTreeClient client = RawTreeClient.connected(port)) {
      for (int round = 0; round < 5; round++) {
        int first = round * 1000;
        server.await("room", () -> create(client, first) == 0);
        int end = first + 1;
        int error;
        while ((error = create(client, end)) == 0) {
          end++;
        }
        assertThat(error).as("an error that clients before ZooKeeper 3.7 know").isEqualTo(-1);
        for (int number = first; number < end; number++) {
          assertThat(
                  client
                      .call(RawTreeClient.DELETE, new Record().text(path(number)).i32(-1))
                      .error())
              .isZero();
        }
      }
    }
  }

  /// A deletion hardly adds to the history, and the keyspace is only two thirds full.
  @Test
  void a_deletion_makes_room_for_a_znode_that_is_large_for_its_quota() throws IOException {
    createKeyspace(300_000);
    String data = "x".repeat(200_000);
    try (TestServer server = start();
        RawTreeClient client = RawTreeClient.connected(port)) {
      assertThat(create(client, "/a", data)).isZero();
      server.await("a compaction", () -> isCompacted(server));
      assertThat(create(client, "/b", data)).isEqualTo(-1);

      assertThat(client.call(RawTreeClient.DELETE, new Record().text("/a").i32(-1)).error())
          .isZero();

      server.await("room", () -> create(client, "/b", data) == 0);
    }
  }

  private static boolean isCompacted(TestServer server) {
    var keys = server.keyspaces().find("zookeeper").orElseThrow().keys();
    return keys.query(
            Consistency.LINEARIZABLE,
            store -> store.compactRevision() == store.revision() && store.isCompactionDone())
        .join()
        .orElseThrow();
  }

  private void createKeyspace(long quotaBytes) throws IOException {
    try (TestServer server = TestServer.alone(folder.resolve("data"), TestServer.TIGHT)) {
      ManagedChannel channel = server.newChannel();
      var _ =
          KeyspacesGrpc.newBlockingStub(channel)
              .create(
                  CreateKeyspaceRequest.newBuilder()
                      .setName("zookeeper")
                      .setQuotaBytes(quotaBytes)
                      .build());
      channel.shutdownNow();
    }
  }

  private static String path(int number) {
    return "/" + number + "x".repeat(20_000);
  }

  private static int create(RawTreeClient client, int number) {
    return create(client, path(number), "");
  }

  private static int create(RawTreeClient client, String path, String data) {
    try {
      return client.create(path, data).error();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
