package io.quorate.jta.commit;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.jta.commit.Faults.Fault;
import io.quorate.jta.commit.SimulatedDatabase.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConcurrentRecoveryTest {
  /// The last commit of the coordinator and the attempt to repeat it.
  private static final List<Integer> LOST_COMMITS = List.of(8, 9);

  /// Does something before each decision, and before and after each read.
  private record ObservedLog(
      DecisionLog log, Runnable beforeDecision, Runnable beforeRead, Runnable afterRead)
      implements DecisionLog {
    @Override
    public TransactionId begin() {
      return log.begin();
    }

    @Override
    public CompletableFuture<Boolean> decide(Decision decision, KeyChanges changes) {
      beforeDecision.run();
      return log.decide(decision, changes);
    }

    @Override
    public void forget(TransactionId transaction) {
      log.forget(transaction);
    }

    @Override
    public Set<TransactionId> forgotten() {
      return log.forgotten();
    }

    @Override
    public boolean isOwn(TransactionId transaction) {
      return log.isOwn(transaction);
    }

    @Override
    public Memory recall(TransactionId transaction) {
      return log.recall(transaction);
    }

    @Override
    public void dropOldNotes(boolean allAnswer) {}

    @Override
    public Content read() {
      beforeRead.run();
      Content content = log.read();
      afterRead.run();
      return content;
    }
  }

  /// The commit waits before its decision until recovery has read the log without it, and then
  /// recovery until the commit has ended. That ends without one database, which it leaves to
  /// recovery.
  @Test
  void a_transaction_that_is_decided_during_recovery_is_not_rolled_back() {
    TreeMap<Integer, Fault> planned = new TreeMap<>();
    LOST_COMMITS.forEach(step -> planned.put(step, Fault.LOST_REQUEST));
    Faults faults = new Faults(planned, () -> {}, () -> {});
    CompletableFuture<Void> isPrepared = new CompletableFuture<>();
    CompletableFuture<Void> hasRead = new CompletableFuture<>();
    CompletableFuture<Void> hasCommitted = new CompletableFuture<>();
    ObservedLog log =
        new ObservedLog(
            new SimulatedLog(faults).open(1),
            () -> {
              isPrepared.complete(null);
              hasRead.join();
            },
            () -> {},
            () -> {
              hasRead.complete(null);
              hasCommitted.join();
            });
    SimulatedDatabase first = new SimulatedDatabase("first", faults, false, false);
    SimulatedDatabase second = new SimulatedDatabase("second", faults, false, false);
    ActiveTransactions active = new ActiveTransactions();
    Recovery recovery = new Recovery(log, active, Application.UNNAMED);
    recovery.add(first);
    recovery.add(second);
    Coordinator coordinator =
        new Coordinator(
            log,
            recovery,
            active,
            new Parallel(Runnable::run),
            new Coordinator.Options(Duration.ZERO, true));
    TransactionId id = coordinator.begin();
    List<Branch> branches = List.of(first.begin(id), second.begin(id));

    CompletableFuture<Void> commit =
        CompletableFuture.runAsync(() -> {
          try {
            coordinator.commit(id, branches, new KeyChanges());
          } catch (Exception e) {
            throw new IllegalStateException(e);
          } finally {
            hasCommitted.complete(null);
          }
        });
    isPrepared.join();
    recovery.run();
    commit.join();

    assertEquals(State.COMMITTED, first.stateOf(id));
    assertEquals(State.PREPARED, second.stateOf(id), () -> faults.steps().toString());
    recovery.run();
    assertEquals(State.COMMITTED, second.stateOf(id));
  }

  /// A futile attempt to finish a branch costs a new connection.
  @Test
  void recovery_leaves_transactions_alone_that_their_coordinators_finish() {
    Deque<Runnable> commits = new ArrayDeque<>();
    Faults faults =
        new Faults(
            new TreeMap<>(Map.of(7, Fault.TAKEOVER_AFTER, 14, Fault.TAKEOVER_AFTER)),
            () -> {},
            () -> commits.remove().run());
    ActiveTransactions active = new ActiveTransactions();
    SimulatedDatabase database = new SimulatedDatabase("stock", faults, false, true);
    DecisionLog decisions = new SimulatedLog(faults).open(1);
    Runnable decide = () -> commits.add(decide(decisions, active, database));
    Runnable beforeRead =
        () -> {
          decide.run();
          commits.remove().run();
          decide.run();
        };
    Recovery recovery =
        new Recovery(
            new ObservedLog(decisions, () -> {}, beforeRead, () -> {}),
            active,
            Application.UNNAMED);
    recovery.add(database);
    decide.run();
    active.remove(new TransactionId(7, 1, 1));
    commits.clear(); // abandoned
    decide.run();
    commits.remove().run(); // finished before the round
    decide.run();

    recovery.run();

    assertEquals(
        List.of(
            "scan stock TAKEOVER_AFTER",
            "commit stock",
            "prepare stock",
            "decide",
            "commit stock",
            "prepare stock",
            "decide",
            "recover commit stock TAKEOVER_AFTER",
            "commit stock"),
        faults.steps().subList(7, faults.steps().size()));
  }

  /// Prepares and decides a transaction.
  ///
  /// @return the rest of its commit
  private static Runnable decide(
      DecisionLog log, ActiveTransactions active, SimulatedDatabase database) {
    TransactionId id = log.begin();
    active.add(id);
    Branch branch = database.begin(id);
    assertDoesNotThrow(branch::prepare);
    PreparedBranch prepared = new PreparedBranch(database.name(), branch.id(), "evidence");
    var _ = log.decide(new Decision(id, Instant.EPOCH, List.of(prepared)), new KeyChanges());
    return () -> {
      assertDoesNotThrow(branch::commit);
      log.forget(id);
      active.remove(id);
    };
  }
}
