package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.raft.RaftMessage.RequestPreVote;
import io.quorate.runtime.log.Writes;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A node whose disk does not end a sync.
class StalledDiskTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();

  /// It cannot request votes before its term is durable. A new request must not be queued after
  /// each timeout.
  @Test
  void unwritten_entries_do_not_grow_with_time() {
    TestNode node = TestNode.of(3).slow().asFollowerOf(TestNode.TWO, 4);
    assertThat(preVotesAfterTimeouts(node)).isPositive();
    node.asFollowerOf(TestNode.TWO, 5);
    for (int i = 0; i < Writes.WAITING_MAX; i++) {
      node.node().coordinatorLog().adopt(new TreeMap<>(), true, () -> {});
    }
    assertThat(preVotesAfterTimeouts(node)).isZero();
  }

  private static int preVotesAfterTimeouts(TestNode node) {
    for (int i = 0; i < 10; i++) {
      node.pass(TIMEOUT.multipliedBy(2));
    }
    return node.sync().raftSentTo(TestNode.TWO, RequestPreVote.class).size();
  }
}
