package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.MemberPromoteRequest;
import io.quorate.api.etcd.MemberRemoveRequest;
import io.quorate.api.etcd.MoveLeaderRequest;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.ClusterPlacement;
import io.quorate.client.ClusterPlacement.ReplicaSet;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyspaceOptions;
import io.quorate.client.PlacementOptions;
import io.quorate.client.ReadLevel;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Replicas and leaders follow the members of the cluster.
@SlowTest
@ParameterizedClass
@EnumSource(EngineName.class)
class KeyspaceMovesTest {
  private static final Bytes KEY = Bytes.utf8("key");

  @Parameter private EngineName engine;

  @Test
  void a_new_member_gets_its_share_and_is_drained_before_its_removal() {
    try (Servers cluster = new Servers(engine, 3)) {
      cluster.create(4, 3);
      cluster.addMember();
      cluster.awaitHosted(3, 3, 3, 3);
      assertThat(cluster.ask(EtcdClient::keyspaces).subList(1, 5))
          .allMatch(each -> each.bytesInUse() > 0);
      cluster.remove(4);
      cluster.awaitHosted(4, 4, 4);
      cluster.assertKeysRemain();
    }
  }

  @Test
  void a_draining_member_hands_over_also_the_keyspaces_that_do_not_move_yet() {
    try (Servers cluster = new Servers(engine, 4)) {
      cluster.create(16, 3);
      cluster.await(() -> cluster.led(3) >= 3);
      var request = MemberRemoveRequest.newBuilder().setID(3).build();

      var _ =
          cluster.begin(
              cluster.server(1),
              client -> client.call(ClusterGrpc.getMemberRemoveMethod(), request));
      cluster.await(() -> cluster.server(3).core().clusterState().isDraining(3));
      cluster.world.advance(Duration.ofMillis(300));

      assertThat(cluster.led(3)).isZero();
    }
  }

  @Test
  void a_leader_hands_over_before_a_move_removes_it() {
    try (Servers cluster = new Servers(engine, 4)) {
      cluster.create(1, 3);
      cluster.world.transferLeadership(cluster.world.machine(3));
      cluster.await(() -> cluster.led(3) == 1);
      Group<?, ?> leaving = cluster.hosted(3).getFirst();
      var request = MemberRemoveRequest.newBuilder().setID(3).build();
      var removal =
          cluster.begin(
              cluster.server(3),
              client -> client.call(ClusterGrpc.getMemberRemoveMethod(), request));
      cluster.await(() -> !leaving.status().engine().leads());
      assertThat(leaving.status().engine().configuration().voters()).contains(new NodeId(3));
      assertThat(cluster.await(removal).getMembersCount()).isEqualTo(3);
    }
  }

  @Test
  void a_removal_waits_during_a_pause_and_can_be_cancelled() {
    try (Servers cluster = new Servers(engine, 3)) {
      cluster.create(3, 1);
      cluster.configure(PlacementOptions.NONE.withPaused(true));
      assertThatThrownBy(() -> cluster.remove(2))
          .hasMessageContaining("is draining and still holds keyspace k1, but moves are paused");
      assertThatThrownBy(() -> cluster.remove(3)).hasMessageContaining("is draining");
      cluster.promote(2);
      cluster.configure(PlacementOptions.NONE.withPaused(false));
      cluster.world.advance(Duration.ofSeconds(10));
      assertThat(cluster.placement().members())
          .map(ClusterPlacement.Member::id)
          .containsExactly(1L, 2L);
      cluster.assertKeysRemain();
    }
  }

  @Test
  void a_member_that_stays_down_is_replaced_and_gets_a_share_when_it_returns() {
    try (Servers cluster = new Servers(engine, 4)) {
      cluster.configure(PlacementOptions.NONE.withReplaceAfter(Duration.ofSeconds(20)));
      cluster.create(4, 3);
      cluster.world.machine(4).kill();
      cluster.world.advance(Duration.ofSeconds(15));
      assertThat(cluster.keyspaces())
          .filteredOn(ReplicaSet::underReplicated)
          .hasSize(3)
          .noneMatch(ReplicaSet::lostMajority);
      cluster.awaitHosted(4, 4, 4);
      assertThat(cluster.keyspaces()).noneMatch(ReplicaSet::underReplicated);
      cluster.world.machine(4).start();
      cluster.awaitHosted(3, 3, 3, 3);
      cluster.assertKeysRemain();
    }
  }

  @Test
  void a_move_whose_target_dies_goes_to_another_member() {
    try (Servers cluster = new Servers(engine, 3)) {
      cluster.create(1, 1);
      cluster.resize(2);
      cluster.await(() -> cluster.hosted(2).size() == 1);
      cluster.world.machine(2).kill();
      cluster.await(() -> cluster.keyspaces().getFirst().replicas().equals(List.of(1L, 3L)));
      cluster.world.machine(2).start();
      cluster.awaitHosted(1, 0, 1);
      cluster.assertKeysRemain();
    }
  }

  @Test
  void the_number_of_replicas_changes_from_and_to_all_members_across_restarts() {
    try (Servers cluster = new Servers(engine, 4)) {
      cluster.create(1, 0);
      for (int replicas : List.of(1, 3, 0, 2)) {
        cluster.resize(replicas);
        cluster.awaitHosted(
            LongStream.rangeClosed(1, 4)
                .map(id -> replicas == 0 || id <= replicas ? 1 : 0)
                .toArray());
        cluster.nodes().forEach(cluster::kill);
        cluster.nodes().forEach(cluster::start);
        cluster.world.advance(Duration.ofSeconds(8));
        cluster.assertKeysRemain();
      }
    }
  }

  @Test
  void with_a_default_number_of_replicas_five_members_vote_in_the_own_groups() {
    try (Servers cluster = new Servers(engine, 6)) {
      cluster.configure(PlacementOptions.NONE.withDefaultReplicas(3));
      cluster.awaitOwnVoters(1, 2, 3, 4, 5);
      cluster.ask(client -> client.addLearner(List.of(SimulatedServer.url(7))));
      cluster.world.machine(7).join();
      cluster.world.advance(Duration.ofSeconds(5));
      cluster.promote(7);
      cluster.remove(2);
      cluster.awaitOwnVoters(1, 3, 4, 5, 6);
      cluster.ask(7, client -> client.put(KEY, KEY).orElseThrow());
      var status =
          cluster.ask(
              7,
              client ->
                  client.call(
                      MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
      assertThat(status.getIsLearner()).isFalse();
      cluster.configure(PlacementOptions.NONE.withDefaultReplicas(0));
      cluster.awaitOwnVoters(1, 3, 4, 5, 6, 7);
    }
  }

  @Test
  void leaders_are_balanced_unless_an_operator_has_chosen_them() {
    try (Servers cluster = new Servers(engine, 3)) {
      cluster.create(6, 0);
      cluster.world.transferLeadership(cluster.world.machine(1));
      cluster.await(() -> cluster.led(1) > 4);
      cluster.await(() -> LongStream.of(1, 2, 3).allMatch(id -> cluster.led(id) == 2));
      var request = MoveLeaderRequest.newBuilder().setTargetID(3).build();
      for (ReplicaSet keyspace : cluster.keyspaces()) {
        cluster.ask(
            keyspace.leader(),
            client ->
                client
                    .inKeyspace(keyspace.name())
                    .call(MaintenanceGrpc.getMoveLeaderMethod(), request));
      }
      cluster.world.advance(Duration.ofSeconds(30));
      assertThat(cluster.led(3)).isEqualTo(6);
    }
  }

  @Test
  void leaders_of_placed_keyspaces_are_balanced_and_come_to_rest() {
    try (Servers cluster = new Servers(engine, 5)) {
      cluster.create(10, 3);
      cluster.world.transferLeadership(cluster.world.machine(1));
      cluster.world.advance(Duration.ofSeconds(30));
      List<ReplicaSet> balanced = cluster.keyspaces();
      assertThat(LongStream.rangeClosed(1, 5).map(cluster::led)).isSubsetOf(1L, 2L, 3L);
      cluster.world.advance(Duration.ofSeconds(30));
      assertThat(cluster.keyspaces()).isEqualTo(balanced);
    }
  }

  /// One more server may join the founders. Server 1 gets the requests.
  private static final class Servers extends SimulatedCluster {
    private static final long FIRST_KEYSPACE_GROUP = 1000;

    Servers(EngineName engine, int founders) {
      super(1, founders + 1, founders, Settings.ORDINARY.withEngine(engine), false);
      found();
    }

    /// Creates the keyspaces `k0`, `k1` and so on, each with a key.
    void create(int count, int replicas) {
      for (int i = 0; i < count; i++) {
        String name = "k" + i;
        ask(client ->
            client.keyspaceAdmin().create(name, KeyspaceOptions.NONE.withReplicas(replicas)));
        ask(client -> client.inKeyspace(name).put(KEY, KEY).orElseThrow());
      }
    }

    void assertKeysRemain() {
      for (ReplicaSet keyspace : keyspaces()) {
        var found =
            ask(client -> client.inKeyspace(keyspace.name()).get(KEY, ReadLevel.LINEARIZABLE));
        assertThat(found.count()).isOne();
      }
    }

    void resize(int replicas) {
      ask(client ->
          client.keyspaceAdmin().update("k0", KeyspaceOptions.NONE.withReplicas(replicas)));
    }

    void configure(PlacementOptions options) {
      ask(client -> client.keyspaceAdmin().configurePlacement(options));
    }

    void addMember() {
      ask(client -> client.addMember(List.of(SimulatedServer.url(joining()))));
      world.machines().getLast().join();
    }

    void remove(long member) {
      var request = MemberRemoveRequest.newBuilder().setID(member).build();
      ask(client -> client.call(ClusterGrpc.getMemberRemoveMethod(), request));
    }

    void promote(long member) {
      var request = MemberPromoteRequest.newBuilder().setID(member).build();
      ask(client -> client.call(ClusterGrpc.getMemberPromoteMethod(), request));
    }

    ClusterPlacement placement() {
      return ask(client -> client.keyspaceAdmin().placement());
    }

    List<ReplicaSet> keyspaces() {
      return placement().keyspaces().stream().skip(1).toList();
    }

    List<Group<?, ?>> hosted(long server) {
      return server(server).core().groups().stream()
          .filter(group -> group.number() >= FIRST_KEYSPACE_GROUP)
          .toList();
    }

    long led(long server) {
      return hosted(server).stream().filter(group -> group.status().engine().leads()).count();
    }

    /// Waits until no keyspace moves, and the servers from 1 on host so many.
    void awaitHosted(long... counts) {
      await(() ->
          Arrays.equals(
                  counts,
                  LongStream.rangeClosed(1, counts.length).map(id -> hosted(id).size()).toArray())
              && keyspaces().stream().noneMatch(ReplicaSet::moving));
    }

    void awaitOwnVoters(long... ids) {
      List<NodeId> voters = LongStream.of(ids).mapToObj(NodeId::new).toList();
      await(() ->
          server(1).core().groups().stream()
              .allMatch(group -> group.status().engine().configuration().voters().equals(voters)));
    }

    void await(BooleanSupplier condition) {
      world.await("PlacementIsReached", Duration.ofSeconds(60), condition);
    }

    <A> A ask(Function<EtcdClient, A> request) {
      return ask(1, request);
    }

    <A> A ask(long server, Function<EtcdClient, A> request) {
      return await(begin(server(server), request));
    }
  }
}
