package io.quorate.runtime.snapshot;

import io.quorate.protocol.Engine;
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
import io.quorate.wal.DiskFullException;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The snapshots of one replica: when it takes one, and when it fetches another member's
/// ([SnapshotFetch]). [SnapshotSender] sends them to other members.
///
/// A snapshot is a view of the state between two commands, which another thread writes to a file.
/// It is not written before everything that it covers is durable in this node's own log.
///
/// Owned by the node's thread.
public final class Snapshots implements SnapshotFetch.Client {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  /// A snapshot may keep so much on the disk that the state does not need.
  private static final long UNNEEDED_BYTES_MAX = 64 << 20;

  /// When to try again to replace a snapshot that keeps too much, if there was no room.
  private static final long REPLACE_AGAIN_NANOS = Duration.ofMinutes(1).toNanos();

  private final Replica<?, ?> replica;
  private final Node node;
  private final SnapshotStore store;
  private final SnapshotOptions options;

  private final SnapshotFiles files;
  private final StateParts parts;
  private final GroupStateFiles stateFiles;
  private final SnapshotSender sender;
  private Optional<SnapshotFetch> fetch = Optional.empty();
  private long bytesSince;
  private long commandsSince;

  /// About how much memory the entries take that were applied since the node's start and are still
  /// in the log.
  private long held;

  /// How much of that the last snapshot covers.
  private long heldBefore;

  /// The node's log is too long because of this group.
  private boolean demanded;

  /// A member needs a newer snapshot than there is, or one that is not damaged.
  private boolean wanted;

  /// How often the state machine has [requested][StateFiles#requestSnapshot] a snapshot, and how
  /// many of these requests the newest one has met.
  private int requests;

  private int metRequests;

  /// A member needs a snapshot without state files.
  private boolean wantedByOldMember;

  /// A member needs a snapshot whose state files have their former format, and the last such one.
  private boolean wantedInFormerFormat;

  private Optional<Snapshot> inFormerFormat = Optional.empty();

  /// The last snapshot could not be written, and the state machine waits for one.
  private boolean isToRepeat;

  private boolean taking;

  /// The snapshot that is being taken will replace the whole log, because members that are added
  /// may not know the commands there.
  private boolean replacesLog;

  /// Not before this time, a snapshot is taken only to free space.
  private long replaceAt;

  /// The node has dropped the group. Snapshots that are still being written are not needed.
  private boolean dropped;

  /// When a snapshot may be fetched again after a failure.
  private long fetchAgainAt;

  /// How many sources were stuck since the last snapshot was fetched.
  private int fetchTimeouts;

  public Snapshots(Replica<?, ?> replica, Node node, Optional<Snapshot> newest) {
    this.replica = replica;
    this.node = node;
    this.store = node.ports.snapshots();
    this.options = node.options.snapshots();
    this.files = new SnapshotFiles(replica.group, node, newest, () -> taking || fetch.isPresent());
    this.parts = new StateParts(replica, node, this);
    this.stateFiles = new GroupStateFiles(replica, node, files, parts, this);
    this.sender = new SnapshotSender(replica, node, this, files, stateFiles);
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

  /// What a member has to fetch that needs the last snapshot.
  private long bytesToFetch() {
    return files.totalBytes();
  }

  // ---- taking them

  public void applied(long commandBytes) {
    bytesSince += commandBytes;
    commandsSince++;
    long memory = commandBytes + SnapshotOptions.ENTRY_OVERHEAD;
    held += memory;
    node.compaction.grows(memory);
  }

  /// About how much memory the log takes that no snapshot under way will free.
  public long bytesHeld() {
    return taking ? held - heldBefore : held;
  }

  /// The log has dropped the entries that the last snapshot covers, except for so many bytes.
  private void released(long keptBytes) {
    held -= Math.max(0, heldBefore - keptBytes);
    heldBefore = 0;
  }

  /// Ends the fetch of a snapshot that covers no more than is applied: the replica could continue
  /// by the log after all.
  public void endSupersededFetch() {
    if (fetch.filter(current -> current.isSuperseded(replica.state.appliedIndex())).isPresent()) {
      endFetch();
    }
  }

  /// Whether to take a snapshot now. Not while another member's snapshot of the same index is being
  /// stored, since both would be the same file.
  public boolean isDue() {
    long appliedIndex = replica.state.appliedIndex();
    boolean isDue =
        !taking
            && !dropped
            && fetch.filter(current -> current.index() == appliedIndex).isEmpty()
            && (((wanted || keepsMuch() || isToTakeAgain()) && appliedIndex >= index())
                || (appliedIndex > index() && (demanded || isLogLong())));
    if (!isDue) {
      node.snapshotTurns.withdraw(this);
    }
    return isDue && node.snapshotTurns.mayBegin(this);
  }

  /// The state machine is executing a command on another thread. Other groups do not wait for it.
  public void cannotBegin() {
    node.snapshotTurns.cannotBegin(this);
  }

  /// The engine cannot tell yet with what a snapshot of the present state begins.
  public void postpone() {
    node.snapshotTurns.withdraw(this);
  }

  /// Whether to replace the newest snapshot because it names much that the state does not need any
  /// more, for example after a compaction. An idle group would keep that forever.
  private boolean keepsMuch() {
    return isWorthFreeing(files.unneededBytes())
        && node.now() - replaceAt >= 0
        && !isBeingFetched();
  }

  /// A minute after a requested snapshot has failed, or one was taken in the former format: a start
  /// from that needs much memory.
  private boolean isToTakeAgain() {
    return (isToRepeat || files.newest().filter(this::isInFormerFormat).isPresent())
        && node.now() - replaceAt >= 0
        && !isBeingFetched();
  }

  /// Whether so many bytes are worth a snapshot, or the loss of the older one.
  private boolean isWorthFreeing(long bytes) {
    return bytes > 0
        && (node.log.full()
            || bytes >= Math.min(UNNEEDED_BYTES_MAX, Math.max(bytes(), bytesToFetch() / 4)));
  }

  /// The disk is full: frees the state files that only snapshots keep. Only other members may need
  /// the older one.
  ///
  /// @return whether a snapshot is due for that
  public boolean freeSpace() {
    if (files.bytesOfPrevious() > 0) {
      files.makeRoom();
    }
    replaceAt = node.now();
    boolean isDue = keepsMuch();
    if (isDue) {
      replica.requestStep();
    }
    return isDue;
  }

  /// It is this group's turn.
  void requestStep() {
    replica.requestStep();
  }

  /// Whether the log is long enough for the next snapshot. While a member fetches the last one, the
  /// next waits: the log that follows the last snapshot would be deleted, and the member would have
  /// to start again. It waits for as many more bytes of log as the member has to fetch. If the log
  /// grows more slowly than the snapshot is sent, that is enough.
  private boolean isLogLong() {
    long bytes = options.bytesAfter(bytes());
    return (bytesSince >= bytes || commandsSince >= options.everyCommands())
        && (bytesSince >= bytes + bytesToFetch() || !isBeingFetched());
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
      demanded = true;
    } else if (replica.state.appliedIndex() == covered && covered > 0) {
      heldBefore = held;
      released(0);
      node.writes.whenDurable(() -> replica.input(new Input.Snapshotted(covered, 0, 0)));
    }
    replica.requestStep();
  }

  /// Whether a start begins with the state after this entry or a later one, and with what the state
  /// machine has requested a snapshot for. If not, that will soon be so. Not while another member's
  /// snapshot arrives, which may have what is missing here, and not while a new member could get
  /// that with the log.
  boolean covers(long index) {
    endFetchIf(current -> current.isStuck(node.now()));
    dropFirstEntry();
    if (index() < index) {
      shortenLog();
    } else if (metRequests < requests && !taking) {
      want();
    }
    return index() >= index
        && metRequests == requests
        && fetch.filter(current -> current.index() > 0).isEmpty()
        && !keepsFirstEntry();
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

  void request() {
    requests++;
    want();
  }

  /// Takes a snapshot as soon as possible.
  void want() {
    wanted = true;
    replica.requestStep();
  }

  /// As [#want], for a member that cannot read state files.
  void wantComplete() {
    wantedByOldMember = true;
    want();
  }

  /// As [#want], for a member that cannot read the present format of state files.
  void wantInFormerFormat() {
    wantedInFormerFormat = true;
    want();
  }

  boolean isInFormerFormat(Snapshot snapshot) {
    return inFormerFormat.equals(Optional.of(snapshot));
  }

  boolean isTaking() {
    return taking;
  }

  /// Sends this replica's snapshots to other members.
  public SnapshotSender sender() {
    return sender;
  }

  public void take(SnapshotMetadata facts, StateMachine.View view) {
    int met = requests;
    replacesLog = wanted && hasNoOthers();
    boolean keepsNothing = demanded || replacesLog;
    // The state machine may need snapshots far more often than a member can fetch one.
    boolean isForState = requests > metRequests && !isLogLong();
    boolean hasWaited = demanded || (isBeingFetched() && !isForState);
    isToRepeat = false;
    boolean complete = wantedByOldMember || hasOldMember();
    taking = true;
    demanded = false;
    wanted = false;
    wantedByOldMember = false;
    boolean isFormer = wantedInFormerFormat && !complete;
    wantedInFormerFormat = false;
    bytesSince = 0;
    commandsSince = 0;
    heldBefore = held;
    node.snapshotTurns.begin(this);
    node.writes.whenDurable(() -> {
      if (dropped) {
        ended();
        return;
      }
      node.background(
          () -> write(facts, view, complete, isFormer),
          written -> {
            ended();
            if (isFormer) {
              inFormerFormat = written;
              replaceAt = node.now() + REPLACE_AGAIN_NANOS;
            }
            if (!hasWaited) {
              sender.beingSent().ifPresent(files::keep);
            }
            written.ifPresentOrElse(
                snapshot -> taken(snapshot, met, keepsNothing, hasWaited), this::notTaken);
          });
    });
  }

  private void ended() {
    taking = false;
    replacesLog = false;
    node.snapshotTurns.end();
  }

  /// The other members have left. The newest snapshot may have no copy, so another takes its place.
  public void othersHaveLeft() {
    if (files.newest().filter(SnapshotContent::isLong).isPresent()) {
      want();
    }
  }

  /// Whether members can be added only after a snapshot: they would get commands with the log that
  /// their release may not know.
  public boolean mustPrecedeNewMembers() {
    return replacesLog || (wanted && hasNoOthers());
  }

  /// Whether no member can ever need what a snapshot covers of the log. Members that are added
  /// later start from the snapshot. So they need not understand commands that their release does
  /// not know.
  private boolean hasNoOthers() {
    return replica.members.members().size() == 1;
  }

  /// Whether a member of the group cannot read snapshots that need state files.
  private boolean hasOldMember() {
    return replica.members.members().stream()
        .anyMatch(member -> node.versions.isBefore(PeerMessage.Version.STATE_FILES, member));
  }

  /// Returns nothing if the disk is full, or a state file is damaged. The log stays as it is, and
  /// the next attempt comes in its time.
  ///
  /// @param complete whether the snapshot must not need state files
  private Optional<Snapshot> write(
      SnapshotMetadata facts, StateMachine.View view, boolean complete, boolean isFormer)
      throws IOException {
    try {
      return Optional.of(
          SnapshotContent.write(
              store, replica.group, facts, isFormer ? view.inFormerFormat() : view, complete));
    } catch (DiskFullException | DamagedSnapshotException e) {
      LOG.warn("cannot write a snapshot of {}: {}", node.names.of(replica.group), e.getMessage());
      return Optional.empty();
    }
  }

  private void notTaken() {
    isToRepeat = metRequests < requests;
    replaceAt = node.now() + REPLACE_AGAIN_NANOS;
    files.makeRoom();
    replica.requestStep(); // the state machine has memory again
  }

  /// @param met as for [#keeps]
  /// @param hasWaited whether it was taken although a member was fetching the one before. If a
  ///   member has begun with that only since then, it will need the log that follows
  private void taken(Snapshot snapshot, int met, boolean keepsNothing, boolean hasWaited) {
    if (!keeps(snapshot, met)) {
      return;
    }
    node.events.accept(
        new NodeEvent.SnapshotTaken(replica.group, snapshot.index(), snapshot.bytes()));
    if (!isBeingFetched() && isWorthFreeing(files.bytesOfPrevious())) {
      files.makeRoom();
    }
    if (hasWaited || !isBeingFetched()) {
      released(keepsNothing ? 0 : options.keptBytes());
      replica.input(
          keepsNothing
              ? new Input.Snapshotted(snapshot.index(), 0, 0)
              : new Input.Snapshotted(
                  snapshot.index(), options.keptCommands(), options.keptBytes()));
    } else {
      replica.requestStep(); // its status tells of the snapshot
    }
  }

  /// Whether a complete snapshot is needed. If the group was dropped the file is deleted, but only
  /// after the drop is durable: it may have replaced a snapshot from which the log continues.
  ///
  /// @param met how many requests of the state machine the snapshot meets. They count only if it is
  ///   the newest one, with which a start begins
  private boolean keeps(Snapshot snapshot, int met) {
    files.add(snapshot);
    if (files.newest().equals(Optional.of(snapshot))) {
      metRequests = met;
    }
    if (dropped) {
      node.writes.whenDurable(files::deleteAll);
    }
    return !dropped;
  }

  /// The node has dropped the group and is writing that down. All files of the group are deleted.
  public void drop() {
    dropped = true;
    node.snapshotTurns.withdraw(this);
    endFetch();
    node.writes.whenDurable(files::deleteAll);
  }

  // ---- fetching one

  /// The replica's log ends too early to be continued, so it needs a snapshot.
  public void needed(NodeId source, long atLeast, long now) {
    if (dropped) {
      return;
    }
    endFetchIf(current -> !current.isFrom(source) && current.isStuck(now));
    if (fetch.isEmpty() && now - fetchAgainAt >= 0) {
      LOG.info(
          "{}: fetching a snapshot that reaches {} from {}",
          node.names.of(replica.group),
          atLeast,
          node.names.of(source));
      fetch =
          Optional.of(
              new SnapshotFetch(
                  this,
                  store,
                  node.options,
                  node.fetchRateLimit,
                  source,
                  atLeast,
                  fetchTimeouts,
                  now));
    }
    fetch.ifPresent(current -> current.askAgain(now));
  }

  public void connected(NodeId peer) {
    fetch.filter(current -> current.isFrom(peer)).ifPresent(SnapshotFetch::reconnected);
  }

  public void arrived(NodeId from, PeerMessage.SnapshotBlock block) {
    fetch.filter(current -> current.isFrom(from)).ifPresent(current -> current.arrived(block));
  }

  public void unavailable(NodeId from, PeerMessage.SnapshotUnavailable answer) {
    fetch
        .filter(current -> current.isFrom(from) && current.waitsFor(answer.index()))
        .ifPresent(_ -> interruptFetch());
  }

  /// Ends a fetch from a source that does not answer.
  private void endFetchIf(Predicate<SnapshotFetch> isInVain) {
    if (fetch.filter(isInVain).isPresent()) {
      fetchTimeouts++;
      interruptFetch();
    }
  }

  /// The leader will name a source again.
  private void interruptFetch() {
    fetch.ifPresent(SnapshotFetch::interrupt);
    fetch = Optional.empty();
    files.deleteUnneeded();
  }

  private void endFetch() {
    fetch.ifPresent(SnapshotFetch::abandon);
    fetch = Optional.empty();
    files.deleteUnneeded();
  }

  /// When [#due] has something to do next.
  public long nextDeadline() {
    long ofFetch = fetch.isPresent() ? fetch.get().nextDeadline() : Long.MAX_VALUE;
    return Math.min(ofFetch, parts.nextDeadline());
  }

  public void due(long now) {
    fetch.ifPresent(current -> current.due(now));
    parts.due(now);
  }

  @Override
  public long group() {
    return replica.group;
  }

  @Override
  public void send(NodeId to, PeerMessage message) {
    node.outbox.send(to, message);
  }

  @Override
  public <T> void background(Callable<T> work, Consumer<T> done) {
    node.background(work, done);
  }

  @Override
  public Runnable load(InputStream content, List<StateFile.Part> parts) throws IOException {
    Runnable state = replica.stateMachine.load(content, parts);
    return () -> {
      parts.forEach(part -> files.use(part.file()));
      state.run();
    };
  }

  /// The replica may keep its own state. Then this snapshot can have what is missing there for
  /// good, so [#covers] needs another one, even if nothing was requested since the start.
  @Override
  public void fetched(Snapshot snapshot, SnapshotMetadata facts, Runnable state) {
    Optional<Engine.Epoch> sourceEpoch = fetch.flatMap(SnapshotFetch::sourceEpoch);
    fetch = Optional.empty();
    fetchTimeouts = 0;
    if (keeps(snapshot, -1)) {
      LOG.info("{}: got a snapshot at {}", node.names.of(replica.group), snapshot.index());
      replica.fetched(facts, state, sourceEpoch);
    }
  }

  /// The leader names a source with every heartbeat. If the disk is full, for example, each attempt
  /// would cost that source a part of the snapshot. So the next attempt waits.
  @Override
  public void failed(String why) {
    fetchAgainAt = node.now() + SnapshotFetch.sourceTimeoutNanos(node.options);
    LOG.warn("{}: cannot fetch a snapshot: {}", node.names.of(replica.group), why);
    fetch = Optional.empty();
    files.makeRoom();
  }
}
