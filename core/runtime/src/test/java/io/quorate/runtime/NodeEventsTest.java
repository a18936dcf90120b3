package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.event.NodeEvent.DiskFull;
import io.quorate.runtime.event.NodeEvent.DiskResumed;
import io.quorate.runtime.event.NodeEvent.DiskSpaceFreed;
import io.quorate.runtime.event.NodeEvent.DiskStalled;
import io.quorate.runtime.event.NodeEvent.EpochChanged;
import io.quorate.runtime.event.NodeEvent.GroupDropped;
import io.quorate.runtime.event.NodeEvent.GroupHosted;
import io.quorate.runtime.event.NodeEvent.LeaderElected;
import io.quorate.runtime.event.NodeEvent.LeaderLost;
import io.quorate.runtime.event.NodeEvent.LeaderTransferEnded;
import io.quorate.runtime.event.NodeEvent.LeaderTransferStarted;
import io.quorate.runtime.event.NodeEvent.MembersChanged;
import io.quorate.runtime.event.NodeEvent.SnapshotTaken;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each event of a node is reported once.
class NodeEventsTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final MembersChanged FOUNDERS =
      new MembersChanged(GROUP, 0, Configuration.of(List.of(SELF, TWO, THREE)));

  @Test
  void changes_of_the_leader_are_reported() {
    TestNode node = TestNode.of(3);
    assertThat(node.observed()).containsExactly(new GroupHosted(GROUP), FOUNDERS);
    node.asFollowerOf(TWO, 4).asFollowerOf(TWO, 4);
    assertThat(node.observed()).containsExactly(new LeaderElected(GROUP, 4, TWO));
    node.pass(TIMEOUT.multipliedBy(2));
    assertThat(node.observed()).containsExactly(new LeaderLost(GROUP, 4, TWO));
    node.asFollowerOf(THREE, 6);
    assertThat(node.observed()).containsExactly(new LeaderElected(GROUP, 6, THREE));
  }

  @Test
  void an_epoch_without_a_leader_is_reported() {
    TestNode node = TestNode.of(3);
    node.asLeader();
    assertThat(node.observed())
        .containsExactly(
            new GroupHosted(GROUP),
            FOUNDERS,
            new EpochChanged(GROUP, 1),
            new LeaderElected(GROUP, 1, SELF));
  }

  @Test
  void a_leadership_transfer_is_reported() {
    TestNode leader = TestNode.of(3).asLeader();
    var _ = leader.observed();
    var _ = leader.transfer(TWO);
    assertThat(leader.observed()).containsExactly(new LeaderTransferStarted(GROUP, TWO));
    leader.asFollowerOf(TWO, 2);
    assertThat(leader.observed())
        .containsExactly(
            new LeaderElected(GROUP, 2, TWO), new LeaderTransferEnded(GROUP, TWO, true));
  }

  @Test
  void a_failed_leadership_transfer_is_reported() {
    TestNode leader = TestNode.of(3).asLeader();
    var _ = leader.observed();
    var _ = leader.transfer(THREE);
    var _ = leader.transfer(TWO); // refused, as another is under way
    leader
        .pass(TIMEOUT.dividedBy(2))
        .receive(TWO, new HeartbeatReply(1, 1))
        .pass(TIMEOUT.dividedBy(2));
    assertThat(leader.observed())
        .containsExactly(
            new LeaderTransferStarted(GROUP, THREE), new LeaderTransferEnded(GROUP, THREE, false));
  }

  @Test
  void changes_of_the_members_are_reported() {
    TestNode leader = TestNode.of(3).asLeader();
    var _ = leader.observed();
    Configuration more =
        Configuration.of(List.of(SELF, TWO, THREE)).withLearners(List.of(new NodeId(4)));
    var _ = leader.change(more);
    assertThat(leader.observed()).containsExactly(new MembersChanged(GROUP, 2, more));
  }

  @Test
  void a_full_disk_is_reported() {
    TestNode node = TestNode.of(3);
    var _ = node.observed();
    node.full(true).pass(Duration.ZERO).pass(Duration.ofMillis(1));
    assertThat(node.observed()).containsExactly(new DiskFull());
    node.full(false).pass(Duration.ofMillis(1));
    assertThat(node.observed()).containsExactly(new DiskSpaceFreed());
  }

  @Test
  void a_stalled_disk_is_reported() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4).slow();
    var _ = node.observed();
    node.asFollowerOf(THREE, 5).pass(TIMEOUT.minusMillis(1));
    assertThat(node.node().diskStalls()).isFalse();
    node.pass(Duration.ofMillis(1)).pass(Duration.ofMillis(1));
    List<NodeEvent> observed = node.observed();
    assertThat(observed).contains(new DiskStalled()).containsOnlyOnce(new DiskStalled());
    assertThat(node.node().diskStalls()).isTrue();
    node.sync();
    assertThat(node.node().diskStalls()).isFalse();
    assertThat(node.observed()).hasAtLeastOneElementOfType(DiskResumed.class);
  }

  @Test
  void a_long_run_is_not_reported_as_a_stalled_disk() {
    TestNode node = TestNode.of(3).asLeader().slow();
    var _ = node.submitLater(Bytes.utf8("foo"));
    node.runSlowly(TIMEOUT.multipliedBy(3)).pass(TIMEOUT.minusMillis(1));
    assertThat(node.observed()).doesNotContain(new DiskStalled());
    node.pass(Duration.ofMillis(1));
    assertThat(node.observed()).contains(new DiskStalled());
  }

  @Test
  void snapshots_and_dropped_groups_are_reported() {
    SnapshotOptions often = SnapshotOptions.DEFAULT.withEveryCommands(1);
    TestNode alone = TestNode.of(1, NodeOptions.DEFAULT.withSnapshots(often)).asLeader();
    var _ = alone.observed();
    var _ = alone.submit("foo");
    assertThat(alone.observed()).hasAtLeastOneElementOfType(SnapshotTaken.class);
    alone.node().drop(GROUP);
    assertThat(alone.observed()).containsExactly(new GroupDropped(GROUP));
  }
}
