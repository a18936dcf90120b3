package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.DropKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.keyspace.ListKeyspacesRequest;
import io.quorate.bytes.system.Age;
import io.quorate.protocol.EngineName;
import io.quorate.runtime.recovery.StoppedNode;
import io.quorate.testsupport.AgeSeed;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The log of a server contains the group of a keyspace that is missing in the catalogue, because
/// the keyspace was dropped while the server was down, and the server has received the catalogue in
/// a snapshot.
class KeyspaceDroppedWhileDownTest {
  private static final long GROUP = Age.of(AgeSeed.ofCaller()).lastGroup() + 1;

  @TempDir private Path folder;

  private final String peerUrl = "http://127.0.0.1:" + FreePorts.find(1).getFirst();

  private TestServer start() {
    return TestServer.alone(
        folder,
        TestServer.TIGHT,
        "--listen-peer-urls=" + peerUrl,
        "--initial-advertise-peer-urls=" + peerUrl,
        "--initial-cluster=a=" + peerUrl);
  }

  private SortedSet<Long> groupsInLog() throws IOException {
    try (StoppedNode disk = StoppedNode.open(folder.resolve("wal"))) {
      return new TreeSet<>(disk.groups().keySet());
    }
  }

  @Test
  void the_group_is_dropped() throws IOException {
    try (TestServer server = start()) {
      var keyspaces = KeyspacesGrpc.newBlockingStub(server.channel());
      var _ = keyspaces.create(CreateKeyspaceRequest.newBuilder().setName("orders").build());
      var _ = keyspaces.drop(DropKeyspaceRequest.newBuilder().setName("orders").build());
    }
    assertThat(groupsInLog()).doesNotContain(GROUP);
    try (StoppedNode disk = StoppedNode.open(folder.resolve("wal"))) {
      disk.makeOnlyMember(Map.of(), new TreeMap<>(Map.of(GROUP, EngineName.RAFT)));
    }
    assertThat(groupsInLog()).contains(GROUP);

    try (TestServer server = start()) {
      var _ =
          KeyspacesGrpc.newBlockingStub(server.channel())
              .list(ListKeyspacesRequest.getDefaultInstance());
    }
    assertThat(groupsInLog()).doesNotContain(GROUP);
  }
}
