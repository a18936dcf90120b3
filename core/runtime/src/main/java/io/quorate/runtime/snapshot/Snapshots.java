package io.quorate.runtime.snapshot;

import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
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
import io.quorate.wal.snapshot.FileReference;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The snapshots of one replica. This class takes them when the [SnapshotPolicy] says so.
/// [SnapshotSender] sends them to other members, and [SnapshotFetcher] fetches theirs.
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
  private final SnapshotFetcher fetcher;

  public Snapshots(Replica<?, ?> replica, Node node, Optional<Snapshot> newest) {
    this.replica = replica;
    this.node = node;
    this.options = node.options.snapshots();
    this.policy = new SnapshotPolicy(options);
    this.files =
        new SnapshotFiles(
            replica.group,
            node.transfers.store(),
            node.transfers.background(),
            newest,
            this::isBeingWritten);
    this.parts = new StateParts(replica, node, this);
    this.stateFiles = new GroupStateFiles(replica, node, files, parts, this);
    this.sender =
        new SnapshotSender(
            node.transfers, files, () -> Optional.of(replica.engine.epoch()), this::sendEnded);
    this.fetcher = new SnapshotFetcher(node.transfers);
  }

  private boolean isBeingWritten() {
    return policy.isTaking() || fetcher.isFetching();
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
    return Math.min(fetcher.nextDeadline(), parts.nextDeadline());
  }

  public void due(long now) {
    fetcher.due(now);
    parts.due(now);
  }

  // ---- transfers

  /// A member requests blocks. One of an earlier release may not be able to read this replica's
  /// snapshots. Members of its own release can help it: the leader names another source after a
  /// while.
  public void requested(NodeId from, PeerMessage.SnapshotRequest request) {
    replica.requestStep(); // takes a snapshot if one is wanted now
    if (!replica.consistency.understands(from)) {
      node.outbox.send(from, request.refusal());
    } else if (!sender.respond(from, request, !replica.stateMachine.repairsFiles())) {
      sender.recordRefusal(from, request.atLeast()).ifPresent(this::requestForMember);
      long appliedIndex = replica.state.appliedIndex();
      if (appliedIndex >= request.atLeast() && appliedIndex > index()) {
        requestForMember(Format.PRESENT_FILES);
      }
    }
  }

  /// No other member may have a snapshot, so this replica replaces a damaged one. If the next
  /// snapshot would need the same damaged state file, that file is repaired first.
  private void sendEnded(SnapshotSender.Result result) {
    switch (result) {
      case SnapshotSender.Sent(var to, var snapshot) ->
          node.events.accept(new NodeEvent.SnapshotSent(replica.group, to, snapshot.index()));
      case SnapshotSender.Unreadable(var snapshot, var file, var damage) -> {
        Optional<String> name = file.map(FileReference::name);
        damage.ifPresent(cause -> stateFiles.damaged(name.orElseThrow(), cause));
        if (file.filter(files::isUsed).isPresent()) {
          replica.betweenCommands(() -> replica.stateMachine.checkFiles(name));
        } else if (!isTaking() && files.newest().equals(Optional.of(snapshot))) {
          requestForMember(Format.PRESENT_FILES);
        }
      }
    }
  }

  /// The replica needs a snapshot that reaches `atLeast`. The leader names a source with every
  /// heartbeat.
  public void fetch(NodeId source, long atLeast) {
    if (isDropped()) {
      return;
    }
    if (!fetcher.isFetchingFrom(source)) {
      endStuckFetch();
    }
    if (fetcher.canBegin()) {
      LOG.info(
          "{}: fetching a snapshot that reaches {} from {}",
          node.names.of(replica.group),
          atLeast,
          node.names.of(source));
      fetcher.begin(
          new SnapshotFetcher.Target(replica.group, atLeast, source), this::load, this::fetchEnded);
    }
    fetcher.repeatRequest();
  }

  public void connected(NodeId peer) {
    fetcher.connected(peer);
  }

  public void arrived(NodeId from, PeerMessage.SnapshotBlock block) {
    fetcher.arrived(from, block);
  }

  public void unavailable(NodeId from, PeerMessage.SnapshotUnavailable refusal) {
    fetcher.unavailable(from, refusal);
    files.deleteUnneeded();
  }

  private void endStuckFetch() {
    fetcher.endIfStuck();
    files.deleteUnneeded();
  }

  private void abandonFetch() {
    fetcher.abandon();
    files.deleteUnneeded();
  }

  private void fetchEnded(SnapshotFetcher.Result result) {
    switch (result) {
      case SnapshotFetcher.Fetched(var snapshot, var metadata, var install, var sourceEpoch) -> {
        if (snapshot.index() >= index()) {
          policy.received();
        }
        add(snapshot);
        if (!isDropped()) {
          LOG.info("{}: got a snapshot at {}", node.names.of(replica.group), snapshot.index());
          replica.fetched(metadata, install, sourceEpoch);
        }
      }
      case SnapshotFetcher.Failed(var reason) -> {
        LOG.warn("{}: cannot fetch a snapshot: {}", node.names.of(replica.group), reason);
        files.makeRoom();
      }
    }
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
        && fetcher.arrivingIndex() == 0
        && !keepsFirstEntry();
  }

  /// Does what is needed for [#covers] to become true soon.
  void cover(long index) {
    endStuckFetch();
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
    if (fetcher.isSupersededAt(replica.state.appliedIndex())) {
      abandonFetch(); // the replica could continue by the log after all
    }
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
      files.setInFormerFormat(written);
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
    abandonFetch();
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
      return files.newest().isPresent() && files.isInFormerFormat(files.newest().get());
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
      return fetcher.isFetching() && fetcher.arrivingIndex() == appliedIndex();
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
