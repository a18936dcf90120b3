package io.quorate.server.keyspace.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeRequest;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaseKeeperTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId FORMER = new NodeId(2);
  private static final NodeId LEADER = new NodeId(3);

  private final TestReplica replica = new TestReplica(SELF, FORMER, List.of(SELF, FORMER, LEADER));
  private long now;
  private final LeaseKeeper keeper = new LeaseKeeper(replica, () -> now, 0);

  private long questionsAfterRenewal(long round) {
    replica.sent.clear();
    LeaseNotice renewal = new LeaseNotice.Renewed(2, 5, round, 0, true, 9, 0, 1, Map.of());
    keeper.receive(LEADER, renewal.encode());
    return replica.sent.stream().filter(LeaseNotice.Question.class::isInstance).count();
  }

  @Test
  void it_repeats_its_questions_once_when_it_knows_the_new_leader() {
    keeper.ask(List.of(7L), true, 1, _ -> {});
    assertThat(questionsAfterRenewal(1)).isZero();
    replica.leader = Optional.of(LEADER);
    assertThat(questionsAfterRenewal(1)).isOne();
    assertThat(questionsAfterRenewal(2)).isZero();
  }

  @Test
  void a_new_leader_deletes_the_nodes_that_are_left_of_a_session() {
    TestReplica alone = new TestReplica(SELF, SELF, List.of(SELF));
    createNodes(3000, alone.store);
    alone.commandsMax = 2; // the first leader takes over, and deletes some nodes
    tickFor(Duration.ofSeconds(10), new LeaseKeeper(alone, () -> now, 0));
    assertThat(alone.store.keysOf(7)).hasSize(2001);

    alone.commandsMax = Integer.MAX_VALUE;
    tickFor(Duration.ofSeconds(10), new LeaseKeeper(alone, () -> now, 0));
    assertThat(alone.store.lease(7)).isEmpty();
    assertThat(alone.executed.stream().filter(Command.EndTreeSession.class::isInstance)).hasSize(4);
  }

  /// Its client would believe that it still has all nodes. A renewal would only delay their end.
  @Test
  void a_session_of_which_only_nodes_are_left_is_not_renewed() {
    TestReplica alone = new TestReplica(SELF, SELF, List.of(SELF));
    createNodes(3000, alone.store);
    LeaseKeeper leader = new LeaseKeeper(alone, () -> now, 0);
    tickFor(Duration.ofSeconds(1), leader);
    alone.store.apply(new Command.EndTreeSession(7, 0, 1000));
    List<LeaseTime> answers = new ArrayList<>();
    leader.ask(List.of(7L), true, 1, answer -> answers.addAll(answer.orElseThrow()));
    assertThat(answers).containsExactly(new LeaseTime(7, 0, 0));
  }

  private void tickFor(Duration time, LeaseKeeper leader) {
    for (long end = now + time.toNanos(); now < end; now += Duration.ofMillis(100).toNanos()) {
      leader.tick();
    }
  }

  private static void createNodes(int count, KvStore store) {
    var attached =
        (KvResponse.AttachTreeSession)
            store.apply(new Command.AttachTreeSession(7, Bytes.EMPTY, 5, true));
    TreeChange create =
        new TreeChange.Create(
            "/n", Optional.empty(), List.of(Acl.OPEN), TreeChange.Mode.EPHEMERAL_SEQUENTIAL, 0);
    store.apply(
        new Command.ChangeTree(
            7,
            attached.attachment(),
            0,
            List.of(),
            List.of(new TreeRequest(Collections.nCopies(count, create))),
            true));
  }

  /// Thousands of clients may wait for a leader on a slow connection.
  @Test
  void it_repeats_a_question_after_longer_and_longer_pauses() {
    keeper.ask(List.of(7L), true, Duration.ofSeconds(5).toNanos(), _ -> {});
    for (int i = 0; i < 50; i++) {
      now += Duration.ofMillis(100).toNanos();
      keeper.tick();
    }
    assertThat(replica.sent).hasSize(5);
  }
}
