package io.quorate.runtime.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Notes;
import io.quorate.runtime.Outcome;
import io.quorate.wal.Identity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that begin with a state.
@Timeout(60)
class NewNodeTest {
  private static final long CLUSTER = 77;
  private static final long GROUP = 7;
  private static final long EMPTY_GROUP = 8;
  private static final long INDEX = 1_000_000;

  @TempDir Path folder;

  private static Map<NodeId, HostPort> addresses(int count) throws IOException {
    Map<NodeId, HostPort> addresses = new TreeMap<>();
    List<ServerSocket> sockets = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      sockets.add(socket);
      addresses.put(new NodeId(i), new HostPort("127.0.0.1", socket.getLocalPort()));
    }
    for (ServerSocket socket : sockets) {
      socket.close();
    }
    return addresses;
  }

  private static NewNode create(
      Path directory, NodeId self, EngineKind engine, Map<NodeId, HostPort> members)
      throws IOException {
    return NewNode.create(
        directory,
        new Identity(CLUSTER, self.value(), self.value()),
        engine,
        Configuration.of(members.keySet()));
  }

  @Test
  void with_raft_nodes_that_begin_with_the_same_state_form_a_cluster() throws IOException {
    formACluster(new EngineKind.Raft());
  }

  @Test
  void with_multi_paxos_nodes_that_begin_with_the_same_state_form_a_cluster() throws IOException {
    formACluster(new EngineKind.MultiPaxos());
  }

  private void formACluster(EngineKind engine) throws IOException {
    Map<NodeId, HostPort> members = addresses(3);
    Map<NodeId, List<HostPort>> addresses = new TreeMap<>();
    members.forEach((node, address) -> addresses.put(node, List.of(address)));
    List<LiveNode> nodes = new ArrayList<>();
    List<Group<Notes, Integer>> groups = new ArrayList<>();
    List<Group<Notes, Integer>> emptyGroups = new ArrayList<>();
    try {
      for (NodeId self : members.keySet()) {
        Path directory = folder.resolve(self.toString());
        try (NewNode node = create(directory, self, engine, members)) {
          Notes notes = new Notes();
          var _ = notes.apply(1, Bytes.utf8("restored"));
          node.addGroup(GROUP, INDEX, notes);
          node.addGroup(EMPTY_GROUP);
          node.finish(addresses);
        }
        LiveNode node =
            LiveNode.open(
                LiveNode.Settings.of(directory, CLUSTER, self, members)
                    .withOptions(NodeOptions.DEFAULT.withEngine(engine)));
        nodes.add(node);
        groups.add(node.host(GROUP, new Notes()));
        emptyGroups.add(node.host(EMPTY_GROUP, new Notes()));
        node.start();
      }
      for (Group<Notes, Integer> group : groups) {
        assertThat(submit(group, "by each")).isInstanceOf(Outcome.Done.class);
      }
      for (Group<Notes, Integer> group : groups) {
        assertThat(texts(group)).containsExactly("restored", "by each", "by each", "by each");
        assertThat(group.status().appliedIndex()).isGreaterThan(INDEX);
      }
      assertThat(submit(emptyGroups.getFirst(), "first")).isInstanceOf(Outcome.Done.class);
      assertThat(texts(emptyGroups.getLast())).containsExactly("first");
    } finally {
      nodes.forEach(LiveNode::close);
    }
  }

  /// Until there is a leader.
  private static Outcome<Integer> submit(Group<Notes, Integer> group, String text) {
    Outcome<Integer> outcome;
    do {
      outcome = group.submit(Bytes.utf8(text)).join();
    } while (outcome instanceof Outcome.Refused);
    return outcome;
  }

  private static List<String> texts(Group<Notes, Integer> group) {
    return ((Outcome.Done<List<String>>) group.query(Consistency.LINEARIZABLE, Notes::texts).join())
        .result();
  }

  @Test
  void a_directory_that_is_not_finished_disappears() throws IOException {
    Path directory = folder.resolve("node");
    try (NewNode node = create(directory, new NodeId(1), new EngineKind.Raft(), addresses(1))) {
      node.addGroup(GROUP, INDEX, new Notes());
      assertThatThrownBy(() -> LiveNode.identity(directory))
          .hasMessageContaining("restoring it was interrupted");
    }
    assertThat(directory).doesNotExist();
  }

  @Test
  void after_a_crash_the_creation_begins_again() throws IOException {
    Path directory = Files.createDirectory(folder.resolve("node"));
    Files.createFile(directory.resolve("unfinished"));
    Files.createFile(directory.resolve("0000000000000007-0000000000000001.state"));
    assertThat(NewNode.isUnfinished(directory)).isTrue();
    try (NewNode node = create(directory, new NodeId(1), new EngineKind.Raft(), addresses(1))) {
      node.addGroup(GROUP);
      node.finish(Map.of());
    }
    assertThat(LiveNode.identity(directory)).contains(new Identity(CLUSTER, 1, 1));
  }

  @Test
  void a_directory_with_other_content_is_not_touched() throws IOException {
    Path directory = Files.createDirectory(folder.resolve("node"));
    Path other = Files.createFile(directory.resolve("other"));
    assertThatThrownBy(() -> create(directory, new NodeId(1), new EngineKind.Raft(), addresses(1)))
        .isInstanceOf(IOException.class)
        .hasMessage(directory + " is not empty");
    assertThat(directory).isDirectoryContaining(other::equals);
  }
}
