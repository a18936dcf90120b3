package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.cli.Program;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.ReadLevel;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of docs/users.md, with etcdctl.
@SystemTest
class UsersTest {
  private static final String DENIED = "etcdserver: permission denied";

  @Test
  void etcdctl_administers_users_and_logs_in(@TempDir Path folder) throws Exception {
    Etcdctl.requireInstalled();
    int port = LocalCluster.freePorts(1).getFirst();
    String at = "127.0.0.1:" + port;
    String root = "--user=root:r";
    String ann = "--user=ann:a";
    try (EtcdServer _ = LoneServer.start(folder, port, "--bcrypt-cost=4")) {
      Etcdctl.run(at, "user", "add", "root:r");
      assertThat(Etcdctl.run(at, "auth", "enable")).endsWith("Authentication Enabled");
      assertThat(Etcdctl.fails(at, "put", "shop/tea", "green")).contains("user name is empty");
      Etcdctl.run(at, root, "user", "add", "ann:a");
      Etcdctl.run(at, root, "role", "add", "shop");
      Etcdctl.run(
          at, root, "role", "grant-permission", "shop", "--prefix=true", "readwrite", "shop/");
      Etcdctl.run(at, root, "user", "grant-role", "ann", "shop");
      assertThat(Etcdctl.run(at, ann, "put", "shop/tea", "green")).isEqualTo("OK");
      assertThat(Etcdctl.run(at, ann, "get", "--prefix", "shop/")).contains("green");
      assertThat(Etcdctl.fails(at, ann, "get", "other")).contains(DENIED);
      assertThat(Etcdctl.fails(at, ann, "watch", "other")).contains(DENIED);
      assertThat(Etcdctl.run(at, ann, "endpoint", "health")).contains("is healthy");
      String get = "--endpoints=%s get shop/tea --auth-jwt-token=".formatted(at);
      assertThat(CommandRun.of(Program.ETCDCTL, get + tokenOfAnn(at)).result()).contains("green");
      assertThat(CommandRun.of(Program.ETCDCTL, get + "x").err()).contains("invalid auth token");

      Etcdctl.run(at, root, "user", "revoke-role", "ann", "shop");
      assertThat(Etcdctl.fails(at, ann, "get", "shop/tea")).contains(DENIED);
      assertThat(Etcdctl.run(at, root, "auth", "disable")).endsWith("Authentication Disabled");
      assertThat(Etcdctl.run(at, "get", "shop/tea")).contains("green");
    }
  }

  private static String tokenOfAnn(String at) {
    try (EtcdClient client = EtcdClient.of(Endpoint.parse(at), Duration.ofSeconds(20))) {
      var login = AuthenticateRequest.newBuilder().setName("ann").setPassword("a").build();
      return client
          .read(AuthGrpc.getAuthenticateMethod(), login, ReadLevel.LINEARIZABLE)
          .getToken();
    }
  }
}
