package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keyspaces with addresses of their own get different leaders.
class LeaderSpreadTest {
  @TempDir private Path folder;
  private final List<TestServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(TestServer::close);
  }

  @Test
  void a_member_that_has_returned_leads_again() {
    List<Integer> peers = FreePorts.find(3);
    for (int i = 0; i < 2; i++) {
      servers.add(member(i, peers));
    }
    servers.forEach(each -> each.server().ready().join());
    for (String name : List.of("events", "leases")) {
      var _ =
          KeyspacesGrpc.newBlockingStub(servers.getFirst().channel())
              .create(CreateKeyspaceRequest.newBuilder().setName(name).build());
    }
    servers
        .getFirst()
        .await("leaders", () -> led(servers.getFirst()) + led(servers.getLast()) == 3);
    servers.add(member(2, peers));
    servers
        .getFirst()
        .await(
            "one leadership for each member",
            () -> servers.stream().allMatch(each -> led(each) == 1));
    assertThat(led(servers.getLast())).isOne();
  }

  private TestServer member(int index, List<Integer> peers) {
    List<Integer> ports = FreePorts.find(2);
    return TestServer.member(
        index,
        peers,
        folder.resolve("member" + index),
        "--listen-keyspace-urls=events=http://127.0.0.1:%d,leases=http://127.0.0.1:%d"
            .formatted(ports.get(0), ports.get(1)));
  }

  private static long led(TestServer server) {
    return server.server().core().keyspaces().all().stream()
        .filter(keyspace -> keyspace.status().engine().leads())
        .count();
  }
}
