package io.quorate.transaction;

import static io.quorate.transaction.TransactionNodes.writing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.LostValueException;
import io.quorate.kv.TransactionPart;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node without others, whose disk loses a value that a committed transaction keeps. A
/// coordinator of an earlier release has prepared the transaction, so its command does not contain
/// the value.
class DamagedValueTest {
  private static final Duration SOON = Duration.ofSeconds(10);

  /// Longer than the text that the disk shows around a byte.
  private static final String VALUE = "v".repeat(2000);

  private static final TransactionId ID = new TransactionId(new NodeId(1), 1, 500);

  @AutoClose
  private final TransactionNodes cluster = new TransactionNodes(1, 1, TransactionNodes.OPTIONS);

  private final World world = cluster.world;

  private void submit(String keyspace, Command command) {
    List<Object> answers = new ArrayList<>();
    cluster.first().keyspace(keyspace).submit(command, answers::add);
    world.await("it is answered", SOON, () -> !answers.isEmpty());
  }

  private static Command.Put put(String key, String value) {
    return new Command.Put(Bytes.utf8(key), Bytes.utf8(value));
  }

  private void prepare(String keyspace, TransactionPart part) {
    Bytes metadata =
        new TransactionMetadata(0, List.of("north", "south"), Protocol.DECISION_LOG).encode();
    submit(keyspace, new Command.Prepare(TransactionMetadata.encodeId(ID), metadata, part));
  }

  private void writeUntilSnapshot() {
    long last = north().appliedIndex();
    while (north().snapshotIndex() < last) {
      submit("north", put("other", "x".repeat(500)));
    }
  }

  private ReplicaStatus north() {
    return cluster.first().keyspace("north").keys().group().status();
  }

  /// Tries random bytes of the state files until one is within the value.
  private void damageValue() {
    List<Boolean> hits = new ArrayList<>();
    while (!hits.contains(true)) {
      assertThat(hits).as("attempts to find the value").hasSizeLessThan(1000);
      world
          .machine(1)
          .faults()
          .damageValue(around -> {
            hits.add(VALUE.contains(around));
            return hits.getLast();
          });
    }
  }

  /// @param inSnapshot whether the transaction is prepared in the last snapshot, or in the log
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_committed_transaction_is_applied_in_all_keyspaces(boolean inSnapshot) {
    submit("north", put("lost", VALUE));
    writeUntilSnapshot();
    Command.Put keep = new Command.Put(Bytes.utf8("lost"), Bytes.EMPTY, 0, false, true, false);
    prepare("north", writing(keep, put("ada", "70")));
    prepare("south", writing(put("bob", "130")));
    cluster
        .first()
        .coordinator()
        .context()
        .submit(
            new DecisionLogCommand.Decide(
                ID, CommitOutcome.COMMITTED, List.of(new NodeId(10), new NodeId(11))),
            _ -> {});
    world.advance(Duration.ofMillis(10));
    if (inSnapshot) {
      writeUntilSnapshot();
    }
    assertThat(cluster.prepared()).hasSize(2);
    world.machine(1).losePower();
    damageValue();
    world.machine(1).start();
    cluster.awaitLeaders();
    world.advance(Duration.ofSeconds(5));
    assertThat(cluster.prepared()).isEmpty();
    assertThat(cluster.value("north", "ada")).isEqualTo("70");
    assertThat(cluster.value("south", "bob")).isEqualTo("130");
    assertThatThrownBy(() -> cluster.value("north", "lost")).isInstanceOf(LostValueException.class);
  }
}
