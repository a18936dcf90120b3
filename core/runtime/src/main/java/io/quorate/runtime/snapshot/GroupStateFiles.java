package io.quorate.runtime.snapshot;

import io.quorate.runtime.StateFiles;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.replica.Replica;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state files of one group, as its state machine sees them.
final class GroupStateFiles implements StateFiles {
  private static final Logger LOG = LoggerFactory.getLogger(GroupStateFiles.class);

  private final Replica<?, ?> replica;
  private final Node node;
  private final SnapshotFiles files;
  private final StateParts parts;
  private final Snapshots snapshots;

  /// The damaged places, as exceptions describe them.
  private final Set<String> found = ConcurrentHashMap.newKeySet();

  /// The damaged files that the log has named.
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  GroupStateFiles(
      Replica<?, ?> replica,
      Node node,
      SnapshotFiles files,
      StateParts parts,
      Snapshots snapshots) {
    this.replica = replica;
    this.node = node;
    this.files = files;
    this.parts = parts;
    this.snapshots = snapshots;
  }

  @Override
  public StateFile create() throws IOException {
    StateFile file = node.ports.snapshots().createFile(replica.group);
    files.use(file);
    return file;
  }

  @Override
  public CopyRateLimit rateLimit() {
    return node.ports.snapshots().rateLimit();
  }

  @Override
  public ClusterVersion clusterVersion() {
    return node.upgrade.version();
  }

  @Override
  public void release(StateFile file) {
    files.release(file);
    replica.requestStep(); // a snapshot may be due
  }

  @Override
  public <T> void background(Callable<T> work, Consumer<T> done) {
    node.background(work, result -> replica.betweenCommands(() -> done.accept(result)));
  }

  @Override
  public <T> void write(Callable<T> work, Consumer<T> done) {
    node.background(work, result -> replica.betweenChanges(() -> done.accept(result)));
  }

  @Override
  public void pause(BooleanSupplier isDone) {
    replica.state.pause(isDone);
  }

  @Override
  public void setDiskFull(boolean isFull) {
    node.disk.setFullFor(replica.group, isFull);
  }

  @Override
  public void retryLater(Runnable action) {
    replica.state.retryLater(action);
  }

  @Override
  public boolean damaged(StateFile file, IOException why) {
    return damaged(file.name(), why);
  }

  boolean damaged(String file, IOException why) {
    String group = node.names.of(replica.group);
    if (!(why instanceof DamagedSnapshotException)) {
      // An interrupted thread has closed the file. That happens when the node is closed.
      node.fail(
          new UncheckedIOException(
              "%s: %s cannot be read: %s. This node stops".formatted(group, file, why), why));
      return false;
    }
    boolean isAlone = replica.isAlone();
    if (!isAlone && !replica.stateMachine.repairsFiles()) {
      node.fail(new UncheckedIOException(giveUp(group, why), why));
      return false;
    }
    if (reported.add(file)) {
      LOG.error(
          "{}: {}. {}",
          group,
          why.getMessage(),
          isAlone
              ? "No other member has to have this part of the state"
              : "This part of the state is fetched from another member");
    }
    if (found.add(String.valueOf(why.getMessage()))) {
      node.background(() -> true, _ -> replica.betweenCommands(() -> {})); // begins the repair
    }
    return isAlone;
  }

  @Override
  public void unusable(IOException why, boolean mayPass) {
    String group = node.names.of(replica.group);
    String advice =
        mayPass ? "check its disk" : "no other member has the state, so restore a backup";
    node.fail(
        new UncheckedIOException(
            mayPass || replica.isAlone()
                ? "%s: %s, and so is its copy. This node stops; %s"
                    .formatted(group, why.getMessage(), advice)
                : giveUp(group, why),
            why));
  }

  @Override
  public boolean isOnlyCopy() {
    return replica.isAlone();
  }

  @Override
  public void requestSnapshot() {
    snapshots.request();
  }

  @Override
  public boolean isTakingSnapshot() {
    return snapshots.isTaking();
  }

  @Override
  public void fetch(MissingParts missing) {
    parts.fetch(missing);
  }

  /// The node cannot start with its snapshot.
  void cannotLoad(IOException why) {
    String group = node.names.of(replica.group);
    if (why instanceof DamagedSnapshotException && !replica.isAlone()) {
      node.fail(new UncheckedIOException(giveUp(group, why), why));
    }
  }

  /// Returns what will happen.
  private String giveUp(String group, IOException why) {
    String text = "%s: %s. This node stops".formatted(group, why.getMessage());
    try {
      node.ports.snapshots().giveUp(replica.group, "because a file of it is damaged");
      return text + ", and fetches the state from the other members when it is started again";
    } catch (IOException e) {
      why.addSuppressed(e);
      return text;
    }
  }
}
