package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.InstallSnapshot;
import io.quorate.protocol.raft.RaftMessage.Quiesce;
import io.quorate.protocol.raft.RaftMessage.Wake;
import io.quorate.runtime.codec.ChecksumScope;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.StateChecksum;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.replica.DivergedException;
import io.quorate.runtime.replica.ReplicaConsistencyCheck;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Replicas that are not in the same state find it out by themselves.
class ReplicaConsistencyCheckTest {
  private static final long CHECKED = ReplicaConsistencyCheck.INTERVAL;
  private static final long ANOTHER = 12345;

  private final TestNode node = TestNode.of(3).asLeader();

  /// It has applied the first entry that is compared, and sends its checksum.
  private long sumAtCheck() {
    return sumAtCheck(node, "note");
  }

  private static long sumAtCheck(TestNode node, String text) {
    while (node.group().status().appliedIndex() < CHECKED) {
      var _ = node.submit(text);
      node.acknowledge(TWO);
    }
    return node.sentTo(TWO, StateChecksum.class).getFirst().checksums().getOrDefault(SELF, 0L);
  }

  private TestNode hear(NodeId from, Map<NodeId, Long> sums) {
    return node.receive(from, new StateChecksum(GROUP, CHECKED, sums));
  }

  @Test
  void the_checksum_is_sent_once_together_with_other_messages() {
    assertThat(sumAtCheck()).isNotZero();
    var _ = node.submit("more");
    assertThat(node.sentTo(TWO)).isNotEmpty();
    assertThat(node.sentTo(TWO, StateChecksum.class)).isEmpty();
  }

  @Test
  void nothing_is_reported_while_all_replicas_agree() {
    long sum = sumAtCheck();
    hear(TWO, Map.of(TWO, sum));
    assertThat(node.sentTo(THREE, StateChecksum.class)).isEmpty();
    assertThat(node.group().status().divergence()).isEmpty();
  }

  @Test
  void a_replica_that_finds_a_difference_sends_its_checksums_to_all() {
    long sum = sumAtCheck();
    hear(TWO, Map.of(TWO, ANOTHER));
    assertThat(node.sentTo(THREE, StateChecksum.class))
        .isEqualTo(List.of(new StateChecksum(GROUP, CHECKED, Map.of(SELF, sum, TWO, ANOTHER))));
    assertThat(node.group().status().divergence()).as("three may decide it").isEmpty();
  }

  @Test
  void the_majority_reports_the_differing_replica_and_continues() {
    long sum = sumAtCheck();
    hear(TWO, Map.of(TWO, ANOTHER));
    hear(THREE, Map.of(THREE, sum));
    var _ = node.submit("one more");
    assertThat(node.group().status().divergence())
        .contains(new Divergence(CHECKED, new TreeSet<>(Set.of(TWO)), true));
  }

  /// From a snapshot that is older than this entry.
  @Test
  void a_replica_that_differs_after_a_restart_is_reported() {
    long sum = sumAtCheck();
    hear(THREE, Map.of(THREE, sum));
    hear(TWO, Map.of(TWO, sum));
    assertThat(node.group().status().divergence()).isEmpty();
    hear(TWO, Map.of(TWO, ANOTHER, SELF, sum));
    Divergence named = new Divergence(CHECKED, new TreeSet<>(Set.of(TWO)), true);
    assertThat(node.group().status().divergence()).contains(named);
    assertThat(node.sentTo(THREE, StateChecksum.class))
        .contains(new StateChecksum(GROUP, CHECKED, Map.of(SELF, sum, TWO, ANOTHER, THREE, sum)));
    hear(THREE, Map.of(THREE, sum, TWO, sum));
    assertThat(node.group().status().divergence()).as("an older claim").contains(named);
  }

  @Test
  void a_repaired_replica_is_no_longer_reported() {
    long sum = sumAtCheck();
    hear(TWO, Map.of(TWO, ANOTHER, THREE, sum));
    assertThat(node.group().status().divergence()).isPresent();
    long next = 2 * CHECKED;
    while (node.group().status().appliedIndex() < next) {
      var _ = node.submit("more");
      node.acknowledge(TWO);
    }
    long later =
        node.sentTo(TWO, StateChecksum.class).stream()
            .filter(said -> said.index() == next)
            .mapToLong(said -> said.checksums().getOrDefault(SELF, 0L))
            .findFirst()
            .orElseThrow();
    node.receive(TWO, new StateChecksum(GROUP, next, Map.of(TWO, later)));
    assertThat(node.group().status().divergence()).isEmpty();
    assertThat(node.sentTo(THREE, StateChecksum.class))
        .contains(new StateChecksum(GROUP, next, Map.of(SELF, later, TWO, later)));
  }

  /// It may answer the request of the node that reports it before it has enough checksums to stop.
  @Test
  void a_differing_replica_stays_reported_until_it_restarts() {
    long sum = sumAtCheck();
    hear(TWO, Map.of(TWO, ANOTHER, THREE, sum));
    Divergence named = new Divergence(CHECKED, new TreeSet<>(Set.of(TWO)), true);
    var _ = node.submit("more");
    node.acknowledge(THREE);
    long last = node.group().status().appliedIndex();
    assertThat(last).isGreaterThan(CHECKED);
    sumOf(node, last);
    node.receive(TWO, new StateChecksum(GROUP, last, Map.of(TWO, ANOTHER)));
    assertThat(node.group().status().divergence()).contains(named);
  }

  /// Nothing has been applied since.
  @Test
  void a_repaired_replica_may_correct_its_checksum_of_an_entry() {
    long sum = sumAtCheck();
    hear(TWO, Map.of(TWO, ANOTHER, THREE, sum));
    assertThat(node.group().status().divergence()).isPresent();
    hear(TWO, Map.of(TWO, sum));
    assertThat(node.group().status().divergence()).isEmpty();
    assertThat(node.sentTo(THREE, StateChecksum.class))
        .contains(new StateChecksum(GROUP, CHECKED, Map.of(SELF, sum, TWO, sum, THREE, sum)));
  }

  /// From a snapshot that is older than both entries.
  @Test
  void checksums_from_before_a_restart_do_not_clear_a_replica() {
    long sum = sumAtCheck();
    hear(TWO, Map.of(TWO, sum));
    while (node.group().status().appliedIndex() < 2 * CHECKED) {
      var _ = node.submit("more");
      node.acknowledge(TWO);
    }
    long later = sumOf(node, 2 * CHECKED);
    node.receive(TWO, new StateChecksum(GROUP, 2 * CHECKED, Map.of(TWO, later)));
    hear(TWO, Map.of(TWO, ANOTHER, THREE, sum));
    node.receive(THREE, new StateChecksum(GROUP, 2 * CHECKED, Map.of(THREE, later)));
    assertThat(node.group().status().divergence()).isPresent();
    node.receive(TWO, new StateChecksum(GROUP, 2 * CHECKED, Map.of(TWO, later)));
    assertThat(node.group().status().divergence()).isEmpty();
  }

  @Test
  void checksums_are_requested_only_while_a_difference_is_reported() {
    long sum = sumAtCheck();
    StateChecksum question = new StateChecksum(GROUP, CHECKED, Map.of());
    Duration reports = Duration.ofSeconds(10);
    assertThat(node.pass(reports).sentTo(TWO)).doesNotContain(question);
    hear(TWO, Map.of(TWO, ANOTHER, THREE, sum));
    for (int i = 0; i < 3; i++) {
      assertThat(node.pass(reports).sentTo(TWO)).contains(question);
      assertThat(node.sentTo(THREE)).contains(question);
    }
    hear(TWO, Map.of(TWO, sum));
    assertThat(node.pass(reports).sentTo(TWO)).doesNotContain(question);
  }

  @Test
  void a_request_is_answered_with_the_checksum_of_the_last_applied_entry() {
    long last = node.group().status().appliedIndex();
    node.receive(TWO, new StateChecksum(GROUP, last, Map.of()));
    assertThat(node.sentTo(TWO, StateChecksum.class))
        .singleElement()
        .satisfies(said -> {
          assertThat(said.index()).isEqualTo(last);
          assertThat(said.checksums()).containsOnlyKeys(SELF);
        });
    assertThat(node.sentTo(THREE)).isEmpty();
    node.receive(TWO, new StateChecksum(GROUP, last + 1, Map.of()));
    assertThat(node.sentTo(TWO)).isEmpty();
  }

  @Test
  void a_removed_member_is_no_longer_reported_when_the_others_agree() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 1);
    follower.replicate(TWO, 1, new Content.NoOp(1));
    long sum = sumOf(follower, 1);
    follower.receive(TWO, new StateChecksum(GROUP, 1, Map.of(TWO, sum, THREE, ANOTHER)));
    assertThat(follower.group().status().divergence()).isPresent();
    follower.receive(TWO, new StateChecksum(GROUP, 1, Map.of(TWO, sum)));
    assertThat(follower.group().status().divergence()).isPresent();
    Configuration without = Configuration.of(List.of(SELF, TWO));
    follower.replicate(TWO, 1, new Content.Membership(RequestId.NONE, without));
    follower.receive(TWO, new StateChecksum(GROUP, 2, Map.of(TWO, sumOf(follower, 2))));
    assertThat(follower.group().status().divergence()).isEmpty();
  }

  private static long sumOf(TestNode node, long index) {
    node.receive(TWO, new StateChecksum(GROUP, index, Map.of()));
    return node.sentTo(TWO, StateChecksum.class).getFirst().checksums().getOrDefault(SELF, 0L);
  }

  @Test
  void a_replica_that_differs_from_a_majority_stops_with_instructions() {
    long sum = sumAtCheck();
    hear(TWO, Map.of(TWO, sum + 1));
    assertThatThrownBy(() -> hear(THREE, Map.of(THREE, sum + 1)))
        .isInstanceOf(DivergedException.class)
        .hasMessageContaining("the state of [1] differs from that of a majority")
        .hasMessageContaining("quorate repair");
    assertThat(node.sentTo(TWO, StateChecksum.class))
        .as("or nobody would know why it has stopped")
        .contains(
            new StateChecksum(GROUP, CHECKED, Map.of(SELF, sum, TWO, sum + 1, THREE, sum + 1)));
  }

  @Test
  void without_an_agreeing_majority_all_report_a_difference_and_continue() {
    sumAtCheck();
    hear(TWO, Map.of(TWO, 1L));
    hear(THREE, Map.of(THREE, 2L));
    node.pass(NodeOptions.DEFAULT.engineOptions().electionTimeout().multipliedBy(2).plusNanos(1));
    node.acknowledge(TWO);
    assertThat(node.group().status().divergence())
        .contains(new Divergence(CHECKED, new TreeSet<>(Set.of(SELF, TWO, THREE)), false));
  }

  @Test
  void a_received_checksum_is_compared_when_its_entry_is_applied() {
    hear(TWO, Map.of(TWO, 1L, THREE, 1L));
    assertThatThrownBy(this::sumAtCheck).isInstanceOf(DivergedException.class);
  }

  /// As when it is to be compared the next time.
  @Test
  void a_leader_sends_its_checksum_when_the_group_becomes_quiescent() {
    TestNode leader = TestNode.of(3).asLeader();
    leader.acknowledge(THREE);
    Duration interval = NodeOptions.DEFAULT.engineOptions().heartbeatInterval();
    while (leader.raftSentTo(TWO, Quiesce.class).isEmpty()) {
      for (NodeId follower : List.of(TWO, THREE)) {
        leader.acknowledge(follower);
      }
      leader.pass(interval);
    }
    assertThat(leader.sentTo(TWO, StateChecksum.class))
        .singleElement()
        .satisfies(said -> assertThat(said.index()).isEqualTo(leader.status().lastIndex()));
  }

  @Test
  void a_follower_with_another_state_stops_without_waking_its_quiescent_group() {
    TestNode silent = silenced(ANOTHER);
    assertThat(silent.sentTo(THREE, StateChecksum.class)).hasSize(1);
    assertThat(silent.raftSentTo(TWO, Wake.class)).isEmpty();
    StateChecksum all =
        new StateChecksum(GROUP, silent.status().lastIndex(), Map.of(THREE, ANOTHER));
    assertThatThrownBy(() -> silent.receive(THREE, all)).isInstanceOf(DivergedException.class);
  }

  /// Nothing else makes it look.
  @Test
  void a_quiescent_group_without_an_agreeing_majority_is_reported_in_time() {
    TestNode silent = silenced(ANOTHER);
    Duration interval = NodeOptions.DEFAULT.engineOptions().heartbeatInterval();
    for (int i = 0; i < 20; i++) {
      assertThat(silent.group().status().divergence()).isEmpty();
      silent.receive(TWO, new PeerMessage.NodeHeartbeat());
      silent.pass(interval);
      assertThat(silent.raftSentTo(TWO, Wake.class)).isEmpty();
    }
    assertThat(silent.group().status().divergence())
        .contains(
            new Divergence(silent.status().lastIndex(), new TreeSet<>(Set.of(SELF, TWO)), false));
  }

  /// A follower whose group becomes quiescent, with this checksum of the leader.
  private static TestNode silenced(long leaders) {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 1);
    follower.replicate(TWO, 1, new Content.NoOp(1));
    return follower.receive(
        TWO,
        new PeerMessage.Protocol(GROUP, new Quiesce(1, TestNode.id(1, 1))),
        new StateChecksum(GROUP, 1, Map.of(TWO, leaders)));
  }

  // ---- while members of several releases are at work

  private static final ChecksumScope LATER_RELEASE = new ChecksumScope(1, 0);

  @Test
  void checksums_of_different_versions_are_not_compared() {
    sumAtCheck();
    for (NodeId other : List.of(TWO, THREE)) {
      Map<NodeId, Long> sums = Map.of(TWO, ANOTHER, THREE, ANOTHER);
      node.receive(other, new StateChecksum(GROUP, CHECKED, sums, LATER_RELEASE));
    }
    var _ = node.submit("one more");
    assertThat(node.group().status().divergence()).isEmpty();
  }

  /// It has installed a snapshot whose checksum has an unknown version.
  private static TestNode withSnapshotOfLaterRelease(long index) {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 1);
    follower.receive(TWO, new PeerMessage.Protocol(GROUP, new InstallSnapshot(1, TWO, index)));
    SnapshotHead head = new SnapshotHead(1, index, follower.status().configuration());
    try {
      SnapshotStore store = SnapshotStore.open(new MemoryDisk());
      SnapshotMetadata facts = new SnapshotMetadata(head, 0, ANOTHER, LATER_RELEASE);
      Snapshot snapshot = store.write(GROUP, index, facts.encode(), new Notes().view()::writeTo);
      Bytes blocks = store.blocks(snapshot, 0, 1 << 20);
      follower.receive(TWO, new PeerMessage.SnapshotBlock(GROUP, index, 0, blocks));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertThat(follower.group().status().appliedIndex()).isEqualTo(index);
    return follower;
  }

  /// Extends the leader's log up to this entry.
  private static TestNode goOn(TestNode follower, long last) {
    long first = follower.status().lastIndex();
    List<Entry> entries = new ArrayList<>();
    for (long index = first + 1; index <= last; index++) {
      RequestId id = new RequestId(2, index);
      entries.add(new Entry(1, index, new Content.Command(id, Bytes.utf8("note " + index))));
    }
    EntryId previous = new EntryId(first == 0 ? 0 : 1, first);
    return follower.receive(TWO, new AppendEntries(1, previous, entries, last));
  }

  @Test
  void a_snapshot_of_another_version_restarts_the_checksum() {
    TestNode follower = goOn(withSnapshotOfLaterRelease(10), CHECKED);
    assertThat(follower.sentTo(TWO, StateChecksum.class)).as("to a peer of version 0").isEmpty();
    for (NodeId other : List.of(TWO, THREE)) {
      follower.receive(
          other, new StateChecksum(GROUP, CHECKED, Map.of(TWO, ANOTHER, THREE, ANOTHER)));
    }
    assertThat(follower.group().status().divergence()).isEmpty();
  }

  /// Otherwise they would never be compared again.
  @Test
  void replicas_agree_on_an_entry_from_which_checksums_restart() {
    TestNode whole = TestNode.of(3).asFollowerOf(TWO, 1);
    TestNode part = withSnapshotOfLaterRelease(10);
    for (TestNode each : List.of(whole, part)) {
      each.receive(TWO, new PeerMessage.Version(1, false));
    }
    for (long last = CHECKED; last <= 4 * CHECKED; last += CHECKED) {
      StateChecksum ofWhole = saidAt(whole, last);
      StateChecksum ofPart = saidAt(part, last);
      if (last == CHECKED) {
        assertThat(ofPart.basis()).isEqualTo(new ChecksumScope(0, 10));
      } else if (last > 2 * CHECKED) {
        assertThat(ofPart).isEqualTo(ofWhole);
        assertThat(ofPart.basis()).isEqualTo(new ChecksumScope(0, 2 * CHECKED));
      }
      whole.receive(THREE, ofPart);
      part.receive(THREE, ofWhole);
    }
  }

  private static StateChecksum saidAt(TestNode follower, long index) {
    return goOn(follower, index).sentTo(TWO, StateChecksum.class).getLast();
  }

  @Test
  void different_commands_have_different_checksums() {
    long sum = sumAtCheck();
    long anothers = sumAtCheck(TestNode.of(3).asLeader(), "another note");
    assertThat(anothers).isNotEqualTo(sum);
  }
}
