package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static io.quorate.runtime.TestNode.entry;
import static io.quorate.runtime.TestNode.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Accept;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Prepare;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Promise;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.NewerTerm;
import io.quorate.protocol.raft.RaftMessage.RequestPreVote;
import io.quorate.protocol.raft.RaftMessage.RequestVote;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.runtime.codec.Lineage;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.version.ClusterVersion;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A node releases its replica of a group, and hosts the group again.
class ReleaseTest {
  private static final NodeOptions EVERY_TEN =
      NodeOptions.DEFAULT.withSnapshots(
          new SnapshotOptions(1 << 20, 10, 1 << 20, 3, 4, Long.MAX_VALUE));
  private static final Configuration FOUNDERS = Configuration.of(List.of(SELF, TWO, THREE));
  private static final Configuration OTHERS = Configuration.of(List.of(TWO, THREE));
  private static final Duration TIMEOUT =
      EVERY_TEN.engineOptions().electionTimeout().multipliedBy(2);
  private static final long SETTLED = 20;

  private TestNode node = raised(TestNode.of(3, EVERY_TEN).recordsPerSegment(5));

  private static TestNode raised(TestNode node) {
    assertThat(node.node().followClusterVersion(ClusterVersion.LATEST)).isEmpty();
    node.run();
    return node;
  }

  private static Content members(Configuration members) {
    return new Content.Membership(RequestId.NONE, members);
  }

  private void replicateNotes(int count) {
    for (int i = 0; i < count; i++) {
      node.replicate(TWO, 1, new Content.Command(RequestId.NONE, Bytes.utf8("note")));
    }
  }

  private Group<Notes, Integer> releaseAndReturn() {
    assertThat(node.node().release(GROUP, SETTLED)).isTrue();
    return node.node().host(GROUP, FOUNDERS, new Notes());
  }

  private boolean votesFor(long term, EntryId last) {
    return node.receive(THREE, new RequestVote(term, last))
        .raftSentTo(THREE, Vote.class)
        .getFirst()
        .granted();
  }

  @Test
  void nothing_is_released_before_the_cluster_version_is_raised() {
    assertThat(TestNode.of(3).node().release(GROUP, SETTLED)).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void founders_and_only_voters_keep_their_replicas(EngineName engine) {
    NodeOptions options = EVERY_TEN.withEngine(EngineKind.of(engine));
    assertThat(raised(TestNode.of(3, options)).node().release(GROUP, 0)).isFalse();
    assertThat(raised(TestNode.of(1, options)).node().release(GROUP, SETTLED)).isFalse();
  }

  @Test
  void a_replica_that_was_added_again_is_kept() {
    node.replicate(TWO, 1, members(OTHERS), members(OTHERS.withLearners(List.of(SELF))));
    assertThat(node.crash().node().release(GROUP, 1)).isFalse();
  }

  /// The move is from after the copies were made, so the other members may wait for this log.
  @Test
  void a_resumed_copy_is_kept_until_its_group_has_decided_something() {
    replicateNotes(2);
    RecordCodec codec = new RecordCodec();
    node.crashAndAppend(
        codec.encode(new NodeRecord.GroupReleased(GROUP, new ForgottenLog(2, 1, 2), true)),
        codec.encode(Lineage.FIRST.after(new Mark(1, Mark.RESUMED, 0))));
    assertThat(node.node().release(GROUP, SETTLED)).isFalse();
    node.replicate(TWO, 2, new Content.NoOp(2));
    assertThat(node.node().release(GROUP, SETTLED)).isTrue();
  }

  @Test
  void a_removed_replica_is_released_although_its_snapshot_is_later_than_the_removal() {
    node.replicate(TWO, 1, members(OTHERS));
    replicateNotes(12);
    assertThat(node.crash().status().configurationIndex()).isGreaterThan(1);
    assertThat(node.node().release(GROUP, 1)).isTrue();
    assertThat(node.node().release(GROUP, 1)).isFalse();
  }

  @Test
  void files_stay_and_the_next_replica_is_silent_until_the_release_is_durable() {
    replicateNotes(12);
    node.slow();
    releaseAndReturn();
    assertThat(node.asFollowerOf(TWO, 2).sentTo(TWO, PeerMessage.Protocol.class)).isEmpty();
    assertThat(node.snapshots()).isNotEmpty();
    assertThat(node.sync().sync().files().list()).isEmpty();
    assertThat(node.asFollowerOf(TWO, 2).sentTo(TWO, PeerMessage.Protocol.class)).isNotEmpty();
  }

  @Test
  void a_stored_group_is_released_without_being_hosted_and_can_be_dropped_later() {
    long other = GROUP + 1;
    var _ = node.node().host(other, FOUNDERS, new Notes());
    node.sync().crash();
    assertThat(node.node().release(other, SETTLED)).isTrue();
    assertThat(node.sync().crash().node().unhosted()).isEmpty();
    node.node().drop(other);
    assertThat(node.node().hasDropped(other)).isTrue();
  }

  @Test
  void a_node_votes_as_with_its_old_log_after_further_releases_compactions_and_a_crash() {
    replicateNotes(12);
    releaseAndReturn();
    node.run();
    assertThat(node.node().release(GROUP, SETTLED)).isTrue();
    Group<Notes, Integer> busy =
        node.node().host(GROUP + 1, Configuration.of(List.of(SELF)), new Notes());
    for (int i = 0; i < 200; i++) {
      var _ = busy.submit(Bytes.utf8("note"));
      node.pass(Duration.ZERO);
    }
    assertThat(node.firstSegment()).isGreaterThan(20);
    assertThat(node.crash().crash().status().configuration()).isEqualTo(Configuration.UNKNOWN);
    assertThat(votesFor(5, id(1, 11))).isFalse();
    assertThat(votesFor(6, id(1, 12))).isTrue();
  }

  @Test
  void an_old_configuration_in_the_new_log_starts_no_election() {
    replicateNotes(3);
    releaseAndReturn();
    node.sync()
        .receive(TWO, new AppendEntries(2, id(0, 0), List.of(entry(1, 1, members(FOUNDERS))), 1));
    assertThat(node.pass(TIMEOUT).raftSentTo(THREE, RequestPreVote.class)).isEmpty();
  }

  @Test
  @SuppressWarnings("deprecation") // the origin is deprecated for users only
  void the_former_leader_is_not_followed() {
    replicateNotes(3);
    assertThat(releaseAndReturn().origin()).isNotEqualTo(node.group().origin());
    assertThat(node.sync().asFollowerOf(TWO, 1).raftSentTo(TWO, RaftMessage.class))
        .containsExactly(new NewerTerm(2));
  }

  @Test
  void a_leader_enters_the_term_of_a_returning_learner_at_once() {
    NodeId learner = new NodeId(4);
    var _ = node.asLeader().change(FOUNDERS.withLearners(List.of(learner)));
    node.receive(learner, new NewerTerm(2)).receive(TWO, new Vote(2, true));
    assertThat(node.status().leads()).isTrue();
    assertThat(node.status().epoch()).isEqualTo(2);
  }

  @Test
  void an_acceptor_promises_only_for_slots_after_its_removal() {
    node = raised(TestNode.of(3, EVERY_TEN.withEngine(new EngineKind.MultiPaxos())));
    releaseAndReturn();
    node.sync().crash();
    assertThat(answersTo(new Prepare(new Ballot(7, TWO), SETTLED, false))).isEmpty();
    assertThat(answersTo(new Prepare(new Ballot(7, TWO), SETTLED + 1, false)))
        .singleElement()
        .isInstanceOf(Promise.class);
  }

  @Test
  void a_proposer_that_has_forgotten_slots_does_not_try_to_lead() {
    node = raised(TestNode.of(3, EVERY_TEN.withEngine(new EngineKind.MultiPaxos())));
    Group<Notes, Integer> returned = releaseAndReturn();
    node.run();
    answersTo(new Accept(new Ballot(7, TWO), 0, 1, List.of(new Value(1, members(FOUNDERS))), 1));
    assertThat(returned.status().engine().configuration()).isEqualTo(FOUNDERS);
    node.pass(TIMEOUT);
    assertThat(returned.status().engine().role()).isEqualTo("follower");
  }

  private List<Message> answersTo(Message message) {
    return node
        .receive(TWO, new PeerMessage.Protocol(GROUP, message))
        .sentTo(TWO, PeerMessage.Protocol.class)
        .stream()
        .map(PeerMessage.Protocol::message)
        .toList();
  }

  @Test
  void a_node_that_rebuilds_its_disk_is_told_that_it_is_no_member() {
    node = raised(TestNode.of(1)).asLeader().receive(TWO, new PeerMessage.RejoinRequest(GROUP, 9));
    assertThat(node.sentTo(TWO, PeerMessage.NotMember.class))
        .containsExactly(
            new PeerMessage.NotMember(GROUP, 9, new ForgottenLog(2, 1, node.status().lastIndex())));
  }
}
