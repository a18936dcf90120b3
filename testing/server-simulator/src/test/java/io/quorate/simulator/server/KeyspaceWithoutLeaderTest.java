package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.simulator.server.inprocess.InProcessServer;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// One keyspace has no leader, and the others have.
class KeyspaceWithoutLeaderTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final String OTHER = "orders";

  /// Two of the machines are not in use.
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1, 5, Settings.ORDINARY);

  private final World world = cluster.world;

  private <Q, A> Status ask(String keyspace, MethodDescriptor<Q, A> method, Q request) {
    SimulatedServer server = cluster.server(1);
    List<Status> ends = new ArrayList<>();
    Metadata headers = new Metadata();
    headers.put(InProcessServer.KEYSPACE, keyspace);
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    server.execute(() ->
        server
            .services()
            .call(Request.of(method, request), headers, reply -> ends.add(reply.status())));
    world.await("an answer", LONG, () -> !ends.isEmpty());
    return ends.getFirst();
  }

  private Status read(String keyspace) {
    return ask(
        keyspace,
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build());
  }

  private List<Group<?, ?>> replicasOfDefault() {
    return cluster.running().stream()
        .<Group<?, ?>>map(server -> server.core().groups().getFirst())
        .toList();
  }

  private boolean hasLeader() {
    return replicasOfDefault().stream()
        .anyMatch(replica -> replica.status().engine().leader().isPresent());
  }

  @Test
  void calls_that_require_a_leader_go_on_in_other_keyspaces() {
    cluster.found();
    assertThat(
            ask(
                "default",
                KeyspacesGrpc.getCreateMethod(),
                CreateKeyspaceRequest.newBuilder().setName(OTHER).build()))
        .isEqualTo(Status.OK);

    Configuration missing = Configuration.of(List.of(new NodeId(1), new NodeId(4), new NodeId(5)));
    for (Group<?, ?> replica : replicasOfDefault()) {
      var _ = replica.changeMembers(missing, replica.status().engine().commitIndex(), false);
    }
    world.await("no leader", LONG, () -> !hasLeader());
    assertThat(read("default").getDescription()).isEqualTo("etcdserver: no leader");
    assertThat(read(OTHER)).isEqualTo(Status.OK);
  }
}
