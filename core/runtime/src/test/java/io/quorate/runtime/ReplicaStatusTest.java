package io.quorate.runtime;

import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The lag in the status of a replica.
class ReplicaStatusTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final Duration TICK = TIMEOUT.dividedBy(10);

  /// Each entry comes with the word that the next one is committed, too.
  @Test
  void a_replica_that_is_one_entry_behind_does_not_lag_while_it_progresses() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 1);
    for (long index = 1; index <= 30; index++) {
      EntryId previous = index == 1 ? EntryId.NONE : TestNode.id(1, index - 1);
      follower
          .pass(TICK)
          .receive(
              TWO,
              new AppendEntries(
                  1, previous, List.of(TestNode.entry(1, index, note(index))), index + 1));
      ReplicaStatus status = follower.group().status();
      assertThat(status.appliedIndex()).isEqualTo(index);
      assertThat(status.lagEntries()).isOne();
      assertThat(status.lags(follower.now().toNanos(), TICK)).isFalse();
    }
    follower.pass(TICK.plusNanos(1));
    assertThat(follower.group().status().lags(follower.now().toNanos(), TICK)).isTrue();
  }

  @Test
  void a_slow_quorum_is_reported_until_the_group_is_quiescent() {
    TestNode leader = TestNode.of(3).asLeader();
    beat(leader, TICK);
    assertThat(leader.group().status().isMarginLost()).isFalse();
    beat(leader, TICK.plusNanos(1));
    assertThat(leader.group().status().isMarginLost()).isTrue();
    for (int i = 0; i < 15; i++) {
      beat(leader, Duration.ZERO);
    }
    assertThat(leader.group().status().broadcastTime()).isEqualTo(TICK.plusNanos(1));
    assertThat(leader.group().status().isMarginLost()).isFalse();
  }

  /// The next heartbeat leaves, if there is one, and one of two followers answers it.
  private static void beat(TestNode leader, Duration answeredAfter) {
    leader.pass(NodeOptions.DEFAULT.engineOptions().heartbeatInterval());
    List<Heartbeat> sent = leader.raftSentTo(TWO, Heartbeat.class);
    leader.pass(answeredAfter);
    sent.forEach(each -> leader.receive(TWO, new HeartbeatReply(each.term(), each.round())));
  }

  private static Content.Command note(long number) {
    return new Content.Command(new RequestId(99, number), Bytes.utf8("foo"));
  }
}
