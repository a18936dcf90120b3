package io.quorate.jta.commit;

import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Finishes transactions whose coordinator does not: it has crashed, has lost its lease, or did not
/// reach a database.
///
/// Any number of instances may do this at the same time. Thread-safe.
public final class Recovery {
  private static final System.Logger LOG = System.getLogger(Recovery.class.getName());
  private static final Duration PAUSE_MIN = Duration.ofMillis(5);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

  private final DecisionLog log;
  private final ActiveTransactions active;
  private final Map<String, Resource> resources = new ConcurrentHashMap<>();
  private final Semaphore wakeUps = new Semaphore(0);
  private volatile List<InDoubt> inDoubt = List.of();

  /// The branches in doubt that were logged.
  private final Set<BranchId> logged = new HashSet<>();

  public Recovery(DecisionLog log, ActiveTransactions active) {
    this.log = log;
    this.active = active;
  }

  /// A branch that the last round could not finish.
  ///
  /// @param since when the transaction was committed, or when its branch was first found
  /// @param reason why it is not finished
  public record InDoubt(BranchId branch, String resource, Instant since, String reason) {}

  public void add(Resource resource) {
    resources.put(resource.name(), resource);
    wake();
  }

  /// The branches that the last round could not finish.
  public List<InDoubt> inDoubt() {
    return inDoubt;
  }

  /// Has [#awaitWork] return.
  public void wake() {
    wakeUps.release();
  }

  /// Returns when there may be something to finish, and at least after this time.
  public void awaitWork(Duration atMost) throws InterruptedException {
    var unused = wakeUps.tryAcquire(atMost.toNanos(), TimeUnit.NANOSECONDS);
    wakeUps.drainPermits();
  }

  /// One round. The order of its steps matters: what is prepared is read before the log. So a
  /// branch without a decision whose transaction was not active in between will never get one.
  ///
  /// Under load, coordinators finish most of what this finds in the meantime. A futile attempt
  /// costs a new connection, so everything that was active during these steps is left to them.
  ///
  /// A database that does not answer the first step gets no further requests. Each would take until
  /// its timeout, while branches hold locks in the others.
  public void run() {
    List<InDoubt> unfinished = new ArrayList<>();
    active.observe();
    Set<Resource> silent = new HashSet<>();
    Map<BranchId, Resource> prepared = scan(silent);
    Set<TransactionId> leftAlone = new HashSet<>(log.forgotten());
    DecisionLog.Content content = log.read();
    leftAlone.addAll(active.observed());
    Set<TransactionId> decided = new HashSet<>();
    for (Decision decision : lockingFirst(content.decisions(), prepared.keySet())) {
      decided.add(decision.transaction());
      if (isAbandoned(decision.transaction(), leftAlone, content)) {
        unfinished.addAll(commit(decision, prepared, silent));
      }
    }
    prepared.forEach((branch, resource) -> {
      TransactionId transaction = branch.transaction();
      if (decided.contains(transaction)) {
        return;
      }
      if (transaction.log() != content.log()) {
        unfinished.add(undecided(branch, resource, "only its own decision log knows its outcome"));
      } else if (isAbandoned(transaction, leftAlone, content)) {
        rollback(branch, resource).ifPresent(unfinished::add);
      }
    });
    report(unfinished);
  }

  /// Most decisions that a crashed instance leaves need only to be looked up. Those with prepared
  /// branches hold locks.
  private static List<Decision> lockingFirst(List<Decision> decisions, Set<BranchId> prepared) {
    return decisions.stream()
        .sorted(
            Comparator.comparing(decision ->
                decision.branches().stream().noneMatch(each -> prepared.contains(each.id()))))
        .toList();
  }

  /// @param silent gets those that do not answer
  private Map<BranchId, Resource> scan(Set<Resource> silent) {
    Map<BranchId, Resource> found = new LinkedHashMap<>();
    for (Resource resource : resources.values()) {
      try {
        resource.prepared().forEach(branch -> found.put(branch, resource));
      } catch (SQLException e) {
        silent.add(resource);
        LOG.log(
            Level.WARNING,
            () ->
                "cannot read the prepared transactions of database %s: %s"
                    .formatted(resource.name(), e.getMessage()));
      }
    }
    return found;
  }

  /// Whether the coordinator of a transaction will neither decide nor finish it any more.
  private boolean isAbandoned(
      TransactionId transaction, Set<TransactionId> leftAlone, DecisionLog.Content content) {
    return !leftAlone.contains(transaction)
        && (log.isOwn(transaction) || !content.owners().contains(transaction.owner()));
  }

  /// Each branch is logged once, when the second round has found it: most are finished by then,
  /// also by others.
  private void report(List<InDoubt> unfinished) {
    Set<BranchId> known = new HashSet<>();
    inDoubt.forEach(each -> known.add(each.branch));
    logged.retainAll(known);
    for (InDoubt each : unfinished) {
      if (known.contains(each.branch) && logged.add(each.branch)) {
        LOG.log(
            Level.WARNING,
            () ->
                "branch %s in database %s: %s".formatted(each.branch, each.resource, each.reason));
      }
    }
    inDoubt = List.copyOf(unfinished);
  }

  /// If this fails, the next round tries again, unless the branch is gone.
  private Optional<InDoubt> rollback(BranchId branch, Resource resource) {
    try {
      resource.rollback(branch);
      LOG.log(Level.INFO, "rolled back branch {0} in {1}", branch, resource.name());
      return Optional.empty();
    } catch (SQLException e) {
      return Optional.of(
          undecided(branch, resource, "it is not rolled back yet: " + e.getMessage()));
    }
  }

  private InDoubt undecided(BranchId branch, Resource resource, String reason) {
    Instant since =
        inDoubt.stream()
            .filter(each -> each.branch.equals(branch))
            .map(InDoubt::since)
            .findFirst()
            .orElseGet(Instant::now);
    return new InDoubt(branch, resource.name(), since, reason);
  }

  /// Commits all branches of a decision that this instance has databases for. If a data source was
  /// renamed, its branches are found in the database.
  private List<InDoubt> commit(
      Decision decision, Map<BranchId, Resource> prepared, Set<Resource> silent) {
    List<InDoubt> unfinished = new ArrayList<>();
    boolean complete = true;
    for (PreparedBranch branch : decision.branches()) {
      Resource found = prepared.get(branch.id());
      Resource resource = found == null ? resources.get(branch.resource()) : found;
      BranchState state =
          resource == null || silent.contains(resource)
              ? BranchState.OPEN
              : commit(resource, branch);
      if (state != BranchState.COMMITTED) {
        complete = false;
        String reason =
            resource == null
                ? "only an instance with a data source of this name can finish it"
                : reason(branch, state);
        unfinished.add(new InDoubt(branch.id(), branch.resource(), decision.at(), reason));
      }
    }
    if (complete) {
      log.forget(decision.transaction());
    }
    return unfinished;
  }

  private static String reason(PreparedBranch branch, BranchState state) {
    return switch (state) {
      case OPEN -> "database %s has not committed it yet".formatted(branch.resource());
      case ROLLED_BACK -> "someone has rolled it back, although the transaction is committed";
      case UNKNOWN -> "it is gone, and the database does not tell how it has ended";
      case COMMITTED -> "it is committed";
    };
  }

  /// Commits a decided branch. It counts as committed only if the database says so: either by a
  /// normal end of the commit, or by the evidence.
  private static BranchState commit(Resource resource, PreparedBranch branch) {
    try {
      resource.commit(branch.id());
      return BranchState.COMMITTED;
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, () -> "cannot commit branch " + branch, e);
      return state(resource, branch, true);
    }
  }

  private static BranchState state(Resource resource, PreparedBranch branch, boolean wasPrepared) {
    try {
      return resource.state(branch.id(), branch.evidence(), wasPrepared);
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, () -> "cannot read the state of branch " + branch, e);
      return BranchState.OPEN;
    }
  }

  /// Commits a decided branch, if necessary several times.
  ///
  /// @return [BranchState#OPEN] if time is up
  static BranchState awaitCommit(Resource resource, PreparedBranch branch, Duration atMost) {
    return await(() -> commit(resource, branch), atMost);
  }

  /// Waits until a branch has ended that is not prepared.
  ///
  /// @return [BranchState#OPEN] if time is up
  static BranchState awaitEnd(Resource resource, PreparedBranch branch, Duration atMost) {
    return await(() -> state(resource, branch, false), atMost);
  }

  private static BranchState await(
      java.util.function.Supplier<BranchState> attempt, Duration atMost) {
    long end = System.nanoTime() + atMost.toNanos();
    for (Duration pause = PAUSE_MIN; ; pause = longer(pause)) {
      BranchState state = attempt.get();
      if (state != BranchState.OPEN || System.nanoTime() + pause.toNanos() > end) {
        return state;
      }
      try {
        TimeUnit.NANOSECONDS.sleep(pause.toNanos());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return state;
      }
    }
  }

  private static Duration longer(Duration pause) {
    Duration twice = pause.multipliedBy(2);
    return twice.compareTo(PAUSE_MAX) < 0 ? twice : PAUSE_MAX;
  }
}
