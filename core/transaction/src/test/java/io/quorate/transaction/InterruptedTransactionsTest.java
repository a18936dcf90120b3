package io.quorate.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResult;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.format.KvCodec;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.runtime.StateFiles;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.session.Sessions;
import io.quorate.store.KvStateMachine;
import io.quorate.transaction.InterruptedTransactions.Interrupted;
import io.quorate.transaction.InterruptedTransactions.Part;
import io.quorate.transaction.InterruptedTransactions.PartState;
import io.quorate.transaction.InterruptedTransactions.Status;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// The logs of two keyspaces and of the decisions, each of which ends too early.
class InterruptedTransactionsTest {
  private static final NodeId OWNER = new NodeId(7);
  private static final long SOUTH = 11;

  private final InterruptedTransactions transactions = new InterruptedTransactions();
  private final StateMachine<?> north = transactions.replay("north", 10);
  private final StateMachine<?> south = transactions.replay("south", SOUTH);
  private final DecisionLogMachine decisions = new DecisionLogMachine();

  private static TransactionId id(long sequence) {
    return new TransactionId(OWNER, 5, sequence);
  }

  private static Bytes key(long sequence) {
    return Bytes.utf8("k" + sequence);
  }

  private static void apply(StateMachine<?> keyspace, Command command) {
    var _ = keyspace.apply(1, Sessions.plainCommand(KvCodec.encode(command)));
  }

  private static void prepare(long sequence, StateMachine<?> keyspace) {
    prepare(sequence, keyspace, Protocol.DECISION_LOG);
  }

  private static void prepare(long sequence, StateMachine<?> keyspace, Protocol protocol) {
    TransactionMetadata metadata = new TransactionMetadata(1, List.of("north", "south"), protocol);
    apply(
        keyspace,
        new Command.Prepare(
            TransactionMetadata.encodeId(id(sequence)),
            metadata.encode(),
            new TransactionPart(
                List.of(), List.of(new Command.Put(key(sequence), Bytes.utf8("1"))))));
  }

  private static void finish(long sequence, StateMachine<?> keyspace, boolean commit) {
    apply(keyspace, new Command.Finish(TransactionMetadata.encodeId(id(sequence)), commit));
  }

  private int preparedInSouth() {
    return southPrepared().size();
  }

  private List<Command.Prepare> southPrepared() {
    Sessions<KvStateMachine, KvResult> copy = new KvStateMachine().withSessions();
    try {
      load(south, copy);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return copy.state().store().prepared();
  }

  private static Part part(String keyspace, PartState trace, long sequence) {
    return new Part(keyspace, trace, List.of(key(sequence)));
  }

  @Test
  void a_transaction_applied_in_one_keyspace_is_committed_where_it_is_prepared() {
    prepare(1, north);
    prepare(1, south);
    finish(1, north, true);
    List<Interrupted> found = transactions.list(decisions);
    assertThat(found)
        .containsExactly(
            new Interrupted(
                id(1),
                Status.COMMITTED,
                List.of(
                    part("north", PartState.WRITTEN, 1), part("south", PartState.PREPARED, 1))));
    assertThat(transactions.completions(found)).containsOnlyKeys(SOUTH);
    Objects.requireNonNull(transactions.completions(found).get(SOUTH))
        .forEach(command -> south.apply(2, command));
    assertThat(transactions.list(decisions)).as("written everywhere").isEmpty();
  }

  @Test
  void missing_and_undecided_transactions_are_listed_but_not_aborted_ones() {
    prepare(1, north);
    finish(1, north, true);
    prepare(2, north);
    prepare(3, north);
    prepare(3, south);
    finish(3, north, false);
    List<Interrupted> found = transactions.list(decisions);
    Part missing = new Part("south", PartState.MISSING, List.of());
    assertThat(found)
        .containsExactly(
            new Interrupted(
                id(1), Status.COMMITTED, List.of(part("north", PartState.WRITTEN, 1), missing)),
            new Interrupted(
                id(2), Status.ABORTED, List.of(part("north", PartState.PREPARED, 2), missing)));
    complete(found);
    assertThat(transactions.list(decisions)).extracting(Interrupted::id).containsExactly(id(1));
  }

  /// The coordinator is lost, and nobody else would tell the second keyspace.
  @Test
  void an_abort_by_classic_two_phase_commit_reaches_all_keyspaces() {
    prepare(1, north, Protocol.TWO_PHASE);
    prepare(1, south, Protocol.TWO_PHASE);
    finish(1, north, false);
    assertThat(preparedInSouth()).isOne();
    List<Interrupted> found = transactions.list(decisions);
    assertThat(found).as("it has no effect anywhere").isEmpty();
    complete(found);
    assertThat(preparedInSouth()).isZero();
  }

  @Test
  void an_operator_chooses_the_outcome_if_no_keyspace_knows_it() {
    prepare(1, south, Protocol.TWO_PHASE);
    List<Interrupted> found = transactions.list(decisions);
    assertThat(found).extracting(Interrupted::status).containsExactly(Status.IN_DOUBT);
    complete(found);
    assertThat(preparedInSouth()).isOne();
  }

  /// A majority had finished it, but not this member. An abort would undo half of it.
  @Test
  void an_operator_chooses_the_outcome_if_the_decision_was_deleted() {
    prepare(1, south);
    deleteDecisions();
    List<Interrupted> found = transactions.list(decisions);
    assertThat(found).extracting(Interrupted::status).containsExactly(Status.IN_DOUBT);
    complete(found);
    Command.Prepare prepared = southPrepared().getFirst();
    assertThat(TransactionMetadata.decodeId(prepared.transaction()))
        .isEqualTo(found.getFirst().id());
    assertThat(TransactionMetadata.decode(prepared.note()).protocol())
        .as("recovery does not abort it")
        .isEqualTo(Protocol.TWO_PHASE);
    assertThat(prepared.part().writes()).hasSize(1);
    assertThat(transactions.list(decisions)).as("after another loss").isEqualTo(found);
    complete(found);
    assertThat(southPrepared()).containsExactly(prepared);
  }

  /// The first recovery has made one keyspace take a snapshot, so only the other knows the former
  /// id.
  @Test
  void a_transaction_stays_in_doubt_after_another_loss() throws IOException {
    prepare(1, north);
    prepare(1, south);
    deleteDecisions();
    List<Interrupted> found = transactions.list(decisions);
    complete(found);

    InterruptedTransactions second = new InterruptedTransactions();
    load(north, second.replay("north", 10));
    StateMachine<?> replayed = second.replay("south", SOUTH);
    prepare(1, replayed);
    finish(1, replayed, false);
    apply(replayed, southPrepared().getFirst());
    assertThat(second.list(decisions)).isEqualTo(found);
    assertThat(second.completions(found)).isEmpty();
  }

  /// A majority had finished it, but the log of one keyspace ends earlier on this member.
  @Test
  void a_finished_transaction_is_listed_if_a_complete_log_lacks_it() {
    write(1, north);
    deleteDecisions();
    assertThat(transactions.list(decisions))
        .containsExactly(
            new Interrupted(
                id(1),
                Status.COMMITTED,
                List.of(
                    part("north", PartState.WRITTEN, 1),
                    new Part("south", PartState.MISSING, List.of()))));
  }

  @Test
  void a_finished_transaction_is_listed_if_it_is_later_than_the_snapshot() throws IOException {
    StateMachine<?> earlier = new KvStateMachine().withSessions();
    prepare(1, earlier);
    write(2, earlier);
    load(earlier, south);
    finish(1, south, true);
    write(3, south);
    for (long sequence = 1; sequence <= 4; sequence++) {
      write(sequence, north);
    }
    deleteDecisions();
    assertThat(transactions.list(decisions)).extracting(Interrupted::id).containsExactly(id(4));
  }

  private static void write(long sequence, StateMachine<?> keyspace) {
    prepare(sequence, keyspace);
    finish(sequence, keyspace, true);
  }

  private static void load(StateMachine<?> source, StateMachine<?> target) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    source.view().writeTo(out);
    target.load(new ByteArrayInputStream(out.toByteArray())).run();
  }

  private void deleteDecisions() {
    for (DecisionLogCommand command :
        List.of(new DecisionLogCommand.Fence(OWNER, 6), new DecisionLogCommand.Prune(OWNER, 6))) {
      var _ = decisions.apply(1, DecisionCommand.encode(command));
    }
  }

  private void complete(List<Interrupted> found) {
    transactions
        .completions(found)
        .forEach((group, commands) ->
            commands.forEach(command -> (group == SOUTH ? south : north).apply(2, command)));
  }

  /// The entry by which the owner took epoch 5 is lost. The next epoch must not be 5 again.
  @Test
  void no_transaction_id_is_used_again() {
    prepare(1, north);
    transactions.fences().forEach(fence -> decisions.apply(1, fence));
    var _ = decisions.apply(2, DecisionCommand.encode(new DecisionLogCommand.TakeEpoch(OWNER, 6)));
    assertThat(decisions.log().openEpoch(OWNER)).isEqualTo(7);
  }

  /// The snapshot of a large keyspace names files that have the keys and values.
  @Test
  void a_keyspace_continues_from_a_snapshot_with_files() throws IOException {
    Sessions<KvStateMachine, KvResult> large = new KvStateMachine().withSessions();
    large.useFiles(new FilesInMemory());
    for (int i = 0; i < 3; i++) {
      apply(large, new Command.Put(key(i), Bytes.wrap(new byte[1 << 20])));
      large.runMaintenance();
    }
    prepare(1, large);
    StateMachine.View view = large.view();
    assertThat(view.files()).isNotEmpty();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    view.saveTo(out);
    north.load(new ByteArrayInputStream(out.toByteArray()), view.files()).run();
    finish(1, north, true);
    assertThat(transactions.list(decisions))
        .extracting(Interrupted::status)
        .containsExactly(Status.COMMITTED);
  }

  /// Does background work at once.
  private static final class FilesInMemory implements StateFiles {
    private final SnapshotStore store;

    FilesInMemory() throws IOException {
      this.store = SnapshotStore.open(new MemoryDisk());
    }

    @Override
    public StateFile create() throws IOException {
      return store.createFile(SOUTH);
    }

    @Override
    public void release(StateFile file) {}

    @Override
    public <T> void background(Callable<T> work, Consumer<T> done) {
      try {
        done.accept(work.call());
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public boolean damaged(StateFile file, IOException why) {
      throw new AssertionError(why);
    }
  }
}
