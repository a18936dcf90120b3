package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.runtime.codec.PeerMessage.DiskRebuildRequest;
import io.quorate.runtime.codec.PeerMessage.DiskRebuildResponse;
import io.quorate.runtime.codec.PeerMessage.ReplicaSummary;
import io.quorate.runtime.codec.PeerMessage.SnapshotRequest;
import io.quorate.runtime.codec.PeerMessage.SnapshotUnavailable;
import io.quorate.runtime.register.RegisterLimits;
import io.quorate.runtime.register.RegisterOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A group in the node's log that is not hosted yet. A server may learn only some time after its
/// start which groups exist.
class UnhostedGroupsTest {
  private static final long LATE = GROUP + 1;
  private static final NodeOptions EVERY_TEN =
      NodeOptions.DEFAULT.withSnapshots(
          new SnapshotOptions(1 << 20, 10, 1 << 20, 3, 4, Long.MAX_VALUE));

  private static final RegisterOutcome ADA = new RegisterOutcome.Holds(Bytes.utf8("ada"));

  private final TestNode node = TestNode.of(1, EVERY_TEN).recordsPerSegment(5);

  private Group<Notes, Integer> host(EngineName engine) {
    Group<Notes, Integer> group =
        node.node().host(LATE, EngineKind.of(engine), Configuration.of(List.of(SELF)), new Notes());
    node.pass(Duration.ZERO);
    return group;
  }

  /// The group stores a value. Then the node restarts and uses only its other group.
  private void liveOnce(EngineName engine) {
    Group<Notes, Integer> group = host(engine);
    var said = group.submit(Bytes.utf8("the only word"));
    node.run();
    assertThat(said.join()).isInstanceOf(Outcome.Done.class);
  }

  private void crash() {
    node.crash();
    node.asLeader();
  }

  private void writeMuchElsewhere() {
    for (int i = 0; i < 200; i++) {
      var _ = node.submit("note " + i);
    }
  }

  private ReplicaSummary standing() {
    node.receive(TWO, new DiskRebuildRequest(5));
    return node.sentTo(TWO, DiskRebuildResponse.class).getFirst().replicas().stream()
        .filter(standing -> standing.group() == LATE)
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_group_that_is_not_hosted_keeps_its_log(EngineName engine) {
    liveOnce(engine);
    crash();
    assertThat(node.node().unhosted()).containsExactly(LATE);
    writeMuchElsewhere();
    crash();
    Group<Notes, Integer> group = host(engine);
    assertThat(node.node().unhosted()).isEmpty();
    var texts = group.query(Consistency.LINEARIZABLE, Notes::texts);
    node.run();
    assertThat(((Outcome.Done<List<String>>) texts.join()).result())
        .containsExactly("the only word");
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_dropped_group_keeps_no_log(EngineName engine) {
    liveOnce(engine);
    crash();
    node.node().drop(LATE);
    writeMuchElsewhere();
    assertThat(node.firstSegment()).isGreaterThan(20);
    crash();
    assertThat(node.node().unhosted()).isEmpty();
    assertThat(node.node().hasDropped(LATE)).isTrue();
    assertThatThrownBy(() -> node.node().drop(LATE + 1))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /// The peer would wait for the snapshot, and can ask another member. If the group is only not
  /// hosted yet, the peer has to wait.
  @Test
  void a_peer_is_told_that_there_is_no_snapshot_of_a_dropped_group() {
    SnapshotRequest request = new SnapshotRequest(LATE, 4, 7, 100);
    liveOnce(EngineName.RAFT);
    crash();
    node.receive(TWO, request);
    assertThat(node.sentTo(TWO, SnapshotUnavailable.class)).isEmpty();
    node.node().drop(LATE);
    node.receive(TWO, request);
    assertThat(node.sentTo(TWO, SnapshotUnavailable.class))
        .containsExactly(new SnapshotUnavailable(LATE, 7));
  }

  /// Else the next attempt would found the group anew, and forget what this node has promised.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_failed_attempt_to_host_a_group_changes_nothing(EngineName engine) {
    liveOnce(engine);
    crash();
    EngineName other = engine == EngineName.RAFT ? EngineName.MULTI_PAXOS : EngineName.RAFT;
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> host(other)).isInstanceOf(IllegalStateException.class);
    }
    assertThat(node.node().unhosted()).containsExactly(LATE);
    assertThat(host(engine).status().engine().lastIndex()).isPositive();
  }

  /// The log keeps the record of the drop, so later writes to this group would be lost.
  @Test
  void a_group_that_was_dropped_is_not_hosted_again() {
    liveOnce(EngineName.RAFT);
    node.node().drop(LATE);
    assertThatThrownBy(() -> host(EngineName.RAFT))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("group %d was dropped", LATE);
    node.run();
    crash();
    assertThatThrownBy(() -> host(EngineName.RAFT)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void registers_that_are_not_hosted_keep_their_values() {
    assertThat(writeRegister("ada")).isEqualTo(ADA);
    crash();
    node.receive(TWO, new DiskRebuildRequest(5));
    assertThat(node.sentTo(TWO, DiskRebuildResponse.class))
        .allMatch(DiskRebuildResponse::registers);
    writeMuchElsewhere();
    assertThat(node.firstSegment()).isGreaterThan(20);
    crash();
    assertThat(writeRegister("bob")).isEqualTo(ADA);
  }

  private RegisterOutcome writeRegister(String value) {
    Registers registers =
        node.node().hostRegisters(LATE, Configuration.of(List.of(SELF)), RegisterLimits.DEFAULT);
    CompletableFuture<RegisterOutcome> outcome = registers.write("owner", Bytes.utf8(value));
    node.run();
    return outcome.join();
  }

  /// Otherwise a peer that has lost its log would consider the group dropped or new.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void groups_that_are_not_hosted_are_reported_to_a_rebuilding_peer(EngineName engine) {
    liveOnce(engine);
    ReplicaSummary hosted = standing();
    assertThat(hosted.engine()).isEqualTo(engine);
    crash();
    assertThat(standing())
        .isEqualTo(
            new ReplicaSummary(
                LATE,
                engine,
                hosted.epoch(),
                hosted.lastIndex(),
                Optional.empty(),
                hosted.configuration()));
  }
}
