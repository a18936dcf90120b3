package io.quorate.simulator.world;

import static io.quorate.simulator.world.NoteGroups.UNTIL_HEALED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.memory.Share;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.SnapshotOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// The account of the logs holds a hundred commands, and only the limit of a replay causes
/// snapshots.
@ParameterizedClass
@MethodSource("engines")
class LogMemoryTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final int ENTRY_BYTES = 1000;
  private static final long ACCOUNT = 100 * ENTRY_BYTES;
  private static final Bytes COMMAND =
      Bytes.utf8("x".repeat(ENTRY_BYTES - SnapshotOptions.ENTRY_OVERHEAD));
  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT.withSnapshots(
          new SnapshotOptions(1 << 30, Long.MAX_VALUE, 0, 0, 8, 1 << 30, ACCOUNT));

  private final EngineKind engine;
  private final NoteGroups nodes;
  private final NodeId leader;
  private final NodeId follower;

  static List<EngineKind> engines() {
    return List.of(new EngineKind.Raft(), new EngineKind.MultiPaxos());
  }

  LogMemoryTest(EngineKind engine) {
    this.engine = engine;
    nodes = new NoteGroups(List.of(engine), 2, _ -> OPTIONS).pass(TIMEOUT.multipliedBy(3));
    leader = nodes.leader(1).orElseThrow();
    follower = NoteGroups.others(leader).findFirst().orElseThrow();
  }

  @Test
  void applied_entries_leave_only_their_index_until_their_group_is_dropped() {
    write(leader, 1, 150);
    for (NodeId node : NoteGroups.NODES) {
      assertThat(status(node).baseIndex()).isZero();
      assertThat(logBytes(node)).isBetween(1L, 150 * 48L);
    }
    nodes.process(follower).drop(1);
    nodes.process(follower).drop(2);
    assertThat(logBytes(follower)).isZero();
  }

  @Test
  void the_entries_for_a_slow_follower_stay_within_the_cache() {
    nodes.pace(follower).stallDisk(TIMEOUT.multipliedBy(5).toNanos());
    write(leader, 1, 20);
    assertThat(logBytes(leader)).isGreaterThan(19L * ENTRY_BYTES);
    write(leader, 1, 130);
    assertThat(logBytes(leader)).isLessThan(ACCOUNT / 4 + 150 * 48);
  }

  @Test
  void a_follower_that_cannot_apply_takes_no_more_entries_and_keeps_its_leader() {
    long epoch = status(follower).epoch();
    stopApplying(follower);
    assertThat(write(leader, 1, 1000)).allMatch(LogMemoryTest::isDone);
    nodes.pass(TIMEOUT.multipliedBy(20));
    assertThat(logBytes(follower)).isBetween(ACCOUNT / 4 * 3, ACCOUNT / 4 * 3 + 5 * ENTRY_BYTES);
    assertThat(status(follower).leader()).hasValue(leader);
    assertThat(status(follower).epoch()).isEqualTo(epoch);

    resumeApplying(follower);
    assertThat(applied(follower)).isEqualTo(applied(leader));
    assertThat(logBytes(follower)).isLessThanOrEqualTo(ACCOUNT);
  }

  @Test
  void a_leader_that_cannot_apply_takes_no_more_commands_until_it_can() {
    stopApplying(leader);
    List<CompletableFuture<Outcome<Integer>>> writes = write(leader, 1, 150);
    writes.addAll(write(follower, 1, 150));
    assertThat(logBytes(leader)).isBetween(ACCOUNT / 4 * 3, ACCOUNT / 4 * 3 + 5 * ENTRY_BYTES);

    resumeApplying(leader);
    assertThat(writes).allMatch(LogMemoryTest::isDone);
    assertThat(nodes.leader(1)).hasValue(leader);
  }

  @Test
  void a_group_that_cannot_apply_does_not_stop_another_one() {
    stopApplying(follower);
    write(leader, 1, 150);
    assertThat(write(follower, 2, 20)).allMatch(LogMemoryTest::isDone);

    submitLongCommand(2);
    write(leader, 2, 3);
    assertThat(nodes.groups(follower).getLast().status().engine().commitIndex())
        .as("it has little to apply")
        .isEqualTo(nodes.groups(leader).getLast().status().engine().commitIndex());
  }

  @Test
  void a_follower_takes_no_more_entries_while_snapshots_queue_far_beyond_the_account() {
    var _ = nodes.groups(nodes.leader(2).orElseThrow()).getLast().transferLeadership(leader);
    nodes.pass(TIMEOUT);
    nodes.pace(follower).stallBackground(UNTIL_HEALED);
    for (int i = 0; i < 10; i++) {
      assertThat(write(leader, 1 + i % 2, 60)).allMatch(LogMemoryTest::isDone);
    }
    assertThat(
            nodes.groups(follower).stream().mapToLong(group -> group.status().appliedIndex()).sum())
        .isBetween(400L, 440L);

    resumeApplying(follower);
    assertThat(applied(follower)).isEqualTo(applied(leader));
    assertThat(logBytes(follower)).isLessThanOrEqualTo(ACCOUNT);
  }

  @Test
  void the_log_for_a_member_that_fetches_a_snapshot_takes_no_memory() {
    nodes.isolate(follower);
    write(leader, 1, 220);
    nodes.pass(TIMEOUT.multipliedBy(5));
    assertThat(status(leader).baseIndex()).isPositive();
    nodes.pace(follower).stallBackground(UNTIL_HEALED); // it cannot store the snapshot
    nodes.endIsolation(follower);
    nodes.pass(TIMEOUT.multipliedBy(2));
    long base = status(leader).baseIndex();
    write(leader, 1, 240);
    assertThat(status(leader).baseIndex()).isEqualTo(base);
    assertThat(logBytes(leader)).isLessThan(ACCOUNT / 2);

    resumeApplying(follower);
    assertThat(applied(follower)).isEqualTo(applied(leader));
    write(leader, 1, 10);
    assertThat(logBytes(leader)).isLessThan(ACCOUNT);
  }

  @Test
  void a_follower_fetches_no_snapshot_that_it_could_not_install() {
    stopApplying(follower);
    write(leader, 1, 1000);
    assertThat(status(leader).baseIndex()).isGreaterThan(status(follower).lastIndex());
    assertThat(nodes.process(follower).backgroundTasks()).as("only the long command").isOne();
  }

  /// Each of these commands has a record of its own.
  @Test
  void logs_drop_old_entries_when_their_indexes_exceed_a_quarter_of_the_account() {
    long account = 20_000;
    NodeOptions keepingAll =
        OPTIONS.withSnapshots(
            new SnapshotOptions(
                account / 4, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, 8, 1 << 30, account));
    NoteGroups small =
        new NoteGroups(List.of(engine), 1, _ -> keepingAll).pass(TIMEOUT.multipliedBy(3));
    for (int i = 0; i < 500; i++) {
      var _ = small.groups(leader).getFirst().submit(Bytes.utf8("x".repeat(128)));
      small.pass(Duration.ofMillis(5));
      assertThat(small.process(leader).memory().of(Share.LOG).bytes()).isLessThan(account / 3);
    }

    var status = small.groups(leader).getFirst().status();
    assertThat(status.engine().baseIndex()).isBetween(300L, status.snapshotIndex() - 20);
  }

  private void stopApplying(NodeId node) {
    nodes.pace(node).stallBackground(UNTIL_HEALED);
    submitLongCommand(1);
  }

  private void submitLongCommand(int group) {
    var _ = nodes.groups(leader).get(group - 1).submit(Bytes.utf8(Notes.LONG));
    nodes.pass(TIMEOUT.dividedBy(5));
  }

  private void resumeApplying(NodeId node) {
    nodes.pace(node).heal();
    nodes.pass(TIMEOUT.multipliedBy(10));
  }

  private List<CompletableFuture<Outcome<Integer>>> write(NodeId node, int group, int count) {
    List<CompletableFuture<Outcome<Integer>>> outcomes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      outcomes.add(nodes.groups(node).get(group - 1).submit(COMMAND));
      nodes.pass(Duration.ofMillis(5));
    }
    nodes.pass(TIMEOUT.dividedBy(5));
    return outcomes;
  }

  private static boolean isDone(CompletableFuture<Outcome<Integer>> outcome) {
    return outcome.isDone() && outcome.join() instanceof Outcome.Done;
  }

  private long logBytes(NodeId node) {
    return bytes(node, Share.LOG);
  }

  private long bytes(NodeId node, Share share) {
    return nodes.process(node).memory().of(share).bytes();
  }

  private Engine.Status status(NodeId node) {
    return nodes.groups(node).getFirst().status().engine();
  }

  private long applied(NodeId node) {
    return nodes.groups(node).getFirst().status().appliedIndex();
  }
}
