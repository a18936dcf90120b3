package io.quorate.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The decision log as a group's state machine: its commands, snapshots and fingerprints.
class DecisionLogMachineTest {
  private static final NodeId OWNER = new NodeId(0xfeed_0000_0000_0001L);
  private static final TransactionId FIRST = new TransactionId(OWNER, 1, 1);
  private static final TransactionId SECOND = new TransactionId(OWNER, 1, 2);
  private static final TransactionId THIRD = new TransactionId(OWNER, 1, 3);
  private static final List<NodeId> PARTICIPANTS = List.of(new NodeId(10), new NodeId(11));

  private final DecisionLogMachine decisions = new DecisionLogMachine();

  private DecisionLogAnswer apply(DecisionLogCommand command) {
    return decisions.apply(1, DecisionCommand.encode(command));
  }

  private static DecisionLogMachine read(Bytes snapshot) throws IOException {
    DecisionLogMachine other = new DecisionLogMachine();
    other.load(new ByteArrayInputStream(snapshot.toArray())).run();
    return other;
  }

  private static Bytes snapshotOf(DecisionLogMachine decisions) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    decisions.view().writeTo(out);
    return Bytes.wrap(out.toByteArray());
  }

  private void fill() {
    apply(new DecisionLogCommand.TakeEpoch(OWNER, 0));
    apply(new DecisionLogCommand.Decide(FIRST, CommitOutcome.COMMITTED, PARTICIPANTS));
    apply(new DecisionLogCommand.Decide(SECOND, CommitOutcome.ABORTED, List.of()));
    apply(new DecisionLogCommand.Decide(THIRD, CommitOutcome.COMMITTED, PARTICIPANTS));
    apply(new DecisionLogCommand.Complete(THIRD));
    decisions.apply(2, new DecisionCommand.Resolve(FIRST, "ann", 5).encode());
    apply(new DecisionLogCommand.Fence(new NodeId(2), 7));
    apply(new DecisionLogCommand.Prune(new NodeId(2), 7));
  }

  /// The node may have submitted it twice, and the second copy is refused.
  @Test
  void an_epoch_that_was_taken_is_final() {
    Bytes command = DecisionCommand.encode(new DecisionLogCommand.TakeEpoch(OWNER, 0));
    assertThat(decisions.isFinal(command, decisions.apply(1, command))).isTrue();
    assertThat(decisions.isFinal(command, decisions.apply(2, command))).isFalse();
  }

  @Test
  void each_command_is_decoded_to_what_was_encoded() throws IOException {
    for (DecisionCommand command :
        List.of(
            new DecisionCommand.Plain(new DecisionLogCommand.TakeEpoch(OWNER, 5)),
            new DecisionCommand.Plain(new DecisionLogCommand.Fence(OWNER, 5)),
            new DecisionCommand.Plain(
                new DecisionLogCommand.Decide(FIRST, CommitOutcome.COMMITTED, PARTICIPANTS)),
            new DecisionCommand.Plain(
                new DecisionLogCommand.Decide(FIRST, CommitOutcome.ABORTED, List.of())),
            new DecisionCommand.Plain(new DecisionLogCommand.Complete(FIRST)),
            new DecisionCommand.Plain(new DecisionLogCommand.Prune(OWNER, 5)),
            new DecisionCommand.Resolve(FIRST, "ann", 5))) {
      assertThat(DecisionCommand.decode(command.encode())).isEqualTo(command);
    }
  }

  /// Members of two releases compare their fingerprints during a rolling upgrade, and stop if they
  /// differ.
  @Test
  void answers_have_the_same_fingerprints_in_every_release() {
    assertThat(
            Stream.of(
                    new DecisionLogAnswer.Decided(CommitOutcome.COMMITTED),
                    new DecisionLogAnswer.Decided(CommitOutcome.ABORTED),
                    new DecisionLogAnswer.Undecided(),
                    new DecisionLogAnswer.Completed(),
                    new DecisionLogAnswer.Forgotten(),
                    new DecisionLogAnswer.EpochTaken(7),
                    new DecisionLogAnswer.Fenced(7),
                    new DecisionLogAnswer.Pruned(7))
                .map(decisions::fingerprint))
        .containsExactly(
            -272140293L,
            -149558292L,
            963056931L,
            -638253574L,
            -638253574L,
            643345431L,
            -413443294L,
            -1134033061L);
  }

  @Test
  void the_encoding_does_not_change() throws IOException {
    fill();
    assertThat(
            Stream.of(
                    DecisionCommand.encode(new DecisionLogCommand.TakeEpoch(OWNER, 5)),
                    DecisionCommand.encode(new DecisionLogCommand.Fence(OWNER, 5)),
                    DecisionCommand.encode(
                        new DecisionLogCommand.Decide(
                            FIRST, CommitOutcome.COMMITTED, PARTICIPANTS)),
                    DecisionCommand.encode(
                        new DecisionLogCommand.Decide(FIRST, CommitOutcome.ABORTED, List.of())),
                    DecisionCommand.encode(new DecisionLogCommand.Complete(FIRST)),
                    DecisionCommand.encode(new DecisionLogCommand.Prune(OWNER, 5)),
                    new DecisionCommand.Resolve(FIRST, "\u00e4\0\ud83d\ude00", 5).encode(),
                    snapshotOf(decisions),
                    new TransactionMetadata(5, List.of("north", "s\u00fcd"), Protocol.TWO_PHASE)
                        .encode(),
                    TransactionMetadata.encodeId(FIRST))
                .map(each -> HexFormat.of().formatHex(each.toArray())))
        .containsExactly(
            "0101feed0000000000010000000000000005",
            "0102feed0000000000010000000000000005",
            "0103feed000000000001000000000000000100000000000000010002000000000000000a00000000"
                + "0000000b",
            "0104feed000000000001000000000000000100000000000000010000",
            "0105feed00000000000100000000000000010000000000000001",
            "0106feed0000000000010000000000000005",
            "0107feed00000000000100000000000000010000000000000001000ac3a4c080eda0bdedb8800000"
                + "000000000005",
            "010000000200000000000000020000000000000007feed0000000000010000000000000001000000"
                + "010000000000000002000000000000000700000003feed0000000000010000000000000001000000"
                + "0000000001010002000000000000000a000000000000000bfeed0000000000010000000000000001"
                + "000000000000000202feed000000000001000000000000000100000000000000030300000001feed"
                + "000000000001000000000000000100000000000000010003616e6e000000000000000501",
            "02010000000000000005000200056e6f727468000473c3bc64",
            "feed00000000000100000000000000010000000000000001");
  }

  @Test
  void malformed_commands_are_refused() {
    assertThatThrownBy(() -> DecisionCommand.decode(Bytes.wrap(new byte[] {2, 1})))
        .hasMessageContaining("format 2");
    assertThatThrownBy(() -> DecisionCommand.decode(Bytes.wrap(new byte[] {1, 99})))
        .hasMessageContaining("kind of command 99");
    assertThatThrownBy(() -> DecisionCommand.decode(Bytes.wrap(new byte[] {1, 5, 0})))
        .isInstanceOf(IOException.class);
  }

  @Test
  void a_snapshot_contains_the_complete_state() throws IOException {
    fill();
    DecisionLogMachine other = read(snapshotOf(decisions));
    assertThat(other.log().contents()).isEqualTo(decisions.log().contents());
    assertThat(other.resolutions()).isEqualTo(decisions.resolutions()).hasSize(1);
    assertThat(snapshotOf(other)).isEqualTo(snapshotOf(decisions));
  }

  @Test
  void later_commands_do_not_change_a_snapshot() throws IOException {
    fill();
    Bytes before = snapshotOf(decisions);
    var view = decisions.view();
    apply(new DecisionLogCommand.TakeEpoch(OWNER, 1));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    view.writeTo(out);
    assertThat(Bytes.wrap(out.toByteArray())).isEqualTo(before);
  }

  @Test
  void only_the_last_hundred_resolutions_are_kept() {
    for (int i = 0; i < 101; i++) {
      decisions.apply(
          1, new DecisionCommand.Resolve(new TransactionId(OWNER, 1, i), "ann", i).encode());
    }
    assertThat(decisions.resolutions()).hasSize(100);
    assertThat(decisions.resolutions().getFirst().wallMillis()).isEqualTo(1);
  }
}
