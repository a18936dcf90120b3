package io.quorate.runtime.recovery;

import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.codec.Ancestry;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.Lineage;
import io.quorate.runtime.codec.LogEntries;
import io.quorate.runtime.codec.MalformedException;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.codec.StoredVersion;
import io.quorate.runtime.register.RegisterStates;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What a node knows from before it was started: its snapshots, and the sum of the records in its
/// log.
///
/// The log of a group with a snapshot may begin anywhere up to the entry after the snapshot: older
/// segments were deleted.
public final class RecoveredState {
  /// What was found of one group.
  ///
  /// @param snapshot the one from which its state machine starts
  public record Group(GroupLog log, Optional<RecoveredSnapshot> snapshot, SegmentIndex segments) {}

  private final Map<Long, Found> groups = new HashMap<>();
  private final Map<Long, RegisterStates> registers = new TreeMap<>();

  /// Groups in the log whose first record is missing. It was deleted, as happens if the group was
  /// dropped later.
  private final Set<Long> groupsWithoutBase = new TreeSet<>();

  private final SortedSet<Long> dropped = new TreeSet<>();
  private final ReleaseRecords releases = new ReleaseRecords();

  /// Snapshots of groups that were dropped.
  private final List<Snapshot> droppedSnapshots = new ArrayList<>();

  private final Map<NodeId, Long> incarnations = new TreeMap<>();
  private final Map<NodeId, List<HostPort>> addresses = new TreeMap<>();
  private final CoordinatorRecords coordinator = new CoordinatorRecords();
  private final Map<NodeId, Mark> marks = new TreeMap<>();

  private final EntryRuns entryRuns = new EntryRuns();
  private final SortedSet<Long> runs = new TreeSet<>();
  private long indexBytes;

  /// Beyond this memory, the indexes forget old entries that snapshots cover.
  private long indexBytesMax = Runtime.getRuntime().maxMemory() / 16;

  private boolean hasFormerReplicas;
  private Lineage lineage = Lineage.FIRST;
  private StoredVersion version = StoredVersion.INITIAL;

  /// Nothing: this is the node's first start.
  public RecoveredState() {}

  /// Begins with the newest snapshot of each group; older ones are deleted.
  ///
  /// @throws IOException if they cannot be read; the message says which
  public static RecoveredState from(SnapshotStore store) throws IOException {
    return from(store, SnapshotOptions.DEFAULT.keptBytes());
  }

  /// As [#from(SnapshotStore)].
  ///
  /// @param keptBytes how many bytes of the entries that the snapshots cover stay in memory at most
  static RecoveredState from(SnapshotStore store, long keptBytes) throws IOException {
    List<Snapshot> newest = store.newest();
    Map<Long, Long> indexes = new HashMap<>();
    newest.forEach(snapshot -> indexes.put(snapshot.group(), snapshot.index()));
    for (Snapshot snapshot : store.list()) {
      // Only the index counts: the disk may fail for a moment while one of the lists is made.
      if (snapshot.index() < indexes.getOrDefault(snapshot.group(), 0L)) {
        store.delete(snapshot);
      }
    }
    return of(store, newest, keptBytes);
  }

  /// Begins with these snapshots.
  static RecoveredState of(SnapshotStore store, List<Snapshot> snapshots, long keptBytes)
      throws IOException {
    RecoveredState recovery = new RecoveredState();
    long keptOfEach = keptBytes / Math.max(1, snapshots.size());
    for (Snapshot snapshot : snapshots) {
      SnapshotMetadata facts = facts(store, snapshot);
      recovery.groups.put(
          snapshot.group(),
          new Found(
              snapshot.group(),
              Optional.of(new RecoveredSnapshot(store.withFiles(snapshot), facts)),
              facts.head(),
              keptOfEach));
    }
    return recovery;
  }

  /// Begins with snapshots that cannot be read, to find out from which others the log goes on
  /// ([#baseIndex]).
  static RecoveredState ofDamaged(List<Snapshot> snapshots, long keptBytes) {
    RecoveredState recovery = new RecoveredState();
    long keptOfEach = keptBytes / Math.max(1, snapshots.size());
    for (Snapshot snapshot : snapshots) {
      long group = snapshot.group();
      SnapshotHead end = new SnapshotHead(0, snapshot.index(), Configuration.UNKNOWN);
      recovery.groups.put(group, new Found(group, Optional.empty(), end, keptOfEach));
    }
    return recovery;
  }

  /// All records were added. The log of the group goes on from each snapshot that reaches this
  /// entry.
  long baseIndex(long group) {
    Found found = Optional.ofNullable(groups.get(group)).orElseThrow();
    return Math.max(
        found.goesOnFrom, found.log.map(GroupLog::baseIndex).orElse(found.head.index()));
  }

  /// All records were added. See [GroupLog#lastMembers].
  LoggedMembers lastMembers(long group) {
    Found found = Optional.ofNullable(groups.get(group)).orElseThrow();
    return found.log.map(GroupLog::lastMembers).orElse(LoggedMembers.NONE);
  }

  /// Reads the metadata of a snapshot.
  ///
  /// @throws IOException if it cannot be read; the message says which snapshot
  static SnapshotMetadata facts(SnapshotStore store, Snapshot snapshot) throws IOException {
    try {
      return SnapshotMetadata.decode(store.head(snapshot));
    } catch (MalformedException e) {
      throw new IOException(store.path(snapshot) + ": " + e.getMessage(), e);
    }
  }

  /// The newest snapshot of a group.
  public Optional<SnapshotHead> snapshot(long group) {
    return Optional.ofNullable(groups.get(group))
        .flatMap(log -> log.snapshot)
        .map(from -> from.metadata().head());
  }

  /// Adds one record. Records come in the order in which they were written.
  ///
  /// @param segment of the log, where the record is
  /// @throws RuntimeException if the record is not a node's, or does not fit the ones before it
  public void replay(long segment, LogRecord record) {
    replay(RecordLocation.somewhereIn(segment), record);
  }

  /// As [#replay(long, LogRecord)], for a node that may read the record again.
  public void replay(RecordLocation location, LogRecord record) {
    long segment = location.segment();
    Optional.ofNullable(groups.get(record.group())).ifPresent(log -> log.begins(segment));
    NodeRecord decoded = RecordCodec.decode(record);
    entryRuns.replay(decoded);
    releases.replay(decoded);
    switch (decoded) {
      case NodeRecord.RaftBase(var group, var head) ->
          foundOrKnown(group, head, segment).goesOnFrom(head).raft().begin(head);
      case NodeRecord.RaftHardState(var group, var state) ->
          known(group).ifPresent(found -> found.raft().hardState(state));
      case NodeRecord.RaftEntries(var group, var entries) ->
          known(group).ifPresent(found -> found.raft().add(entries));
      case NodeRecord.RaftCommit(var group, var index) ->
          known(group).ifPresent(found -> found.raft().committed(index));
      case NodeRecord.MultiPaxos(var group, MultiPaxosRecord.LogStarted started) ->
          foundOrKnown(group, started.after(), segment)
              .goesOnFrom(started.after())
              .paxos()
              .add(started);
      case NodeRecord.MultiPaxos(var group, var other) ->
          known(group).ifPresent(found -> found.paxos().add(other));
      case NodeRecord.GroupDropped(var group) -> {
        hasFormerReplicas |= hasRecords(group);
        drop(group);
      }
      case NodeRecord.GroupReleased(var group, _, var hasReturned) -> {
        if (!hasReturned) {
          hasFormerReplicas |= hasRecords(group);
          discardLog(group);
        }
      }
      case NodeRecord.RegistersCreated(var group, var acceptors) ->
          registersOf(group).setAcceptors(acceptors);
      case NodeRecord.Register(var group, var name, var write) ->
          registersOf(group).add(name, write);
      case NodeRecord.PeerIncarnation(var peer, var incarnation) -> incarnation(peer, incarnation);
      case NodeRecord.OwnLineage(var stored) -> lineage(stored);
      case NodeRecord.Version(var stored) -> version = stored.requireReadable();
      case NodeRecord.Marks(var byNode) -> byNode.forEach(this::mark);
      case NodeRecord.PeerAddresses(var peer, var where) -> addresses(peer, where);
      case NodeRecord.TransactionCommitted(var transaction, var participants) ->
          coordinator.committed(transaction, participants);
      case NodeRecord.TransactionEnded(var transaction) -> coordinator.ended(transaction);
      case NodeRecord.CommitsComplete(var epoch) -> coordinator.completeFrom(epoch);
    }
    LogEntries.in(decoded).ifPresent(entries -> index(record.group(), entries, location));
  }

  private void index(long group, LogEntries entries, RecordLocation location) {
    Found found = groups.get(group);
    if (found != null) {
      EntryIndex index = found.log.orElseThrow().index();
      indexBytes -= index.memory();
      index.add(entries, location);
      indexBytes += index.memory();
    }
    if (indexBytes > indexBytesMax) {
      indexBytes = groups.values().stream().mapToLong(Found::shortenIndex).sum();
      indexBytesMax = Math.max(indexBytesMax, indexBytes + indexBytes / 4);
    }
  }

  private boolean hasRecords(long group) {
    return groupsWithoutBase.contains(group)
        || Optional.ofNullable(groups.get(group)).flatMap(found -> found.log).isPresent();
  }

  /// Whether the log had records of replicas that were dropped or released before the start.
  public boolean hasFormerReplicas() {
    return hasFormerReplicas;
  }

  /// The snapshot stays: it belongs to a later replica if a new log follows.
  private void discardLog(long group) {
    groupsWithoutBase.remove(group);
    Found found = groups.remove(group);
    if (found != null && found.hasSnapshotFile) {
      groups.put(group, new Found(group, found.snapshot, found.head, found.keptBytes));
    }
  }

  /// An older copy that takes part again has learned its marks from both sides of the rollback.
  private void lineage(Lineage stored) {
    if (lineage.standing() == Lineage.Standing.ROLLED_BACK
        && stored.standing() == Lineage.Standing.GOOD
        && stored.generation().equals(lineage.generation())) {
      marks.clear();
    }
    lineage = stored;
    stored.runs().forEach(run -> runs.add(run.run()));
    stored.runsOfPeers().values().forEach(ended -> ended.forEach(run -> runs.add(run.run())));
  }

  private void mark(NodeId node, Mark mark) {
    marks.put(node, mark);
    runs.add(mark.run());
  }

  private Found foundOrKnown(long group, SnapshotHead head, long segment) {
    Found found = groups.get(group);
    if (found == null) {
      found = new Found(group, Optional.empty(), head, 0);
      found.hasSnapshotFile = false;
      found.begins(segment);
      groups.put(group, found);
    }
    return found;
  }

  private Optional<Found> known(long group) {
    Optional<Found> found = Optional.ofNullable(groups.get(group));
    if (found.isEmpty()) {
      groupsWithoutBase.add(group);
    }
    return found;
  }

  private RegisterStates registersOf(long group) {
    return registers.computeIfAbsent(group, _ -> RegisterStates.withUnknownAcceptors());
  }

  /// All records were added. Returns the groups whose log continues from a snapshot that is
  /// missing. A group that was dropped needs none, whatever older records say.
  SortedSet<Long> withoutSnapshot() {
    SortedSet<Long> lacking = new TreeSet<>(groupsWithoutBase);
    lacking.removeAll(groups.keySet());
    lacking.removeAll(dropped);
    groups.forEach((group, found) -> {
      if (found.lacksSnapshot() || found.hasGap()) {
        lacking.add(group);
      }
    });
    return lacking;
  }

  /// All records of an intact log were added. Forgets groups that have a snapshot and no records,
  /// and returns their snapshots, to be deleted by the caller.
  ///
  /// This happens if a node crashes before it has deleted the files of a released replica.
  ///
  /// It also happens if a node crashes soon after it began to host a group. The leader sent it a
  /// snapshot, and the file was complete before the first record of the group was durable, for
  /// example because the disk was full for the log.
  ///
  /// The node then joins the group again, as if it had never hosted it. That is safe, because it
  /// has not voted, promised or acknowledged anything in this group. All these messages name a term
  /// or ballot, and leave only when that is durable in the log. A log is durable up to some record,
  /// so it would contain the first record of the group, too. And it always keeps a record of each
  /// group that the node hosts. The entries in the snapshot were committed by other members.
  List<Snapshot> forgetGroupsWithoutRecords() {
    List<Snapshot> forgotten = new ArrayList<>();
    groups
        .values()
        .removeIf(found -> {
          boolean unknown = found.log.isEmpty();
          if (unknown) {
            found.snapshot.map(RecoveredSnapshot::stored).ifPresent(forgotten::add);
          }
          return unknown;
        });
    return forgotten;
  }

  /// The incarnation in which a peer was met.
  public void incarnation(NodeId peer, long incarnation) {
    incarnations.put(peer, incarnation);
  }

  public Optional<Long> incarnation(NodeId peer) {
    return Optional.ofNullable(incarnations.get(peer));
  }

  public Map<NodeId, Long> incarnations() {
    return Collections.unmodifiableMap(incarnations);
  }

  /// The addresses of peers that are known.
  public Map<NodeId, List<HostPort>> addresses() {
    return Collections.unmodifiableMap(addresses);
  }

  public void addresses(NodeId peer, List<HostPort> where) {
    addresses.put(peer, List.copyOf(where));
  }

  /// As it was when the node started.
  public Lineage lineage() {
    return lineage;
  }

  /// As it was when the node started.
  public StoredVersion version() {
    return version;
  }

  /// The last marks of this node and its peers when the node started.
  public Map<NodeId, Mark> marks() {
    return Collections.unmodifiableMap(marks);
  }

  /// The runs of all marks in the log.
  public SortedSet<Long> runs() {
    return Collections.unmodifiableSortedSet(runs);
  }

  /// What the disk has of the groups that are not hosted.
  ///
  /// @param writesMax how many of the last writes of each group to list
  public SortedMap<Long, GroupCopy> copies(NodeId self, WriteFilter filter, int writesMax) {
    SortedMap<Long, GroupCopy> copies = new TreeMap<>();
    groups
        .keySet()
        .forEach(group ->
            copy(self, group, filter, writesMax).ifPresent(copy -> copies.put(group, copy)));
    return copies;
  }

  /// One of the [#copies].
  public Optional<GroupCopy> copy(NodeId self, long group, WriteFilter filter, int writesMax) {
    return Optional.ofNullable(groups.get(group))
        .flatMap(found -> found.log)
        .map(log ->
            LogSummary.of(log.start(self, log.kind(), EngineOptions.DEFAULT))
                .copy(
                    log.kind().name(),
                    command -> filter.isWrite(group, command),
                    writesMax,
                    index -> entryRuns.at(group, index)));
  }

  /// Describes the disk of a node that does not run. See [#copies].
  Inventory inventory(Identity identity, WriteFilter filter, int writesMax) {
    NodeId self = new NodeId(identity.nodeId());
    SortedMap<Long, GroupCopy> copies = copies(self, filter, writesMax);
    return new Inventory(
        lineage.standing() != Lineage.Standing.GOOD,
        Ancestry.of(
            self,
            lineage,
            marks,
            node -> node.equals(self) ? Optional.of(identity.incarnation()) : incarnation(node)),
        runs,
        copies,
        releases.abstentions(copies),
        dropped);
  }

  public CoordinatorRecords coordinator() {
    return coordinator;
  }

  /// The numbers of the groups that were found and are not hosted.
  public SortedSet<Long> groups() {
    return new TreeSet<>(groups.keySet());
  }

  /// Whether this is one of the [#groups].
  public boolean isUnhosted(long group) {
    return groups.containsKey(group);
  }

  /// The first segment that groups need which are not hosted; [Long#MAX_VALUE] if there are none.
  public long firstNeededSegment() {
    return groups.values().stream()
        .flatMap(found -> found.segments.stream())
        .mapToLong(SegmentIndex::first)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// Summaries of the groups that are not hosted.
  public List<PeerMessage.ReplicaSummary> summaries() {
    List<PeerMessage.ReplicaSummary> standings = new ArrayList<>();
    new TreeMap<>(groups)
        .forEach((group, found) ->
            found.log.ifPresent(log -> {
              GroupExtent extent = log.extent();
              standings.add(
                  new PeerMessage.ReplicaSummary(
                      group,
                      log.kind().name(),
                      log.epoch(),
                      extent.lastIndex(),
                      Optional.empty(),
                      extent.members()));
            }));
    return standings;
  }

  /// The groups that this node has dropped for good, in order.
  public SortedSet<Long> dropped() {
    return Collections.unmodifiableSortedSet(dropped);
  }

  /// The snapshots of groups that were dropped and are not hosted, to be deleted by the caller.
  public List<Snapshot> takeDroppedSnapshots() {
    List<Snapshot> taken = List.copyOf(droppedSnapshots);
    droppedSnapshots.clear();
    return taken;
  }

  public void drop(long group) {
    Optional.ofNullable(groups.remove(group))
        .flatMap(found -> found.snapshot)
        .ifPresent(snapshot -> droppedSnapshots.add(snapshot.stored()));
    groupsWithoutBase.remove(group);
    dropped.add(group);
    releases.remove(group);
  }

  public ReleaseRecords releases() {
    return releases;
  }

  /// The node releases its replica of the group, hosted or not. Returns the record that says so.
  public NodeRecord.GroupReleased release(long group, ForgottenLog forgotten) {
    var release = new NodeRecord.GroupReleased(group, forgotten, false);
    groups.remove(group);
    releases.add(release);
    return release;
  }

  /// What was found of a group that is not hosted yet.
  ///
  /// @throws IllegalStateException if the log does not contain the beginning of the group
  public Optional<Group> group(long group) {
    if (groupsWithoutBase.contains(group)) {
      throw new IllegalStateException(
          "the log of group %d does not begin with the record that creates the group"
              .formatted(group));
    }
    return Optional.ofNullable(groups.get(group)).map(Found::finish);
  }

  /// A replica has taken over what was found of this group.
  public void hosted(long group) {
    groups.remove(group);
  }

  /// What was found of the groups of registers that are not hosted.
  public Map<Long, RegisterStates> registers() {
    return Collections.unmodifiableMap(registers);
  }

  /// What was found of a group of registers. It can be taken once.
  public Optional<RegisterStates> registers(long group) {
    return Optional.ofNullable(registers.remove(group));
  }

  /// What was found of one group: its newest snapshot, and its log as soon as a record has told
  /// which protocol writes it.
  private static final class Found {
    private final long group;
    private final Optional<RecoveredSnapshot> snapshot;
    private final SnapshotHead head;
    private final long keptBytes;
    private Optional<GroupLog> log = Optional.empty();
    private Optional<SegmentIndex> segments = Optional.empty();

    /// How far the snapshot has to reach from which the log continues.
    private long goesOnFrom;

    /// Whether `head` is that of a snapshot on the disk, which may be damaged, and not of a record.
    private boolean hasSnapshotFile = true;

    Found(long group, Optional<RecoveredSnapshot> snapshot, SnapshotHead head, long keptBytes) {
      this.group = group;
      this.snapshot = snapshot;
      this.head = head;
      this.keptBytes = keptBytes;
    }

    void begins(long segment) {
      if (segments.isEmpty()) {
        segments = Optional.of(new SegmentIndex(segment));
      }
      segments.get().begins(segment, log.map(GroupLog::lastIndex).orElse(0L));
    }

    RaftGroupLog raft() {
      if (log.isEmpty()) {
        log = Optional.of(new RaftGroupLog(group, head, keptBytes));
      }
      return (RaftGroupLog) log.get();
    }

    PaxosGroupLog paxos() {
      if (log.isEmpty()) {
        log = Optional.of(new PaxosGroupLog(group, head, keptBytes));
      }
      return (PaxosGroupLog) log.get();
    }

    /// Returns the memory that is left.
    long shortenIndex() {
      Optional<EntryIndex> index = log.map(GroupLog::index);
      index.ifPresent(its -> its.dropUpTo(its.middleOf(head.index())));
      return index.map(EntryIndex::memory).orElse(0L);
    }

    Found goesOnFrom(SnapshotHead after) {
      goesOnFrom = Math.max(goesOnFrom, after.index());
      return this;
    }

    boolean lacksSnapshot() {
      return goesOnFrom > snapshot.map(from -> from.metadata().head().index()).orElse(0L);
    }

    boolean hasGap() {
      return log.filter(GroupLog::hasGap).isPresent();
    }

    void requireSnapshot() {
      if (lacksSnapshot()) {
        throw new IllegalStateException(
            "the log of group %d continues a snapshot at %d, which is missing"
                .formatted(group, goesOnFrom));
      }
    }

    Group finish() {
      requireSnapshot();
      return new Group(
          log.orElseThrow(this::noRecords), snapshot, segments.orElseThrow(this::noRecords));
    }

    private IllegalStateException noRecords() {
      return new IllegalStateException(
          "there is a snapshot of group %d, but the log has no records of it".formatted(group));
    }
  }
}
