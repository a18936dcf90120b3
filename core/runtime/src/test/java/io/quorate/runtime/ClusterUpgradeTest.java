package io.quorate.runtime;

import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static io.quorate.runtime.version.ClusterVersion.INITIAL;
import static io.quorate.runtime.version.ClusterVersion.LATEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.Version;
import io.quorate.runtime.codec.PeerMessage.VersionReport;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.StoredVersion;
import io.quorate.runtime.peer.MemberVersion;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.register.RegisterLimits;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.runtime.version.Format;
import io.quorate.wal.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The rules by which one node raises the cluster version. The test acts as its peers.
class ClusterUpgradeTest {
  private static final NodeId FOUR = new NodeId(4);
  private static final ClusterVersion FUTURE = new ClusterVersion(200, 0);
  private static final Version PRESENT = new Version(Version.CURRENT, false);
  private static final Version OF_0_4 = new Version(Format.PEER_MESSAGES.newestAt(INITIAL), false);
  private static final StoredVersion PROMISE = new StoredVersion(INITIAL, LATEST);

  private static final VersionReport PINNED = report(INITIAL, INITIAL, StoredVersion.INITIAL);
  private static final VersionReport ALLOWS = report(LATEST, INITIAL, StoredVersion.INITIAL);
  private static final VersionReport READY = report(LATEST, LATEST, StoredVersion.INITIAL);
  private static final VersionReport PREPARED = report(LATEST, LATEST, PROMISE);
  private static final VersionReport REACHED = report(LATEST, LATEST, StoredVersion.of(LATEST));

  @Test
  void a_single_member_raises_the_version_when_it_is_started() {
    TestNode node = TestNode.of(1);
    assertThat(stored(node)).isEmpty();
    assertThat(version(started(node))).isEqualTo(LATEST);
    assertThat(version(node.crash())).isEqualTo(LATEST);
  }

  @Test
  void a_node_stores_nothing_before_all_members_are_ready() {
    TestNode node = started(TestNode.of(3)).receive(TWO, PRESENT, READY);
    assertThat(stored(node)).isEmpty();
    node.receive(THREE, OF_0_4);
    assertThat(node.sentTo(THREE, VersionReport.class)).isEmpty();
    node.receive(THREE, PRESENT, PINNED);
    assertThat(stored(node)).isEmpty();
    // Node 3 knows a member that node 1 has missed.
    node.receive(THREE, ALLOWS);
    assertThat(stored(node)).isEmpty();
    node.receive(THREE, READY);
    assertThat(stored(node)).containsExactly(PROMISE);
  }

  @Test
  void the_version_rises_when_all_members_are_prepared() {
    TestNode node = withPeers(READY).receive(TWO, PREPARED);
    assertThat(version(node)).isEqualTo(INITIAL);
    assertThat(version(node.receive(THREE, PREPARED))).isEqualTo(LATEST);
  }

  @Test
  void the_version_rises_to_that_of_the_oldest_member_and_further_after_its_upgrade() {
    ClusterVersion old = ClusterVersion.parse("0.5");
    Version messages = new Version(Format.PEER_MESSAGES.newestAt(old), false);
    StoredVersion promise = new StoredVersion(INITIAL, old);
    TestNode node = started(TestNode.of(3)).receive(TWO, PRESENT, report(LATEST, old, promise));

    node.receive(THREE, messages, new VersionReport(old, old, old, promise, false));

    assertThat(version(node)).isEqualTo(old);
    assertThat(stored(node)).as("the way back").allMatch(each -> each.prepared().equals(old));
    assertThat(version(node.receive(TWO, PREPARED).receive(THREE, PRESENT, PREPARED)))
        .isEqualTo(LATEST);
  }

  @Test
  void a_prepared_node_that_has_missed_the_addition_of_a_member_does_not_raise_the_version() {
    // Nodes 2 and 3 have added a member that is pinned or old, so they are not ready any more.
    VersionReport waits = report(LATEST, INITIAL, PROMISE);
    TestNode node = started(withPeers(READY).crash());
    node.receive(TWO, PRESENT, waits).receive(THREE, PRESENT, waits);
    assertThat(version(node)).isEqualTo(INITIAL);
    assertThat(version(node.receive(TWO, PREPARED).receive(THREE, PREPARED))).isEqualTo(LATEST);
  }

  @Test
  void a_step_counts_only_when_it_is_durable() {
    TestNode node = withPeers(ALLOWS).slow().receive(TWO, PREPARED).receive(THREE, PREPARED);
    node.receive(TWO, PRESENT, PREPARED);
    assertThat(node.sentTo(TWO, VersionReport.class)).containsExactly(READY);
    assertThat(node.syncFirst().sentTo(TWO, VersionReport.class)).containsExactly(PREPARED);
    assertThat(version(node)).isEqualTo(INITIAL);
    assertThat(node.syncFirst().sentTo(TWO, VersionReport.class)).containsExactly(REACHED);
  }

  @Test
  void a_member_that_is_down_may_have_stepped_back() {
    TestNode node = started(TestNode.of(3)).receive(THREE, PRESENT, READY);
    node.node().disconnected(THREE);
    node.receive(TWO, PRESENT, READY);
    assertThat(stored(node)).isEmpty();
    assertThat(node.node().memberVersions())
        .contains(new MemberVersion(THREE, Optional.of(LATEST), Optional.empty(), false));
  }

  @Test
  void a_report_is_sent_again_if_the_queue_was_full() {
    TestNode node = started(TestNode.of(2)).disconnect(TWO).receive(TWO, PRESENT, ALLOWS);
    node.connect(TWO).pass(NodeOptions.DEFAULT.engineOptions().electionTimeout());
    assertThat(node.sentTo(TWO, VersionReport.class)).containsExactly(READY);
  }

  @Test
  void learners_and_members_of_groups_that_are_not_hosted_yet_count() {
    TestNode node = TestNode.of(1);
    node.node().host(8, Configuration.of(List.of(SELF)).withLearners(List.of(TWO)), new Notes());
    assertThat(stored(started(node))).isEmpty();
    assertThat(stored(started(node.crash()))).isEmpty();
    assertThat(version(node.receive(TWO, PRESENT, PREPARED))).isEqualTo(LATEST);
  }

  @Test
  void the_members_of_a_dropped_group_do_not_count() {
    TestNode node = TestNode.of(1);
    node.node().host(8, Configuration.of(List.of(SELF, TWO)), new Notes());
    started(node.pass(Duration.ZERO).crash()).node().drop(8);
    assertThat(version(node.pass(Duration.ZERO))).isEqualTo(LATEST);
  }

  @Test
  void a_node_with_only_registers_waits_for_the_acceptors() {
    TestNode node = TestNode.joining();
    node.node().hostRegisters(8, Configuration.of(List.of(SELF, TWO)), RegisterLimits.DEFAULT);
    assertThat(stored(started(node))).isEmpty();
    assertThat(version(node.receive(TWO, PRESENT, PREPARED))).isEqualTo(LATEST);
  }

  @Test
  void a_node_that_waits_to_be_added_only_follows() {
    TestNode node = started(TestNode.joining()).receive(TWO, PRESENT, PREPARED);
    assertThat(stored(node)).isEmpty();
    assertThat(version(node.receive(TWO, REACHED))).isEqualTo(LATEST);
  }

  @Test
  void a_pinned_node_stores_nothing_and_says_so() {
    TestNode node = TestNode.of(2);
    node.node().pinClusterVersion(INITIAL);
    started(node).receive(TWO, PRESENT, READY);
    assertThat(node.sentTo(TWO, VersionReport.class)).containsExactly(PINNED);
    assertThatIllegalStateException()
        .isThrownBy(() -> node.receive(TWO, REACHED))
        .withMessageContaining("cannot be pinned to 0.4");
    assertThat(stored(node)).isEmpty();
  }

  @Test
  void a_prepared_node_cannot_be_pinned_below_its_promise() {
    TestNode node = withPeers(READY).crash();
    assertThatIllegalStateException()
        .isThrownBy(() -> node.node().pinClusterVersion(INITIAL))
        .withMessageContaining("has agreed to raise it");
  }

  @Test
  void the_version_outlives_the_segment_in_which_it_was_stored() {
    TestNode node = started(TestNode.of(1).recordsPerSegment(5)).asLeader();
    for (int i = 0; i < 20; i++) {
      assertThat(node.submit("note")).isDone();
    }
    node.group().requestSnapshot();
    node.pass(Duration.ofSeconds(1));
    assertThat(node.firstSegment()).isGreaterThan(2);
    assertThat(version(node.crash())).isEqualTo(LATEST);
  }

  @Test
  void new_messages_wait_for_the_version_and_then_for_no_member() {
    List<NodeId> all = List.of(SELF, TWO, THREE);
    TestNode node = withPeers(READY);
    assertThat(node.node().versionOf(TWO)).isEqualTo(OF_0_4.version());
    assertThat(node.node().areAtLeast(Version.CURRENT, List.of(SELF))).isFalse();
    node.receive(TWO, REACHED);
    assertThat(node.node().versionOf(TWO)).isEqualTo(Version.CURRENT);
    assertThat(node.crash().node().areAtLeast(Version.CURRENT, all)).isTrue();
  }

  @Test
  void an_old_node_that_was_connected_at_the_raise_gets_no_more_messages() {
    TestNode node = withPeers(READY).receive(FOUR, OF_0_4);
    assertThat(reaches(node, FOUR)).isTrue();
    assertThat(reaches(node.receive(TWO, REACHED), FOUR)).isFalse();
    assertThat(reaches(node.receive(FOUR, PRESENT), FOUR)).isTrue();
  }

  @Test
  void the_handshake_refuses_a_release_that_is_too_old_on_either_side() {
    TestNode node = withPeers(READY);
    Introduction own = node.node().introductionTo(TWO);
    Bytes whole = own.encode();
    Introduction old = Introduction.decode(whole.slice(0, whole.length() - 4));
    Introduction later =
        new Introduction(own.generation(), own.founders(), false, own.seen(), FUTURE, FUTURE);
    assertThat(objection(node, old)).isEmpty();
    node.receive(TWO, REACHED);
    assertThat(objection(node, Introduction.decode(whole))).isEmpty();
    assertThat(objection(node, old)).get().asString().contains("run release " + LATEST);
    assertThat(objection(node, later)).get().asString().contains("run release " + FUTURE);
  }

  @Test
  void the_log_of_a_later_cluster_version_is_not_opened() {
    LogRecord record = new RecordCodec().encode(new StoredVersion(LATEST, FUTURE)).getFirst();
    assertThatIllegalStateException()
        .isThrownBy(() -> new RecoveredState().replay(1, record))
        .withMessageContaining("Start release 200.0");
  }

  @Test
  void a_state_machine_gets_the_version_with_its_files() {
    List<StateFiles> given = new ArrayList<>();
    Notes notes =
        new Notes() {
          @Override
          public void useFiles(StateFiles files) {
            given.add(files);
          }
        };
    TestNode node = started(TestNode.of(2, NodeOptions.DEFAULT, () -> notes));
    StateFiles files = given.getFirst();
    assertThat(files.clusterVersion()).isEqualTo(INITIAL);
    node.receive(TWO, REACHED);
    assertThat(files.clusterVersion()).isEqualTo(LATEST);
  }

  private static VersionReport report(
      ClusterVersion allowed, ClusterVersion ready, StoredVersion stored) {
    return new VersionReport(LATEST, allowed, ready, stored, false);
  }

  private static TestNode started(TestNode node) {
    node.node().startUpgrade();
    return node.pass(Duration.ZERO);
  }

  private static TestNode withPeers(VersionReport report) {
    return started(TestNode.of(3)).receive(TWO, PRESENT, report).receive(THREE, PRESENT, report);
  }

  private static ClusterVersion version(TestNode node) {
    return node.node().clusterVersion();
  }

  private static List<StoredVersion> stored(TestNode node) {
    return node.disk().stream()
        .map(RecordCodec::decode)
        .filter(NodeRecord.Version.class::isInstance)
        .map(record -> ((NodeRecord.Version) record).version())
        .toList();
  }

  private static boolean reaches(TestNode node, NodeId peer) {
    return node.receive(peer, new PeerMessage.DiskRebuildRequest(1)).sentTo(peer).stream()
        .anyMatch(PeerMessage.DiskRebuildResponse.class::isInstance);
  }

  private static Optional<String> objection(TestNode node, Introduction said) {
    return node.node().checkIntroduction(TWO, 1, said, true);
  }
}
