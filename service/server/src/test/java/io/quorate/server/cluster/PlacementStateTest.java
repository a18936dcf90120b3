package io.quorate.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.keyspace.Retention;
import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.KeyspaceAnswer.Refusal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacementStateTest {
  private static final long GROUP = 1000;
  private static final TaggedSettings LIMITS =
      new TaggedSettings(
          UpdateKeyspaceRequest.newBuilder()
              .setRetention(Retention.newBuilder().setPeriodMillis(3_600_000))
              .setRequestsPerSecond(5)
              .setBytesPerSecond(6)
              .build());

  private final ClusterState state =
      new ClusterState(
          ids(1, 2, 3, 4, 5).stream()
              .map(id -> Member.added(id.value(), List.of("http://n" + id + ":1"), false))
              .toList(),
          AuthState.INITIAL,
          Catalogue.INITIAL);
  private long index = ClusterState.FIRST_INDEX;

  @Test
  void former_holders_keep_their_replicas_until_the_move_is_settled() {
    create(TaggedSettings.NONE, Placement.of(3, ids(1, 2, 3)));
    apply(new KeyspaceCommand.Move(GROUP, 0, ids(1, 2, 4)));
    apply(new KeyspaceCommand.Move(GROUP, 1, ids(1, 2, 5)));
    assertThat(entry().placement())
        .isEqualTo(new Placement(3, ids(1, 2, 5), ids(3, 4), true, 0, 2));
    apply(new KeyspaceCommand.Settle(GROUP, 2, 77));
    assertThat(entry().placement()).isEqualTo(new Placement(3, ids(1, 2, 5), ids(), false, 77, 3));
  }

  @Test
  void the_settled_index_follows_the_shorter_log_of_a_survivor() {
    create(TaggedSettings.NONE, Placement.of(3, ids(1, 2, 3)).settledAt(900));
    apply(new KeyspaceCommand.Move(GROUP, 1, ids(1)));
    apply(new KeyspaceCommand.Settle(GROUP, 2, 12));
    assertThat(entry().placement().settledIndex()).isEqualTo(12);
  }

  @Test
  void a_keyspace_moves_from_and_to_every_member() {
    create(TaggedSettings.NONE, Placement.EVERYWHERE);
    apply(new KeyspaceCommand.Update(GROUP, TaggedSettings.NONE.withReplicas(3)));
    assertThat(entry().placement().isEverywhere()).isTrue();
    apply(new KeyspaceCommand.Move(GROUP, 1, ids(1, 2, 3)));
    assertThat(entry().placement().leaving()).isEqualTo(ids(4, 5));
    apply(new KeyspaceCommand.Move(GROUP, 2, ids()));
    assertThat(entry().placement().leaving()).isEmpty();
    assertThat(state.memberIds()).allMatch(entry().placement()::isHeldBy);
  }

  @Test
  void a_command_that_is_based_on_an_old_placement_is_refused() {
    create(TaggedSettings.NONE, Placement.of(3, ids(1, 2, 3)));
    apply(new KeyspaceCommand.Move(GROUP, 0, ids(1, 2, 4)));
    assertThat(apply(new KeyspaceCommand.Settle(GROUP, 0, 9))).isEqualTo(Refusal.PLACEMENT_CHANGED);
    assertThat(apply(new KeyspaceCommand.Move(GROUP, 0, ids(5))))
        .isEqualTo(Refusal.PLACEMENT_CHANGED);
    assertThat(apply(new KeyspaceCommand.Settle(GROUP + 1, 1, 9))).isEqualTo(Refusal.NOT_FOUND);
  }

  @Test
  void a_removed_member_leaves_the_settings_and_cannot_be_named() {
    create(TaggedSettings.NONE, Placement.of(3, ids(1, 2, 3)));
    PlacementCommand zone = new PlacementCommand.SetZone(new NodeId(5), "a");
    apply(zone);
    apply(new PlacementCommand.SetDraining(new NodeId(5), true));
    apply(new MemberCommand.Remove(index, 5, false));
    assertThat(apply(zone)).isEqualTo(new PlacementAnswer.MemberGone());
    assertThat(state.placementSettings()).isEqualTo(PlacementSettings.DEFAULT);
    assertThat(apply(new KeyspaceCommand.Move(GROUP, 0, ids(1, 2, 5))))
        .isEqualTo(Refusal.MEMBER_GONE);
  }

  @Test
  void a_snapshot_has_the_new_format_only_while_the_state_needs_it() throws IOException {
    create(TaggedSettings.NONE, Placement.EVERYWHERE);
    apply(new KeyspaceCommand.Update(GROUP, TaggedSettings.of(new Quota(9))));
    assertThat(snapshot()).startsWith(4);
    apply(
        new KeyspaceCommand.Update(
            GROUP,
            new TaggedSettings(UpdateKeyspaceRequest.newBuilder().setBytesPerSecond(9).build())));
    assertThat(snapshot()).startsWith(6);
    apply(
        new KeyspaceCommand.Update(
            GROUP,
            new TaggedSettings(UpdateKeyspaceRequest.newBuilder().setBytesPerSecond(0).build())));
    assertThat(snapshot()).startsWith(4);
    apply(new PlacementCommand.SetZone(new NodeId(1), "a"));
    assertThat(snapshot()).startsWith(6);
  }

  @Test
  void a_snapshot_keeps_limits_placements_and_settings() throws IOException {
    create(LIMITS, Placement.of(3, ids(1, 2, 3)).settledAt(7));
    apply(new KeyspaceCommand.Move(GROUP, 1, ids(1, 2, 4)));
    apply(
        new PlacementCommand.Configure(
            Optional.of(3), Optional.of(true), Optional.of(Duration.ofSeconds(9)), Optional.of(7)));
    apply(new PlacementCommand.SetZone(new NodeId(1), "a"));
    apply(new PlacementCommand.SetDraining(new NodeId(3), true));
    apply(new PlacementCommand.SetVoters(ids(1, 2, 4)));

    ClusterState loaded = new ClusterState();
    loaded.load(new ByteArrayInputStream(snapshot())).run();
    assertThat(entry().settings().withoutQuota()).isEqualTo(LIMITS);
    assertThat(loaded.catalogue()).isEqualTo(state.catalogue());
    assertThat(loaded.placementSettings())
        .isEqualTo(
            new PlacementSettings(
                3,
                true,
                Duration.ofSeconds(9),
                7,
                ids(3),
                new TreeMap<>(Map.of(new NodeId(1), "a")),
                ids(1, 2, 4)));
  }

  @Test
  void a_draining_member_may_keep_a_replica_but_gets_no_new_one() {
    create(LIMITS, Placement.of(3, ids(1, 2, 3)));
    apply(new PlacementCommand.SetDraining(new NodeId(3), true));
    apply(new PlacementCommand.SetDraining(new NodeId(4), true));
    assertThat(apply(new KeyspaceCommand.Move(GROUP, 0, ids(1, 2, 4))))
        .isEqualTo(KeyspaceAnswer.Refusal.MEMBER_GONE);
    assertThat(apply(new KeyspaceCommand.Move(GROUP, 0, ids(1, 3))))
        .isInstanceOf(KeyspaceAnswer.Changed.class);
  }

  private void create(TaggedSettings limits, Placement placement) {
    apply(
        new KeyspaceCommand.Create(
            "a",
            KeyspaceEntry.Kind.KEYS,
            Configuration.of(ids(1, 2, 3)),
            EngineName.RAFT,
            limits.withQuota(Quota.DEFAULT),
            1,
            true,
            placement));
  }

  private ClusterAnswer apply(ClusterCommand command) {
    return state.apply(++index, command.encode());
  }

  private KeyspaceEntry entry() {
    return state.catalogue().ofGroup(GROUP).orElseThrow();
  }

  private byte[] snapshot() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    state.view().writeTo(bytes);
    return bytes.toByteArray();
  }

  private static SortedSet<NodeId> ids(int... numbers) {
    return new TreeSet<>(IntStream.of(numbers).mapToObj(NodeId::new).toList());
  }
}
