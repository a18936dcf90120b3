package io.quorate.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.TestServer;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import io.quorate.zookeeper.RawTreeClient.Record;
import io.quorate.zookeeper.RawTreeClient.Session;
import io.quorate.zookeeper.status.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What one of two members does while the other one is down.
@Timeout(120)
class WithoutMajorityTest {
  private static final int TIMEOUT_MILLIS = 60_000;

  private final List<Integer> ports = FreePorts.find(2);
  private final List<Integer> peers = FreePorts.find(2);
  private final List<TestServer> servers = new ArrayList<>();
  private final int port = ports.getFirst();
  @TempDir private Path folder;
  private Session session;
  private long zxid;

  @BeforeEach
  void start() throws IOException {
    start(0);
    start(1);
    awaitWord("isro", "rw");
    try (RawTreeClient client = new RawTreeClient(port)) {
      session = client.connect(0, new byte[16], TIMEOUT_MILLIS);
      zxid = client.create("/config", "data").zxid();
    }
  }

  private void start(int member) {
    servers.add(
        TestServer.member(
            member,
            peers,
            folder.resolve("" + member),
            "--heartbeat-interval=50",
            "--election-timeout=500",
            "--zookeeper-listen=127.0.0.1:" + ports.get(member),
            "--zookeeper-4lw-commands-whitelist=*",
            "--zookeeper-read-only-mode=" + (member == 0)));
  }

  @AfterEach
  void stop() {
    servers.forEach(TestServer::close);
  }

  private void awaitWord(String word, String answer) {
    servers.getFirst().await(answer, () -> RawTreeClient.word(port, word).contains(answer));
  }

  @Test
  void probes_see_the_followers_of_a_leader_and_no_service_without_one() {
    servers
        .getLast()
        .await(
            "the figures",
            () -> {
              String both =
                  RawTreeClient.word(port, "mntr") + RawTreeClient.word(ports.getLast(), "mntr");
              return both.contains("zk_synced_followers\t1\n")
                  && both.contains("zk_peer_state\tfollowing - broadcast\n");
            });

    servers.getFirst().server().kill();

    servers
        .getLast()
        .await("no service", () -> RawTreeClient.word(ports.getLast(), "isro").equals("null"));
    assertThat(RawTreeClient.word(ports.getLast(), "srvr")).startsWith(StatusPages.NOT_SERVING);
    assertThat(RawTreeClient.word(ports.getLast(), "ruok")).isEqualTo("imok");
  }

  @Test
  @SlowTest
  void only_clients_that_accept_a_read_only_server_are_served_until_the_majority_is_back()
      throws IOException {
    servers.removeLast().close();
    awaitWord("srvr", "Mode: read-only");

    try (RawTreeClient writer = new RawTreeClient(port);
        RawTreeClient reader = new RawTreeClient(port)) {
      writer.askForSession(0, new byte[16], TIMEOUT_MILLIS, false);
      assertThat(writer.isEnded()).isTrue();
      reader.askForSession(session.id(), session.password(), TIMEOUT_MILLIS, true);
      assertThat(reader.readSession().id()).isEqualTo(session.id());
      assertThat(
              reader
                  .call(RawTreeClient.GET_DATA, new Record().text("/config").bool(false))
                  .body()
                  .text())
          .isEqualTo("data");
      assertThat(reader.create("/other", "").error()).isEqualTo(-119);

      start(1);

      assertThat(reader.isEnded()).isTrue();
    }
  }

  /// Attaching takes a zxid.
  @Test
  @SlowTest
  void a_handshake_that_its_client_has_given_up_is_never_executed() throws IOException {
    servers.removeLast().close();
    try (RawTreeClient impatient = new RawTreeClient(port)) {
      impatient.askForSession(session.id(), session.password(), TIMEOUT_MILLIS, false);
    }

    start(1);
    awaitWord("isro", "rw");

    try (RawTreeClient client = new RawTreeClient(port)) {
      client.connect(session.id(), session.password(), TIMEOUT_MILLIS);
      assertThat(client.create("/next", "").zxid()).isEqualTo(zxid + 2);
    }
  }
}
