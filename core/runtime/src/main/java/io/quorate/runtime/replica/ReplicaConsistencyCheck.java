package io.quorate.runtime.replica;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Divergence;
import io.quorate.runtime.codec.ChecksumScope;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.KnownMembers;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.PeerVersions;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects that the replicas of a group have different states although they have applied the same
/// log, because of a state machine that is not deterministic, for example, or of broken memory.
///
/// Each replica keeps a running checksum. It covers every entry in order: the checksum of the
/// command, and what the state machine says it has done
/// ([io.quorate.runtime.StateMachine#fingerprint]). Replicas compare their checksums after every
/// [#INTERVAL]th entry. An example with the nodes 1, 2 and 3, where node 3 has executed entry 70
/// differently:
///
/// | after entry | 1 | 2 | 3 | |
/// | --- | --- | --- | --- | --- |
/// | 64 | `a1` | `a1` | `a1` | each node adds its checksum to frames that it sends anyway; all agree |
/// | 128 | `b7` | `b7` | `c3` | node 1 receives `c3` from 3 and sends all that it knows, `1=b7 3=c3`, to all members; so does each node that sees a difference |
/// | | | | | a quorum has `b7`: 1 and 2 report node 3 as diverged, and 3 stops ([DivergedException]) |
///
/// If no checksum has a quorum, all replicas report that and continue.
///
/// *Quiescent groups.* A group becomes quiescent after the same entry everywhere. The checksum
/// there is compared as well, or a difference behind the last interval would stay hidden until the
/// next write. Receiving a checksum does not wake a group.
///
/// *Repair.* A repaired replica may have nothing to send, and no entry may follow. So a node that
/// reports a divergence asks all members, with each report, for the checksum of the entry that it
/// has applied last. While all agree, no checksums are requested.
///
/// *Scope.* Checksums are compared only if they cover the same ([ChecksumScope]): the same entries,
/// with the same version of the fingerprint, which may change with a release. The checksum is part
/// of snapshots. If a snapshot's checksum has another version, the replica starts a new one after
/// the snapshot. Replicas whose checksums start after different entries learn that from each other,
/// and start new ones after the same entry.
///
/// Owned by the node's thread.
public final class ReplicaConsistencyCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaConsistencyCheck.class);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
  private static final long FACTOR = 0x9E3779B97F4A7C15L;

  /// Entries between two comparisons; the same on all nodes.
  public static final long INTERVAL = 64;

  /// Has to change with the way in which the checksum is computed here.
  private static final int VERSION = 0;

  private static final long NEVER = Long.MAX_VALUE;

  /// How many of its own checksums a replica keeps, for members that are behind.
  private static final int MAX_OWN = 1024;

  /// For how many entries the checksums of other members are kept.
  private static final int MAX_RECEIVED = 64;

  /// The same for both when the group becomes quiescent, so that no live member lacks entries. A
  /// group may do that after each of its commands.
  private static final int MAX_WHEN_QUIESCENT = 4;

  private final NodeContext context;
  private final PeerVersions versions;
  private final Outbox outbox;
  private final long group;
  private final Engine engine;
  private final Mailbox mailbox;
  private final KnownMembers members;
  private final ApplyQueue applyQueue;

  /// This replica's checksums, by entry.
  private final TreeMap<Long, Long> ownChecksums = new TreeMap<>();

  /// The other members' checksums, by entry, from themselves or passed on by others.
  private final TreeMap<Long, Map<NodeId, Long>> receivedChecksums = new TreeMap<>();

  /// The entries for which something new was received since the last step.
  private final Set<Long> changedIndexes = new TreeSet<>();

  /// The last entry for which a member was sent this replica's checksum.
  private final Map<NodeId, Long> sentIndexes = new TreeMap<>();

  private long checksum;
  private ChecksumScope scope;

  /// After this entry a new checksum starts.
  private long restartAt = NEVER;

  private Optional<Divergence> divergence = Optional.empty();

  /// The divergence that was last reported as an event.
  private Optional<Divergence> reportedDivergence = Optional.empty();

  private long foundAt;
  private long reportAt;

  ReplicaConsistencyCheck(
      NodeContext context, Peers peers, GroupState state, int fingerprintVersion) {
    this.context = context;
    this.versions = peers.versions();
    this.outbox = peers.outbox();
    this.group = state.group();
    this.engine = state.engine();
    this.mailbox = state.mailbox();
    this.members = state.members();
    this.applyQueue = state.applyQueue();
    this.scope = new ChecksumScope(VERSION << 16 | fingerprintVersion, 0);
  }

  /// The checksum over everything that was applied until now.
  long checksum() {
    return checksum;
  }

  ChecksumScope scope() {
    return scope;
  }

  /// The known divergence. A difference without a majority is reported only if it lasts: more
  /// checksums may arrive that decide which replicas are wrong.
  Optional<Divergence> divergence(long now) {
    return divergence.filter(found -> found.decided() || now - foundAt >= undecidedNanos());
  }

  private long undecidedNanos() {
    return 2 * context.electionTimeoutNanos();
  }

  // ---- the running checksum

  /// An entry was applied.
  ///
  /// @param effect what the entry was and what it has done, as a number
  void applied(long index, long effect, long now) {
    checksum = (checksum ^ effect) * FACTOR;
    checksum ^= checksum >>> 32;
    restartIfDue(index);
    if (index % INTERVAL == 0) {
      keepAt(index, now);
    }
  }

  /// The group is quiescent since this entry, the last that was applied. All members are sent the
  /// checksum, even if they have it: it may have been lost, and nothing else will be sent.
  void becameQuiescentAt(long index, long now) {
    sentIndexes.clear();
    keepAt(index, now);
    if (divergence.isEmpty()) {
      dropOldest(ownChecksums, MAX_WHEN_QUIESCENT);
      dropOldest(receivedChecksums, MAX_WHEN_QUIESCENT);
    }
  }

  private void keepAt(long index, long now) {
    keep(ownChecksums, index, checksum, MAX_OWN);
    if (receivedChecksums.containsKey(index)) {
      compare(index, now);
    }
  }

  private static <V> void keep(NavigableMap<Long, V> kept, long index, V value, int max) {
    kept.put(index, value);
    dropOldest(kept, max);
  }

  private static void dropOldest(NavigableMap<Long, ?> kept, int max) {
    while (kept.size() > max) {
      kept.pollFirstEntry();
    }
  }

  /// The state is now that of a snapshot.
  void restored(SnapshotMetadata metadata) {
    if (metadata.basis().version() == scope.version()) {
      start(metadata.basis(), metadata.checksum());
    } else {
      startAfter(metadata.head().index());
    }
  }

  private void startAfter(long index) {
    start(new ChecksumScope(scope.version(), index), 0);
  }

  private void start(ChecksumScope newScope, long newChecksum) {
    if (!newScope.equals(scope)) {
      receivedChecksums.clear();
      changedIndexes.clear();
    }
    scope = newScope;
    checksum = newChecksum;
    restartAt = NEVER;
    ownChecksums.clear();
  }

  /// Another replica's checksum starts after another entry. The replica whose checksum started
  /// earlier starts a new one: after the same entry, or if that is applied already, after the next
  /// multiple of [#INTERVAL], of which the others will hear.
  private void alignWith(ChecksumScope other) {
    if (other.version() == scope.version() && other.afterIndex() > scope.afterIndex()) {
      long applied = applyQueue.appliedIndex();
      restartAt =
          other.afterIndex() >= applied ? other.afterIndex() : (applied / INTERVAL + 1) * INTERVAL;
      restartIfDue(applied);
    }
  }

  /// While a divergence is known the checksum goes on, since a new one would hide it.
  private void restartIfDue(long applied) {
    if (applied >= restartAt) {
      if (divergence.isEmpty()) {
        startAfter(applied);
      } else {
        restartAt = applied + INTERVAL;
      }
    }
  }

  // ---- exchanging checksums

  /// Adds the newest checksum to frames that are sent anyway, for members that do not have it.
  void sendAlong() {
    if (ownChecksums.isEmpty() || outbox.isEmpty()) {
      return;
    }
    long newest = ownChecksums.lastKey();
    outbox.sendAlong(peer -> {
      boolean needsIt =
          sentIndexes.getOrDefault(peer, 0L) < newest
              && members.members().contains(peer)
              && understands(peer);
      if (!needsIt) {
        return Optional.empty();
      }
      sentIndexes.put(peer, newest);
      return Optional.of(message(newest, Map.of(context.self(), ownAt(newest))));
    });
  }

  private PeerMessage message(long index, Map<NodeId, Long> checksums) {
    return new PeerMessage.StateChecksum(group, index, checksums, scope);
  }

  /// Whether a peer knows messages that tell the scope of checksums.
  public boolean understands(NodeId peer) {
    return versions.of(peer) > 0 || scope.equals(ChecksumScope.DEFAULT);
  }

  /// Checksums have arrived. They are compared with the next step. A message without checksums asks
  /// for this replica's, and is answered at once if it has one for that entry.
  public void receive(NodeId from, PeerMessage.StateChecksum message) {
    mailbox.requestStep();
    if (!message.basis().equals(scope)) {
      alignWith(message.basis());
      return;
    }
    long index = message.index();
    if (index == applyQueue.appliedIndex()) {
      keep(ownChecksums, index, checksum, MAX_OWN);
    }
    if (index < applyQueue.appliedIndex() && !ownChecksums.containsKey(index)) {
      return; // too old
    }
    if (message.checksums().isEmpty()) {
      answer(from, index);
    } else {
      note(from, index, message.checksums());
    }
  }

  private void answer(NodeId asker, long index) {
    if (ownChecksums.containsKey(index)) {
      outbox.send(asker, message(index, Map.of(context.self(), ownAt(index))));
      sentIndexes.merge(asker, index, Math::max);
    }
  }

  private void note(NodeId from, long index, Map<NodeId, Long> checksums) {
    Map<NodeId, Long> known = receivedChecksums.getOrDefault(index, new TreeMap<>());
    checksums.forEach((member, theirs) -> {
      boolean isNew =
          member.equals(from)
              ? !theirs.equals(known.get(member))
              : isNewFromOthers(index, known.get(member), theirs);
      if (!member.equals(context.self()) && isNew) {
        known.put(member, theirs);
        changedIndexes.add(index);
      }
    });
    keep(receivedChecksums, index, known, MAX_RECEIVED);
  }

  /// A member that was repaired has another checksum for the same entry than before. Checksums that
  /// the member has sent itself always count. Of what others say about it, a checksum that differs
  /// from this replica's is kept: otherwise two nodes with different checksums of it could send
  /// each other updates forever.
  private boolean isNewFromOthers(long index, @Nullable Long known, long theirs) {
    Long mine = ownChecksums.get(index);
    return known == null || (mine == null ? theirs != known : known.equals(mine) && theirs != mine);
  }

  // ---- comparing them

  void compareReceived(long now) {
    if (changedIndexes.isEmpty()) {
      return;
    }
    List<Long> indexes = List.copyOf(changedIndexes);
    changedIndexes.clear();
    for (long index : indexes) {
      if (ownChecksums.containsKey(index) && receivedChecksums.containsKey(index)) {
        compare(index, now);
      }
    }
  }

  private void compare(long index, long now) {
    changedIndexes.remove(index);
    long mine = ownAt(index);
    Map<NodeId, Long> theirs = Optional.ofNullable(receivedChecksums.get(index)).orElseThrow();
    boolean allAgree = true;
    for (long each : theirs.values()) {
      allAgree &= each == mine;
    }
    if (allAgree && divergence.isEmpty()) {
      return;
    }
    Map<NodeId, Long> all = new TreeMap<>(theirs);
    all.put(context.self(), mine);
    if (allAgree) {
      agreed(index, all);
    } else {
      sendToAll(index, all);
      judge(index, all, now);
    }
  }

  private void sendToAll(long index, Map<NodeId, Long> all) {
    for (NodeId other : others()) {
      outbox.send(other, message(index, all));
      sentIndexes.merge(other, index, Math::max);
    }
  }

  private List<NodeId> others() {
    return members.members().stream()
        .filter(each -> !each.equals(context.self()) && understands(each))
        .toList();
  }

  private long ownAt(long index) {
    return Optional.ofNullable(ownChecksums.get(index)).orElseThrow();
  }

  /// All checksums that are known for this entry are equal. That ends a divergence if it covers
  /// each diverged replica that is still a member: they were repaired. The others are informed,
  /// since some may get their checksums only through this node.
  private void agreed(long index, Map<NodeId, Long> all) {
    SortedSet<NodeId> missing = new TreeSet<>(members.members());
    missing.removeAll(all.keySet());
    boolean repaired =
        divergence
            .filter(found -> found.index() <= index && Collections.disjoint(found.nodes(), missing))
            .isPresent();
    if (repaired) {
      divergence = Optional.empty();
      reportedDivergence = Optional.empty();
      context.report(new NodeEvent.ReplicasConsistent(group, index));
      sendToAll(index, all);
    }
  }

  private void judge(long index, Map<NodeId, Long> all, long now) {
    Configuration voters = engine.status().configuration();
    Optional<Long> ofQuorum =
        all.values().stream()
            .filter(each -> voters.isQuorum(voter -> each.equals(all.get(voter))))
            .findFirst();
    if (ofQuorum.isEmpty()) {
      if (!isExplained(all)) {
        found(new Divergence(index, new TreeSet<>(all.keySet()), false), now);
      }
      return;
    }
    SortedSet<NodeId> minority = new TreeSet<>(all.keySet());
    minority.removeIf(each -> ofQuorum.get().equals(all.get(each)));
    Divergence decided = new Divergence(index, minority, true);
    if (minority.contains(context.self())) {
      reportOnce(decided);
      // The others need these checksums to name this replica after it has stopped.
      outbox.flush(context.now());
      throw new DivergedException(context.names().of(group), decided);
    }
    found(decided, now);
  }

  /// Whether only replicas that are known to have diverged differ. They go on sending checksums
  /// until they have heard enough to stop.
  private boolean isExplained(Map<NodeId, Long> all) {
    Map<NodeId, Long> others = new TreeMap<>(all);
    divergence
        .filter(Divergence::decided)
        .ifPresent(found -> others.keySet().removeAll(found.nodes()));
    return Set.copyOf(others.values()).size() == 1;
  }

  /// Forgets what these replicas have sent for later entries: it is from before a restart, or they
  /// will be asked again. It must not count as a sign that they were repaired.
  private void found(Divergence found, long now) {
    receivedChecksums
        .tailMap(found.index(), false)
        .values()
        .forEach(known -> known.keySet().removeAll(found.nodes()));
    Optional<Divergence> known = divergence.filter(each -> each.decided() == found.decided());
    if (known.isEmpty()) {
      foundAt = now;
      reportAt = found.decided() ? now : now + undecidedNanos();
    }
    divergence = Optional.of(known.map(each -> each.with(found.nodes())).orElse(found));
  }

  // ---- reporting

  private void reportOnce(Divergence found) {
    if (!reportedDivergence.equals(Optional.of(found))) {
      reportedDivergence = Optional.of(found);
      context.report(
          new NodeEvent.ReplicasDiverged(group, found.index(), found.nodes(), found.decided()));
    }
  }

  /// When [#report] has something to do next.
  long nextDeadline() {
    return divergence.isPresent() ? reportAt : Long.MAX_VALUE;
  }

  /// Reports a divergence in the log, regularly, and asks the members whether it is repaired.
  void report(long now) {
    if (nextDeadline() - now <= 0) {
      divergence(now)
          .ifPresent(found -> {
            reportAt = now + REPORT_INTERVAL.toNanos();
            reportOnce(found);
            LOG.atError()
                .addKeyValue("group", group)
                .log("{}: replicas differ: {}", context.names().of(group), found);
            askAll();
          });
    }
  }

  private void askAll() {
    long index = applyQueue.appliedIndex();
    keep(ownChecksums, index, checksum, MAX_OWN);
    for (NodeId other : others()) {
      outbox.send(other, message(index, Map.of()));
    }
  }
}
