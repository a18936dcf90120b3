package io.quorate.transaction;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import io.quorate.store.KvGroup;
import io.quorate.store.KvStateMachine;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apiguardian.api.API;

/// Keyspaces and transactions on an embedded node. To be created before the node starts, with the
/// same arguments on every node of the cluster.
@API(status = STABLE)
public final class TransactionNode implements Participants {
  private final SortedMap<String, Participant> keyspaces;
  private final Coordinator coordinator;
  private final TransactionRecovery recovery;
  private final Inspection inspection;

  private TransactionNode(
      NodeId self,
      CoordinatorLog log,
      Group<DecisionLogMachine, DecisionLogAnswer> decisions,
      SortedMap<String, Participant> keyspaces,
      Scheduler scheduler,
      TransactionOptions options) {
    this.keyspaces = Collections.unmodifiableSortedMap(keyspaces);
    this.coordinator = new Coordinator(self, decisions, this, log, scheduler, options);
    this.recovery = new TransactionRecovery(coordinator);
    this.inspection = new Inspection(coordinator);
  }

  /// Hosts the groups.
  ///
  /// @param self the node's own id
  /// @param decisions the number of the decision log's group
  /// @param keyspaces the numbers of the keyspaces' groups, by name
  public static TransactionNode host(
      LiveNode node,
      NodeId self,
      long decisions,
      Map<String, Long> keyspaces,
      TransactionOptions options) {
    SortedMap<String, Participant> participants = new TreeMap<>();
    keyspaces.forEach((name, number) -> {
      KvGroup keyspace =
          KvGroup.host(
              new KvStateMachine().withSessions(), sessions -> node.host(number, sessions));
      participants.put(
          name,
          new LocalParticipant(
              name,
              new NodeId(number),
              keyspace,
              _ -> true,
              new ReadReservations(keyspace, System::nanoTime)));
    });
    return new TransactionNode(
        self,
        node.handle().groups().coordinatorLog(),
        node.host(decisions, new DecisionLogMachine()),
        participants,
        new NodeScheduler(node),
        options);
  }

  /// Starts the recovery of transactions whose coordinator is lost. To be called when the node has
  /// started.
  public void start() {
    recovery.start();
  }

  @API(status = INTERNAL)
  public Coordinator coordinator() {
    return coordinator;
  }

  public Inspection inspection() {
    return inspection;
  }

  /// Runs transactions, and repeats them after conflicts.
  public Transactions transactions() {
    return new Transactions(coordinator, this);
  }

  @API(status = INTERNAL)
  @Override
  public Optional<Participant> find(String keyspace) {
    return Optional.ofNullable(keyspaces.get(keyspace));
  }

  @API(status = INTERNAL)
  @Override
  public List<Participant> all() {
    return List.copyOf(keyspaces.values());
  }

  /// @deprecated internal to the coordinator
  @Deprecated
  @Override
  @SuppressWarnings("InlineMeSuggester")
  public boolean isDropped(NodeId participant) {
    return false;
  }
}
