package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.replica.DescribeRequest;
import io.quorate.api.replica.DescribeResponse;
import io.quorate.api.replica.GroupTrouble;
import io.quorate.api.replica.Groups;
import io.quorate.api.replica.ReplicaGrpc;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The `Replica` service and the metrics of all groups.
class ReplicaServiceTest {
  @TempDir private Path folder;

  @Test
  void it_describes_the_selected_keyspace_and_all_groups() {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      var _ =
          KeyspacesGrpc.newBlockingStub(server.channel())
              .create(CreateKeyspaceRequest.newBuilder().setName("orders").build());
      var _ = server.kv().put(PutRequest.newBuilder().setKey(TestServer.bytes("k")).build());
      server.await(
          "a leader of each group", () -> describe(server, "default").getGroups().getLed() == 4);

      DescribeResponse ofDefault = describe(server, "default");
      assertThat(ofDefault.hasFileCheck()).isTrue();
      assertThat(ofDefault.getHeader().getRevision()).isEqualTo(server.revisionAfter(1));
      DescribeResponse ofOrders = describe(server, "orders");
      assertThat(ofOrders.getHeader().getRevision()).isEqualTo(server.revisionAfter(0));
      assertThat(ofOrders.getRole()).isEqualTo("leader");
      assertThat(ofOrders.getGroups())
          .isEqualTo(ofDefault.getGroups())
          .isEqualTo(Groups.newBuilder().setHosted(4).setLed(4).build());
      assertThatThrownBy(() -> describe(server, "stock"))
          .hasMessage("NOT_FOUND: quorate: keyspace 'stock' does not exist");

      assertThat(server.metric("quorate_groups")).isEqualTo(4);
      assertThat(server.metric("quorate_groups_led")).isEqualTo(4);
      assertThat(server.metric("quorate_groups_without_leader")).isZero();
      assertThat(server.metric("quorate_groups_lagging")).isZero();
      assertThat(server.metric("quorate_lag_entries")).isZero();
      assertThat(server.metric("quorate_lag_seconds")).isZero();
      assertThat(server.metric("quorate_groups_slow")).isZero();
      assertThat(server.metric("quorate_diverged_replicas")).isZero();
    }
  }

  @Test
  void groups_without_a_leader_are_counted_and_listed() {
    try (TestServer server = TestServer.withoutQuorum(folder, TestServer.TIGHT)) {
      server.await("time to pass", () -> describe(server, "default").getBehindMs() > 0);
      assertThat(server.metric("quorate_lag_seconds")).isPositive();
      Groups.Builder expected = Groups.newBuilder().setHosted(3).setWithoutLeader(3).setTroubled(3);
      expected.addTroubles(GroupTrouble.newBuilder().setGroup(1));
      expected.addTroubles(GroupTrouble.newBuilder().setGroup(2).setKeyspace("default"));
      expected.addTroubles(GroupTrouble.newBuilder().setGroup(3));
      Groups.Builder told = describe(server, "default").getGroups().toBuilder();
      told.getTroublesBuilderList().forEach(GroupTrouble.Builder::clearBehindMs);
      assertThat(told.build()).isEqualTo(expected.build());
      assertThat(server.metric("quorate_groups_without_leader")).isEqualTo(3);
      assertThat(server.metric("quorate_groups_led")).isZero();
    }
  }

  private static DescribeResponse describe(TestServer server, String keyspace) {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), keyspace);
    return ReplicaGrpc.newBlockingStub(server.channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
        .describe(DescribeRequest.getDefaultInstance());
  }
}
