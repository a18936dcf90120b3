package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A command that dials another port of a server says which port that is.
class WrongPortTest {
  private static final List<Integer> PORTS = LocalCluster.freePorts(5);
  private static final List<String> KINDS =
      List.of("client", "tls", "peer", "metrics", "zookeeper");

  @TempDir private static Path folder;
  private static EtcdServer server;

  @BeforeAll
  static void start() {
    server =
        LoneServer.start(
            folder,
            PORTS.getFirst(),
            "--listen-client-urls=http://%s,https://%s"
                .formatted(address("client"), address("tls")),
            "--auto-tls",
            "--listen-peer-urls=http://" + address("peer"),
            "--listen-metrics-urls=http://" + address("metrics"),
            "--zookeeper-listen=" + address("zookeeper"));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String address(String kind) {
    return "127.0.0.1:" + PORTS.get(KINDS.indexOf(kind));
  }

  @ParameterizedTest
  @CsvSource({
    "get a, http, peer, is a peer port: use the client port",
    "put a b, https, peer, is a peer port",
    "status, http, peer, is a peer port",
    "endpoint health, http, peer, is a peer port",
    "get a, http, metrics, is a metrics port",
    "member list, https, metrics, is a metrics port",
    "get a, http, zookeeper, is a ZooKeeper port",
    "keyspace list, https, zookeeper, is a ZooKeeper port",
    "get a, http, tls, requires TLS: use https://",
    "get a, https, client, has no TLS: use http://"
  })
  void the_error_names_the_port(String command, String scheme, String kind, String advice) {
    CommandRun run =
        CommandRun.of("%s --endpoints %s://%s".formatted(command, scheme, address(kind)));

    assertThat(run.code()).isNotZero();
    assertThat(run.out() + run.err())
        .contains(address(kind) + " " + advice)
        .doesNotContain("Pipeline", "Hex dump", "Metadata", "\\n");
  }
}
