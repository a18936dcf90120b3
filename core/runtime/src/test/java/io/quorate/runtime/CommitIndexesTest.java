package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static io.quorate.runtime.TestNode.entry;
import static io.quorate.runtime.TestNode.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.version.ClusterVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a node serves after a restart, before its group has a leader.
class CommitIndexesTest {
  private static final Duration IDLE = NodeOptions.DEFAULT.engineOptions().electionTimeout();

  private static TestNode raised(TestNode node) {
    assertThat(node.node().followClusterVersion(ClusterVersion.LATEST)).isEmpty();
    node.run();
    return node;
  }

  private static TestNode withTwoNotes(EngineName engine) {
    TestNode node = raised(TestNode.of(1, NodeOptions.DEFAULT.withEngine(EngineKind.of(engine))));
    assertThat(node.asLeader().submit("a")).isDone();
    assertThat(node.submit("b")).isDone();
    return node;
  }

  private static Content note(String text) {
    return new Content.Command(RequestId.NONE, Bytes.utf8(text));
  }

  private static List<String> served(TestNode node) {
    return notes(node.query(Consistency.SERIALIZABLE));
  }

  private static List<String> notes(CompletableFuture<Outcome<List<String>>> answer) {
    assertThat(answer).isDone();
    return answer.join().orElseThrow();
  }

  /// Without a completed write, not even a single member becomes leader.
  private static List<String> servedAfterCrash(TestNode node) {
    return served(node.slow().crash());
  }

  @ParameterizedTest
  @EnumSource
  void the_commit_index_joins_the_next_batch_and_has_no_sync_of_its_own(EngineName engine) {
    TestNode node = withTwoNotes(engine).pass(IDLE.dividedBy(2));
    assertThat(servedAfterCrash(node)).containsExactly("a");
  }

  @ParameterizedTest
  @EnumSource
  void an_idle_node_writes_the_last_commit_index_once(EngineName engine) {
    TestNode node = withTwoNotes(engine);
    int records = node.disk().size();
    assertThat(node.node().run(node.now().toNanos()))
        .isLessThanOrEqualTo(node.now().plus(IDLE).toNanos());
    assertThat(node.pass(IDLE).disk()).hasSize(records + 1);
    assertThat(node.pass(IDLE).pass(IDLE).disk()).hasSize(records + 1);
    assertThat(servedAfterCrash(node)).containsExactly("a", "b");
  }

  @ParameterizedTest
  @EnumSource
  void an_orderly_stop_writes_it(EngineName engine) {
    TestNode node = withTwoNotes(engine);
    node.node().writeCommitIndexes();
    assertThat(servedAfterCrash(node.syncWithoutRunning())).containsExactly("a", "b");
  }

  @ParameterizedTest
  @EnumSource
  void nothing_follows_the_drop_of_a_group(EngineName engine) {
    TestNode node = withTwoNotes(engine);
    node.node().drop(GROUP);
    assertThat(RecordCodec.decode(node.pass(IDLE).disk().getLast()))
        .isEqualTo(new NodeRecord.GroupDropped(GROUP));
  }

  @Test
  void a_torn_write_leaves_no_commit_index_without_its_entries() {
    List<List<String>> states = new ArrayList<>();
    for (int records = 0; records <= 2; records++) {
      TestNode node = raised(TestNode.of(3)).replicate(TWO, 1, note("a"));
      states.add(served(node.slow().replicate(TWO, 1, note("b")).crashAfterRecords(records)));
    }
    assertThat(states).containsExactly(List.of("a"), List.of("a"), List.of("a", "b"));
  }

  @Test
  void the_record_waits_until_the_cluster_version_is_raised() {
    TestNode node = TestNode.of(3).replicate(TWO, 1, note("a")).pass(IDLE);
    node.node().writeCommitIndexes();
    assertThat(node.sync().disk())
        .map(RecordCodec::decode)
        .noneMatch(NodeRecord.RaftCommit.class::isInstance);
    assertThat(servedAfterCrash(raised(node).pass(IDLE))).containsExactly("a");
  }

  @Test
  void queries_wait_for_all_long_commands_of_the_replay() {
    TestNode node = raised(TestNode.of(3));
    node.replicate(TWO, 1, note(Notes.LONG), note(Notes.LONG), note("a"));
    assertThat(served(node.crashWithoutRunning())).containsExactly(Notes.LONG, Notes.LONG, "a");
  }

  @Test
  void queries_do_not_wait_for_a_repair() {
    AtomicBoolean isDamaged = new AtomicBoolean();
    class DamagedNotes extends Notes {
      @Override
      public Execution<Integer> begin(long index, Bytes command) {
        if (isDamaged.get()) {
          throw new UnavailableStateException(new IOException("damaged"));
        }
        return super.begin(index, command);
      }
    }
    TestNode node = raised(TestNode.of(3, NodeOptions.DEFAULT, DamagedNotes::new));
    node.replicate(TWO, 1, note("a"));
    isDamaged.set(true);
    assertThat(served(node.crashWithoutRunning())).isEmpty();
  }

  /// The group may need its vote to commit that change.
  @Test
  void a_node_that_restarts_while_it_is_added_again_waits_for_the_rest() {
    TestNode node = raised(TestNode.of(3));
    Content all = new Content.Membership(RequestId.NONE, node.status().configuration());
    node.replicate(
        TWO, 1, new Content.Membership(RequestId.NONE, Configuration.of(List.of(TWO, THREE))));
    node.receive(TWO, new AppendEntries(1, id(1, 1), List.of(entry(1, 2, all)), 1));
    node.crash().pass(IDLE.multipliedBy(20));
    assertThat(node.node().isRemoved()).isTrue();
    assertThat(node.node().expectsEntries(node.now().toNanos())).isTrue();
  }

  @Test
  void a_removed_node_that_is_started_again_waits_to_be_added() {
    TestNode node = raised(TestNode.of(3));
    node.replicate(
        TWO, 1, new Content.Membership(RequestId.NONE, Configuration.of(List.of(TWO, THREE))));
    assertThat(node.pass(IDLE).node().isRemoved()).isTrue();
    assertThat(node.crash().node().isRemoved()).isFalse();
  }
}
