package io.quorate.jta.commit;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.system.Retry;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Finishes transactions whose coordinator does not: it has crashed, has lost its lease, or did not
/// reach a database.
///
/// Any number of instances may do this at the same time. Thread-safe.
public final class Recovery {
  private static final System.Logger LOG = System.getLogger(Recovery.class.getName());
  private static final Backoff BACKOFF =
      Backoff.exponential(Duration.ofMillis(5), Duration.ofSeconds(1));

  private final DecisionLog log;
  private final ActiveTransactions active;
  private final Application application;
  private final Map<String, Resource> resources = new ConcurrentSkipListMap<>();

  /// Decisions of this instance that the cluster has not answered in time.
  private final Set<Decision> unanswered = ConcurrentHashMap.newKeySet();

  private final Semaphore wakeUps = new Semaphore(0);
  private volatile List<InDoubt> inDoubt = List.of();

  /// The branches in doubt that were logged.
  private final Set<BranchId> logged = new HashSet<>();

  public Recovery(DecisionLog log, ActiveTransactions active, Application application) {
    this.application = application;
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
    List<InDoubt> all = new ArrayList<>(inDoubt);
    for (Decision decision : unanswered) {
      decision
          .branches()
          .forEach(each ->
              all.add(
                  new InDoubt(
                      each.id(),
                      each.resource(),
                      decision.at(),
                      "the cluster has not answered whether it is committed")));
    }
    return all;
  }

  /// Counts the branches of a decision as in doubt until the cluster has answered.
  void reportUntil(CompletableFuture<?> answer, Decision decision) {
    unanswered.add(decision);
    var unused = answer.whenComplete((result, failure) -> unanswered.remove(decision));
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
    Map<BranchId, List<Resource>> prepared = scan(silent);
    Set<TransactionId> leftAlone = new HashSet<>(log.forgotten());
    DecisionLog.Content content = read(prepared);
    leftAlone.addAll(active.observed());
    Set<TransactionId> decided = new HashSet<>();
    for (Decision decision : lockingFirst(content.decisions(), prepared.keySet())) {
      decided.add(decision.transaction());
      if (concernsUs(decision, prepared.keySet())
          && isAbandoned(decision.transaction(), leftAlone, content)) {
        unfinished.addAll(commit(decision, prepared, silent));
      }
    }
    prepared.forEach((branch, found) -> {
      TransactionId transaction = branch.transaction();
      boolean isOfThisLog = transaction.log() == content.log();
      if (!decided.contains(transaction)
          && (!isOfThisLog || isAbandoned(transaction, leftAlone, content))) {
        finish(branch, found, isOfThisLog)
            .ifPresent(reason -> unfinished.add(undecided(branch, found.get(0), reason)));
      }
    });
    report(unfinished);
    log.dropOldNotes(silent.isEmpty() && !resources.isEmpty());
  }

  /// Without the log nothing can be finished, but what is prepared is reported.
  private DecisionLog.Content read(Map<BranchId, List<Resource>> prepared) {
    try {
      return log.read();
    } catch (RuntimeException e) {
      Set<TransactionId> running = active.observed();
      List<InDoubt> unfinished = new ArrayList<>(inDoubt);
      unfinished.removeIf(each -> prepared.containsKey(each.branch));
      prepared.forEach((branch, found) -> {
        if (!running.contains(branch.transaction())) {
          unfinished.add(
              undecided(
                  branch, found.get(0), "the decision log cannot be read: " + e.getMessage()));
        }
      });
      report(unfinished);
      throw e;
    }
  }

  /// Another application has other databases, whatever their names are.
  private boolean concernsUs(Decision decision, Set<BranchId> prepared) {
    return decision.branches().isEmpty()
        || decision.branches().stream()
            .anyMatch(each -> application.owns(each.resource()) || prepared.contains(each.id()));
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
  /// @return for each branch all resources that list it: those of one server may
  private Map<BranchId, List<Resource>> scan(Set<Resource> silent) {
    Map<BranchId, List<Resource>> found = new LinkedHashMap<>();
    for (Resource resource : resources.values()) {
      try {
        resource
            .prepared()
            .forEach(
                branch -> found.computeIfAbsent(branch, first -> new ArrayList<>()).add(resource));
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

  /// Finishes a prepared branch without a decision. It is rolled back only if the log is certain
  /// that there was none. If this fails, the next round tries again, unless the branch is gone.
  ///
  /// @param found the resources that list it. They have different users, of which perhaps only one
  ///   may finish it
  /// @return why it is not finished
  private Optional<String> finish(BranchId branch, List<Resource> found, boolean isOfThisLog) {
    DecisionLog.Memory memory = log.recall(branch.transaction());
    boolean isCommitted = memory == DecisionLog.Memory.COMMITTED;
    if (!isCommitted && !isOfThisLog) {
      return Optional.of("only its own decision log knows its outcome");
    } else if (memory == DecisionLog.Memory.TOO_OLD) {
      return Optional.of(
          "it is older than what the decision log remembers, and may be committed in the other databases");
    }
    String failure = "";
    for (Resource resource : found) {
      try {
        if (isCommitted) {
          resource.commit(branch);
          LOG.log(
              Level.WARNING,
              "committed branch {0} in {1} again: a failover or a restore had undone its commit",
              branch,
              resource.name());
        } else {
          resource.rollback(branch);
          LOG.log(Level.INFO, "rolled back branch {0} in {1}", branch, resource.name());
        }
        return Optional.empty();
      } catch (SQLException e) {
        failure = String.valueOf(e.getMessage());
      }
    }
    return Optional.of(
        "it is not %s yet: %s".formatted(isCommitted ? "committed" : "rolled back", failure));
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
      Decision decision, Map<BranchId, List<Resource>> prepared, Set<Resource> silent) {
    List<InDoubt> unfinished = new ArrayList<>();
    boolean complete = true;
    for (PreparedBranch branch : decision.branches()) {
      List<Resource> candidates = candidates(branch, prepared);
      BranchState state = BranchState.OPEN;
      for (Resource resource : candidates) {
        if (state == BranchState.OPEN && !silent.contains(resource)) {
          state = commit(resource, branch);
        }
      }
      if (state != BranchState.COMMITTED) {
        complete = false;
        String reason =
            candidates.isEmpty()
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

  /// The resources that list a branch, or else the one that the decision names. That one comes
  /// first, because it knows the evidence.
  private List<Resource> candidates(PreparedBranch branch, Map<BranchId, List<Resource>> prepared) {
    Resource named = resources.get(branch.resource());
    return prepared.getOrDefault(branch.id(), named == null ? List.of() : List.of(named)).stream()
        .sorted(Comparator.comparing(each -> !each.name().equals(branch.resource())))
        .toList();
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
    } catch (
        RuntimeException e) { // another application has another kind of database under this name
      LOG.log(Level.DEBUG, () -> "cannot understand the evidence of branch " + branch, e);
      return BranchState.UNKNOWN;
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
    Retry retry = Retry.until(System.nanoTime() + atMost.toNanos(), BACKOFF, Retry.Clock.SYSTEM);
    BranchState state;
    do {
      state = attempt.get();
    } while (state == BranchState.OPEN && retry.tryPause());
    return state;
  }
}
