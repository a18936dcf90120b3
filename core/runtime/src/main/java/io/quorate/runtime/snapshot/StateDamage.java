package io.quorate.runtime.snapshot;

import io.quorate.runtime.StateMachine;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.port.NodeContext;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides what follows from a damaged state file: a repair, or a stop of the node.
public final class StateDamage {
  private static final Logger LOG = LoggerFactory.getLogger(StateDamage.class);

  private final NodeContext context;
  private final SnapshotStore store;
  private final long group;
  private final ApplyQueue applyQueue;
  private final StateMachine<?> stateMachine;
  private final BooleanSupplier isAlone;

  /// The damaged places, as exceptions describe them.
  private final Set<String> damagedPlaces = ConcurrentHashMap.newKeySet();

  /// The damaged files that the log has named.
  private final Set<String> reportedFiles = ConcurrentHashMap.newKeySet();

  /// @param isAlone whether this node alone is a quorum; may be called by any thread
  public StateDamage(
      NodeContext context,
      SnapshotStore store,
      GroupState state,
      StateMachine<?> stateMachine,
      BooleanSupplier isAlone) {
    this.context = context;
    this.store = store;
    this.group = state.group();
    this.applyQueue = state.applyQueue();
    this.stateMachine = stateMachine;
    this.isAlone = isAlone;
  }

  boolean isOnlyCopy() {
    return isAlone.getAsBoolean();
  }

  /// See [io.quorate.runtime.StateFiles#damaged].
  boolean damaged(String file, IOException why) {
    String groupName = context.names().of(group);
    if (!(why instanceof DamagedSnapshotException)) {
      // An interrupted thread has closed the file. That happens when the node is closed.
      context.fail(
          new UncheckedIOException(
              "%s: %s cannot be read: %s. This node stops".formatted(groupName, file, why), why));
      return false;
    }
    boolean isOnlyCopy = isOnlyCopy();
    if (!isOnlyCopy && !stateMachine.repairsFiles()) {
      context.fail(new UncheckedIOException(giveUp(groupName, why), why));
      return false;
    }
    if (reportedFiles.add(file)) {
      LOG.error(
          "{}: {}. {}",
          groupName,
          why.getMessage(),
          isOnlyCopy
              ? "No other member has to have this part of the state"
              : "This part of the state is fetched from another member");
    }
    if (damagedPlaces.add(String.valueOf(why.getMessage()))) {
      context.background(
          () -> true, _ -> applyQueue.betweenCommands(() -> {})); // begins the repair
    }
    return isOnlyCopy;
  }

  /// See [io.quorate.runtime.StateFiles#unusable].
  void unusable(IOException why, boolean mayPass) {
    String groupName = context.names().of(group);
    String advice =
        mayPass ? "check its disk" : "no other member has the state, so restore a backup";
    context.fail(
        new UncheckedIOException(
            mayPass || isOnlyCopy()
                ? "%s: %s, and so is its copy. This node stops; %s"
                    .formatted(groupName, why.getMessage(), advice)
                : giveUp(groupName, why),
            why));
  }

  /// The node cannot start with its snapshot. The snapshot itself was checked before, so a state
  /// file that it needs is damaged. The next start fetches the state from other members if there
  /// are any.
  void cannotLoad(IOException why) {
    String groupName = context.names().of(group);
    if (why instanceof DamagedSnapshotException && !isOnlyCopy()) {
      context.fail(new UncheckedIOException(giveUp(groupName, why), why));
    }
  }

  /// Marks the group's state as lost, and returns the message for the operator.
  private String giveUp(String groupName, IOException why) {
    String text = "%s: %s. This node stops".formatted(groupName, why.getMessage());
    try {
      store.giveUp(group, "because a file of it is damaged");
      return text + ", and fetches the state from the other members when it is started again";
    } catch (IOException e) {
      why.addSuppressed(e);
      return text;
    }
  }
}
