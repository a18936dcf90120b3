package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspaceInfo;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.keyspace.ListKeyspacesRequest;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.recovery.StoppedNode;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.server.cluster.Quota;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.recovery.QuorumRecovery;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What other members had is lost. [LostSessionsTest] has the sessions of clients.
class QuorumRecoveryTest {
  private static final Metadata.Key<String> KEYSPACE =
      Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER);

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

  /// Otherwise a client that still knows the lost keyspace would continue in the new one.
  @Test
  void a_keyspace_whose_data_are_lost_is_replaced_by_another_one_of_that_name() throws IOException {
    try (TestServer server = start()) {
      server.await("a timeline", () -> server.server().core().clusterState().timeline() != 0);
    }
    try (StoppedNode disk = StoppedNode.open(folder.resolve("wal"))) {
      Configuration founders =
          Configuration.of(List.of(new NodeId(disk.identity().nodeId()), new NodeId(7)));
      KeyspaceCommand created =
          new KeyspaceCommand.Create(
              "orders", founders, EngineName.MULTI_PAXOS, new Quota(5 << 20), 9, false);
      disk.makeOnlyMember(
          Map.of(Keyspaces.CLUSTER_GROUP, List.of(created.encode())), new TreeMap<>());
    }
    try (QuorumRecovery recovery = QuorumRecovery.open(folder.resolve("wal"))) {
      assertThat(recovery.missing()).containsExactly("keyspace orders");
      assertThat(recovery.transactions()).isEmpty();
      recovery.execute(0);
    }
    try (TestServer server = start()) {
      Metadata orders = new Metadata();
      orders.put(KEYSPACE, "orders");
      assertThat(
              KVGrpc.newBlockingStub(server.channel())
                  .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(orders))
                  .put(PutRequest.newBuilder().setKey(TestServer.bytes("k")).build())
                  .getHeader()
                  .getRevision())
          .isEqualTo(1_000_000_001);
      var keyspaces = KeyspacesGrpc.newBlockingStub(server.channel());
      var request = CreateKeyspaceRequest.newBuilder().setName("payments").build();
      long next = keyspaces.create(request).getKeyspace().getGroup();
      assertThat(keyspaces.list(ListKeyspacesRequest.getDefaultInstance()).getKeyspacesList())
          .extracting(KeyspaceInfo::getName, KeyspaceInfo::getGroup, KeyspaceInfo::getQuotaBytes)
          .endsWith(tuple("orders", next - 1, 5L << 20), tuple("payments", next, 2L << 30));
      assertThat(next - 1).as("no group that the others may have had").isGreaterThan(1100);
    }
  }
}
