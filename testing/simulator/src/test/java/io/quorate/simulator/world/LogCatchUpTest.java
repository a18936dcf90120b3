package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.memory.Share;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosMessage;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.PeerMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// A member lacks entries that the others have only on their disks. The options are those of a
/// server, scaled down to the segments of [NoteGroups].
@ParameterizedClass
@EnumSource(EngineName.class)
class LogCatchUpTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final int GROUPS = 8;
  private static final int COMMAND_BYTES = 6000;
  private static final int SNAPSHOT_BYTES = 96 << 10;
  private static final int SEGMENTS = 2;
  private static final int SEGMENTS_WHILE_BEHIND = 4 * SEGMENTS;
  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT.withSnapshots(
          new SnapshotOptions(
              SNAPSHOT_BYTES,
              Long.MAX_VALUE,
              Long.MAX_VALUE,
              Long.MAX_VALUE,
              SEGMENTS,
              1 << 30,
              400 << 10));

  private final EngineName engine;
  private final NoteGroups nodes;

  /// Of the first group, at the beginning.
  private final NodeId leader;

  private final NodeId absent;
  private final NodeId third;
  private final Set<Long> fetchedGroups = new TreeSet<>();
  private final List<Inventory> inventories = new ArrayList<>();
  private int learnedValues;

  LogCatchUpTest(EngineName engine) {
    this.engine = engine;
    nodes = new NoteGroups(List.of(EngineKind.of(engine)), GROUPS, _ -> OPTIONS);
    pass(3);
    leader = nodes.leader(1).orElseThrow();
    absent = NoteGroups.others(leader).toList().getFirst();
    third = NoteGroups.others(leader).toList().getLast();
    nodes.world.network().onSend(this::sent);
  }

  private void sent(PeerMessage message) {
    switch (message) {
      case PeerMessage.SnapshotBlock block -> fetchedGroups.add(block.group());
      case PeerMessage.InventoryResponse response -> inventories.add(response.inventory());
      case PeerMessage.Protocol(_, MultiPaxosMessage.Learned learned) ->
          learnedValues += learned.values().size();
      default -> {}
    }
  }

  @AfterEach
  void discard() {
    nodes.world.discard();
  }

  @Test
  void a_member_catches_up_without_snapshots_and_then_the_logs_are_short_again() {
    leave();
    transferAllTo(leader);
    fillSegments(SEGMENTS_WHILE_BEHIND - 1, 1);
    assertThat(nodes.groups(leader)).allMatch(group -> group.status().snapshotIndex() > 0);
    assertThat(nodes.process(leader).memory().of(Share.LOG).bytes()).isLessThan(20 << 10);

    comeBack();
    assertCaughtUpWithSnapshotsOf();

    fillSegments(2, 1);
    pass(1);
    for (NodeId node : NoteGroups.NODES) {
      assertThat(log(node).segment() - log(node).firstSegment()).isLessThanOrEqualTo(SEGMENTS + 1);
    }
  }

  @Test
  void an_idle_cluster_gives_up_the_kept_segments() {
    leave();
    fillSegments(SEGMENTS_WHILE_BEHIND - 1, 1);
    comeBack();
    pass(130);
    assertThat(log(third).segment() - log(third).firstSegment()).isLessThanOrEqualTo(SEGMENTS + 1);
  }

  @Test
  void former_followers_have_kept_the_entries() {
    leave();
    transferAllTo(leader);
    fillSegments(SEGMENTS_WHILE_BEHIND - 1, 1);
    transferAllTo(third);

    comeBack();
    assertCaughtUpWithSnapshotsOf();
  }

  @Test
  void a_leader_keeps_the_entries_for_a_member_whose_connections_stay_open() {
    nodes.isolate(absent);
    pass(5);
    transferAllTo(leader);
    fillSegments(SEGMENTS_WHILE_BEHIND - 1, 1);

    nodes.endIsolation(absent);
    pass(5);
    assertCaughtUpWithSnapshotsOf();
  }

  @Test
  void members_that_have_restarted_still_have_the_entries() {
    leave();
    fillSegments(SEGMENTS_WHILE_BEHIND - 3, 1);
    restart(leader);
    restart(third);
    transferAllTo(leader);
    fillSegments(2, 1);
    transferAllTo(third);

    comeBack();
    assertCaughtUpWithSnapshotsOf();
  }

  @Test
  void followers_keep_the_entries_for_a_member_that_has_just_returned() {
    leave();
    transferAllTo(leader);
    fillSegments(SEGMENTS_WHILE_BEHIND - 3, 1);
    reads().hang(1);
    comeBack();
    fillSegments(1, 1);

    transferAllTo(third);
    pass(3);
    assertCaughtUpWithSnapshotsOf();
  }

  @Test
  void the_erasure_of_a_dropped_group_waits_for_an_absent_member() {
    var _ =
        nodes.host(leader, GROUPS + 1, EngineKind.of(engine), Configuration.of(List.of(leader)));
    pass(3);
    nodes.process(leader).drop(GROUPS + 1);
    nodes.pass(Duration.ofMinutes(4));
    leave();
    transferAllTo(leader);
    fillSegments(1, 1);
    long segment = log(leader).segment();
    nodes.pass(Duration.ofMinutes(3));

    comeBack();
    assertCaughtUpWithSnapshotsOf();
    nodes.pass(Duration.ofMinutes(2));
    assertThat(log(leader).firstSegment()).isGreaterThan(segment);
  }

  @Test
  void a_member_that_was_away_for_too_long_gets_a_snapshot() {
    leave();
    fillSegments(SEGMENTS_WHILE_BEHIND + 2, GROUPS);
    assertThat(log(leader).segment() - log(leader).firstSegment())
        .isLessThanOrEqualTo(SEGMENTS_WHILE_BEHIND);

    comeBack();
    assertThat(fetchedGroups).contains((long) GROUPS);
    assertCaughtUp();
  }

  @Test
  void a_disk_with_little_space_keeps_nothing_for_an_absent_member() {
    leave();
    for (int i = 0; i < SEGMENTS + 2; i++) {
      for (NodeId node : List.of(leader, third)) {
        FaultyDisk disk = nodes.machine(node).disk();
        disk.resize(2 * disk.usedBytes() + 2 * log(node).segmentBytes());
      }
      fillSegments(1, GROUPS);
    }
    assertThat(log(leader).segment() - log(leader).firstSegment()).isLessThanOrEqualTo(SEGMENTS);

    comeBack();
    assertThat(fetchedGroups).contains((long) GROUPS);
    assertCaughtUp();
  }

  @Test
  void slow_reads_delay_no_commands() {
    leave();
    write(1, 5);
    reads().slowBy(TIMEOUT.multipliedBy(4));
    comeBack();

    write(1, 5);
    assertThat(status(absent).appliedIndex()).isLessThan(status(leader).appliedIndex());
    pass(15);
    assertCaughtUpWithSnapshotsOf();
  }

  @Test
  void a_hung_read_delays_no_commands_and_takes_one_thread() {
    comeBackToHungRead();
    fillSegments(1, 1);
    pass(10);
    assertThat(nodes.process(leader).backgroundTasks()).isOne();

    endReadWithoutDamage();
    assertCaughtUpWithSnapshotsOf();
  }

  @Test
  void a_read_whose_entries_were_dropped_meanwhile_finds_no_damage() {
    comeBackToHungRead();
    long segment = log(leader).segment();
    fillSegments(SEGMENTS_WHILE_BEHIND + 2, 1);
    assertThat(log(leader).firstSegment()).isGreaterThan(segment);

    endReadWithoutDamage();
    assertThat(fetchedGroups).contains(1L);
    assertCaughtUp();
  }

  @Test
  void a_read_whose_entries_were_copied_meanwhile_is_repeated_at_their_new_place() {
    write(1, SNAPSHOT_BYTES / COMMAND_BYTES + 1); // only a log after a snapshot is copied
    comeBackToHungRead();
    long segment = log(leader).segment();
    fillSegments(SEGMENTS_WHILE_BEHIND + 2, GROUPS);
    assertThat(log(leader).firstSegment()).isGreaterThan(segment);

    endReadWithoutDamage();
    assertThat(fetchedGroups).doesNotContain(1L);
    assertCaughtUp();
  }

  @Test
  void a_damaged_record_leads_to_a_snapshot_and_leaves_the_disk() {
    comeBackToHungRead();
    Machine machine = nodes.machine(leader);
    machine.faults().damageNextRecord(() -> true);
    reads().end();
    pass(20);

    assertThat(machine.disk().isDamaged()).isTrue();
    assertCaughtUpWithSnapshotsOf(1L);
    assertThat(machine.disk().hasDamagedRecords()).isFalse();
    machine.losePower();
    machine.start();
    assertThat(machine.isRebuilding()).isFalse();
  }

  /// Only with Multi-Paxos can a member lead that lacks committed entries.
  @Test
  void a_member_that_is_behind_gets_the_evicted_entries_before_it_leads() {
    comeBackToHungRead();
    boolean isPaxos = engine == EngineName.MULTI_PAXOS;
    if (isPaxos) {
      Ballot ballot = new Ballot(status(leader).engine().epoch(), leader);
      nodes.deliver(
          leader,
          absent,
          new PeerMessage.Protocol(1, new MultiPaxosMessage.TakeOver(ballot, false)));
    } else {
      var _ = nodes.groups(leader).getFirst().transferLeadership(absent);
    }
    nodes.pass(Duration.ZERO);
    reads().end();
    pass(1);

    assertThat(nodes.leader(1)).hasValue(absent);
    assertThat(learnedValues >= 5).isEqualTo(isPaxos);
    assertCaughtUpWithSnapshotsOf();
  }

  @Test
  void an_inventory_lists_evicted_writes() {
    write(1, 5);
    reads().slowBy(Duration.ofMillis(1));
    nodes.deliverFrom(absent, new PeerMessage.InventoryRequest(1));
    pass(1);

    assertThat(reads().wasHit()).isTrue();
    List<GroupCopy> copies =
        inventories.stream().map(each -> each.groups().firstEntry().getValue()).toList();
    assertThat(copies).hasSize(2);
    assertThat(copies.getFirst().writes()).hasSize(5).isEqualTo(copies.getLast().writes());
  }

  private void leave() {
    nodes.machine(absent).kill();
    pass(4);
  }

  private void comeBack() {
    nodes.machine(absent).start();
    pass(3);
  }

  /// The member lacks only five commands of the first group.
  private void comeBackToHungRead() {
    transferAllTo(leader);
    leave();
    write(1, 5);
    pass(2);
    reads().hang(1);
    comeBack();
    assertThat(reads().wasHit()).isTrue();
  }

  /// Damage would make the node begin a new segment, to delete all earlier ones.
  private void endReadWithoutDamage() {
    long segment = log(leader).segment();
    reads().end();
    pass(10);
    assertThat(log(leader).segment()).isEqualTo(segment);
  }

  private void restart(NodeId node) {
    nodes.machine(node).losePower();
    nodes.machine(node).start();
    pass(5);
  }

  private void transferAllTo(NodeId target) {
    for (int group = 1; group <= GROUPS; group++) {
      var _ =
          nodes.groups(nodes.leader(group).orElseThrow()).get(group - 1).transferLeadership(target);
      nodes.pass(TIMEOUT.dividedBy(5));
      assertThat(nodes.leader(group)).hasValue(target);
    }
  }

  /// Writes to the groups from `firstGroup` on, until so many new segments have begun.
  private void fillSegments(int count, int firstGroup) {
    long end = log(leader).segment() + count;
    while (log(leader).segment() < end) {
      for (int group = firstGroup; group <= GROUPS; group++) {
        write(group, 1);
      }
    }
  }

  /// Each command must succeed within 20 ms.
  private void write(int group, int count) {
    for (int i = 0; i < count; i++) {
      var outcome =
          nodes.groups(leader).get(group - 1).submit(Bytes.utf8("x".repeat(COMMAND_BYTES)));
      nodes.pass(Duration.ofMillis(20));
      assertThat(outcome).isCompletedWithValueMatching(Outcome.Done.class::isInstance);
    }
  }

  private void assertCaughtUpWithSnapshotsOf(Long... groups) {
    assertThat(fetchedGroups).containsExactly(groups);
    assertCaughtUp();
  }

  private void assertCaughtUp() {
    assertThat(applied(absent)).isEqualTo(applied(leader));
  }

  private List<Long> applied(NodeId node) {
    return nodes.groups(node).stream().map(group -> group.status().appliedIndex()).toList();
  }

  private ReplicaStatus status(NodeId node) {
    return nodes.groups(node).getFirst().status();
  }

  private DiskDelay reads() {
    return nodes.pace(leader).logReads();
  }

  private SimulatedLog log(NodeId node) {
    return nodes.process(node).log();
  }

  private void pass(int timeouts) {
    nodes.pass(TIMEOUT.multipliedBy(timeouts));
  }
}
