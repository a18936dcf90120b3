package io.quorate.jta.commit;

import io.quorate.jta.OutcomeUnknownException;
import io.quorate.jta.commit.SimulatedDatabase.State;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/// One transaction over some databases, with faults at given steps, and afterwards the recovery by
/// other instances of the application.
final class World {
  private static final int ROUNDS = 4;

  /// What the caller of the commit has learned.
  enum Told {
    COMMITTED,
    ROLLED_BACK,
    UNKNOWN,
    DAMAGED,
    NOTHING
  }

  private final Faults faults;
  private final SimulatedLog log;
  private final List<SimulatedDatabase> databases;
  private final TransactionId transaction;
  private final Recovery ownRecovery;
  private final Told told;

  /// Of the commit. Nobody receives it if the instance has ended.
  private Told answer = Told.NOTHING;

  private final Recovery otherRecovery;
  private long instances;
  private boolean isTakenOver;
  private List<Recovery.InDoubt> inDoubt = List.of();

  /// @param knowsWriters whether a commit knows at its begin that it needs a decision
  World(int size, boolean knowsWriters, SortedMap<Integer, Faults.Fault> planned) {
    this(size, knowsWriters, false, planned);
  }

  /// @param hidesWrites whether the first database seems only to read
  World(
      int size,
      boolean knowsWriters,
      boolean hidesWrites,
      SortedMap<Integer, Faults.Fault> planned) {
    faults = new Faults(planned, this::recover, this::takeOver);
    log = new SimulatedLog(faults);
    databases =
        java.util.stream.IntStream.range(0, size)
            .mapToObj(i -> new SimulatedDatabase("db" + i, faults, i % 2 == 1, knowsWriters))
            .toList();
    if (hidesWrites) {
      databases.get(0).hideWrites();
    }
    ActiveTransactions active = new ActiveTransactions();
    DecisionLog view = log.open(++instances);
    ownRecovery = recovery(view, active);
    otherRecovery = recovery(log.open(++instances), new ActiveTransactions());
    Coordinator coordinator =
        new Coordinator(
            view,
            ownRecovery,
            active,
            new Parallel(Runnable::run),
            new Coordinator.Options(Duration.ZERO, true));
    transaction = coordinator.begin();
    told = faults.survives(() -> answer = commit(coordinator)) ? answer : Told.NOTHING;
    if (told != Told.NOTHING) {
      run(ownRecovery);
      log.deliver();
      run(ownRecovery);
    }
    log.deliver();
    takeOverAll();
    databases.forEach(each -> each.endSession(transaction));
    int lastRound = 0; // a fault in it can make a branch prepared again
    for (int i = 0;
        i < ROUNDS || !planned.subMap(lastRound, faults.steps().size()).isEmpty();
        i++) {
      lastRound = faults.steps().size();
      takeOverAll();
    }
  }

  private Recovery recovery(DecisionLog view, ActiveTransactions active) {
    Recovery recovery = new Recovery(view, active, Application.UNNAMED);
    databases.forEach(recovery::add);
    return recovery;
  }

  private Told commit(Coordinator coordinator) {
    try {
      coordinator.commit(
          transaction,
          databases.stream().map(each -> each.begin(transaction)).toList(),
          new KeyChanges());
      return Told.COMMITTED;
    } catch (RollbackException e) {
      return Told.ROLLED_BACK;
    } catch (OutcomeUnknownException e) {
      return Told.UNKNOWN;
    } catch (HeuristicMixedException | HeuristicRollbackException | SystemException e) {
      return Told.DAMAGED;
    }
  }

  private void recover() {
    run(ownRecovery);
    run(otherRecovery);
  }

  /// Once, while the coordinator works.
  private void takeOver() {
    if (!isTakenOver) {
      isTakenOver = true;
      takeOverAll();
    }
  }

  private void takeOverAll() {
    for (long instance = 1; instance <= instances; instance++) {
      log.endLease(instance);
    }
    Recovery recovery = recovery(log.open(++instances), new ActiveTransactions());
    run(recovery);
    run(recovery); // deletes the decisions that are finished
    inDoubt = recovery.inDoubt();
  }

  private void run(Recovery recovery) {
    var _ = faults.survives(recovery::run);
  }

  Faults faults() {
    return faults;
  }

  Told told() {
    return told;
  }

  List<State> states() {
    return databases.stream().map(each -> each.stateOf(transaction)).toList();
  }

  /// What is wrong after all faults; empty if nothing is.
  String violation() {
    List<State> states = states();
    if (databases.stream().anyMatch(SimulatedDatabase::hasFailedOver)) {
      return silentDamage(states);
    }
    if (states.stream().distinct().count() > 1) {
      return "the databases disagree";
    }
    State state = states.get(0);
    if (state == State.PREPARED || state == State.WORKING) {
      return "the transaction is not finished";
    }
    if (told == Told.COMMITTED && state != State.COMMITTED
        || told == Told.ROLLED_BACK && state != State.ROLLED_BACK
        || told == Told.DAMAGED) {
      return "the caller was told " + told;
    }
    if (!log.decisions().isEmpty() || !inDoubt.isEmpty()) {
      return "the log still has the decision";
    }
    return "";
  }

  /// A failover can lose branches. Then an administrator must learn of it, because the database may
  /// not have answered while the caller was waiting.
  private String silentDamage(List<State> states) {
    if (told == Told.ROLLED_BACK && states.contains(State.COMMITTED)) {
      return "the caller was told ROLLED_BACK";
    }
    boolean isNoticeable = databases.stream().noneMatch(SimulatedDatabase::hasLostCommit);
    return isNoticeable && states.stream().distinct().count() > 1 && inDoubt.isEmpty()
        ? "nobody reports the difference"
        : "";
  }

  @Override
  public String toString() {
    return "%s, told %s: %s".formatted(states(), told, faults.steps());
  }
}
