package io.quorate.jta.commit;

import io.quorate.jta.OutcomeUnknownException;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Commits the transactions of this instance by two-phase commit with presumed abort.
///
/// What it cannot finish itself it leaves to [Recovery]. Thread-safe.
public final class Coordinator {
  private static final System.Logger LOG = System.getLogger(Coordinator.class.getName());

  /// Prepare, decide and commit. Each may take [Options#atMost].
  private static final int PHASES = 3;

  private final DecisionLog log;
  private final Recovery recovery;
  private final ActiveTransactions active;
  private final Parallel parallel;
  private final Options options;
  private final Completions completions = new Completions();
  private volatile boolean hasNeededRecovery;

  /// @param atMost how long a commit waits for the decision, and then for databases that fail
  /// @param awaitsDatabases whether a commit returns only when all databases show it, or else when
  ///   the decision is durable
  public record Options(Duration atMost, boolean awaitsDatabases) {}

  public Coordinator(
      DecisionLog log,
      Recovery recovery,
      ActiveTransactions active,
      Parallel parallel,
      Options options) {
    this.log = log;
    this.recovery = recovery;
    this.active = active;
    this.parallel = parallel;
    this.options = options;
  }

  public TransactionId begin() {
    TransactionId id = log.begin();
    active.add(id);
    return id;
  }

  /// The caller of [#commit] or [#rollback] counts it here, at the moment from which nothing else
  /// can end the transaction.
  public Completions completions() {
    return completions;
  }

  /// Waits for the commits and rollbacks that are under way.
  public void drain() throws InterruptedException {
    int left = completions.await(options.atMost.multipliedBy(PHASES));
    if (left > 0) {
      LOG.log(
          Level.WARNING,
          "closing although {0} transactions have not ended: their prepared branches hold locks until another instance runs",
          left);
    }
  }

  /// Whether any transaction was left to [Recovery].
  public boolean hasNeededRecovery() {
    return hasNeededRecovery;
  }

  /// Rolls a transaction back that [#commit] was not called for.
  public void rollback(TransactionId id, List<Branch> branches) {
    rollback(id, branches, Branch::rollback);
  }

  private void rollback(TransactionId id, List<Branch> branches, Parallel.Action<Branch> rollback) {
    if (parallel.succeeded(branches, rollback).contains(false)) {
      leaveToRecovery(id, branches);
    } else {
      end(id, branches);
    }
  }

  /// Rolls back branches of which some may be prepared.
  private void abort(TransactionId id, List<Branch> branches) throws HeuristicMixedException {
    Queue<String> damage = new ConcurrentLinkedQueue<>();
    rollback(
        id,
        branches,
        branch -> {
          try {
            branch.rollback();
          } catch (HeuristicCommitException e) {
            damage.add(String.valueOf(e.getMessage()));
            throw e;
          }
        });
    if (!damage.isEmpty()) {
      throw new HeuristicMixedException(
          "the transaction is rolled back, but " + String.join("; ", damage));
    }
  }

  /// Commits a transaction. Returns normally only if it is certainly committed.
  ///
  /// @throws RollbackException if it is certainly rolled back
  /// @throws OutcomeUnknownException if neither is known in time
  /// @throws HeuristicMixedException if someone else has rolled prepared branches back, or a
  ///   database has lost them
  /// @throws HeuristicRollbackException if that has happened to all of them
  public void commit(TransactionId id, List<Branch> branches, KeyChanges changes)
      throws RollbackException,
          SystemException,
          HeuristicMixedException,
          HeuristicRollbackException {
    boolean needsDecision =
        !changes.isEmpty() || branches.stream().filter(Branch::hasWritten).count() > 1;
    List<Writer> writers = endWork(id, branches, needsDecision);
    List<Branch> written = writers.stream().map(Writer::branch).toList();
    List<Branch> readers = branches.stream().filter(each -> !written.contains(each)).toList();
    try {
      if (needsDecision) {
        commitPrepared(id, written, writers, changes);
      } else if (writers.size() > 1) {
        prepare(id, written, writers);
        commitPrepared(id, written, writers, changes);
      } else if (writers.isEmpty()) {
        end(id, written);
      } else {
        commitOnePhase(id, written, writers.get(0));
      }
      commitReaders(id, readers, needsDecision || !writers.isEmpty());
    } catch (OutcomeUnknownException e) {
      readers.stream()
          .filter(reader -> !reader.hasOnlyRead())
          .forEach(reader ->
              LOG.log(
                  Level.WARNING,
                  "branch {0} has no writes and is rolled back, although its transaction may be committed: its notifications and changes of foreign tables are lost",
                  reader.id()));
      throw e;
    } finally {
      var unused = parallel.succeeded(readers, Branch::rollback); // those that have not ended
      readers.forEach(Branch::close);
    }
  }

  /// Branches without evidence end after the outcome, because they may have effects all the same.
  ///
  /// @param hasChanged whether something else is committed
  private void commitReaders(TransactionId id, List<Branch> readers, boolean hasChanged)
      throws HeuristicMixedException, OutcomeUnknownException {
    SQLException failure = null;
    for (Branch reader : readers) {
      try {
        reader.commitOnePhase();
      } catch (SQLException e) {
        LOG.log(
            Level.WARNING,
            "cannot end branch {0}, which seems only to have read: {1}",
            reader.id(),
            e.getMessage());
        failure = reader.hasOnlyRead() ? failure : e;
      }
    }
    if (failure != null) {
      String message =
          "a branch of transaction %s without writes could not be committed, so its notifications and changes of foreign tables may be lost: %s"
              .formatted(id, failure.getMessage());
      if (hasChanged) {
        throw new HeuristicMixedException(message);
      }
      throw unknown(message, failure);
    }
  }

  /// A branch that has written something.
  private record Writer(Branch branch, String evidence) {
    PreparedBranch prepared() {
      return new PreparedBranch(branch.resource().name(), branch.id(), evidence);
    }
  }

  /// Prepares the branches that have written something, if it is clear that there will be a
  /// decision.
  private List<Writer> endWork(TransactionId id, List<Branch> branches, boolean needsDecision)
      throws RollbackException, HeuristicMixedException {
    try {
      return parallel.map(branches, branch -> endWork(branch, needsDecision)).stream()
          .flatMap(Optional::stream)
          .toList();
    } catch (SQLException e) {
      abort(id, branches);
      throw rolledBack("a database has refused the transaction", e);
    }
  }

  private static Optional<Writer> endWork(Branch branch, boolean needsDecision)
      throws SQLException {
    if (needsDecision && branch.hasWritten()) {
      return Optional.of(new Writer(branch, branch.endAndPrepare()));
    }
    Optional<String> evidence = branch.end();
    if (evidence.isPresent() && needsDecision) {
      branch.prepare();
    }
    return evidence.map(written -> new Writer(branch, written));
  }

  // ---- one database

  /// A single database decides alone. If its answer is lost, the database is asked again.
  private void commitOnePhase(TransactionId id, List<Branch> branches, Writer writer)
      throws RollbackException, OutcomeUnknownException {
    try {
      writer.branch.commitOnePhase();
      end(id, branches);
    } catch (SQLException e) {
      end(id, branches);
      BranchState state =
          Recovery.awaitEnd(writer.branch.resource(), writer.prepared(), options.atMost);
      if (state == BranchState.ROLLED_BACK) {
        throw rolledBack("the database has refused the commit", e);
      }
      if (state != BranchState.COMMITTED) {
        throw unknown(
            "database %s does not tell whether it has committed transaction %s"
                .formatted(writer.branch.resource().name(), id),
            e);
      }
    }
  }

  // ---- several databases, or keyspaces

  private void commitPrepared(
      TransactionId id, List<Branch> branches, List<Writer> writers, KeyChanges changes)
      throws RollbackException,
          OutcomeUnknownException,
          HeuristicMixedException,
          HeuristicRollbackException {
    Decision decision =
        new Decision(id, Instant.now(), writers.stream().map(Writer::prepared).toList());
    if (!isCommitted(decision, branches, changes)) {
      abort(id, branches);
      throw rolledBack(
          "the cluster has refused the decision: a key has changed, the lease of this instance has ended, or the log has warned of another reason",
          null);
    }
    if (options.awaitsDatabases || branches.stream().anyMatch(Branch::isBorrowed)) {
      commitBranches(decision, branches, writers);
    } else {
      completions.begin();
      parallel.start(() -> {
        try {
          commitBranches(decision, branches, writers);
        } catch (HeuristicMixedException | HeuristicRollbackException e) {
          // Recovery reports it.
        } finally {
          completions.end();
        }
      });
    }
  }

  private void prepare(TransactionId id, List<Branch> branches, List<Writer> writers)
      throws RollbackException, HeuristicMixedException {
    try {
      parallel.forEach(writers, writer -> writer.branch.prepare());
    } catch (SQLException e) {
      abort(id, branches);
      throw rolledBack("a database has refused to prepare the transaction", e);
    }
  }

  private boolean isCommitted(Decision decision, List<Branch> branches, KeyChanges changes)
      throws OutcomeUnknownException {
    CompletableFuture<Boolean> decided = log.decide(decision, changes);
    try {
      return decided.get(options.atMost.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException | InterruptedException e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      // A session that holds a prepared branch may keep others from finishing it.
      branches.forEach(Branch::close);
      recovery.reportUntil(decided, decision);
      CompletableFuture<Boolean> left =
          decided.whenComplete(
              (committed, failure) -> leaveToRecovery(decision.transaction(), List.of()));
      if (e instanceof InterruptedException) {
        // Applications interrupt their threads when they stop, and the stop needs the decision.
        completions.begin();
        var unused =
            left.copy()
                .orTimeout(options.atMost.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((committed, failure) -> completions.end());
      }
      throw unknown(
          "the cluster has not answered whether transaction %s is committed"
              .formatted(decision.transaction()),
          e);
    }
  }

  private void commitBranches(Decision decision, List<Branch> branches, List<Writer> writers)
      throws HeuristicMixedException, HeuristicRollbackException {
    List<Boolean> committed = parallel.succeeded(writers, writer -> writer.branch.commit());
    if (!committed.contains(false)) {
      log.forget(decision.transaction());
      end(decision.transaction(), branches);
      return;
    }
    branches.forEach(Branch::close);
    List<BranchState> states = new ArrayList<>();
    for (int i = 0; i < writers.size(); i++) {
      Writer writer = writers.get(i);
      states.add(
          committed.get(i)
              ? BranchState.COMMITTED
              : Recovery.awaitCommit(writer.branch.resource(), writer.prepared(), options.atMost));
    }
    if (states.stream().allMatch(state -> state == BranchState.COMMITTED)) {
      log.forget(decision.transaction());
    }
    leaveToRecovery(decision.transaction(), List.of());
    reportDamage(decision, states);
  }

  private static void reportDamage(Decision decision, List<BranchState> states)
      throws HeuristicMixedException, HeuristicRollbackException {
    String message =
        "transaction %s is committed, but prepared branches were rolled back or lost: %s"
            .formatted(decision.transaction(), states);
    if (states.stream().allMatch(state -> state == BranchState.ROLLED_BACK)) {
      throw new HeuristicRollbackException(message);
    }
    if (states.contains(BranchState.ROLLED_BACK) || states.contains(BranchState.UNKNOWN)) {
      throw new HeuristicMixedException(message);
    }
  }

  // ---- ends

  private void end(TransactionId id, List<Branch> branches) {
    branches.forEach(Branch::close);
    active.remove(id);
  }

  private void leaveToRecovery(TransactionId id, List<Branch> branches) {
    end(id, branches);
    hasNeededRecovery = true;
    recovery.wake();
  }

  private static RollbackException rolledBack(String reason, @Nullable Exception cause) {
    RollbackException exception =
        new RollbackException(
            "the transaction is rolled back: "
                + reason
                + (cause == null ? "" : ": " + cause.getMessage()));
    exception.initCause(cause);
    return exception;
  }

  private static OutcomeUnknownException unknown(String reason, Exception cause) {
    OutcomeUnknownException exception = new OutcomeUnknownException(reason);
    exception.initCause(cause);
    return exception;
  }
}
