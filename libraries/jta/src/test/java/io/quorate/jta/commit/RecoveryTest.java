package io.quorate.jta.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.jta.commit.Faults.Fault;
import io.quorate.jta.commit.SimulatedDatabase.State;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// What recovery finds after changes of the cluster or of the application's data sources.
class RecoveryTest {
  private static final long CRASHED = 1;

  private final Faults faults = new Faults(new TreeMap<>(), () -> {}, () -> {});
  private final SimulatedLog log = new SimulatedLog(faults);
  private final SimulatedDatabase database = new SimulatedDatabase("stock", faults, false, true);
  private final SimulatedLog.View crashed = log.open(CRASHED);
  private final Recovery recovery =
      new Recovery(log.open(2), new ActiveTransactions(), Application.UNNAMED);

  private BranchId prepare(TransactionId transaction) throws SQLException {
    Branch branch = database.begin(transaction);
    branch.prepare();
    return branch.id();
  }

  /// @param resource the name that the crashed instance had for the database
  private TransactionId commitAndCrash(String resource) throws SQLException {
    TransactionId transaction = crashed.begin();
    PreparedBranch branch = new PreparedBranch(resource, prepare(transaction), "evidence");
    var _ =
        crashed.decide(new Decision(transaction, Instant.EPOCH, List.of(branch)), new KeyChanges());
    log.endLease(CRASHED);
    return transaction;
  }

  private List<String> inDoubt() {
    return recovery.inDoubt().stream().map(Recovery.InDoubt::resource).toList();
  }

  @Test
  void a_branch_is_committed_although_its_data_source_was_renamed() throws SQLException {
    TransactionId transaction = commitAndCrash("inventory");
    recovery.add(database);

    recovery.run();

    assertEquals(State.COMMITTED, database.stateOf(transaction));
    assertEquals(List.of(), inDoubt());
  }

  @Test
  void a_branch_of_a_missing_data_source_is_in_doubt() throws SQLException {
    TransactionId transaction = commitAndCrash("stock");

    recovery.run();

    assertEquals(State.PREPARED, database.stateOf(transaction));
    assertEquals(List.of("stock"), inDoubt());
  }

  /// Most decisions that a crashed instance leaves belong to transactions that have ended.
  @Test
  void branches_that_hold_locks_are_committed_first() throws SQLException {
    SimulatedDatabase finished = new SimulatedDatabase("accounts", faults, false, true);
    TransactionId first = crashed.begin();
    Branch branch = finished.begin(first);
    branch.prepare();
    branch.commit();
    PreparedBranch prepared = new PreparedBranch("accounts", branch.id(), "evidence");
    var _ = crashed.decide(new Decision(first, Instant.EPOCH, List.of(prepared)), new KeyChanges());
    TransactionId second = commitAndCrash("stock");
    recovery.add(finished);
    recovery.add(database);

    recovery.run();

    assertEquals(State.COMMITTED, database.stateOf(second));
    assertTrue(
        faults.steps().indexOf("recover commit stock")
            < faults.steps().indexOf("recover commit accounts"),
        () -> faults.steps().toString());
  }

  /// Each further request would take until its timeout.
  @Test
  void a_database_that_does_not_answer_is_asked_once_in_each_round() throws SQLException {
    TreeMap<Integer, Fault> planned = new TreeMap<>();
    Faults hanging = new Faults(planned, () -> {}, () -> {});
    SimulatedDatabase accounts = new SimulatedDatabase("accounts", hanging, false, true);
    for (int i = 0; i < 2; i++) {
      TransactionId transaction = crashed.begin();
      Branch branch = accounts.begin(transaction);
      branch.prepare();
      PreparedBranch prepared = new PreparedBranch("accounts", branch.id(), "evidence");
      var _ =
          crashed.decide(
              new Decision(transaction, Instant.EPOCH, List.of(prepared)), new KeyChanges());
    }
    log.endLease(CRASHED);
    recovery.add(accounts);
    int before = hanging.steps().size();
    planned.put(before, Fault.LOST_REQUEST);

    recovery.run();

    assertEquals(
        List.of("scan accounts LOST_REQUEST"),
        hanging.steps().subList(before, hanging.steps().size()));
    assertEquals(List.of("accounts", "accounts"), inDoubt());
    recovery.run();
    assertEquals(List.of(), inDoubt());
  }

  /// The cluster was replaced, for example. Then the branch may have been committed elsewhere.
  @Test
  void a_branch_of_another_decision_log_is_in_doubt() throws SQLException {
    TransactionId transaction = new TransactionId(8, CRASHED, 1);
    var _ = prepare(transaction);
    recovery.add(database);

    recovery.run();

    assertEquals(State.PREPARED, database.stateOf(transaction));
    assertEquals(List.of("stock"), inDoubt());
  }

  @Test
  void a_commit_that_a_failover_has_undone_is_repeated_or_reported_but_never_rolled_back()
      throws SQLException {
    TransactionId transaction = commitAndCrash("stock");
    recovery.add(database);
    recovery.run();
    recovery.run();
    assertEquals(Set.of(), log.decisions());

    database.lag();
    recovery.run();
    assertEquals(State.COMMITTED, database.stateOf(transaction));

    log.dropNotes();
    database.lag();
    recovery.run();
    assertEquals(State.PREPARED, database.stateOf(transaction));
    assertEquals(List.of("stock"), inDoubt());
  }

  @Test
  void the_decisions_of_another_application_are_left_alone() throws SQLException {
    TransactionId transaction = commitAndCrash("shop/stock");
    recovery.add(new SimulatedDatabase("stock", faults, false, true));

    recovery.run();
    recovery.run();

    assertEquals(Set.of(transaction), log.decisions());
    assertEquals(List.of(), inDoubt());
  }

  @Test
  void branches_are_in_doubt_while_their_decision_has_no_answer() throws SQLException {
    TransactionId transaction = crashed.begin();
    CompletableFuture<Boolean> answer = new CompletableFuture<>();

    recovery.reportUntil(
        answer,
        new Decision(
            transaction,
            Instant.EPOCH,
            List.of(new PreparedBranch("stock", prepare(transaction), ""))));
    assertEquals(List.of("stock"), inDoubt());

    answer.complete(false);
    assertEquals(List.of(), inDoubt());
  }
}
