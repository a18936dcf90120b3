package io.quorate.transaction;

import static io.quorate.transaction.TransactionNodes.OPTIONS;
import static io.quorate.transaction.TransactionNodes.absent;
import static io.quorate.transaction.TransactionNodes.reading;
import static io.quorate.transaction.TransactionNodes.writing;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Conflict;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.session.Sessions;
import io.quorate.simulator.world.World;
import io.quorate.transaction.TransactionResult.AbortReason;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Transactions over the keyspaces of three nodes, one after the other.
class TransactionsTest {
  private static final Duration SOON = Duration.ofSeconds(10);

  @AutoClose private TransactionNodes cluster = new TransactionNodes(1, 3, OPTIONS);
  private World world = cluster.world;

  private void replaceCluster(long seed, int nodes, TransactionOptions options) {
    cluster.close();
    cluster = new TransactionNodes(seed, nodes, options);
    world = cluster.world;
  }

  private TransactionResult commit(Map<String, TransactionPart> parts) {
    return commit(Transaction.of(parts));
  }

  private TransactionResult commit(Transaction transaction) {
    List<TransactionResult> endings = new ArrayList<>();
    cluster.first().coordinator().commit(transaction, endings::add);
    world.await("it is answered", SOON, () -> !endings.isEmpty());
    return endings.getFirst();
  }

  private static KvOperation.Write put(String key, String value) {
    return new Command.Put(Bytes.utf8(key), Bytes.utf8(value));
  }

  private static Map<String, TransactionPart> inNorthAndSouth(String value) {
    return Map.of("north", writing(put("a", value)), "south", writing(put("b", value)));
  }

  /// Prepares a transaction whose coordinator is lost.
  private TransactionId prepareInNorth(TransactionPart work) {
    TransactionId id = new TransactionId(new NodeId(99), 1, 1);
    prepareInNorth(id, work);
    return id;
  }

  private void prepareInNorth(TransactionId id, TransactionPart work) {
    Command.Prepare prepare =
        new Command.Prepare(
            TransactionMetadata.encodeId(id),
            new TransactionMetadata(7, List.of("north", "south"), Protocol.DECISION_LOG).encode(),
            work);
    int before = cluster.prepared().size();
    cluster.first().keyspace("north").submit(prepare, _ -> {});
    world.await("it is prepared", SOON, () -> cluster.prepared().size() > before);
  }

  private DecisionLogAnswer ask(DecisionLogCommand command) {
    List<DecisionLogAnswer> answers = new ArrayList<>();
    cluster
        .first()
        .decisions()
        .submitIdempotent(
            DecisionCommand.encode(command),
            attempts -> {
              if (attempts.last() instanceof io.quorate.runtime.Outcome.Done(var answer, _)) {
                answers.add(answer);
              }
            });
    world.await("the register answers", SOON, () -> !answers.isEmpty());
    return answers.getFirst();
  }

  private Inspection.Report list() {
    List<Optional<Inspection.Report>> reports = new ArrayList<>();
    cluster.first().inspection().list(reports::add);
    world.await("it is listed", SOON, () -> !reports.isEmpty());
    return reports.getFirst().orElseThrow();
  }

  // ---- results

  /// The keyspace was restored from a backup after the transaction had read a later state.
  @Test
  void a_transaction_that_has_read_a_revision_of_the_future_is_aborted() {
    commit(Map.of("north", writing(put("a", "1"))));
    ReadSetEntry read = new ReadSetEntry(Bytes.utf8("a"), Bytes.EMPTY, 1000, 1);
    TransactionPart part = new TransactionPart(List.of(read), List.of(put("a", "2")));
    for (Map<String, TransactionPart> parts :
        List.of(
            Map.of("north", part),
            Map.of("north", part, "south", writing(put("b", "2"))),
            Map.of("north", reading(read)))) {
      assertThat(commit(parts))
          .isEqualTo(new TransactionResult.Aborted(AbortReason.Unavailable.restored("north")));
    }
    assertThat(cluster.value("north", "a")).isEqualTo("1");
  }

  /// The restored keyspace has passed the revision of the read, and nothing has changed since.
  @Test
  void a_transaction_that_has_read_in_another_history_is_aborted() {
    List<Object> opened = new ArrayList<>();
    cluster.first().keyspace("north").keys().group().submit(Sessions.openCommand(7), opened::add);
    world.await("the history begins", SOON, () -> !opened.isEmpty());
    for (TransactionPart part :
        List.of(
            reading(absent("a")),
            new TransactionPart(List.of(absent("a")), List.of(put("b", "1"))))) {
      assertThat(commit(readIn(8, part)))
          .isEqualTo(new TransactionResult.Aborted(AbortReason.Unavailable.restored("north")));
      assertThat(commit(readIn(7, part))).isInstanceOf(TransactionResult.Committed.class);
    }
  }

  /// The only survivor of a cluster was restarted from a snapshot with the earlier history, and has
  /// not applied its log yet.
  @Test
  void a_restarted_node_does_not_take_an_earlier_history_for_the_present_one() {
    replaceCluster(1, 1, OPTIONS);
    submit(Sessions.openCommand(7));
    while (cluster.first().keyspace("north").keys().group().status().snapshotIndex() == 0) {
      submit(Sessions.closeCommand(7));
    }
    List<Bytes> ending = new ArrayList<>();
    TransactionNodes.Host process = cluster.first();
    process
        .keyspace("north")
        .keys()
        .query(
            Consistency.SERIALIZABLE,
            _ -> process.keyspace("north").keys().sessions().commandsAfterLoss(9),
            outcome -> {
              if (outcome instanceof io.quorate.runtime.Outcome.Done(var commands, _)) {
                ending.addAll(commands);
              }
            });
    world.await("the commands are known", SOON, () -> !ending.isEmpty());
    ending.forEach(this::submit);
    world.machine(1).losePower();
    world.machine(1).start();
    List<TransactionResult> results = new ArrayList<>();
    cluster
        .host(1)
        .coordinator()
        .commit(
            readIn(7, new TransactionPart(List.of(absent("a")), List.of(put("b", "1")))),
            results::add);
    world.await("it is answered", SOON, () -> !results.isEmpty());
    assertThat(results)
        .containsExactly(new TransactionResult.Aborted(AbortReason.Unavailable.restored("north")));
  }

  private void submit(Bytes command) {
    List<Object> done = new ArrayList<>();
    cluster.first().keyspace("north").keys().group().submit(command, done::add);
    world.await("it is done", SOON, () -> !done.isEmpty());
  }

  private static Transaction readIn(long history, TransactionPart part) {
    return new Transaction(
        new TreeMap<>(Map.of("north", part)),
        new TreeMap<>(),
        new TreeMap<>(Map.of("north", history)),
        Transaction.AnswerWhen.DECIDED);
  }

  @Test
  void a_transaction_too_large_for_a_full_keyspace_is_refused_before_any_prepare() {
    cluster.fill("south");
    for (Map<String, TransactionPart> parts :
        List.of(inNorthAndSouth("1"), Map.of("south", writing(put("b", "1"))))) {
      assertThat(commit(parts))
          .isEqualTo(
              new TransactionResult.Aborted(new AbortReason.Refused("south", KvError.NO_SPACE)));
    }
    world.advance(SOON);
    assertThat(cluster.prepared()).isEmpty();
    assertThat(cluster.value("north", "a")).isEmpty();
    assertThat(commit(Map.of("north", writing(put("a", "1")), "south", reading(absent("b")))))
        .as("which adds nothing there")
        .isInstanceOf(TransactionResult.Committed.class);
  }

  @Test
  void each_keyspace_applies_its_part_in_one_revision() {
    TransactionResult result =
        commit(
            answeredWhenApplied(
                Map.of(
                    "north", writing(put("a", "1"), put("aa", "1")),
                    "south", writing(put("b", "1")))));
    assertThat(result).isInstanceOf(TransactionResult.Committed.class);
    assertThat(((TransactionResult.Committed) result).revisions())
        .containsExactly(Map.entry("north", 2L), Map.entry("south", 2L));
    assertThat(cluster.value("north", "a") + cluster.value("north", "aa")).isEqualTo("11");
    assertThat(cluster.value("south", "b")).isEqualTo("1");
  }

  @Test
  void a_commit_is_answered_when_decided_and_applied_soon_after() {
    TransactionResult result = commit(inNorthAndSouth("1"));
    assertThat(((TransactionResult.Committed) result).id()).isPresent();
    world.await("it takes effect", SOON, () -> cluster.value("south", "b").equals("1"));
    world.await("nothing is unfinished", SOON, () -> list().transactions().isEmpty());
  }

  @Test
  void an_ended_transaction_does_not_keep_its_writes_in_memory() {
    for (Class<?> result :
        List.of(TransactionResult.Committed.class, TransactionResult.Aborted.class)) {
      WeakReference<TransactionPart> work = writeWhatIsAbsent(result);
      world.advance(Duration.ofMillis(200));
      System.gc();
      assertThat(work.refersTo(null)).as("the work is let go after %s", result).isTrue();
    }
  }

  /// After a reservation has ended.
  private WeakReference<TransactionPart> writeWhatIsAbsent(Class<?> result) {
    Runnable turn =
        cluster.first().keyspace("north").reserve(new KvOperation.Range(Bytes.utf8("a")));
    world.after(Duration.ofMillis(10).toNanos(), turn);
    TransactionPart work = new TransactionPart(List.of(absent("a")), List.of(put("a", "1")));
    assertThat(commit(Map.of("north", work, "south", work))).isInstanceOf(result);
    return new WeakReference<>(work);
  }

  @Test
  void if_one_keyspace_refuses_no_keyspace_changes() {
    commit(Map.of("south", writing(put("b", "0"))));
    TransactionResult result =
        commit(
            Map.of(
                "north",
                writing(put("a", "1")),
                "south",
                new TransactionPart(List.of(absent("b")), List.of(put("c", "1")))));
    assertThat(result)
        .isEqualTo(
            new TransactionResult.Aborted(
                new AbortReason.Conflicting(
                    "south", new Conflict.Changed(Bytes.utf8("b"), Bytes.EMPTY))));
    world.advance(Duration.ofSeconds(1));
    assertThat(cluster.prepared()).isEmpty();
    assertThat(cluster.value("north", "a")).isEmpty();
  }

  @Test
  void a_write_in_one_keyspace_depends_on_reads_in_another() {
    assertThat(commit(Map.of("north", reading(absent("a")), "south", writing(put("b", "1")))))
        .isInstanceOf(TransactionResult.Committed.class);
    commit(Map.of("north", writing(put("a", "1"))));
    assertThat(commit(Map.of("north", reading(absent("a")), "south", writing(put("b", "2")))))
        .isInstanceOf(TransactionResult.Aborted.class);
  }

  @Test
  void one_keyspace_needs_no_second_phase_and_no_decision() {
    TransactionResult result = commit(Map.of("north", writing(put("a", "1")), "south", reading()));
    assertThat(((TransactionResult.Committed) result).id()).isEmpty();
    assertThat(((TransactionResult.Committed) result).revisions())
        .containsExactly(Map.entry("north", 2L));
    assertThat(ask(new DecisionLogCommand.Fence(cluster.first().id(), 0)))
        .as("no epoch was taken")
        .isEqualTo(new DecisionLogAnswer.Fenced(0));
  }

  @Test
  void a_read_only_transaction_locks_nothing_and_changes_nothing() {
    prepareInNorth(reading(absent("a")));
    TransactionResult result =
        commit(Map.of("north", reading(absent("a")), "south", reading(absent("b"))));
    assertThat(result).isInstanceOf(TransactionResult.Committed.class);
    assertThat(((TransactionResult.Committed) result).id()).isEmpty();
  }

  @Test
  void a_read_only_transaction_is_aborted_by_a_changed_or_locked_key() {
    commit(Map.of("south", writing(put("b", "1"))));
    assertThat(commit(Map.of("north", reading(absent("a")), "south", reading(absent("b")))))
        .isEqualTo(
            new TransactionResult.Aborted(
                new AbortReason.Conflicting(
                    "south", new Conflict.Changed(Bytes.utf8("b"), Bytes.EMPTY))));
    TransactionId id = prepareInNorth(writing(put("a", "1")));
    assertThat(commit(Map.of("north", reading(absent("a")))))
        .isEqualTo(
            new TransactionResult.Aborted(
                new AbortReason.Conflicting(
                    "north", new Conflict.Locked(List.of(TransactionMetadata.encodeId(id))))));
  }

  // ---- puts that keep the value

  private static KvOperation.Write keep(String key) {
    return new Command.Put(Bytes.utf8(key), Bytes.EMPTY, 0, false, true, false);
  }

  /// So neither a commit nor a replay of the log needs a file.
  @Test
  void a_prepared_transaction_contains_the_values_that_it_keeps() {
    commit(inNorthAndSouth("1"));
    world.await("it is free", SOON, () -> cluster.prepared().isEmpty());
    cluster.first().delay("south", Duration.ofMillis(100));
    List<TransactionResult> endings = new ArrayList<>();
    cluster
        .first()
        .coordinator()
        .commit(
            Transaction.of(Map.of("north", writing(keep("a")), "south", writing(put("b", "2")))),
            endings::add);
    world.await("it is prepared", SOON, () -> cluster.prepared().size() == 2);
    assertThat(cluster.prepared().getFirst().part().writes()).containsExactly(put("a", "1"));
    assertThat(cluster.prepared().getFirst().part().readSet())
        .extracting(ReadSetEntry::key, ReadSetEntry::count)
        .containsExactly(org.assertj.core.groups.Tuple.tuple(Bytes.utf8("a"), 1L));
    world.await("it is answered", SOON, () -> !endings.isEmpty());
    assertThat(endings.getFirst()).isInstanceOf(TransactionResult.Committed.class);
    assertThat(commit(Map.of("north", writing(keep("a")))))
        .isInstanceOf(TransactionResult.Committed.class);
    assertThat(cluster.value("north", "a")).isEqualTo("1");
  }

  @Test
  void a_value_of_a_missing_key_cannot_be_kept() {
    assertThat(commit(Map.of("north", writing(keep("a")), "south", writing(put("b", "1")))))
        .isEqualTo(
            new TransactionResult.Aborted(new AbortReason.Refused("north", KvError.KEY_NOT_FOUND)));
  }

  @Test
  void values_that_are_kept_count_for_the_size_of_a_transaction() {
    replaceCluster(1, 1, OPTIONS.withSizes(2, 10, 1000));
    List<TransactionResult> endings = new ArrayList<>();
    Coordinator coordinator = cluster.first().coordinator();
    for (String key : List.of("a", "b")) {
      coordinator.commit(
          Transaction.of(Map.of("north", writing(put(key, "x".repeat(600))))), endings::add);
    }
    world.await("they are committed", SOON, () -> endings.size() == 2);
    coordinator.commit(
        Transaction.of(Map.of("north", writing(keep("a"), keep("b")))), endings::add);
    world.await("it is answered", SOON, () -> endings.size() == 3);
    assertThat(endings.getLast())
        .isEqualTo(
            new TransactionResult.Aborted(
                new AbortReason.Refused("north", KvError.REQUEST_TOO_LARGE)));
  }

  // ---- invalid requests

  @Test
  void invalid_requests_are_refused_and_leave_nothing_behind() {
    TransactionPart one = writing(put("a", "1"));
    assertThat(commit(Map.of("north", one, "nowhere", one)))
        .isEqualTo(
            new TransactionResult.Aborted(
                new AbortReason.InvalidRequest("there is no keyspace nowhere")));
    assertThat(commit(Map.of("north", one, "south", writing(put("a", "1"), put("a", "2")))))
        .isEqualTo(
            new TransactionResult.Aborted(new AbortReason.Refused("south", KvError.DUPLICATE_KEY)));
    ReadSetEntry seen = absent("a");
    TransactionPart much = new TransactionPart(Collections.nCopies(129, seen), List.of());
    assertThat(commit(Map.of("north", one, "south", much)))
        .isEqualTo(
            new TransactionResult.Aborted(new AbortReason.Refused("south", KvError.TOO_MANY_OPS)));
    TransactionPart large = writing(put("a", "x".repeat(TransactionOptions.DEFAULT.bytesMax())));
    assertThat(commit(Map.of("north", one, "south", large)).toString())
        .contains("in keyspace south; at most 25510 are allowed");
    assertThat(cluster.prepared()).isEmpty();
    assertThat(cluster.value("north", "a")).isEmpty();
  }

  @Test
  void too_many_keyspaces_are_refused() {
    replaceCluster(1, 1, OPTIONS.withSizes(1, 10, 1000));
    List<TransactionResult> endings = new ArrayList<>();
    cluster.first().coordinator().commit(Transaction.of(inNorthAndSouth("1")), endings::add);
    assertThat(endings)
        .containsExactly(
            new TransactionResult.Aborted(
                new AbortReason.InvalidRequest(
                    "a transaction over 2 keyspaces; at most 1 are allowed")));
  }

  // ---- recovery

  @Test
  void a_transaction_without_a_decision_is_aborted_by_the_keyspaces_leader() {
    TransactionId id = prepareInNorth(writing(put("a", "1")));
    world.advance(OPTIONS.inDoubtAfter().multipliedBy(2));
    assertThat(cluster.prepared()).isEmpty();
    assertThat(ask(decide(id, CommitOutcome.COMMITTED)))
        .as("its coordinator comes too late")
        .isEqualTo(new DecisionLogAnswer.Decided(CommitOutcome.ABORTED));
    assertThat(cluster.value("north", "a")).isEmpty();
  }

  @Test
  void a_committed_transaction_is_applied_everywhere_and_completed() {
    TransactionId id = new TransactionId(cluster.first().id(), 1, 1);
    prepareInNorth(id, writing(put("a", "1")));
    assertThat(ask(decide(id, CommitOutcome.COMMITTED)))
        .isEqualTo(new DecisionLogAnswer.Decided(CommitOutcome.COMMITTED));
    world.advance(OPTIONS.inDoubtAfter().multipliedBy(3));
    assertThat(cluster.value("north", "a")).isEqualTo("1");
    assertThat(ask(decide(id, CommitOutcome.ABORTED))).isEqualTo(new DecisionLogAnswer.Completed());
  }

  /// The coordinator never takes another epoch, which would prune the earlier ones.
  @Test
  void transactions_of_a_removed_coordinator_are_finished_and_pruned() {
    NodeId gone = new NodeId(99);
    TransactionId committed = new TransactionId(gone, 1, 1);
    TransactionId aborted = new TransactionId(gone, 2, 1);
    prepareInNorth(committed, writing(put("a", "1")));
    prepareInNorth(aborted, writing(put("b", "1")));
    ask(decide(committed, CommitOutcome.COMMITTED));
    world.advance(OPTIONS.inDoubtAfter().multipliedBy(5));
    assertThat(cluster.prepared()).isEmpty();
    assertThat(cluster.value("north", "a") + cluster.value("north", "b")).isEqualTo("1");
    for (TransactionId id : List.of(committed, aborted)) {
      assertThat(ask(decide(id, CommitOutcome.COMMITTED)))
          .isEqualTo(new DecisionLogAnswer.Forgotten());
    }
  }

  private static DecisionLogCommand decide(TransactionId id, CommitOutcome outcome) {
    return new DecisionLogCommand.Decide(id, outcome, List.of(new NodeId(10), new NodeId(11)));
  }

  /// The transaction's epoch is closed and pruned, so it cannot be committed.
  @Test
  void a_prepare_that_arrives_after_pruning_is_aborted_and_unlocked() {
    NodeId owner = new NodeId(99);
    ask(new DecisionLogCommand.Fence(owner, 5));
    ask(new DecisionLogCommand.Prune(owner, 5));
    prepareInNorth(writing(put("a", "1")));
    world.advance(OPTIONS.inDoubtAfter().multipliedBy(2));
    assertThat(cluster.prepared()).isEmpty();
    assertThat(cluster.value("north", "a")).isEmpty();
  }

  /// During an upgrade members of two versions see the same prepared transactions.
  @Test
  void a_transaction_prepared_by_a_later_version_is_listed_but_not_recovered() {
    TransactionId id = new TransactionId(new NodeId(99), 1, 1);
    cluster
        .first()
        .keyspace("north")
        .submit(
            new Command.Prepare(
                TransactionMetadata.encodeId(id), Bytes.utf8("later"), writing(put("a", "1"))),
            _ -> {});
    world.await("it is prepared", SOON, () -> cluster.prepared().size() == 1);
    world.advance(Duration.ofSeconds(10));
    assertThat(list().transactions()).extracting(Unfinished::id).containsExactly(id);
    assertThat(cluster.prepared()).hasSize(1);
  }

  @Test
  void locks_survive_the_loss_of_a_leader() {
    prepareInNorth(writing(put("a", "1")));
    cluster.leaderOf("north").orElseThrow().machine().losePower();
    world.await("another leads", SOON, () -> cluster.leaderOf("north").isPresent());
    assertThat(cluster.prepared()).hasSize(1);
    world.advance(OPTIONS.inDoubtAfter().multipliedBy(2));
    assertThat(cluster.prepared()).isEmpty();
  }

  /// A transaction that is committed stays open until all its keyspaces know that.
  @Test
  void a_commit_in_one_keyspace_does_not_wait_for_transactions_over_others() {
    TransactionOptions usual = OPTIONS;
    TransactionOptions options =
        new TransactionOptions(
            usual.voteTimeout(),
            usual.retry(),
            usual.inDoubtAfter(),
            usual.answerWithin(),
            usual.participantsMax(),
            usual.opsMax(),
            usual.bytesMax(),
            1,
            usual.epochLength());
    replaceCluster(1, 3, options);
    TransactionNodes.Host process = cluster.first();
    process.delayOutcomes("south", Duration.ofMinutes(1));
    List<TransactionResult> results = new ArrayList<>();
    process.coordinator().commit(Transaction.of(inNorthAndSouth("1")), results::add);
    world.await("it is committed", SOON, () -> !results.isEmpty());
    process
        .coordinator()
        .commit(Transaction.of(Map.of("west", writing(put("c", "2")))), results::add);
    world.await("both are answered", SOON, () -> results.size() == 2);
    assertThat(results).hasOnlyElementsOfType(TransactionResult.Committed.class);
  }

  // ---- epochs

  private TransactionId commitForId(String value) {
    return ((TransactionResult.Committed) commit(inNorthAndSouth(value))).id().orElseThrow();
  }

  /// An operator who resolves a transaction of the former cluster must not abort one of this one.
  @Test
  void a_cluster_that_is_created_again_uses_no_id_again() {
    TransactionId first = commitForId("1");

    replaceCluster(2, 3, OPTIONS);
    TransactionId second = commitForId("1");
    assertThat(second.owner()).isEqualTo(first.owner());
    assertThat(second.epoch()).isNotEqualTo(first.epoch());
  }

  @Test
  void a_coordinator_whose_epoch_was_closed_takes_the_next_one() {
    long first = commitForId("1").epoch();
    ask(new DecisionLogCommand.Fence(cluster.first().id(), first + 6));
    world.await("it is free", SOON, () -> cluster.prepared().isEmpty());
    assertThat(commit(inNorthAndSouth("2")))
        .isEqualTo(
            new TransactionResult.Aborted(
                new AbortReason.Unavailable("the transaction was closed by another node")));
    world.advance(Duration.ofSeconds(1));
    assertThat(commitForId("3").epoch()).isEqualTo(first + 7);
  }

  @Test
  void completed_transactions_are_pruned_when_the_next_epoch_begins() {
    TransactionId first = commitForId("first");
    for (int i = 1; i < 2 * OPTIONS.epochLength(); i++) {
      assertThat(commit(answeredWhenApplied(inNorthAndSouth("" + i))))
          .isInstanceOf(TransactionResult.Committed.class);
    }
    assertThat(commitForId("last").epoch()).isEqualTo(first.epoch() + 2);
    assertThat(ask(decide(first, CommitOutcome.ABORTED)))
        .isEqualTo(new DecisionLogAnswer.Forgotten());
  }

  /// A keyspace that cannot be reached may not learn the outcome for long.
  @Test
  void the_next_epoch_begins_when_all_transactions_are_decided() {
    replaceCluster(1, 3, OPTIONS.withEpochLength(1));
    TransactionNodes.Host process = cluster.first();
    process.delay("south", Duration.ofMillis(100));
    process.delayOutcomes("south", Duration.ofMinutes(1));
    List<TransactionResult> results = new ArrayList<>();
    process.coordinator().commit(Transaction.of(inNorthAndSouth("1")), results::add);
    world.advance(Duration.ofMillis(1));
    process
        .coordinator()
        .commit(
            Transaction.of(Map.of("north", writing(put("c", "2")), "west", writing(put("d", "2")))),
            results::add);
    world.await("both are answered", Duration.ofSeconds(1), () -> results.size() == 2);
    assertThat(results).hasOnlyElementsOfType(TransactionResult.Committed.class);
  }

  /// It may have no leader.
  @Test
  void the_end_of_an_epoch_does_not_wait_for_a_keyspace_that_does_not_vote() {
    replaceCluster(1, 3, OPTIONS.withEpochLength(1));
    TransactionNodes.Host process = cluster.first();
    process.delay("south", Duration.ofMinutes(1));
    List<TransactionResult> stuck = new ArrayList<>();
    process.coordinator().commit(Transaction.of(inNorthAndSouth("1")), stuck::add);
    world.advance(Duration.ofMillis(50));
    List<TransactionResult> other = new ArrayList<>();
    process
        .coordinator()
        .commit(
            Transaction.of(Map.of("north", writing(put("c", "2")), "west", writing(put("d", "2")))),
            other::add);
    world.await("it is answered", SOON, () -> !other.isEmpty());
    assertThat(other).hasOnlyElementsOfType(TransactionResult.Committed.class);
    assertThat(stuck).isEmpty();
  }

  /// The first transaction fills its epoch and stays undecided, because the decision log cannot be
  /// reached. The second one waits for the next epoch.
  @Test
  void a_transaction_that_gets_no_epoch_in_time_is_aborted() {
    replaceCluster(1, 3, OPTIONS.withEpochLength(1));
    TransactionNodes.Host process = cluster.first();
    process.delay("south", Duration.ofMillis(50));
    List<TransactionResult> first = new ArrayList<>();
    process.coordinator().commit(Transaction.of(inNorthAndSouth("1")), first::add);
    world.await("it is prepared", SOON, () -> cluster.prepared().size() == 2);
    world.machine(2).losePower();
    world.machine(3).losePower();
    List<TransactionResult> second = new ArrayList<>();
    process.coordinator().commit(Transaction.of(inNorthAndSouth("2")), second::add);
    world.advance(OPTIONS.answerWithin().plusMillis(1));
    assertThat(first).singleElement().isInstanceOf(TransactionResult.Unknown.class);
    assertThat(second)
        .containsExactly(
            new TransactionResult.Aborted(
                new AbortReason.Unavailable("the decision log cannot be reached")));
  }

  /// As before, but the second one has waited for a reservation, while a third one has not.
  @Test
  void the_time_for_an_epoch_includes_that_for_reservations() {
    replaceCluster(1, 3, OPTIONS.withEpochLength(1));
    TransactionNodes.Host process = cluster.first();
    process.delay("south", Duration.ofMillis(50));
    process.coordinator().commit(Transaction.of(inNorthAndSouth("1")), _ -> {});
    world.await("it is prepared", SOON, () -> cluster.prepared().size() == 2);
    world.machine(2).losePower();
    world.machine(3).losePower();
    Runnable endReservation = process.keyspace("west").reserve(put("c", "2"));
    List<TransactionResult> second = new ArrayList<>();
    process
        .coordinator()
        .commit(
            Transaction.of(Map.of("north", writing(put("d", "2")), "west", writing(put("c", "2")))),
            second::add);
    world.advance(Duration.ofSeconds(1));
    List<TransactionResult> third = new ArrayList<>();
    process.coordinator().commit(Transaction.of(inNorthAndSouth("3")), third::add);
    world.advance(Duration.ofSeconds(1));
    endReservation.run();
    world.advance(OPTIONS.answerWithin().minusSeconds(2).plusMillis(1));
    assertThat(second)
        .containsExactly(
            new TransactionResult.Aborted(
                new AbortReason.Unavailable("the decision log cannot be reached")));
    assertThat(third).isEmpty();
  }

  /// Another node has closed the epoch. One transaction learns that, and the coordinator takes the
  /// next epoch. The decision log must still be able to answer for the other transaction, which is
  /// undecided.
  @Test
  void a_transaction_aborted_with_its_epoch_is_not_reported_as_committed() {
    TransactionNodes.Host process = cluster.first();
    process.delay("west", Duration.ofMillis(400));
    long epoch = commitForId("1").epoch();
    world.await("it is free", SOON, () -> cluster.prepared().isEmpty());
    List<TransactionResult> late = new ArrayList<>();
    process
        .coordinator()
        .commit(
            Transaction.of(Map.of("south", writing(put("c", "1")), "west", writing(put("d", "1")))),
            late::add);
    world.await("it is prepared", SOON, () -> cluster.prepared().size() == 2);
    ask(new DecisionLogCommand.Fence(process.id(), epoch + 6));
    assertThat(commit(inNorthAndSouth("2"))).isInstanceOf(TransactionResult.Aborted.class);
    world.advance(Duration.ofMillis(50));
    assertThat(commit(inNorthAndSouth("3"))).isInstanceOf(TransactionResult.Committed.class);
    assertThat(late).as("answered too early for this test").isEmpty();
    world.await("it is answered", SOON, () -> !late.isEmpty());
    assertThat(late.getFirst()).isInstanceOf(TransactionResult.Aborted.class);
    world.await("all is free", SOON, () -> cluster.prepared().isEmpty());
    assertThat(cluster.value("south", "c") + cluster.value("west", "d")).isEmpty();
  }

  // ---- callers

  @Test
  void an_exception_in_a_callback_does_not_reach_the_nodes_thread() {
    TransactionNodes.Host process = cluster.first();
    List<String> called = new ArrayList<>();
    List<Map<String, TransactionPart>> each =
        List.of(
            inNorthAndSouth("1"),
            Map.of("north", reading(absent("x")), "south", reading(absent("y"))),
            Map.of("north", writing(put("z", "1"))),
            Map.of("nowhere", writing(put("z", "1"))));
    for (Map<String, TransactionPart> parts : each) {
      process
          .coordinator()
          .commit(
              Transaction.of(parts),
              result -> {
                called.add(result.getClass().getSimpleName());
                throw new IllegalStateException("a mistake of the caller");
              });
    }
    process
        .inspection()
        .list(report -> {
          called.add("list");
          throw new IllegalStateException("a mistake of the caller");
        });
    world.await("all are called", SOON, () -> called.size() == 5);
    world.advance(Duration.ofSeconds(10));
    assertThat(called)
        .containsExactlyInAnyOrder("Committed", "Committed", "Committed", "Aborted", "list");
    assertThat(commit(inNorthAndSouth("2"))).isInstanceOf(TransactionResult.Committed.class);
  }

  @Test
  void a_client_that_waits_for_the_decision_is_answered_when_the_node_closes() {
    List<TransactionResult> endings = new ArrayList<>();
    TransactionNodes.Host process = cluster.host(1);
    assertThat(commit(inNorthAndSouth("0"))).isInstanceOf(TransactionResult.Committed.class);
    world.await("it is free", SOON, () -> cluster.prepared().isEmpty());
    process.delay("south", Duration.ofMillis(200));
    process.coordinator().commit(Transaction.of(inNorthAndSouth("1")), endings::add);
    world.await("it is prepared", SOON, () -> cluster.prepared().size() == 2);
    world.advance(Duration.ofMillis(20)); // this node has applied it, too
    world.machine(2).losePower();
    world.machine(3).losePower();
    world.advance(Duration.ofMillis(300));
    assertThat(endings).as("answered too early for this test").isEmpty();
    process.machine().stop();
    assertThat(endings).singleElement().isInstanceOf(TransactionResult.Unknown.class);
  }

  // ---- operators

  @Test
  void transactions_in_doubt_are_listed() {
    TransactionId id = prepareInNorth(writing(put("a", "1")));
    Inspection.Report report = list();
    assertThat(report.transactions())
        .containsExactly(
            new Unfinished(
                id,
                new TransactionMetadata(7, List.of("north", "south"), Protocol.DECISION_LOG),
                List.of("north"),
                new DecisionLogAnswer.Undecided()));
    assertThat(report.unreachable()).isEmpty();
  }

  @Test
  void an_operator_can_abort_an_undecided_transaction_and_the_log_keeps_the_reason() {
    TransactionId id = prepareInNorth(writing(put("a", "1")));
    assertThat(resolve(id)).isEqualTo(new DecisionLogAnswer.Decided(CommitOutcome.ABORTED));
    world.advance(Duration.ofMillis(300));
    assertThat(cluster.prepared()).isEmpty();
    assertThat(list().resolutions())
        .extracting(Resolution::reason, Resolution::answer)
        .containsExactly(
            org.assertj.core.groups.Tuple.tuple(
                "ann: disk is gone", new DecisionLogAnswer.Decided(CommitOutcome.ABORTED)));
    assertThat(resolve(id))
        .as("the answer to a repeated request")
        .isEqualTo(new DecisionLogAnswer.Decided(CommitOutcome.ABORTED));
  }

  @Test
  void an_operator_cannot_abort_a_committed_transaction() {
    TransactionId id = prepareInNorth(writing(put("a", "1")));
    ask(decide(id, CommitOutcome.COMMITTED));
    assertThat(resolve(id)).isEqualTo(new DecisionLogAnswer.Decided(CommitOutcome.COMMITTED));
    world.advance(Duration.ofMillis(300));
    assertThat(cluster.value("north", "a")).isEqualTo("1");
  }

  @Test
  void an_operator_cannot_abort_a_transaction_that_has_not_begun() {
    TransactionId id = new TransactionId(new NodeId(1), 1, 1);
    assertThat(resolving(id)).isEqualTo(new Inspection.Resolving.NotFound(List.of()));
    assertThat(commit(inNorthAndSouth("1"))).isInstanceOf(TransactionResult.Committed.class);
  }

  private DecisionLogAnswer resolve(TransactionId id) {
    return ((Inspection.Resolving.Resolved) resolving(id)).answer();
  }

  private Inspection.Resolving resolving(TransactionId id) {
    List<Inspection.Resolving> answers = new ArrayList<>();
    cluster.first().inspection().resolve(id, "ann: disk is gone", answers::add);
    world.await("it is resolved", SOON, () -> !answers.isEmpty());
    return answers.getFirst();
  }

  private static Transaction answeredWhenApplied(Map<String, TransactionPart> parts) {
    return new Transaction(
        new TreeMap<>(parts), new TreeMap<>(), new TreeMap<>(), Transaction.AnswerWhen.APPLIED);
  }

  // ---- classic two-phase commit, as earlier releases have left it

  private static final TransactionId OF_ONE = new TransactionId(new NodeId(1), 1, 1);

  /// Gives the first node's log the commits that it has not finished, and says that these are all.
  private void rememberInOne(SortedMap<TransactionId, List<NodeId>> commits) {
    List<Boolean> durable = new ArrayList<>();
    logOfOne().adopt(commits, true, () -> durable.add(true));
    world.advance(Duration.ofMillis(1));
    assertThat(durable).as("before the next recovery").containsExactly(true);
  }

  private CoordinatorLog logOfOne() {
    return cluster.host(1).coordinatorLog();
  }

  @Test
  void keys_stay_locked_until_their_coordinator_is_back_and_aborts() {
    rememberInOne(new TreeMap<>());
    world.machine(1).losePower();
    prepareClassic(OF_ONE, "a");
    world.advance(Duration.ofMinutes(1));
    assertThat(cluster.prepared()).hasSize(1);
    assertThat(list().transactions().getFirst().decision())
        .isEqualTo(new DecisionLogAnswer.Undecided());
    assertThat(resolving(OF_ONE)).isEqualTo(new Inspection.Resolving.Bound(OF_ONE));
    assertThat(cluster.prepared()).hasSize(1);
    world.machine(1).start();
    world.await("it is ended", SOON, () -> cluster.prepared().isEmpty());
    assertThat(cluster.value("north", "a")).isEmpty();
    assertThat(commit(inNorthAndSouth("2"))).isInstanceOf(TransactionResult.Committed.class);
  }

  @Test
  void a_restarted_coordinator_finishes_the_commits_in_its_log() {
    NodeId north = cluster.first().keyspace("north").id();
    prepareClassic(OF_ONE, "a");
    rememberInOne(new TreeMap<>(Map.of(OF_ONE, List.of(north))));
    world.machine(1).losePower();
    world.advance(Duration.ofSeconds(2));
    assertThat(cluster.prepared()).hasSize(1);
    world.machine(1).start();
    world.await(
        "it is finished",
        SOON,
        () -> cluster.prepared().isEmpty() && logOfOne().commits().isEmpty());
    assertThat(cluster.value("north", "a")).isEqualTo("1");
  }

  /// The log was damaged and replaced. It may have contained the commit.
  @Test
  void a_transaction_whose_coordinator_lost_its_log_stays_in_doubt_until_an_operator_decides() {
    long sequence = 0;
    TransactionRecovery recovery = cluster.host(1).recovery();
    for (CommitOutcome outcome : CommitOutcome.values()) {
      TransactionId id = new TransactionId(new NodeId(1), 0, ++sequence);
      String key = outcome.name();
      prepareClassic(id, key);
      world.advance(Duration.ofMinutes(1));
      assertThat(cluster.prepared()).hasSize(1);
      assertThat(recovery.inDoubt()).as("and nothing that has ended").containsExactly(id);
      assertThat(deciding(2, id, outcome))
          .as("by a node that cannot know")
          .isEqualTo(new Inspection.Resolving.Bound(id));
      assertThat(cluster.prepared()).hasSize(1);
      assertThat(deciding(1, id, outcome))
          .isEqualTo(new Inspection.Resolving.Resolved(new DecisionLogAnswer.Decided(outcome)));
      assertThat(cluster.prepared()).isEmpty();
      assertThat(cluster.value("north", key))
          .isEqualTo(outcome == CommitOutcome.COMMITTED ? "1" : "");
    }
  }

  @Test
  void any_node_can_end_transactions_of_a_removed_coordinator() {
    TransactionId id = new TransactionId(new NodeId(99), 1, 1);
    prepareClassic(id, "a");
    world.advance(Duration.ofMinutes(1));
    assertThat(cluster.prepared()).hasSize(1);
    assertThat(deciding(2, id, CommitOutcome.COMMITTED))
        .isEqualTo(
            new Inspection.Resolving.Resolved(
                new DecisionLogAnswer.Decided(CommitOutcome.COMMITTED)));
    assertThat(cluster.value("north", "a")).isEqualTo("1");
  }

  @Test
  void an_operator_cannot_choose_an_outcome_that_the_coordinator_or_the_decision_log_knows() {
    world.machine(1).losePower();
    prepareClassic(OF_ONE, "a");
    assertThat(deciding(2, OF_ONE, CommitOutcome.ABORTED))
        .isEqualTo(new Inspection.Resolving.Bound(OF_ONE));
    TransactionId other = new TransactionId(new NodeId(99), 1, 1);
    prepareInNorth(other, writing(put("other", "1")));
    assertThat(deciding(2, other, CommitOutcome.COMMITTED))
        .isEqualTo(new Inspection.Resolving.Registered(other));
  }

  private void prepareClassic(TransactionId id, String key) {
    TransactionMetadata metadata =
        new TransactionMetadata(7, List.of("north", "south"), Protocol.TWO_PHASE);
    Command.Prepare prepare =
        new Command.Prepare(
            TransactionMetadata.encodeId(id), metadata.encode(), writing(put(key, "1")));
    cluster.first().keyspace("north").submit(prepare, _ -> {});
    world.await("it is prepared", SOON, () -> cluster.prepared().size() == 1);
  }

  private Inspection.Resolving deciding(int machine, TransactionId id, CommitOutcome outcome) {
    List<Inspection.Resolving> answers = new ArrayList<>();
    cluster.host(machine).inspection().decide(id, outcome, "ann: disk is gone", answers::add);
    world.await("it is decided", SOON, () -> !answers.isEmpty());
    return answers.getFirst();
  }

  // ---- keyspaces that are dropped

  private KeyspaceLock.Result closeNorth() {
    List<KeyspaceLock.Result> attempts = new ArrayList<>();
    TransactionNodes.Host process = cluster.first();
    KeyspaceLock.acquire(process.keyspace("north"), process.id(), process, attempts::add);
    world.await("an answer comes", SOON, () -> !attempts.isEmpty());
    return attempts.getFirst();
  }

  @Test
  void a_locked_keyspace_refuses_transactions_until_it_is_released() {
    KeyspaceLock.Result attempt = closeNorth();
    assertThat(commit(inNorthAndSouth("1")))
        .isInstanceOfSatisfying(
            TransactionResult.Aborted.class,
            aborted -> assertThat(aborted.reason()).isInstanceOf(AbortReason.Conflicting.class));
    ((KeyspaceLock.Result.Acquired) attempt).lock().release();
    world.await("it is open", SOON, () -> cluster.prepared().isEmpty());
    assertThat(commit(inNorthAndSouth("1"))).isInstanceOf(TransactionResult.Committed.class);
  }

  @Test
  void a_keyspace_with_a_prepared_transaction_cannot_be_locked() {
    TransactionId id = prepareInNorth(writing(put("a", "1")));
    assertThat(closeNorth()).isEqualTo(new KeyspaceLock.Result.Conflicting(List.of(id)));
    assertThat(cluster.prepared()).hasSize(1);
  }

  @Test
  void recovery_releases_a_lost_keyspace_lock_without_a_record_in_the_decision_log() {
    closeNorth();
    TransactionId id = list().transactions().getFirst().id();
    world.await("it is open", SOON, () -> cluster.prepared().isEmpty());
    assertThat(ask(new DecisionLogCommand.Complete(id)))
        .isEqualTo(new DecisionLogAnswer.Forgotten());
    assertThat(commit(inNorthAndSouth("1"))).isInstanceOf(TransactionResult.Committed.class);
  }

  @Test
  void a_commit_is_completed_if_its_keyspace_was_dropped() {
    TransactionId id = prepareInNorth(writing(put("a", "1")));
    NodeId north = cluster.first().keyspace("north").id();
    NodeId gone = new NodeId(77);
    ask(new DecisionLogCommand.Decide(id, CommitOutcome.COMMITTED, List.of(north, gone)));
    world.advance(Duration.ofSeconds(5));
    assertThat(list().transactions()).as("nobody knows where the other is").isNotEmpty();
    cluster.drop(gone);
    world.await("it is forgotten", SOON, () -> list().transactions().isEmpty());
    assertThat(cluster.value("north", "a")).isEqualTo("1");
  }
}
