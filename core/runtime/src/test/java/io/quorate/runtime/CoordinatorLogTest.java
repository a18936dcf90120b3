package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The commits of a coordinator of classic two-phase commit, as records of the node's log.
class CoordinatorLogTest {
  private static final List<NodeId> PARTICIPANTS = List.of(new NodeId(10), new NodeId(11));

  private final TestNode node = TestNode.of(1).asLeader();
  private final List<String> done = new ArrayList<>();

  private static TransactionId id(long sequence) {
    return new TransactionId(TestNode.SELF, 4, sequence);
  }

  private CoordinatorLog log() {
    return node.node().coordinatorLog();
  }

  /// Makes all writes durable.
  private void run() {
    node.pass(Duration.ZERO);
    node.sync();
  }

  private void adopt(boolean all, long... sequences) {
    SortedMap<TransactionId, List<NodeId>> commits = new TreeMap<>();
    for (long sequence : sequences) {
      commits.put(id(sequence), PARTICIPANTS);
    }
    log().adopt(commits, all, () -> done.add(commits.keySet().toString()));
  }

  @Test
  void commits_are_reported_when_they_are_durable_and_then_survive_a_crash() {
    node.slow();
    adopt(false, 1);
    node.pass(Duration.ZERO);
    assertThat(done).as("before the sync").isEmpty();
    run();
    assertThat(done).hasSize(1);
    adopt(false, 2);
    node.pass(Duration.ZERO);
    node.crash();
    assertThat(log().commits()).containsOnlyKeys(id(1)).containsValue(PARTICIPANTS);
    assertThat(done).hasSize(1);
  }

  @Test
  void a_finished_commit_is_removed() {
    adopt(false, 1, 2);
    log().end(id(1));
    run();
    node.crash();
    assertThat(log().commits()).containsOnlyKeys(id(2));
  }

  /// Without it every old segment would have to be kept.
  @Test
  void commits_survive_the_deletion_of_segments() {
    node.recordsPerSegment(20);
    adopt(true, 0);
    for (int i = 1; i <= 2000; i++) {
      adopt(false, i);
      run();
      log().end(id(i));
      run();
    }
    assertThat(node.firstSegment()).as("first segment that is left").isGreaterThan(100);
    node.crash();
    assertThat(log().commits()).containsOnlyKeys(id(0));
    assertThat(log().isComplete(4)).isTrue();
  }

  @Test
  void an_imported_log_is_complete_if_the_original_was() {
    assertThat(log().isComplete(4)).as("nothing is known yet").isFalse();
    adopt(false, 1);
    run();
    node.crash();
    assertThat(log().isComplete(4)).isFalse();
    adopt(true, 2);
    run();
    node.crash();
    assertThat(log().commits()).containsOnlyKeys(id(1), id(2));
    assertThat(log().isComplete(0)).isTrue();
  }
}
