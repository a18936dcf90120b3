package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.protocol.Content;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.AppendAccepted;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Commands that the state machine executes on another thread.
class LongCommandTest {
  private static final SnapshotOptions AFTER_EACH =
      new SnapshotOptions(Long.MAX_VALUE, 1, 0, 0, 100, Long.MAX_VALUE);

  /// A follower that has begun to execute a long command, with a short one behind it.
  private static TestNode busy() {
    TestNode node = TestNode.of(3, NodeOptions.DEFAULT.withSnapshots(AFTER_EACH));
    node.asFollowerOf(TWO, 1);
    node.receiveInOneRun(
        TWO,
        new AppendEntries(
            1,
            EntryId.NONE,
            List.of(
                TestNode.entry(1, 1, command(1, "a")),
                TestNode.entry(1, 2, command(2, Notes.LONG)),
                TestNode.entry(1, 3, command(3, "b"))),
            3));
    return node;
  }

  private static Content command(long sequence, String text) {
    return new Content.Command(new RequestId(1, sequence), Bytes.utf8(text));
  }

  @Test
  void the_node_stays_in_touch_meanwhile() {
    TestNode node = busy();
    node.receiveInOneRun(TWO, new Heartbeat(1, 5, 3));
    assertThat(node.raftSentTo(TWO, HeartbeatReply.class))
        .containsExactly(new HeartbeatReply(1, 5));
    assertThat(node.status().commitIndex()).isEqualTo(3);
    assertThat(node.group().status().appliedIndex()).isEqualTo(1);
  }

  /// A query gets the state after the command that it has waited for.
  @Test
  void later_commands_and_queries_wait() {
    TestNode node = busy();
    CompletableFuture<Outcome<List<String>>> answer =
        node.group().query(Consistency.SERIALIZABLE, Notes::texts);
    node.receiveInOneRun(TWO, new Heartbeat(1, 5, 3));
    assertThat(answer).isNotDone();
    node.run();
    assertThat(answer).isCompletedWithValue(new Outcome.Done<>(List.of("a", Notes.LONG), 2));
    assertThat(node.group().status().appliedIndex()).isEqualTo(3);
  }

  /// Some applications send nothing but such commands, so the state may never be free otherwise.
  @Test
  void others_use_the_state_before_the_next_long_command() {
    TestNode node = TestNode.of(3, NodeOptions.DEFAULT.withSnapshots(AFTER_EACH));
    node.asFollowerOf(TWO, 1);
    List<Entry> log = new ArrayList<>();
    for (int i = 1; i <= 9; i++) {
      log.add(TestNode.entry(1, i, command(i, Notes.LONG)));
    }
    node.receiveInOneRun(TWO, new AppendEntries(1, EntryId.NONE, log, 9));
    CompletableFuture<Outcome<List<String>>> answer =
        node.group().query(Consistency.SERIALIZABLE, Notes::texts);
    node.receiveInOneRun(TWO, new Heartbeat(1, 5, 3)).endWorks();
    node.beginWorks();
    assertThat(answer).isCompletedWithValue(new Outcome.Done<>(List.of(Notes.LONG), 1));
    while (node.group().status().snapshotIndex() == 0) {
      node.endWorks().beginWorks();
    }
    assertThat(node.group().status().appliedIndex()).isLessThan(9);
  }

  /// It would contain a part of the command, or all of it, and the command would be executed again.
  @Test
  void no_snapshot_is_taken_meanwhile() {
    TestNode node = busy();
    node.receiveInOneRun(TWO, new Heartbeat(1, 5, 3));
    assertThat(node.snapshots()).isEmpty();
    node.run();
    assertThat(node.group().status().snapshotIndex()).isEqualTo(3);
  }

  @Test
  void its_client_gets_the_result() {
    TestNode node = TestNode.of(3).asLeader();
    CompletableFuture<Outcome<Integer>> first = node.submitLater(Bytes.utf8(Notes.LONG));
    CompletableFuture<Outcome<Integer>> second = node.submitLater(Bytes.utf8("b"));
    node.run();
    node.receiveInOneRun(TWO, new AppendAccepted(1, node.status().lastIndex()));
    assertThat(node.status().commitIndex()).isEqualTo(node.status().lastIndex());
    assertThat(first).isNotDone();
    node.run();
    long last = node.status().lastIndex();
    assertThat(first).isCompletedWithValue(new Outcome.Done<>(1, last - 1));
    assertThat(second).isCompletedWithValue(new Outcome.Done<>(2, last));
  }

  /// Their answers are late because of this node, not because the leader has lost them.
  @Test
  void idempotent_commands_are_forwarded_once_meanwhile() {
    TestNode node = busy();
    node.group().submitIdempotent(Bytes.utf8("c"), _ -> {});
    for (int i = 0; i < 50; i++) {
      node.passInOneRun(Duration.ofMillis(100));
      node.node().received(TWO, heartbeat());
    }
    assertThat(node.sentTo(TWO, PeerMessage.Forward.class)).hasSize(1);
  }

  private static Parcel heartbeat() {
    PeerCodec codec = new PeerCodec();
    codec.add(new PeerMessage.Protocol(GROUP, new Heartbeat(1, 5, 3)));
    return codec.finish();
  }

  @Test
  void a_group_can_be_dropped_meanwhile() {
    TestNode node = busy();
    CompletableFuture<Outcome<List<String>>> answer =
        node.group().query(Consistency.SERIALIZABLE, Notes::texts);
    node.node().drop(GROUP);
    node.pass(Duration.ZERO);
    assertThat(answer).isCompletedWithValue(new Outcome.Refused<>(Outcome.Reason.STOPPED));
    assertThat(node.node().hasDropped(GROUP)).isTrue();
  }
}
