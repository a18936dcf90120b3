package io.quorate.transaction;

import static io.quorate.transaction.TestCluster.writing;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.TransactionPart;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node without others, whose disk loses a value that a committed transaction keeps. A
/// coordinator of an earlier release has prepared the transaction, so its command does not contain
/// the value.
class DamagedValueTest {
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final String VALUE = "the value that will be damaged";
  private static final TransactionId ID = new TransactionId(new NodeId(1), 1, 500);

  private final TestCluster cluster = new TestCluster(1, 1);

  private void submit(String keyspace, Command command) {
    List<Object> answers = new ArrayList<>();
    cluster.anyFollower().keyspace(keyspace).submit(command, answers::add);
    cluster.await("it is answered", SOON, () -> !answers.isEmpty());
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
    for (int i = 0; i < 150; i++) {
      submit("north", put("small", "" + i));
    }
    cluster.pass(Duration.ofMillis(50));
  }

  /// @param inSnapshot whether the transaction is prepared in the last snapshot, or in the log
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_committed_transaction_is_applied_in_all_keyspaces(boolean inSnapshot) {
    cluster.awaitLeaders();
    submit("north", put("lost", VALUE));
    for (int i = 0; i < 20; i++) {
      submit("north", new Command.Put(Bytes.utf8("large" + i), Bytes.wrap(new byte[900_000])));
    }
    writeUntilSnapshot();
    Command.Put keep = new Command.Put(Bytes.utf8("lost"), Bytes.EMPTY, 0, false, true, false);
    prepare("north", writing(keep, put("ada", "70")));
    prepare("south", writing(put("bob", "130")));
    cluster
        .anyFollower()
        .coordinator()
        .context()
        .submit(
            new DecisionLogCommand.Decide(
                ID, CommitOutcome.COMMITTED, List.of(new NodeId(10), new NodeId(11))),
            _ -> {});
    cluster.pass(Duration.ofMillis(10));
    if (inSnapshot) {
      writeUntilSnapshot();
    }
    assertThat(cluster.prepared()).hasSize(2);
    cluster.machine(1).crash();
    cluster.machine(1).damage(VALUE);
    cluster.machine(1).start();
    cluster.awaitLeaders();
    cluster.pass(Duration.ofSeconds(5));
    assertThat(cluster.prepared()).isEmpty();
    assertThat(cluster.value("north", "ada")).isEqualTo("70");
    assertThat(cluster.value("south", "bob")).isEqualTo("130");
  }
}
