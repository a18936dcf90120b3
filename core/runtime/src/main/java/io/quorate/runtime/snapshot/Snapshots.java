package io.quorate.runtime.snapshot;

import io.quorate.protocol.Input;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.StateFiles;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.replica.Replica;
import io.quorate.runtime.snapshot.SnapshotPolicy.Format;
import io.quorate.runtime.snapshot.SnapshotPolicy.Reason;
import io.quorate.runtime.snapshot.SnapshotPolicy.Taking;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The snapshots of one replica. This class takes them when the [SnapshotPolicy] says so.
/// [SnapshotSender] sends them to other members, and [SnapshotReceiver] fetches theirs.
///
/// A snapshot is a view of the state between two commands, which another thread writes to a file.
/// It is not written before everything that it covers is durable in this node's own log.
///
/// Owned by the node's thread.
public final class Snapshots {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  private final Replica<?, ?> replica;
  private final Node node;
  private final SnapshotOptions options;
  private final SnapshotPolicy policy;
  private final SnapshotPolicy.Situation situation = new ReplicaSituation();
  private final SnapshotFiles files;
  private final StateParts parts;
  private final GroupStateFiles stateFiles;
  private final SnapshotSender sender;
  private final SnapshotReceiver receiver;

  /// The last snapshot that was taken in [Format#FORMER_FILES].
  private Optional<Snapshot> inFormerFormat = Optional.empty();

  public Snapshots(Replica<?, ?> replica, Node node, Optional<Snapshot> newest) {
    this.replica = replica;
    this.node = node;
    this.options = node.options.snapshots();
    this.policy = new SnapshotPolicy(options);
    this.files = new SnapshotFiles(replica.group, node, newest, this::isBeingWritten);
    this.parts = new StateParts(replica, node, this);
    this.stateFiles = new GroupStateFiles(replica, node, files, parts, this);
    this.sender = new SnapshotSender(replica, node, this, files, stateFiles);
    this.receiver = new SnapshotReceiver(replica, node, this, files);
  }

  private boolean isBeingWritten() {
    return policy.isTaking() || receiver.isFetching();
  }

  public SnapshotSender sender() {
    return sender;
  }

  public SnapshotReceiver receiver() {
    return receiver;
  }

  /// The files of the state machine.
  public StateFiles stateFiles() {
    return stateFiles;
  }

  /// Whether a part of the present state is in files.
  public boolean hasStateFiles() {
    return files.isAnyUsed();
  }

  /// What is fetched of the state because it is damaged here.
  public StateParts parts() {
    return parts;
  }

  /// The node cannot start with this snapshot. The snapshot itself was checked before, so a state
  /// file that it needs is damaged. The next start fetches the state from other members if there
  /// are any.
  public void cannotLoad(Snapshot snapshot, IOException why) {
    stateFiles.cannotLoad(why);
  }

  /// The last entry that a durable snapshot covers, or 0.
  public long index() {
    return files.newest().isPresent() ? files.newest().get().index() : 0;
  }

  /// The length of that snapshot's own file.
  public long bytes() {
    return files.newest().isPresent() ? files.newest().get().bytes() : 0;
  }

  /// See [StateMachine#load].
  public Runnable load(InputStream content, List<StateFile.Part> parts) throws IOException {
    Runnable state = replica.stateMachine.load(content, parts);
    return () -> {
      parts.forEach(part -> files.use(part.file()));
      state.run();
    };
  }

  /// When [#due] has something to do next.
  public long nextDeadline() {
    return Math.min(receiver.nextDeadline(), parts.nextDeadline());
  }

  public void due(long now) {
    receiver.due(now);
    parts.due(now);
  }

  // ---- reasons for a snapshot

  public void applied(long commandBytes) {
    policy.applied(commandBytes);
    node.logMemory.changed(commandBytes + SnapshotOptions.ENTRY_OVERHEAD);
  }

  /// The disk is full: frees the state files that only snapshots keep. Only other members may need
  /// the older one.
  ///
  /// @return whether a snapshot is due for that
  public boolean freeSpace() {
    if (files.bytesOfPrevious() > 0) {
      files.makeRoom();
    }
    policy.retryNow(node.now());
    boolean isDue = policy.applies(Reason.DISK_SPACE, situation);
    if (isDue) {
      replica.requestStep();
    }
    return isDue;
  }

  /// Whether a member may need the log that follows the last snapshot: it is fetching that snapshot
  /// or another member's, or has done so and is still behind.
  public boolean isBeingFetched() {
    return !node.log.full() && (sender.isSending() || replica.engine.hasCatchingUpFollower());
  }

  /// The node's log has grown too long because of this group, so it has to keep nothing. If the
  /// newest snapshot covers everything, it may be another member's: then the entries may have come
  /// by the log as well, and may not be durable there yet.
  ///
  /// While the disk is full and stalls, more may be on its way to the log than there is room for,
  /// and the next snapshot waits behind that. So the older snapshot, which only other members may
  /// need, is deleted at once.
  public void shortenLog() {
    if (node.log.full() && node.disk.stalls()) {
      files.makeRoom();
    }
    long covered = index();
    if (replica.state.appliedIndex() > covered) {
      policy.requestForNodeLog();
    } else if (replica.state.appliedIndex() == covered && covered > 0) {
      node.writes.whenDurable(() -> replica.input(new Input.Snapshotted(covered, 0, 0)));
    }
    replica.requestStep();
  }

  /// See [StateFiles#requestSnapshot].
  void request() {
    policy.requestForStateMachine();
    replica.requestStep();
  }

  /// Takes a snapshot as soon as possible, for a member that can read this format.
  void requestForMember(Format format) {
    policy.requestForMember(format);
    replica.requestStep();
  }

  /// The other members have left. The newest snapshot may have no copy, so another takes its place.
  public void othersHaveLeft() {
    if (files.newest().filter(SnapshotContent::isLong).isPresent()) {
      requestForMember(Format.PRESENT_FILES);
    }
  }

  /// Whether members can be added only after a snapshot: they would get commands with the log that
  /// their release may not know.
  public boolean mustPrecedeNewMembers() {
    return policy.mustPrecedeNewMembers(situation);
  }

  // ---- values that are given up

  /// Whether a start begins with the state after this entry or a later one, and with what the state
  /// machine has requested a snapshot for. Not while another member's snapshot arrives, which may
  /// have a value that is missing here, and not while a new member could get that value with the
  /// log.
  boolean covers(long index) {
    return index() >= index
        && policy.meetsStateMachine()
        && receiver.arrivingIndex() == 0
        && !keepsFirstEntry();
  }

  /// Does what is needed for [#covers] to become true soon.
  void cover(long index) {
    receiver.endStuckFetch();
    dropFirstEntry();
    if (index() < index) {
      shortenLog();
    } else if (!policy.meetsStateMachine() && !isTaking()) {
      request();
    }
  }

  /// Makes new members begin with a snapshot. With the whole log they would get values that the
  /// others have lost, and execute later commands differently. To be called at a start, too, which
  /// finds the entry again.
  public void dropFirstEntry() {
    if (keepsFirstEntry()) {
      node.writes.whenDurable(() -> replica.input(new Input.Snapshotted(1, 0, 0)));
    }
  }

  private boolean keepsFirstEntry() {
    return files.newest().filter(snapshot -> !snapshot.files().isEmpty()).isPresent()
        && replica.state.appliedIndex() > 0
        && replica.engine.status().baseIndex() == 0;
  }

  // ---- taking a snapshot

  /// Queues this group for a snapshot if one is due, and otherwise removes it from the queue.
  ///
  /// @return whether its turn has come; the caller then has to [#take] or [#postpone] the snapshot
  public boolean claimTurn() {
    receiver.endSupersededFetch();
    boolean wasWaiting = policy.isWaiting();
    policy.update(situation);
    if (policy.isWaiting() && !isDropped()) {
      return node.snapshotTurns.mayBegin(this);
    }
    if (wasWaiting) {
      postpone();
    }
    return false;
  }

  /// The state machine is executing a command on another thread. Other groups do not wait for it.
  public void cannotBegin() {
    node.snapshotTurns.cannotBegin(this);
  }

  /// Gives up the turn, for example because the engine cannot describe a snapshot of the present
  /// state yet.
  public void postpone() {
    policy.withdraw();
    node.snapshotTurns.withdraw(this);
  }

  /// It is this group's turn.
  void requestStep() {
    replica.requestStep();
  }

  boolean isTaking() {
    return policy.isTaking();
  }

  /// The last entry that the snapshot under way covers, or 0.
  public long indexBeingTaken() {
    return policy.indexBeingTaken();
  }

  boolean isInFormerFormat(Snapshot snapshot) {
    return inFormerFormat.equals(Optional.of(snapshot));
  }

  public void take(SnapshotMetadata facts, StateMachine.View view) {
    Taking taking = policy.begin(situation);
    node.snapshotTurns.begin(this);
    node.writes.whenDurable(() -> {
      if (isDropped()) {
        policy.failed(node.now());
        node.snapshotTurns.end();
      } else {
        node.background(() -> write(facts, view, taking.format()), done -> ended(taking, done));
      }
    });
  }

  /// Returns nothing if the disk is full, or a state file is damaged. The log stays as it is, and
  /// the next attempt comes in its time.
  private Optional<Snapshot> write(SnapshotMetadata facts, StateMachine.View view, Format format)
      throws IOException {
    try {
      return Optional.of(
          SnapshotContent.write(
              node.ports.snapshots(),
              replica.group,
              facts,
              format == Format.FORMER_FILES ? view.inFormerFormat() : view,
              format == Format.COMPLETE));
    } catch (DiskFullException | DamagedSnapshotException e) {
      LOG.warn("cannot write a snapshot of {}: {}", node.names.of(replica.group), e.getMessage());
      return Optional.empty();
    }
  }

  private void ended(Taking taking, Optional<Snapshot> written) {
    node.snapshotTurns.end();
    if (taking.format() == Format.FORMER_FILES) {
      inFormerFormat = written;
    }
    if (!taking.overridesFetch()) {
      sender.beingSent().ifPresent(files::keep);
    }
    if (written.isPresent()) {
      taken(taking, written.get());
    } else {
      policy.failed(node.now());
      files.makeRoom();
      replica.requestStep(); // the state machine has memory again
    }
  }

  private void taken(Taking taking, Snapshot snapshot) {
    policy.written(snapshot.index() >= index(), node.now());
    add(snapshot);
    if (isDropped()) {
      return;
    }
    node.events.accept(
        new NodeEvent.SnapshotTaken(replica.group, snapshot.index(), snapshot.bytes()));
    if (!isBeingFetched() && SnapshotPolicy.isWorthFreeing(files.bytesOfPrevious(), situation)) {
      files.makeRoom();
    }
    if (taking.overridesFetch() || !isBeingFetched()) {
      replica.input(
          taking.keepsNoEntries()
              ? new Input.Snapshotted(snapshot.index(), 0, 0)
              : new Input.Snapshotted(
                  snapshot.index(), options.keptCommands(), options.keptBytes()));
    } else {
      replica.requestStep(); // its status tells of the snapshot
    }
  }

  /// Takes over another member's snapshot, which is durable here.
  ///
  /// @return whether the replica still needs it
  boolean received(Snapshot snapshot) {
    if (snapshot.index() >= index()) {
      policy.received();
    }
    add(snapshot);
    return !isDropped();
  }

  /// If the group was dropped the snapshot is deleted, but only after the drop is durable: it may
  /// have replaced a snapshot from which the log continues.
  private void add(Snapshot snapshot) {
    files.add(snapshot);
    if (isDropped()) {
      node.writes.whenDurable(files::deleteAll);
    }
  }

  private boolean isDropped() {
    return !node.replicas.hosts(replica);
  }

  /// The node has dropped the group and is writing that down. All files of the group are deleted.
  public void drop() {
    postpone();
    receiver.endFetch();
    node.writes.whenDurable(files::deleteAll);
  }

  private final class ReplicaSituation implements SnapshotPolicy.Situation {
    @Override
    public long now() {
      return node.now();
    }

    @Override
    public long appliedIndex() {
      return replica.state.appliedIndex();
    }

    @Override
    public long snapshotIndex() {
      return index();
    }

    @Override
    public long snapshotBytes() {
      return bytes();
    }

    @Override
    public long bytesToFetch() {
      return files.totalBytes();
    }

    @Override
    public long unneededBytes() {
      return files.unneededBytes();
    }

    @Override
    public boolean isNewestInFormerFormat() {
      return inFormerFormat.isPresent() && inFormerFormat.equals(files.newest());
    }

    @Override
    public boolean isDiskFull() {
      return node.log.full();
    }

    @Override
    public boolean isBeingFetched() {
      return Snapshots.this.isBeingFetched();
    }

    @Override
    public boolean isReceivingAppliedIndex() {
      return receiver.isFetching() && receiver.arrivingIndex() == appliedIndex();
    }

    @Override
    public boolean isOnlyMember() {
      return replica.members.members().size() == 1;
    }

    @Override
    public boolean hasMemberWithoutStateFiles() {
      return replica.members.members().stream()
          .anyMatch(member -> node.versions.isBefore(PeerMessage.Version.STATE_FILES, member));
    }
  }
}
