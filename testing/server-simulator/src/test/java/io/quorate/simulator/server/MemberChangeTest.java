package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.Member;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.api.etcd.MemberPromoteRequest;
import io.quorate.api.etcd.MemberRemoveRequest;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.etcd.StatusResponse;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.Written;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which changes of the members are refused.
@ParameterizedClass
@EnumSource(EngineName.class)
class MemberChangeTest {
  /// Shorter than the election timeout.
  private static final Duration SLOWNESS = Duration.ofMillis(300);

  private static final Link TO_THREE = new Link(new NodeId(2), new NodeId(3));

  @Parameter private EngineName engine;

  /// When the new member votes in one group, it is still a learner in others.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void a_member_can_be_removed_as_soon_as_its_replacement_votes(long seed) {
    try (Servers cluster = new Servers(engine, seed)) {
      cluster.machine(1).kill();
      cluster.add(false);
      cluster.join();
      cluster.await("a vote", () -> !cluster.status(4).getIsLearner());
      cluster.remove(2);
    }
  }

  /// The leader has not heard from server 1 since it leads.
  @SlowTest
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void a_slow_voter_counts_as_soon_as_a_new_leader_has_heard_from_it(long seed) {
    try (Servers cluster = new Servers(engine, seed)) {
      cluster.leadBy(3);
      cluster.machine(1).pace().pause(SLOWNESS.toNanos());
      cluster.remove(2);
    }
  }

  @SlowTest
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void a_slow_learner_is_promoted_as_soon_as_a_new_leader_has_heard_from_it(long seed) {
    try (Servers cluster = new Servers(engine, seed)) {
      cluster.add(true);
      cluster.join();
      cluster.await(
          "the log", () -> cluster.status(4).getRaftIndex() == cluster.status(3).getRaftIndex());
      cluster.leadBy(3);
      cluster.machine(4).pace().pause(SLOWNESS.toNanos());
      cluster.promote();
    }
  }

  @Test
  void a_learner_that_has_caught_up_is_promoted_only_while_it_runs() {
    try (Servers cluster = new Servers(engine, 1)) {
      cluster.add(true);
      cluster.join();
      cluster.world.advance(Duration.ofSeconds(5));
      cluster.machine(4).kill();
      cluster.world.advance(Duration.ofSeconds(5));
      assertThatThrownBy(cluster::promote).hasMessageEndingWith("etcdserver: unhealthy cluster");
      assertThat(cluster.members()).filteredOn(Member::getIsLearner).hasSize(1);

      cluster.machine(4).start();
      cluster.world.advance(Duration.ofSeconds(5));
      cluster.promote();
      assertThat(cluster.members()).hasSize(4).noneMatch(Member::getIsLearner);
    }
  }

  @SlowTest
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void a_member_that_is_needed_for_a_quorum_is_not_removed(long seed) {
    try (Servers cluster = new Servers(engine, seed)) {
      Duration electionTimeout = cluster.settings.electionTimeout();
      cluster.leadBy(3);
      cluster.machine(1).kill();
      cluster.world.advance(Duration.ofMillis(1));
      Duration begun = cluster.world.time();
      assertThatThrownBy(() -> cluster.remove(2))
          .hasMessageEndingWith("etcdserver: unhealthy cluster");
      assertThat(cluster.world.time().minus(begun)).isLessThan(electionTimeout.multipliedBy(2));
      assertThat(cluster.members()).hasSize(3);
    }
  }

  /// A question to each leader takes a second then.
  @SlowTest
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void a_member_is_added_to_many_keyspaces_at_once_on_a_slow_network(long seed) {
    try (Servers cluster = new Servers(engine, seed)) {
      for (int i = 0; i < 20; i++) {
        cluster.createKeyspace("k" + i);
      }
      cluster.leadBy(1);
      // Balancing moves leaders away from there. A transfer would add its own round trips.
      cluster.world.advance(Duration.ofSeconds(30));
      for (long from = 1; from <= 3; from++) {
        for (long to = 1; to <= 3; to++) {
          if (from != to) {
            Link link = new Link(new NodeId(from), new NodeId(to));
            cluster.world.network().setExtraDelay(link, Duration.ofMillis(160).toNanos());
          }
        }
      }
      cluster.world.advance(Duration.ofSeconds(2));
      cluster.add(true);
    }
  }

  /// A server that rebuilds its disk is connected, but takes part in no group. If it counted, the
  /// groups would wait for it, and it for them.
  @SlowTest
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void a_member_that_is_needed_for_a_disk_rebuild_is_not_removed(long seed) {
    try (Servers cluster = new Servers(engine, seed)) {
      cluster.leadBy(3);
      Machine damaged = cluster.machine(1);
      // Not every damage hits what a start reads.
      for (int i = 0; i < 100 && !damaged.isRebuilding(); i++) {
        damaged.kill();
        damaged.faults().damageDisk();
        damaged.start();
      }
      assertThat(damaged.isRebuilding()).isTrue();
      cluster.world.advance(Duration.ofMillis(20));
      cluster.await("a response", cluster.beginRemoval(3, 2)::isDone);
      cluster.await("the disk is rebuilt", () -> !damaged.isRebuilding());
    }
  }

  /// An operator shuts the removed server down as soon as the removal is answered. The last one
  /// must know durably by then that it is alone.
  @SlowTest
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void the_last_member_starts_alone_after_the_answer_to_a_removal(long seed) {
    try (Servers cluster = new Servers(engine, seed)) {
      cluster.leadBy(3);
      cluster.remove(1);
      cluster.machine(1).leave();
      cluster.leadBy(2);
      cluster.machine(3).pace().slowSyncs(Duration.ofMillis(200));

      cluster.remove(2);
      cluster.machine(2).leave();
      cluster.machine(3).losePower();
      cluster.machine(3).start();

      cluster.await("a write", () -> cluster.put("k", "v") instanceof Outcome.Done);
      assertThat(cluster.members()).hasSize(1);
    }
  }

  /// Server 3 leads the cluster, and does not learn that the other groups have removed it. Server 1
  /// fails at the same time.
  @SlowTest
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void a_removed_server_hands_the_cluster_over_to_a_member_that_is_alive(long seed) {
    try (Servers cluster = new Servers(engine, seed)) {
      cluster.add(false);
      cluster.join();
      cluster.await("votes", () -> cluster.groups(3).stream().allMatch(MemberChangeTest::hasFour));
      cluster.leadBy(3);
      List<Group<?, ?>> keyspaces = cluster.keyspaces(2);
      for (Group<?, ?> group : cluster.keyspaces(3)) {
        var _ = group.transferLeadership(new NodeId(2));
      }
      cluster.await("transfers", () -> keyspaces.stream().allMatch(MemberChangeTest::leads));
      cluster.world.advance(Duration.ofSeconds(1));

      cluster.world.network().cut(TO_THREE);
      cluster.world.network().cut(TO_THREE.reverse());
      Configuration rest = Configuration.of(List.of(new NodeId(1), new NodeId(2), new NodeId(4)));
      for (Group<?, ?> group : keyspaces) {
        var _ = group.changeMembers(rest, group.status().engine().commitIndex(), true);
      }
      cluster.world.advance(cluster.settings.electionTimeout().multipliedBy(3));
      cluster.world.network().restore(TO_THREE);
      cluster.world.network().restore(TO_THREE.reverse());
      cluster.world.advance(cluster.settings.electionTimeout());

      var removal = cluster.beginRemoval(2, 3);
      cluster.await("the decision", () -> cluster.membersKnownTo(3).size() == 3);
      cluster.machine(1).kill();
      cluster.await("the removal", removal::isDone);
      assertThat(removal).isCompleted();
    }
  }

  /// Server 2 was away while server 4 was added, and still fetches a snapshot of the keyspace that
  /// server 4 leads. There it knows the members from before, which are the same as after the
  /// removal. If it took the keyspace for one that has followed, the cluster would go ahead. Then
  /// server 4 could not read the list of members any more, and would lead the keyspace for ever.
  @SlowTest
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void a_keyspace_follows_although_the_leader_of_the_cluster_is_behind_there(long seed) {
    try (Servers cluster = new Servers(engine, seed)) {
      cluster.leadBy(3);
      Machine behind = cluster.machine(2);
      behind.kill();
      for (int i = 0; i < 500; i++) {
        cluster.put("k" + i, "v".repeat(3000)).orElseThrow();
      }
      cluster.add(false);
      cluster.join();
      cluster.await("votes", () -> cluster.groups(3).stream().allMatch(MemberChangeTest::hasFour));
      // Server 4 may still be fetching the keyspace. Then it cannot lead yet.
      for (int i = 0; i < 20 && !leads(cluster.groups(4).getFirst()); i++) {
        var _ = cluster.groups(3).getFirst().transferLeadership(new NodeId(4));
        cluster.world.advance(cluster.settings.electionTimeout());
      }
      assertThat(leads(cluster.groups(4).getFirst())).isTrue();

      behind.pace().slowBackground(Duration.ofMillis(400));
      behind.start();
      cluster.await(
          "the small groups",
          () -> cluster.groups(2).stream().skip(1).allMatch(MemberChangeTest::hasFour));
      behind.pace().slowBackground(Duration.ofSeconds(20));
      assertThat(hasFour(cluster.groups(2).getFirst())).isFalse();
      var _ = cluster.groups(3).getLast().transferLeadership(new NodeId(2));
      cluster.await("a transfer", () -> leads(cluster.groups(2).getLast()));

      var _ = cluster.beginRemoval(3, 4);
      cluster.await("the decision", () -> cluster.membersKnownTo(2).size() == 3);
      cluster.machine(1).kill(); // so that the keyspace needs server 2 before it can follow
      cluster.world.advance(Duration.ofSeconds(10));
      behind.pace().slowBackground(Duration.ZERO);
      cluster.await(
          "the removal", () -> cluster.groups(3).stream().noneMatch(MemberChangeTest::hasFour));
    }
  }

  private static boolean hasFour(Group<?, ?> group) {
    return group.status().engine().configuration().voters().size() == 4;
  }

  private static boolean leads(Group<?, ?> group) {
    return group.status().engine().leads();
  }

  /// Servers 1, 2 and 3 have founded the cluster, and 4 may join it. Server 3 gets the requests.
  private static final class Servers extends SimulatedCluster {
    private static final Duration LONG = Duration.ofSeconds(30);

    Servers(EngineName engine, long seed) {
      super(seed, 4, Settings.ORDINARY.withEngine(engine));
      world.start();
      awaitStarted(3);
    }

    Machine machine(int number) {
      return world.machine(number);
    }

    private List<Group<?, ?>> groups(long server) {
      return server(server).core().groups();
    }

    /// The replicas of all groups except `cluster`.
    List<Group<?, ?>> keyspaces(long server) {
      List<Group<?, ?>> groups = groups(server);
      return groups.subList(0, groups.size() - 1);
    }

    /// Starts the added server.
    void join() {
      machine(4).join();
      awaitStarted(4);
    }

    void add(boolean learner) {
      List<String> urls = List.of(SimulatedServer.url(joining()));
      ask(3, client -> learner ? client.addLearner(urls) : client.addMember(urls));
    }

    void createKeyspace(String name) {
      ask(3, client -> client.createKeyspace(name));
    }

    void promote() {
      var request = MemberPromoteRequest.newBuilder().setID(joining()).build();
      ask(3, client -> client.call(ClusterGrpc.getMemberPromoteMethod(), request));
    }

    void remove(long member) {
      await(beginRemoval(3, member));
    }

    CompletableFuture<?> beginRemoval(long server, long member) {
      var request = MemberRemoveRequest.newBuilder().setID(member).build();
      return begin(
          server(server), client -> client.call(ClusterGrpc.getMemberRemoveMethod(), request));
    }

    Outcome<Written> put(String key, String value) {
      return ask(3, client -> client.put(Bytes.utf8(key), Bytes.utf8(value)));
    }

    List<Member> members() {
      return members(3, true);
    }

    List<Member> membersKnownTo(long server) {
      return members(server, false);
    }

    private List<Member> members(long server, boolean linearizable) {
      var request = MemberListRequest.newBuilder().setLinearizable(linearizable).build();
      var outcome = ask(server, client -> client.write(ClusterGrpc.getMemberListMethod(), request));
      return outcome instanceof Outcome.Done ? outcome.orElseThrow().getMembersList() : List.of();
    }

    StatusResponse status(long server) {
      return ask(
          server,
          client ->
              client.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
    }

    /// Fails the test if the request throws.
    private <A> A ask(long server, Function<EtcdClient, A> request) {
      return await(begin(server(server), request));
    }

    void await(String what, BooleanSupplier condition) {
      world.await(what, LONG, condition);
    }

    /// A server has started when it has published its name.
    void awaitStarted(int count) {
      Predicate<Member> started = member -> !member.getName().isEmpty();
      await("the start", () -> members().stream().filter(started).count() == count);
    }

    /// Transfers the leadership of all groups.
    void leadBy(int server) {
      Machine next = world.machine(server);
      await("leaders", () -> next.groups().stream().allMatch(group -> group.leader().isPresent()));
      world.transferLeadership(next);
      await(
          "the new leader",
          () ->
              next.groups().stream()
                  .allMatch(
                      group -> group.leader().filter(each -> each.machine() == next).isPresent()));
    }
  }
}
