package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseTimeToLiveRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.World;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Streams, waiting calls and leases while the replicas of their keyspace change.
@SlowTest
class LastingCallsTest {
  private static final Rule LEASE_TIME = new Rule("MovesKeepLeaseTimes");
  private static final long TTL = 3600;

  @ParameterizedTest
  @EnumSource
  void clients_that_never_retry_do_not_notice_the_loss_of_a_replica(EngineName engine) {
    var _ = Seeds.of(1, 1, 15).forEach(seed -> RandomReplicaLosses.simulate(seed, engine));
  }

  @ParameterizedTest
  @EnumSource
  void moves_do_not_reset_the_time_of_a_lease(EngineName engine) {
    var _ = Seeds.of(1, 1, 5).forEach(seed -> moveLease(seed, engine));
  }

  @ParameterizedTest
  @EnumSource
  void renewals_that_wait_at_a_released_replica_continue_at_their_own_member(EngineName engine) {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(1, engine)) {
      keyspace.grant(1, TTL);
      var renewer = new SingleCall<>(keyspace, 1, LeaseGrpc.getLeaseKeepAliveMethod(), false);
      int renewals = 200;
      for (int i = 0; i < renewals; i++) {
        if (i == 10) {
          long replica = renewer.responses.getLast().getHeader().getMemberId();
          keyspace.beginMove(1, 2, replica == 3 ? 4 : 3);
          delayToOtherReplicas(keyspace, replica);
        }
        renewer.send(LeaseKeepAliveRequest.newBuilder().setID(1).build());
        keyspace.world.advance(Duration.ofMillis(20));
      }
      keyspace.awaitMove();
      keyspace.world.advance(Duration.ofSeconds(10));

      assertThat(renewer.end).isEmpty();
      assertThat(renewer.responses).hasSize(renewals);
    }
  }

  private static void delayToOtherReplicas(PlacedKeyspace keyspace, long replica) {
    for (long other = 2; other <= PlacedKeyspace.MEMBERS; other++) {
      if (other != replica) {
        Link link = new Link(new NodeId(replica), new NodeId(other));
        keyspace.world.network().setExtraDelay(link, Duration.ofMillis(300).toNanos());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_client_that_gives_up_between_two_replicas_leaves_unless_it_has_called_again(
      boolean callsAgain) {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(1, EngineName.RAFT)) {
      World world = keyspace.world;
      keyspace.grant(1, TTL);
      keyspace.grant(2, TTL);
      LockRequest holder =
          LockRequest.newBuilder().setName(ByteString.copyFromUtf8("k")).setLease(1).build();
      LockRequest second = holder.toBuilder().setLease(2).build();
      var _ = keyspace.call(LockGrpc.getLockMethod(), holder);
      var waiter = SingleCall.of(keyspace, 1, LockGrpc.getLockMethod(), second);
      world.advance(Duration.ofSeconds(1));

      for (Machine other : world.machines().subList(1, PlacedKeyspace.MEMBERS)) {
        keyspace.cluster.cut(world.machine(1), other);
      }
      for (Machine replica : world.machines().subList(2, PlacedKeyspace.MEMBERS)) {
        replica.kill();
        replica.start();
      }
      waiter.cancel();
      world.advance(Duration.ofSeconds(10));
      if (callsAgain) {
        var _ = SingleCall.of(keyspace, 2, LockGrpc.getLockMethod(), second);
        world.advance(Duration.ofSeconds(2));
      }
      keyspace.cluster.heal();
      world.advance(Duration.ofSeconds(15));

      RangeRequest key = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k/2")).build();
      assertThat(keyspace.call(KVGrpc.getRangeMethod(), key).getCount())
          .isEqualTo(callsAgain ? 1 : 0);
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_migration_repeats_changes_once_and_fences_writes_under_faults(EngineName engine) {
    var _ = Seeds.of(1, 1, 5).forEach(seed -> RandomMigrations.simulate(seed, engine));
  }

  @ParameterizedTest
  @EnumSource
  void a_suspension_pauses_leases_under_faults(EngineName engine) {
    var _ = Seeds.of(1, 1, 5).forEach(seed -> RandomSuspensions.simulate(seed, engine));
  }

  @ParameterizedTest
  @EnumSource
  void the_calls_of_a_bound_user_end_with_its_access(EngineName engine) {
    var _ = Seeds.of(1, 2, 15).forEach(seed -> RandomAccessLosses.simulate(seed, engine));
  }

  /// Throws if a move adds more time to a lease than its changes of the leader explain.
  static void moveLease(long seed, EngineName engine) {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(seed, engine)) {
      keyspace.grant(1, TTL);
      keyspace.world.advance(Duration.ofSeconds(10));
      for (long[] members : new long[][] {{1, 2, 3}, {1, 4, 5}, {2, 3, 4}, {5}, {1}, {3, 4, 5}}) {
        long end = endOfLease(keyspace);
        keyspace.beginMove(members);
        keyspace.awaitMove();
        keyspace.world.advance(Duration.ofSeconds(2));
        long added = endOfLease(keyspace) - end;
        LEASE_TIME.require(
            added >= -1 && added <= 5, "the move to %s adds %d s", Arrays.toString(members), added);
      }
    }
  }

  private static long endOfLease(PlacedKeyspace keyspace) {
    return keyspace
            .call(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(1).build())
            .getTTL()
        + keyspace.world.time().toSeconds();
  }

  @Test
  void without_any_replica_a_watch_waits_unless_it_requires_a_leader() {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(1, EngineName.RAFT, List.of(new NodeId(5)))) {
      var patient = watch(keyspace, false);
      var impatient = watch(keyspace, true);
      keyspace.world.machine(5).kill();
      keyspace.world.advance(Duration.ofSeconds(30));
      assertThat(impatient.end.map(Status::getDescription)).hasValue("etcdserver: no leader");

      keyspace.world.machine(5).start();
      assertGetsNextChange(keyspace, patient);
    }
  }

  @Test
  void a_watch_leaves_a_replica_that_is_cut_off_from_its_group() {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(1, EngineName.RAFT)) {
      var watch = watch(keyspace, false);
      Machine replica =
          keyspace.world.machine((int) watch.responses.getFirst().getHeader().getMemberId());
      IntStream.of(3, 4, 5)
          .mapToObj(keyspace.world::machine)
          .filter(other -> !other.equals(replica))
          .forEach(other -> {
            keyspace.cluster.cut(replica, other);
            keyspace.cluster.cut(other, replica);
          });
      assertGetsNextChange(keyspace, watch);
    }
  }

  @Test
  void a_detached_watch_does_not_continue_in_a_new_keyspace_with_the_same_name() {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(1, EngineName.RAFT, List.of(new NodeId(5)))) {
      var watch = watch(keyspace, false);
      keyspace.world.machine(5).kill();
      keyspace.world.advance(Duration.ofSeconds(4));
      keyspace.replace(EngineName.RAFT, List.of(new NodeId(4)));
      keyspace.world.advance(Duration.ofSeconds(10));
      assertThat(watch.end.map(Status::getDescription))
          .hasValue("quorate: the keyspace was dropped");
    }
  }

  @Test
  void a_watch_that_outdated_users_may_have_allowed_is_not_resumed() {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(1, EngineName.RAFT, List.of(new NodeId(5)))) {
      List<Machine> majority = IntStream.of(2, 3, 4).mapToObj(keyspace.world::machine).toList();
      majority.forEach(Machine::kill);
      keyspace.world.advance(Duration.ofSeconds(8));
      var watch = watch(keyspace, false);
      keyspace.world.await("the watcher", PlacedKeyspace.LONG, () -> !watch.responses.isEmpty());
      keyspace.world.machine(5).kill();
      majority.forEach(Machine::start);
      keyspace.world.advance(Duration.ofSeconds(5));
      var _ =
          keyspace.call(
              AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName("new").build());
      keyspace.world.machine(5).start();
      keyspace.world.advance(Duration.ofSeconds(8));
      assertThat(watch.end.orElseThrow().getDescription()).contains("the users have changed");
    }
  }

  @Test
  void a_watch_whose_users_were_confirmed_is_resumed_after_they_change() {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(1, EngineName.RAFT, List.of(new NodeId(5)))) {
      List<Machine> majority = IntStream.of(2, 3, 4).mapToObj(keyspace.world::machine).toList();
      majority.forEach(Machine::kill);
      keyspace.world.advance(Duration.ofSeconds(8));
      var watch = watch(keyspace, false);
      keyspace.world.await("the watcher", PlacedKeyspace.LONG, () -> !watch.responses.isEmpty());
      majority.forEach(Machine::start);
      keyspace.world.advance(Duration.ofSeconds(8));
      var _ =
          keyspace.call(
              AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName("new").build());
      keyspace.beginMove(4);
      keyspace.awaitMove();
      assertGetsNextChange(keyspace, watch);
    }
  }

  private static SingleCall<?, WatchResponse> watch(
      PlacedKeyspace keyspace, boolean requiresLeader) {
    CheckedWatchStream stream = new CheckedWatchStream(keyspace, 1, requiresLeader);
    stream.watch("k", false);
    keyspace.world.advance(Duration.ofSeconds(1));
    return stream.call;
  }

  private static void assertGetsNextChange(
      PlacedKeyspace keyspace, SingleCall<?, WatchResponse> watch) {
    keyspace.world.advance(Duration.ofSeconds(8));
    var _ =
        keyspace.call(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
    keyspace.world.advance(Duration.ofSeconds(1));
    assertThat(watch.responses).extracting(WatchResponse::getEventsCount).containsExactly(0, 1);
  }
}
