package io.quorate.server.keyspace.hosting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.kv.Command;
import io.quorate.kv.format.KvCodec;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.AuthCommand;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceAnswer;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberCommand;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.Quota;
import io.quorate.server.cluster.TaggedSettings;
import io.quorate.server.cluster.TimelineCommand;
import io.quorate.server.flags.AutoCompaction;
import io.quorate.server.keyspace.KeyspaceMemory;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.LoneNode;
import io.quorate.server.members.health.Readiness;
import io.quorate.store.StoreOptions;
import io.quorate.transaction.DecisionLogMachine;
import io.quorate.transaction.NodeScheduler;
import io.quorate.transaction.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class HostedKeyspacesTest {
  private static final NodeId SELF = new NodeId(1);

  @TempDir private Path folder;
  private Readiness readiness;

  @Test
  void a_change_of_the_catalogue_concerns_only_its_keyspace() {
    try (LiveNode node = LiveNode.open(LoneNode.settings(folder))) {
      ClusterState state = new ClusterState();
      HostedKeyspaces keyspaces = hostedBy(node, state);

      int count = 200;
      for (int i = 1; i <= count; i++) {
        state.apply(
            i,
            new KeyspaceCommand.Create(
                    "t" + i,
                    Configuration.of(List.of(SELF)),
                    EngineName.RAFT,
                    Quota.of(0),
                    count,
                    false)
                .encode());
        keyspaces.reconcile();
      }
      state.apply(count + 1, new KeyspaceCommand.Drop("t7", OptionalLong.empty()).encode());
      keyspaces.reconcile();
      assertThat(keyspaces.byName().keySet()).isEqualTo(state.keyspaceNames());
      assertThat(keyspaces.followedCount()).as("with the default keyspace").isEqualTo(count + 2);
    }
  }

  @Test
  void a_failure_to_host_a_keyspace_repeats_on_the_next_attempt() {
    try (LiveNode node = LiveNode.open(LoneNode.settings(folder))) {
      ClusterState state = new ClusterState();
      HostedKeyspaces keyspaces = hostedBy(node, state);
      state.apply(
          1,
          new KeyspaceCommand.Create(
                  "orders", Configuration.of(List.of(SELF)), EngineName.RAFT, Quota.of(0), 1, false)
              .encode());
      node.host(1000, new DecisionLogMachine()); // the group that the keyspace is to have
      assertThatThrownBy(keyspaces::reconcile).hasMessageContaining("1000");
      assertThatThrownBy(keyspaces::reconcile).hasMessageContaining("1000");
    }
  }

  @Test
  void a_replica_counts_for_readiness_and_health_only_when_its_move_has_ended() {
    try (LiveNode node = LiveNode.open(LoneNode.settings(folder))) {
      ClusterState state = new ClusterState();
      HostedKeyspaces keyspaces = hostedBy(node, state);
      List<NodeId> other = List.of(new NodeId(2));
      Placement moving = Placement.of(1, other).movedTo(List.of(SELF), other);
      state.apply(
          1,
          new KeyspaceCommand.Create(
                  "orders",
                  KeyspaceEntry.Kind.KEYS,
                  Configuration.of(other),
                  EngineName.RAFT,
                  TaggedSettings.of(Quota.of(0)),
                  1,
                  false,
                  moving)
              .encode());
      keyspaces.reconcile();
      assertThat(keyspaces.find("orders")).isPresent();
      assertThat(readiness.missingVotes().orElse("")).doesNotContain("orders");
      assertThat(keyspaces.summary(Duration.ZERO).problems())
          .noneMatch(each -> each.group() == 1000);

      state.apply(2, new KeyspaceCommand.Settle(1000, moving.version(), 5).encode());
      keyspaces.reconcile();
      assertThat(readiness.missingVotes().orElse("")).contains("orders");
    }
  }

  @Test
  void removed_members_do_not_become_founders_of_a_keyspace() throws Exception {
    try (LiveNode node = LiveNode.found(LoneNode.settings(folder))) {
      ClusterState state = new ClusterState();
      HostedKeyspaces keyspaces = hostedBy(node, state);
      Member other = Member.added(2, List.of("http://b:1"), false);
      state.apply(1, new MemberCommand.FoundCluster(List.of(other)).encode());
      node.start();
      CompletableFuture<Outcome<KeyspaceAnswer>> answer = new CompletableFuture<>();
      keyspaces.changes().create("orders", EngineName.RAFT, Quota.of(0), answer::complete);
      assertThat(answer.get(20, TimeUnit.SECONDS))
          .isEqualTo(new Outcome.Refused<>(Outcome.Reason.NO_LEADER));
      assertThat(state.catalogue().furtherEntries()).isEmpty();
    }
  }

  /// Between the check and the drop, another client drops the keyspace and creates it again.
  @Test
  void a_late_drop_does_not_drop_a_new_keyspace_with_the_same_name() throws Exception {
    try (LiveNode node = LiveNode.found(LoneNode.settings(folder))) {
      ClusterState state = new ClusterState();
      Member self = Member.added(SELF.value(), List.of("http://a:1"), false);
      state.apply(1, new MemberCommand.FoundCluster(List.of(self)).encode());
      KeyspaceCommand created =
          new KeyspaceCommand.Create(
              "orders", Configuration.of(List.of(SELF)), EngineName.RAFT, Quota.of(0), 1, false);
      Runnable others =
          () -> {
            state.apply(1, new KeyspaceCommand.Drop("orders", OptionalLong.empty()).encode());
            state.apply(1, created.encode());
          };
      HostedKeyspaces keyspaces =
          hostedBy(node, state, new Meanwhile(new NodeScheduler(node), others));
      state.apply(1, new TimelineCommand.Begin(0, 7, 0, false).encode()); // draws no number later
      node.start();
      state.apply(1, created.encode());
      CompletableFuture<KeyspaceChanges.Drop> answer = new CompletableFuture<>();
      keyspaces
          .changes()
          .drop(
              "orders",
              name -> keyspaces.find(name).map(found -> found.participant()),
              answer::complete);
      assertThat(answer.get(20, TimeUnit.SECONDS))
          .isInstanceOfSatisfying(
              KeyspaceChanges.Drop.Answered.class,
              answered ->
                  assertThat(((Outcome.Done<KeyspaceAnswer>) answered.outcome()).result())
                      .isEqualTo(KeyspaceAnswer.Refusal.NOT_FOUND));
      assertThat(state.catalogue().furtherEntries())
          .extracting(KeyspaceEntry::group)
          .containsExactly(1001L);
    }
  }

  /// Runs an action when the id of the lock is created.
  private record Meanwhile(Scheduler node, Runnable action) implements Scheduler {
    @Override
    public void execute(Runnable task) {
      node.execute(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      node.schedule(delay, task);
    }

    @Override
    public long nanoTime() {
      return node.nanoTime();
    }

    @Override
    public long wallMillis() {
      return node.wallMillis();
    }

    @Override
    public long random(long bound) {
      action.run();
      return 0;
    }
  }

  @Test
  void a_member_that_is_down_does_not_prevent_leases_that_were_used_before() {
    try (LiveNode node = LiveNode.open(LoneNode.settings(folder))) {
      ClusterState state = new ClusterState();
      HostedKeyspaces keyspaces = hostedBy(node, state);
      assertThat(supportsLeases(keyspaces)).as("nothing is known yet").isFalse();
      keyspaces.registered();
      Member other = Member.added(2, List.of("http://b:1"), false);
      state.apply(1, new MemberCommand.FoundCluster(List.of(other)).encode());
      assertThat(supportsLeases(keyspaces)).as("it was never started").isTrue();
      state.apply(2, new MemberCommand.Publish(2, "b", List.of()).encode());
      assertThat(supportsLeases(keyspaces)).as("it may run an earlier release").isFalse();
      var keyspace = keyspaces.find(KeyspaceEntry.DEFAULT).orElseThrow();
      keyspace.keys().replica().apply(1, KvCodec.encode(new Command.GrantLease(1, 5)));
      keyspace.requestVisit(); // as after a command from the log
      assertThat(supportsLeases(keyspaces)).isTrue();
    }
  }

  @Test
  @Timeout(60)
  void a_member_is_not_ready_while_a_missing_replica_is_being_added() {
    try (LiveNode node = LiveNode.found(LoneNode.settings(folder))) {
      ClusterState state = new ClusterState();
      HostedKeyspaces keyspaces = hostedBy(node, state);
      Member self = Member.added(SELF.value(), List.of("http://a:1"), false);
      state.apply(1, new MemberCommand.FoundCluster(List.of(self)).encode());
      state.apply(2, new MemberCommand.Publish(self.id(), "a", List.of()).encode());
      List<NodeId> other = List.of(new NodeId(2));
      Placement growing = Placement.of(2, other).movedTo(List.of(SELF, other.getFirst()), other);
      state.apply(
          3,
          new KeyspaceCommand.Create(
                  "orders",
                  KeyspaceEntry.Kind.KEYS,
                  Configuration.of(other),
                  EngineName.RAFT,
                  TaggedSettings.of(Quota.of(0)),
                  1,
                  false,
                  growing)
              .encode());
      keyspaces.reconcile();
      node.start();

      String missing;
      do {
        LockSupport.parkNanos(1_000_000);
        missing = missingData(node).orElse("");
      } while (missing.contains("(group "));
      assertThat(missing).contains("lack a replica (1)");
    }
  }

  @Test
  @Timeout(60)
  void a_new_keyspace_does_not_make_its_founders_unready() throws Exception {
    try (LiveNode node = LiveNode.found(LoneNode.settings(folder))) {
      ClusterState state = new ClusterState();
      HostedKeyspaces keyspaces = hostedBy(node, state);
      assertThat(readiness.missingData()).get().asString().contains("stop no other member");
      Member self = Member.added(SELF.value(), List.of("http://a:1"), false);
      state.apply(1, new MemberCommand.FoundCluster(List.of(self)).encode());
      state.apply(2, new MemberCommand.Publish(self.id(), "a", List.of()).encode());
      node.start();
      while (missingData(node).isPresent()) {
        Thread.sleep(1);
      }
      state.apply(
          3,
          new KeyspaceCommand.Create(
                  "orders", Configuration.of(List.of(SELF)), EngineName.RAFT, Quota.of(0), 1, false)
              .encode());
      node.handle()
          .loop()
          .call(() -> {
            keyspaces.reconcile();
            assertThat(readiness.missingVotes().or(readiness::missingData)).isEmpty();
            return true;
          });
    }
  }

  @Test
  void a_registered_server_hosts_a_new_keyspace_without_waiting_for_the_periodic_call()
      throws Exception {
    try (LiveNode node = LiveNode.found(LoneNode.settings(folder))) {
      ClusterState state = new ClusterState();
      HostedKeyspaces keyspaces = hostedBy(node, state);
      node.start();
      KeyspaceCommand create =
          new KeyspaceCommand.Create(
              "orders", Configuration.of(List.of(SELF)), EngineName.RAFT, Quota.of(0), 1, false);
      Scheduler scheduler = keyspaces.scheduler();
      CompletableFuture<Boolean> isHosted = new CompletableFuture<>();
      scheduler.execute(() -> {
        keyspaces.registered();
        state.apply(1, create.encode());
        scheduler.execute(() -> isHosted.complete(keyspaces.find("orders").isPresent()));
      });
      assertThat(isHosted.get(20, TimeUnit.SECONDS)).isTrue();
    }
  }

  /// A member of an earlier release would refuse the log.
  @Test
  void users_are_supported_when_all_started_members_know_them() {
    try (LiveNode node = LiveNode.open(LoneNode.settings(folder))) {
      ClusterState state = new ClusterState();
      HostedKeyspaces keyspaces = hostedBy(node, state);
      keyspaces.registered();
      Member other = Member.added(2, List.of("http://b:1"), false);
      state.apply(1, new MemberCommand.FoundCluster(List.of(other)).encode());
      assertThat(supportsUsers(keyspaces)).as("it was never started").isTrue();
      state.apply(2, new MemberCommand.Publish(2, "b", List.of()).encode());
      assertThat(supportsUsers(keyspaces)).as("it may run an earlier release").isFalse();
      state.apply(3, new AuthCommand.AddRole("r").encode());
      assertThat(supportsUsers(keyspaces)).as("it knows them, since there is a role").isTrue();
    }
  }

  private static boolean supportsUsers(HostedKeyspaces keyspaces) {
    keyspaces.maintain(new AutoCompaction.Off());
    return keyspaces.userSupport().isGiven();
  }

  private static boolean supportsLeases(HostedKeyspaces keyspaces) {
    keyspaces.maintain(new AutoCompaction.Off());
    return keyspaces.leaseSupport().isGiven();
  }

  private HostedKeyspaces hostedBy(LiveNode node, ClusterState state) {
    return hostedBy(node, state, new NodeScheduler(node));
  }

  private HostedKeyspaces hostedBy(LiveNode node, ClusterState state, Scheduler scheduler) {
    var cluster = node.host(Keyspaces.CLUSTER_GROUP, state);
    var keyspaces =
        new HostedKeyspaces(
            node,
            7,
            state,
            cluster,
            new KeyspaceEntry.Defaults(
                Configuration.of(List.of(SELF)), EngineName.RAFT, Quota.of(0)),
            new KeyspaceMemory(
                new MemoryAccounts(MemoryTable.ofHeap(1L << 30)), StoreOptions.DEFAULT),
            scheduler,
            (_, reply) -> reply.accept(List.of()));
    readiness = new Readiness(keyspaces, state, cluster, node::now);
    return keyspaces;
  }

  /// As a server asks, which also runs the periodic work. Ends a test that has timed out.
  private Optional<String> missingData(LiveNode node) {
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
    return node.handle()
        .loop()
        .call(() -> {
          readiness.reconcile();
          return readiness.missingData();
        });
  }
}
