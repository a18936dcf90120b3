package io.quorate.runtime.node;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.codec.Lineage;
import io.quorate.runtime.codec.Lineage.Founders;
import io.quorate.runtime.codec.Lineage.Generation;
import io.quorate.runtime.codec.Lineage.Standing;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.peer.ClusterUpgrade;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.peer.Marks;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.recovery.LineageException;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.snapshot.SnapshotStore;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Decides in the handshake whether the data of this node and of a peer belong together.
///
/// | the peer | this node |
/// | --- | --- |
/// | knows this founder with another disk, and is of an earlier cluster | stops for good, unless it was restored |
/// | is of an earlier or unrelated generation | refuses it |
/// | is a known member at its address, and of a later generation | stops for good |
/// | has other founders, and was never met | refuses it; stops if it counts on the peer, whose cluster has had a leader first |
/// | is too old for the cluster version, or has one for which this node is too old | refuses it |
/// | remembers a mark that this disk lacks | stops, and compares its disk with the others at the next start |
///
/// Owned by the node's thread.
public final class Introductions {
  private final NodeContext context;
  private final RecoveredState recovery;
  private final SnapshotStore store;
  private final Writes writes;
  private final RecordCodec codec;
  private final ClusterUpgrade upgrade;
  private final KnownPeers knownPeers;
  private final Marks marks;
  private final Outbox outbox;
  private final Replicas replicas;
  private Lineage lineage;

  /// That of this node's disk; empty before [#begin].
  private Optional<Long> incarnation = Optional.empty();

  /// Whether a release before 0.4 has written this log, and some member may still run it. The node
  /// stores no lineage and no marks then.
  private boolean isDeferred;

  private long startMillis;
  private boolean isRestored;

  Introductions(
      NodeContext context,
      RecoveredState recovery,
      SnapshotStore store,
      NodeLog log,
      Peers peers,
      Replicas replicas) {
    this.context = context;
    this.recovery = recovery;
    this.store = store;
    this.writes = log.writes();
    this.codec = log.codec();
    this.upgrade = peers.upgrade();
    this.knownPeers = peers.knownPeers();
    this.marks = peers.marks();
    this.outbox = peers.outbox();
    this.replicas = replicas;
    this.lineage = recovery.lineage();
  }

  /// Records this start. To be called before groups are hosted, by a driver that passes on
  /// introductions.
  ///
  /// @param millis the time of day
  public void begin(long incarnation, long millis) {
    startMillis = millis;
    this.incarnation = Optional.of(incarnation);
    isDeferred =
        lineage.equals(Lineage.FIRST)
            && marks.of(context.self()).isEmpty()
            && !recovery.groups().isEmpty();
    store.sealFiles(!isDeferred);
    if (!isDeferred) {
      recordStart();
    }
  }

  /// See [io.quorate.runtime.NodeHandle#markRestored].
  public void markRestored() {
    isRestored = true;
  }

  /// To be called whenever the node runs.
  void run() {
    if (isDeferred && knownPeers.areAtLeast(PeerMessage.Version.MARKS, knownPeers.members())) {
      isDeferred = false;
      store.sealFiles(true);
      recordStart();
    }
  }

  private void recordStart() {
    change(marks.of(context.self()).map(lineage::after).orElse(lineage));
    marks.begin();
    writes.whenDurable(() -> knownPeers.members().forEach(outbox::sendMarks));
  }

  /// A group is hosted. Its founders are known as long as its members have not changed.
  void hosted(long group, Engine.Status status) {
    boolean hasFounders =
        status.configurationIndex() == 0
            && status.baseIndex() == 0
            && !status.configuration().equals(Configuration.UNKNOWN);
    if (incarnation.isPresent()
        && hasFounders
        && lineage.founders().filter(known -> known.group() <= group).isEmpty()) {
      change(lineage.with(Founders.of(group, status.configuration(), startMillis)));
    }
  }

  /// The start at which this disk has resumed as an older copy, if that was one of its latest.
  public OptionalLong resumption() {
    return lineage.runs().stream()
        .filter(run -> run.run() == Mark.RESUMED)
        .mapToLong(Mark::start)
        .max();
  }

  Lineage lineage() {
    return lineage;
  }

  Optional<Long> incarnation() {
    return incarnation;
  }

  boolean isStopping() {
    return lineage.standing() != Standing.GOOD;
  }

  /// Remembers at which marks runs of a peer have ended.
  void addRuns(NodeId peer, List<Mark> ended) {
    Lineage next = lineage.after(peer, ended);
    if (!next.equals(lineage)) {
      change(next);
    }
  }

  /// Older segments are about to be deleted.
  void recordAgain() {
    if (incarnation.isPresent()) {
      change(lineage);
    }
  }

  private void change(Lineage next) {
    lineage = next;
    if (!isDeferred || next.standing() != Standing.GOOD) {
      writes.add(codec.encode(next));
    }
  }

  private boolean hasHadLeader() {
    return lineage
        .founders()
        .flatMap(founders -> replicas.get(founders.group()))
        .filter(replica -> replica.engineStatus().lastIndex() > 0)
        .isPresent();
  }

  /// What a node has seen counts only while it is in good standing itself.
  public Introduction to(NodeId peer) {
    return new Introduction(
        isBlank() ? Optional.empty() : Optional.of(lineage.generation()),
        lineage.founders(),
        hasHadLeader(),
        recovery
            .incarnation(peer)
            .filter(_ -> lineage.standing() == Standing.GOOD)
            .flatMap(disk -> marks.of(peer).map(mark -> Introduction.Seen.of(disk, mark))),
        ClusterVersion.LATEST,
        upgrade.version());
  }

  /// Whether this node waits to be added, and belongs to no generation yet.
  private boolean isBlank() {
    return lineage.generation().equals(Generation.FIRST)
        && knownPeers.members().isEmpty()
        && recovery.groups().isEmpty();
  }

  /// Why a peer of the same cluster must be refused. This node may also stop.
  public Optional<String> objection(
      NodeId peer, long peerIncarnation, Introduction said, boolean isDialed) {
    boolean isKnown = isDialed && recovery.incarnation(peer).equals(Optional.of(peerIncarnation));
    if (isStopping()) {
      return Optional.of("node %s is stopping".formatted(context.self()));
    }
    if (isSecondCluster(peer, peerIncarnation, said)) {
      context.fail(LineageException.secondCluster(context.names().of(peer)));
      return Optional.of(KnownPeers.diskWasReplaced(context.self()));
    }
    return said.generation()
        .flatMap(generation -> objectionToGeneration(generation, isKnown))
        .or(() -> objectionToFounders(peer, said))
        .or(() -> incarnation.flatMap(said::markOf).flatMap(mark -> objectionToMark(peer, mark)))
        .or(() -> ClusterUpgrade.objection(upgrade.version(), said));
  }

  /// Whether this node has founded its groups after it had lost a disk that the peer knows. A peer
  /// does not count if it has been replaced here, or was founded later: then it is the stray one.
  private boolean isSecondCluster(NodeId peer, long peerIncarnation, Introduction said) {
    boolean knowsOtherDisk =
        said.seen().isPresent()
            && incarnation.filter(own -> said.markOf(own).isEmpty()).isPresent();
    long peerSince = said.founders().map(Founders::sinceMillis).orElse(0L);
    return knowsOtherDisk
        && !isRestored
        && lineage.generation().equals(Generation.FIRST)
        && lineage.founders().filter(own -> own.sinceMillis() > peerSince).isPresent()
        && recovery.incarnation(peer).orElse(peerIncarnation) == peerIncarnation;
  }

  /// Only a known disk at the member's address supersedes this one. Elsewhere it may be a copy for
  /// a drill, and another disk may be left over from a cluster that this one has replaced.
  private Optional<String> objectionToGeneration(Generation other, boolean isKnown) {
    Generation own = lineage.generation();
    if (other.equals(own)) {
      return Optional.empty();
    }
    if (isBlank()) {
      change(lineage.with(other));
      context.wakeUp();
      return Optional.empty();
    }
    if (other.number() > own.number() && isKnown) {
      stop(lineage.with(other).with(Standing.SUPERSEDED), LineageException.superseded());
    }
    return Optional.of(otherGeneration(own, other));
  }

  /// The same text reaches the logs of both sides.
  public static String otherGeneration(Generation own, Generation other) {
    if (own.number() == 0 && other.number() == 0) {
      return "these nodes were not restored from the same backups. Call LiveNode.restore with the same files and members on all founders";
    }
    return "split brain: 'quorate recover-quorum' has separated these nodes (generations %d and %d). Stop the members from before the recovery"
        .formatted(own.number(), other.number());
  }

  /// Why a peer must be refused that this node has never met. A server derives the id of its
  /// cluster from the founders, so the peer may be of another cluster.
  public Optional<String> objectionToFounders(NodeId peer, Introduction said) {
    if (knownPeers.hasMet(peer) || lineage.founders().isEmpty() || said.founders().isEmpty()) {
      return Optional.empty();
    }
    Founders own = lineage.founders().get();
    Founders others = said.founders().get();
    if (own.group() != others.group() || own.fingerprint() == others.fingerprint()) {
      return Optional.empty();
    }
    boolean isLater = !hasHadLeader() || own.sinceMillis() > others.sinceMillis();
    if (said.hasHadLeader() && isLater && knownPeers.members().contains(peer)) {
      context.fail(
          LineageException.otherFounders(
              context.names().of(peer), own.group(), own.count(), others.count()));
    }
    return Optional.of(
        "the nodes were started with different founders of group %d; a new node must join the existing cluster instead"
            .formatted(own.group()));
  }

  private Optional<String> objectionToMark(NodeId peer, Mark seen) {
    Optional<Mark> current = marks.current();
    boolean isMissing =
        seen.start() > current.map(Mark::start).orElse(0L)
            || Stream.concat(lineage.runs().stream(), current.stream())
                .anyMatch(run -> run.start() == seen.start() && !run.includes(seen));
    if (!isMissing) {
      return Optional.empty();
    }
    stopAsOlderCopy(peer);
    return Optional.of("the disk of node %s is an older copy".formatted(context.self()));
  }

  /// A peer remembers something that this disk lacks.
  void stopAsOlderCopy(NodeId peer) {
    stop(lineage.with(Standing.ROLLED_BACK), LineageException.rolledBack(context.names().of(peer)));
  }

  /// The next start must know the reason, also if it reaches no peer.
  private void stop(Lineage last, LineageException why) {
    change(last);
    writes.whenDurable(() -> context.fail(why));
    context.wakeUp();
  }
}
