package io.quorate.server.cluster;

import static io.quorate.server.cluster.UsedRevisions.DROPPED_NAMES_MAX;
import static io.quorate.server.cluster.UsedRevisions.MARGIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Timelines and used revisions in the state of the cluster.
class UsedRevisionsTest {
  private final ClusterState state = new ClusterState();
  private long index;

  private void apply(ClusterCommand command) {
    assertThat(state.apply(++index, command.encode())).isNotInstanceOf(Enum.class);
  }

  private static KeyspaceCommand.Create creation(String name) {
    return new KeyspaceCommand.Create(
        name, Configuration.of(List.of(new NodeId(1))), EngineName.RAFT, Quota.NONE, 9, false);
  }

  /// Returns the floor of the new keyspace.
  private long create(String name) {
    apply(creation(name));
    return floorOf(name);
  }

  private long floorOf(String name) {
    return state.usedRevisions().floorOf(name);
  }

  private long group() {
    return state.catalogue().lastGroup();
  }

  private void drop(String name) {
    apply(new KeyspaceCommand.Drop(name, OptionalLong.empty()));
  }

  private void beginFirstTimeline() {
    apply(new TimelineCommand.Begin(0, 7, 0, false));
  }

  private byte[] snapshot() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.view().writeTo(out);
    return out.toByteArray();
  }

  @Test
  void before_the_first_timeline_a_drop_leaves_a_state_that_earlier_releases_have()
      throws IOException {
    var _ = create("a");
    drop("a");

    assertThat(create("a")).isZero();
    assertThat(snapshot()[0]).isEqualTo((byte) MemberFormat.VERSION);
  }

  @Test
  void a_name_continues_above_its_reported_revisions_also_after_interrupted_restores() {
    beginFirstTimeline();
    assertThat(create("a")).isZero();
    long first = group();
    apply(new TimelineCommand.Report(first, 5 * MARGIN));
    apply(new TimelineCommand.Report(first, 2 * MARGIN));

    apply(new KeyspaceCommand.BeginRestore(first, creation("a")));
    assertThat(floorOf("a")).isEqualTo(6 * MARGIN);
    apply(new KeyspaceCommand.BeginRestore(group(), creation("a")));
    drop("a");

    assertThat(create("a")).isEqualTo(8 * MARGIN);
    assertThat(create("b")).isZero();
  }

  @Test
  void a_lowered_floor_does_not_lower_that_of_the_next_keyspace() {
    beginFirstTimeline();
    var _ = create("a");
    apply(new TimelineCommand.Report(group(), 5 * MARGIN));
    apply(new TimelineCommand.SetFloor(group(), 0));
    drop("a");

    assertThat(create("a")).isEqualTo(6 * MARGIN);
  }

  @Test
  void forgotten_names_share_the_lowest_ceiling_that_covers_them() {
    beginFirstTimeline();
    var _ = create("busy");
    apply(new TimelineCommand.Report(group(), 5 * MARGIN));
    drop("busy");
    for (int i = 0; i < DROPPED_NAMES_MAX; i++) {
      assertThat(create("n" + i)).isZero();
      drop("n" + i);
    }

    assertThat(state.usedRevisions().byName()).hasSize(DROPPED_NAMES_MAX).doesNotContainKey("n999");
    assertThat(create("n999")).isEqualTo(MARGIN);
    assertThat(create("busy")).isEqualTo(6 * MARGIN);
  }

  @Test
  void a_loss_raises_every_name_once_although_two_servers_report_it() {
    beginFirstTimeline();
    var _ = create("dropped");
    drop("dropped");
    var _ = create("a");

    apply(new TimelineCommand.Begin(7, 8, 500, true));
    apply(new TimelineCommand.Begin(7, 9, 500, true));

    assertThat(state.timeline()).isEqualTo(8);
    assertThat(List.of(floorOf("default"), floorOf("a"), create("dropped")))
        .containsOnly(MARGIN + 500);
    assertThat(create("unknown")).isEqualTo(500);
  }

  @Test
  void the_largest_jumps_do_not_overflow() {
    beginFirstTimeline();
    for (long timeline = 7; timeline < 12; timeline++) {
      apply(new TimelineCommand.Begin(timeline, timeline + 1, 1L << 62, true));
    }

    assertThat(floorOf("default")).isGreaterThan(1L << 62);
  }

  @Test
  void a_snapshot_has_the_timeline_and_the_revisions() throws IOException {
    beginFirstTimeline();
    var _ = create("a");
    apply(new TimelineCommand.Begin(7, 8, 500, true));

    ClusterState loaded = new ClusterState();
    loaded.load(new ByteArrayInputStream(snapshot())).run();

    assertThat(loaded.timeline()).isEqualTo(8);
    assertThat(loaded.usedRevisions()).isEqualTo(state.usedRevisions());
  }
}
