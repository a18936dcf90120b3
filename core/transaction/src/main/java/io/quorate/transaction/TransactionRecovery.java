package io.quorate.transaction;

import static io.quorate.protocol.commit.CommitOutcome.ABORTED;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends transactions whose coordinator does not, because its node has stopped or cannot be reached.
///
/// - The leader of a keyspace submits an abort to the decision log for each transaction that has
///   been prepared for long ([TransactionOptions#inDoubtAfter]), and finishes it as the log
///   answers.
/// - The leader of the decision log finishes commits that have not been completed for long, in all
///   their keyspaces, and then marks them as completed. It also closes the epochs of coordinators
///   that are no members any more.
/// - Each node ends what its own coordinator has left behind of classic two-phase commit, when it
///   has restarted. A transaction without a record in its [io.quorate.runtime.CoordinatorLog] was
///   not committed, if the log is complete. Otherwise the transaction stays in doubt until an
///   operator ends it. No other node knows the outcome.
///
/// Two nodes that both believe to lead a group may do the same work: all these commands are
/// idempotent.
///
/// A transaction that is still prepared, and of which the decision log has no record any more, was
/// never committed: a commit is removed only after all keyspaces have applied it, and a prepare is
/// submitted once. So its prepare has arrived late, after its epoch was closed.
///
/// Used on the node's thread.
public final class TransactionRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionRecovery.class);

  /// What this node knows of a keyspace in which transactions are prepared.
  private final class KeyspaceState {
    /// The transactions whose outcome is in the decision log, if the keyspace is led here.
    final AgeTracker<Bytes> prepared = new AgeTracker<>();

    /// Those by classic two-phase commit that this node has coordinated and whose outcome is lost.
    final Set<TransactionId> inDoubt = new HashSet<>();
  }

  /// What the decision log holds.
  ///
  /// @param commits that are not completed, and their participants
  /// @param lastEpochs the last epoch of each coordinator of which there is a transaction
  private record LogState(
      SortedMap<TransactionId, List<NodeId>> commits, SortedMap<NodeId, Long> lastEpochs) {}

  private record Prepared(NodeId keyspace, TransactionId id) {}

  private volatile int inDoubtCount;

  private final Coordinator coordinator;
  private final CoordinatorContext context;
  private final Map<NodeId, KeyspaceState> keyspaces = new HashMap<>();

  /// The commits that are not completed, if the decision log is led here.
  private final AgeTracker<TransactionId> commits = new AgeTracker<>();

  /// Coordinators that are no members any more, if the decision log is led here.
  private final AgeTracker<NodeId> removedCoordinators = new AgeTracker<>();

  /// Commits whose [Command.Finish]s have no answer yet.
  private final Set<TransactionId> committing = new HashSet<>();

  /// Aborts by classic two-phase commit whose [Command.Finish] has no answer yet.
  private final Set<Prepared> aborting = new HashSet<>();

  public TransactionRecovery(Coordinator coordinator) {
    this.coordinator = coordinator;
    this.context = coordinator.context();
  }

  /// Looks for such transactions from now on, four times in each `inDoubtAfter`.
  public void start() {
    context.scheduler().execute(this::runPeriodically);
  }

  private void runPeriodically() {
    context
        .scheduler()
        .schedule(context.options().inDoubtAfter().dividedBy(4), this::runPeriodically);
    inDoubtCount = inDoubt().size();
    recoverPrepared();
    recoverOwnCommits();
    recoverDecisionLog();
  }

  // ---- prepared transactions

  private void recoverPrepared() {
    List<LocalParticipant> concerned = context.keyspaces().replicasWithPrepared();
    keyspaces.keySet().retainAll(concerned.stream().map(Participant::id).toList());
    for (LocalParticipant keyspace : concerned) {
      keyspace
          .keys()
          .query(
              Consistency.SERIALIZABLE,
              KvStore::prepared,
              outcome -> {
                if (outcome instanceof Outcome.Done<List<Command.Prepare>>(var prepared, _)) {
                  recover(keyspace, prepared);
                }
              });
    }
  }

  private void recover(LocalParticipant keyspace, List<Command.Prepare> prepared) {
    KeyspaceState state = keyspaces.computeIfAbsent(keyspace.id(), _ -> new KeyspaceState());
    state.inDoubt.retainAll(
        prepared.stream().map(each -> TransactionMetadata.decodeId(each.transaction())).toList());
    List<Bytes> inDecisionLog = new ArrayList<>();
    for (Command.Prepare each : prepared) {
      Optional<TransactionMetadata> metadata = TransactionMetadata.read(each.note());
      if (metadata.isEmpty()) {
        continue; // written by a later version, whose members recover it
      }
      switch (metadata.get().protocol()) {
        case DECISION_LOG -> inDecisionLog.add(each.transaction());
        case TWO_PHASE -> recoverOwn(keyspace, each.transaction(), state);
      }
    }
    if (keyspace.leadsHere()) {
      state.prepared.old(inDecisionLog).forEach(id -> resolve(keyspace, id));
    } else {
      state.prepared.clear();
    }
  }

  private void resolve(Participant keyspace, Bytes encodedId) {
    TransactionId id = TransactionMetadata.decodeId(encodedId);
    context.submit(
        new DecisionLogCommand.Decide(id, ABORTED, List.of()),
        outcome -> {
          if (outcome instanceof Outcome.Done(var answer, _)) {
            LOG.info(
                "finishing transaction {}, which was in doubt in keyspace {}: {}",
                id,
                keyspace.name(),
                answer);
            keyspace.submitIdempotent(new Command.Finish(encodedId, answer.isCommitted()), _ -> {});
          }
        });
  }

  /// Presumed abort. A replica that lags may show what is finished; then the request has no effect.
  private void recoverOwn(Participant keyspace, Bytes encodedId, KeyspaceState state) {
    TransactionId id = TransactionMetadata.decodeId(encodedId);
    if (!id.owner().equals(context.self()) || context.log().isCommitted(id)) {
      return;
    }
    Prepared prepared = new Prepared(keyspace.id(), id);
    if (!coordinator.knowsOutcome(id)) {
      if (state.inDoubt.add(id)) {
        LOG.error(
            "transaction {} is in doubt in keyspace {}: the log with its outcome was lost. Its keys"
                + " stay locked until 'quorate txn resolve --outcome' ends it",
            id,
            keyspace.name());
      }
    } else if (aborting.add(prepared)) {
      LOG.info(
          "aborting transaction {}, which its coordinator did not finish in keyspace {}",
          id,
          keyspace.name());
      keyspace.submitIdempotent(
          new Command.Finish(encodedId, false), _ -> aborting.remove(prepared));
    }
  }

  /// The number of transactions of this node that wait for an operator. May be called by any
  /// thread.
  public int inDoubtCount() {
    return inDoubtCount;
  }

  /// The transactions that wait for an operator, as this node has seen them last.
  Set<TransactionId> inDoubt() {
    return keyspaces.values().stream()
        .flatMap(each -> each.inDoubt.stream())
        .collect(Collectors.toSet());
  }

  // ---- commits

  private void recoverOwnCommits() {
    context
        .log()
        .commits()
        .forEach((id, participants) -> {
          commit(id, participants, () -> context.log().end(id));
        });
  }

  private void recoverDecisionLog() {
    if (!context.decisions().status().engine().leads()) {
      commits.clear();
      removedCoordinators.clear();
      return;
    }
    context
        .decisions()
        .query(
            Consistency.SERIALIZABLE,
            state -> new LogState(state.log().unfinished(), state.log().lastEpochs()),
            outcome -> {
              if (outcome instanceof Outcome.Done<LogState>(var log, _)) {
                completeCommits(log);
                removeCoordinators(log);
              }
            });
  }

  private void completeCommits(LogState log) {
    for (TransactionId id : commits.old(log.commits.keySet())) {
      commit(
          id,
          Objects.requireNonNull(log.commits.get(id)),
          () -> context.submit(new DecisionLogCommand.Complete(id), _ -> {}));
    }
  }

  /// A coordinator closes its earlier epochs when it takes another one. One that has left the
  /// cluster takes none, so they are closed here, when all its commits are completed.
  private void removeCoordinators(LogState log) {
    Configuration members = context.decisions().status().engine().configuration();
    Set<NodeId> withCommits =
        log.commits.keySet().stream().map(TransactionId::owner).collect(Collectors.toSet());
    List<NodeId> removed =
        log.lastEpochs.keySet().stream()
            .filter(owner -> !members.isMember(owner) && !withCommits.contains(owner))
            .toList();
    for (NodeId owner : removedCoordinators.old(removed)) {
      long next = Objects.requireNonNull(log.lastEpochs.get(owner)) + 1;
      context.submit(new DecisionLogCommand.Fence(owner, next), _ -> {});
      context.submit(new DecisionLogCommand.Prune(owner, next), _ -> {});
    }
  }

  /// Has all keyspaces apply a commit. Does nothing if one of them is not known here and was not
  /// dropped either.
  ///
  /// @param committed called when all have
  private void commit(TransactionId id, List<NodeId> participants, Runnable committed) {
    List<NodeId> left =
        participants.stream().filter(each -> !context.keyspaces().isDropped(each)).toList();
    List<Participant> concerned =
        context.keyspaces().all().stream().filter(each -> left.contains(each.id())).toList();
    if (left.isEmpty()) {
      committed.run();
    } else if (concerned.size() == left.size() && committing.add(id)) {
      commitIn(concerned, id, committed);
    }
  }

  private void commitIn(List<Participant> concerned, TransactionId id, Runnable committed) {
    int[] unanswered = {concerned.size()};
    int[] unfinished = {concerned.size()};
    for (Participant keyspace : concerned) {
      keyspace.submitIdempotent(
          new Command.Finish(TransactionMetadata.encodeId(id), true),
          outcome -> {
            if (outcome instanceof Outcome.Done(KvResponse.Finish _, _)) {
              unfinished[0]--;
            }
            if (--unanswered[0] == 0) {
              committing.remove(id);
              if (unfinished[0] == 0) {
                committed.run();
              }
            }
          });
    }
  }

  /// Measures for how long things have been present, from the first time that they were seen.
  private final class AgeTracker<K> {
    private Map<K, Long> since = new LinkedHashMap<>();

    /// Returns what has been present for `inDoubtAfter`. Its age starts again at zero, which leaves
    /// time to recover it before it is returned once more.
    List<K> old(Collection<K> present) {
      long now = context.scheduler().nanoTime();
      Map<K, Long> still = new LinkedHashMap<>();
      List<K> old = new ArrayList<>();
      for (K each : present) {
        long first = since.getOrDefault(each, now);
        if (now - first >= context.options().inDoubtAfter().toNanos()) {
          old.add(each);
          still.put(each, now);
        } else {
          still.put(each, first);
        }
      }
      since = still;
      return old;
    }

    void clear() {
      since.clear();
    }
  }
}
