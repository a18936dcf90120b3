package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.runtime.session.Sessions;
import io.quorate.store.KvGroup;
import io.quorate.store.KvStateMachine;
import io.quorate.store.PageMemory;
import io.quorate.store.StoreOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Finds the transactions that may be applied in only some of their keyspaces when one member is
/// all that is left of a cluster. Its logs of the keyspaces and of the decisions may end at
/// different moments, and no other member can complete them.
///
/// First the logs of all keyspaces are to be [replayed][#replay], then [#list] gets the decisions.
public final class InterruptedTransactions {
  /// The state of a transaction in a keyspace, according to the keyspace's log.
  public enum PartState {
    /// Its writes were applied.
    WRITTEN,
    /// Its writes wait for the outcome.
    PREPARED,
    /// There is no entry: it was lost, or applied before the last snapshot.
    MISSING
  }

  /// The outcome of a transaction.
  public enum Status {
    COMMITTED,
    ABORTED,
    /// Nobody knows the outcome, so an operator has to choose. The coordinator of a classic
    /// two-phase commit is lost, or the decision was deleted because a majority had finished the
    /// transaction.
    IN_DOUBT
  }

  /// A transaction's part in one keyspace.
  ///
  /// @param keys that it writes, as far as they are known
  public record Part(String keyspace, PartState state, List<Bytes> keys) {
    public Part {
      keys = List.copyOf(keys);
    }
  }

  /// A transaction that may be applied in only some of its keyspaces.
  public record Interrupted(TransactionId id, Status status, List<Part> parts) {
    public Interrupted {
      parts = List.copyOf(parts);
    }
  }

  private static final class Found {
    final TransactionMetadata metadata;
    final SortedMap<String, Part> parts = new TreeMap<>();

    /// What each keyspace has prepared, also if it is written by now.
    final SortedMap<String, Command.Prepare> prepares = new TreeMap<>();

    /// Whether a keyspace has aborted it.
    boolean aborted;

    Found(TransactionMetadata metadata) {
      this.metadata = metadata;
    }

    boolean has(PartState state) {
      return parts.values().stream().anyMatch(part -> part.state == state);
    }
  }

  private final SortedMap<TransactionId, Found> found = new TreeMap<>();
  private final Map<String, ReplayedKeyspace> keyspaces = new LinkedHashMap<>();

  public InterruptedTransactions() {}

  // ---- replaying the logs

  /// Returns the state machine to which a keyspace's log is to be applied.
  ///
  /// @param group the number of its group
  public Sessions<KvStateMachine, KvResult> replay(String keyspace, long group) {
    ReplayedKeyspace replayed = new ReplayedKeyspace(keyspace, new NodeId(group));
    keyspaces.put(keyspace, replayed);
    return new KvStateMachine(
            StoreOptions.DEFAULT, PageMemory.withCaches(PageMemory.DEFAULT_CACHE_BYTES), replayed)
        .withSessions();
  }

  private final class ReplayedKeyspace implements KvStateMachine.Listener {
    private final String keyspace;
    private final NodeId group;
    private final Map<Bytes, Command.Prepare> prepared = new HashMap<>();
    private boolean hasSnapshot;

    /// The first transaction of each coordinator that was prepared after the snapshot.
    private final Map<NodeId, TransactionId> firstInLog = new HashMap<>();

    ReplayedKeyspace(String keyspace, NodeId group) {
      this.keyspace = keyspace;
      this.group = group;
    }

    /// Whether the snapshot may contain a transaction that the log lacks. A coordinator submits its
    /// transactions in the order of their ids.
    boolean snapshotMayContain(TransactionId id) {
      TransactionId first = firstInLog.get(id.owner());
      return hasSnapshot && (first == null || id.compareTo(first) < 0);
    }

    @Override
    public void onApplied(KvStateMachine keys, long index, Bytes command, KvResult result) {
      Command decoded = KvCodec.decode(command);
      if (decoded instanceof Command.Finish(var name, var commit)
          && result instanceof KvResponse.Finish(_, var wasPrepared)
          && wasPrepared) {
        finished(Objects.requireNonNull(prepared.remove(name)), commit);
      }
      if (decoded instanceof Command.Prepare prepare
          && keys.store().isPrepared(prepare.transaction())) {
        add(prepare);
        TransactionId id = TransactionMetadata.decodeId(prepare.transaction());
        if (id.epoch() >= 0) { // not a KeyspaceLock
          firstInLog.putIfAbsent(id.owner(), id);
        }
      }
    }

    @Override
    public void onLoaded(KvStateMachine keys) {
      hasSnapshot = true;
      prepared.clear();
      keys.store().prepared().forEach(this::add);
    }

    private void add(Command.Prepare prepare) {
      prepared.putIfAbsent(prepare.transaction(), prepare);
      add(prepare, PartState.PREPARED);
    }

    private void finished(Command.Prepare prepare, boolean commit) {
      add(prepare, PartState.WRITTEN);
      if (!commit) {
        Optional.ofNullable(found.get(TransactionMetadata.decodeId(prepare.transaction())))
            .ifPresent(each -> {
              each.parts.remove(keyspace);
              each.aborted = true;
            });
      }
    }

    private void add(Command.Prepare prepare, PartState state) {
      List<Bytes> written = prepare.part().writes().stream().map(KvOperation.Write::key).toList();
      TransactionMetadata.read(prepare.note())
          .ifPresent(metadata -> {
            Found transaction =
                found.computeIfAbsent(
                    TransactionMetadata.decodeId(prepare.transaction()), _ -> new Found(metadata));
            transaction.parts.put(keyspace, new Part(keyspace, state, written));
            transaction.prepares.put(keyspace, prepare);
          });
    }
  }

  // ---- results

  /// The transactions that have to be completed or checked: all except those that are applied in
  /// all their keyspaces, or aborted in all.
  public List<Interrupted> list(DecisionLogMachine decisions) {
    decisions
        .log()
        .unfinished()
        .forEach((id, concerned) ->
            found.computeIfAbsent(
                id,
                _ ->
                    new Found(
                        new TransactionMetadata(0, names(concerned), Protocol.DECISION_LOG))));
    List<Interrupted> interrupted = new ArrayList<>();
    found.forEach((id, each) -> {
      if (each.aborted || id.epoch() < 0) { // a negative epoch is that of a KeyspaceLock
        return;
      }
      DecisionLogAnswer answer = decisions.log().read(id);
      boolean inDecisionLog = each.metadata.protocol() == Protocol.DECISION_LOG;
      boolean isCommitted = each.has(PartState.WRITTEN) || (inDecisionLog && answer.isCommitted());
      boolean isKnownToBeOver =
          !inDecisionLog
              || answer instanceof DecisionLogAnswer.Completed
              || answer instanceof DecisionLogAnswer.Forgotten;
      boolean isForgotten = inDecisionLog && answer instanceof DecisionLogAnswer.Forgotten;
      List<Part> parts = parts(each);
      if (isForgotten && !isCommitted && each.has(PartState.PREPARED)) {
        interrupted.add(new Interrupted(withoutCoordinator(id), Status.IN_DOUBT, parts));
      } else if (each.has(PartState.PREPARED)
          || parts.stream()
              .anyMatch(part ->
                  part.state == PartState.MISSING
                      && (!isKnownToBeOver || endsBefore(part.keyspace, id)))) {
        interrupted.add(
            new Interrupted(
                id,
                isCommitted ? Status.COMMITTED : inDecisionLog ? Status.ABORTED : Status.IN_DOUBT,
                parts));
      }
    });
    return interrupted;
  }

  /// Whether the log of a keyspace ends before a transaction that it lacks, and that a majority has
  /// finished. Most such transactions are only older than the snapshot.
  private boolean endsBefore(String keyspace, TransactionId id) {
    ReplayedKeyspace replayed = keyspaces.get(keyspace);
    return replayed != null && !replayed.snapshotMayContain(id);
  }

  /// The id that a transaction gets if its decision was deleted. It looks like one by classic
  /// two-phase commit whose coordinator has left the cluster, so recovery leaves it to an operator.
  /// The id of that one leads back to the first.
  private static TransactionId withoutCoordinator(TransactionId id) {
    return new TransactionId(new NodeId(~id.owner().value()), id.epoch(), id.sequence());
  }

  private List<String> names(List<NodeId> concerned) {
    return keyspaces.entrySet().stream()
        .filter(each -> concerned.contains(each.getValue().group))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static List<Part> parts(Found transaction) {
    SortedMap<String, Part> parts = new TreeMap<>(transaction.parts);
    transaction
        .metadata
        .participants()
        .forEach(name -> parts.putIfAbsent(name, new Part(name, PartState.MISSING, List.of())));
    return List.copyOf(parts.values());
  }

  /// Commands to append to the logs of the keyspaces, by group. They end each transaction whose
  /// outcome is known wherever it is prepared. If the decision about a commit is lost, the
  /// transaction would be aborted there otherwise. If the coordinator of a classic two-phase commit
  /// is lost, nobody else would end the transaction.
  public Map<Long, List<Bytes>> completions(List<Interrupted> interrupted) {
    Map<Long, List<Bytes>> commands = new TreeMap<>();
    for (Interrupted each : interrupted) {
      if (each.status != Status.IN_DOUBT) {
        finish(each.id, each.parts, each.status == Status.COMMITTED, commands);
      } else if (!found.containsKey(each.id)) { // it gets this id now
        TransactionId former = withoutCoordinator(each.id);
        finish(former, each.parts, false, commands);
        prepareAgain(each, Objects.requireNonNull(found.get(former)), commands);
      }
    }
    found.forEach((id, each) -> {
      if (each.aborted) {
        finish(id, each.parts.values(), false, commands);
      }
    });
    return commands;
  }

  private void finish(
      TransactionId id, Collection<Part> parts, boolean commit, Map<Long, List<Bytes>> commands) {
    Command.Finish finish = new Command.Finish(TransactionMetadata.encodeId(id), commit);
    addWherePrepared(parts, _ -> finish, commands);
  }

  /// Nothing has changed since the former prepare, because its locks are released only now. So the
  /// vote is the same.
  private void prepareAgain(
      Interrupted transaction, Found former, Map<Long, List<Bytes>> commands) {
    TransactionMetadata metadata =
        new TransactionMetadata(
            former.metadata.begunMillis(), former.metadata.participants(), Protocol.TWO_PHASE);
    addWherePrepared(
        transaction.parts,
        keyspace ->
            new Command.Prepare(
                TransactionMetadata.encodeId(transaction.id),
                metadata.encode(),
                Objects.requireNonNull(former.prepares.get(keyspace)).part()),
        commands);
  }

  /// @param command for a keyspace
  private void addWherePrepared(
      Collection<Part> parts, Function<String, Command> command, Map<Long, List<Bytes>> commands) {
    for (Part part : parts) {
      ReplayedKeyspace replayed = keyspaces.get(part.keyspace);
      if (part.state == PartState.PREPARED && replayed != null) {
        commands
            .computeIfAbsent(replayed.group.value(), _ -> new ArrayList<>())
            .add(KvGroup.encode(command.apply(part.keyspace)));
      }
    }
  }

  /// Commands to append to the decision log. They close all epochs of which a transaction was
  /// found. If the entry that took an epoch is lost, its ids would be used again otherwise.
  public List<Bytes> fences() {
    SortedMap<NodeId, Long> epochs = new TreeMap<>();
    found.keySet().forEach(id -> epochs.merge(id.owner(), id.epoch() + 1, Math::max));
    return epochs.entrySet().stream()
        .map(each ->
            DecisionCommand.encode(new DecisionLogCommand.Fence(each.getKey(), each.getValue())))
        .toList();
  }
}
