package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.memory.Share;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// The account of the logs holds a hundred commands, and only a full account causes snapshots.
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

  private final Trio trio;
  private final NodeId leader;
  private final NodeId follower;

  static List<EngineKind> engines() {
    return List.of(new EngineKind.Raft(), new EngineKind.MultiPaxos());
  }

  LogMemoryTest(EngineKind engine) {
    trio = new Trio(List.of(engine), 2, _ -> OPTIONS).pass(TIMEOUT.multipliedBy(3));
    leader = trio.leader(1).orElseThrow();
    follower = Trio.NODES.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
  }

  @Test
  void entries_count_until_a_snapshot_replaces_them_or_their_group_is_dropped() {
    write(leader, 1, 90);
    assertThat(held(follower)).isBetween(90L * ENTRY_BYTES, ACCOUNT);
    write(leader, 1, 30);
    assertThat(held(follower)).isBetween(10L * ENTRY_BYTES, 30L * ENTRY_BYTES);
    trio.drop(follower, 1);
    trio.drop(follower, 2);
    assertThat(held(follower)).isZero();
  }

  @Test
  void a_follower_that_cannot_apply_takes_no_more_entries_and_keeps_its_leader() {
    long epoch = status(follower).epoch();
    stopApplying(follower);
    assertThat(write(leader, 1, 1000)).allMatch(LogMemoryTest::isDone);
    trio.pass(TIMEOUT.multipliedBy(20));
    assertThat(held(follower)).isBetween(ACCOUNT, ACCOUNT + 5 * ENTRY_BYTES);
    assertThat(status(follower).leader()).hasValue(leader);
    assertThat(status(follower).epoch()).isEqualTo(epoch);

    resumeApplying(follower);
    assertThat(applied(follower)).isEqualTo(applied(leader));
    assertThat(held(follower)).isLessThanOrEqualTo(ACCOUNT);
  }

  @Test
  void a_leader_that_cannot_apply_takes_no_more_commands_until_it_can() {
    stopApplying(leader);
    List<CompletableFuture<Outcome<Integer>>> writes = write(leader, 1, 150);
    writes.addAll(write(follower, 1, 150));
    assertThat(held(leader)).isBetween(ACCOUNT, ACCOUNT + 5 * ENTRY_BYTES);

    resumeApplying(leader);
    assertThat(writes).allMatch(LogMemoryTest::isDone);
    assertThat(trio.leader(1)).hasValue(leader);
  }

  @Test
  void a_group_that_cannot_apply_does_not_stop_another_one() {
    stopApplying(follower);
    write(leader, 1, 150);
    assertThat(write(follower, 2, 20)).allMatch(LogMemoryTest::isDone);

    submitLongCommand(2);
    write(leader, 2, 3);
    assertThat(trio.groups(follower).getLast().status().engine().commitIndex())
        .as("it has little to apply")
        .isEqualTo(trio.groups(leader).getLast().status().engine().commitIndex());
  }

  @Test
  void caches_and_views_lend_the_memory_for_a_member_that_fetches_a_snapshot() {
    trio.cut(follower);
    write(leader, 1, 120);
    trio.pass(TIMEOUT.multipliedBy(5));
    assertThat(status(leader).baseIndex()).isPositive();
    trio.occupy(follower); // it cannot store the snapshot
    trio.heal();
    trio.pass(TIMEOUT.multipliedBy(2));
    long base = status(leader).baseIndex();
    write(leader, 1, 240);
    assertThat(status(leader).baseIndex()).isEqualTo(base);
    assertThat(held(leader)).isBetween(2 * ACCOUNT, 3 * ACCOUNT);
    assertThat(List.of(trio.bytes(leader, Share.CACHES), trio.bytes(leader, Share.VIEWS)))
        .containsOnly((held(leader) - ACCOUNT) / 2);

    resumeApplying(follower);
    assertThat(applied(follower)).isEqualTo(applied(leader));
    write(leader, 1, 10);
    assertThat(held(leader)).isLessThan(ACCOUNT);
    assertThat(trio.bytes(leader, Share.CACHES) + trio.bytes(leader, Share.VIEWS)).isZero();
  }

  @Test
  void a_follower_fetches_no_snapshot_that_it_could_not_install() {
    stopApplying(follower);
    write(leader, 1, 1000);
    assertThat(status(leader).baseIndex()).isGreaterThan(status(follower).lastIndex());
    assertThat(trio.backgroundTasks(follower)).as("only the long command").isOne();
  }

  private void stopApplying(NodeId node) {
    trio.occupy(node);
    submitLongCommand(1);
  }

  private void submitLongCommand(int group) {
    var _ = trio.groups(leader).get(group - 1).submit(Bytes.utf8(Notes.LONG));
    trio.pass(TIMEOUT.dividedBy(5));
  }

  private void resumeApplying(NodeId node) {
    trio.relieve(node);
    trio.pass(TIMEOUT.multipliedBy(10));
  }

  private List<CompletableFuture<Outcome<Integer>>> write(NodeId node, int group, int count) {
    List<CompletableFuture<Outcome<Integer>>> outcomes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      outcomes.add(trio.groups(node).get(group - 1).submit(COMMAND));
      trio.pass(Duration.ofMillis(5));
    }
    trio.pass(TIMEOUT.dividedBy(5));
    return outcomes;
  }

  private static boolean isDone(CompletableFuture<Outcome<Integer>> outcome) {
    return outcome.isDone() && outcome.join() instanceof Outcome.Done;
  }

  private long held(NodeId node) {
    return trio.bytes(node, Share.LOG);
  }

  private Engine.Status status(NodeId node) {
    return trio.groups(node).getFirst().status().engine();
  }

  private long applied(NodeId node) {
    return trio.groups(node).getFirst().status().appliedIndex();
  }
}
