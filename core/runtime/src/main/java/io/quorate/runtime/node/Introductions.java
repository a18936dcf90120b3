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
import io.quorate.runtime.recovery.LineageException;
import io.quorate.runtime.version.ClusterVersion;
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
/// | remembers a mark that this disk lacks | stops, and rebuilds its disk at the next start |
///
/// Owned by the node's thread.
public final class Introductions {
  private final Node node;
  private Lineage lineage;

  /// That of this node's disk; empty before [#begin].
  private Optional<Long> incarnation = Optional.empty();

  /// Whether a release before 0.4 has written this log, and some member may still run it. The node
  /// stores no lineage and no marks then.
  private boolean isDeferred;

  private long startMillis;
  private boolean isRestored;

  Introductions(Node node) {
    this.node = node;
    this.lineage = node.recovery.lineage();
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
            && node.marks.of(node.self).isEmpty()
            && !node.recovery.groups().isEmpty();
    node.ports.snapshots().sealFiles(!isDeferred);
    if (!isDeferred) {
      recordStart();
    }
  }

  /// See [NodeHandle#markRestored].
  public void markRestored() {
    isRestored = true;
  }

  /// To be called whenever the node runs.
  void run() {
    if (isDeferred && node.peers.areAtLeast(PeerMessage.Version.MARKS, node.peers.members())) {
      isDeferred = false;
      node.ports.snapshots().sealFiles(true);
      recordStart();
    }
  }

  private void recordStart() {
    change(node.marks.of(node.self).map(lineage::after).orElse(lineage));
    node.marks.begin();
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

  /// Older segments are about to be deleted.
  void recordAgain() {
    if (incarnation.isPresent()) {
      change(lineage);
    }
  }

  private void change(Lineage next) {
    lineage = next;
    if (!isDeferred || next.standing() != Standing.GOOD) {
      node.writes.add(node.codec.encode(next));
    }
  }

  private boolean hasHadLeader() {
    return lineage
        .founders()
        .flatMap(founders -> node.replicas.get(founders.group()))
        .filter(replica -> replica.engine.status().lastIndex() > 0)
        .isPresent();
  }

  /// What a node has seen counts only while it is in good standing itself.
  public Introduction to(NodeId peer) {
    return new Introduction(
        isBlank() ? Optional.empty() : Optional.of(lineage.generation()),
        lineage.founders(),
        hasHadLeader(),
        node.recovery
            .incarnation(peer)
            .filter(_ -> lineage.standing() == Standing.GOOD)
            .flatMap(disk -> node.marks.of(peer).map(mark -> Introduction.Seen.of(disk, mark))),
        ClusterVersion.LATEST,
        node.upgrade.version());
  }

  /// Whether this node waits to be added, and belongs to no generation yet.
  private boolean isBlank() {
    return lineage.generation().equals(Generation.FIRST)
        && node.peers.members().isEmpty()
        && node.recovery.groups().isEmpty();
  }

  /// Why a peer of the same cluster must be refused. This node may also stop.
  public Optional<String> objection(
      NodeId peer, long peerIncarnation, Introduction said, boolean isDialed) {
    boolean isKnown =
        isDialed && node.recovery.incarnation(peer).equals(Optional.of(peerIncarnation));
    if (lineage.standing() != Standing.GOOD) {
      return Optional.of("node %s is stopping".formatted(node.self));
    }
    if (isSecondCluster(peer, peerIncarnation, said)) {
      node.fail(LineageException.secondCluster(node.names.of(peer)));
      return Optional.of(KnownPeers.diskWasReplaced(node.self));
    }
    return said.generation()
        .flatMap(generation -> objectionToGeneration(generation, isKnown))
        .or(() -> objectionToFounders(peer, said))
        .or(() -> incarnation.flatMap(said::markOf).flatMap(mark -> objectionToMark(peer, mark)))
        .or(() -> ClusterUpgrade.objection(node.upgrade.version(), said));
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
        && node.recovery.incarnation(peer).orElse(peerIncarnation) == peerIncarnation;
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
      node.ports.wakeUp().run();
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
    if (node.peers.hasMet(peer) || lineage.founders().isEmpty() || said.founders().isEmpty()) {
      return Optional.empty();
    }
    Founders own = lineage.founders().get();
    Founders others = said.founders().get();
    if (own.group() != others.group() || own.fingerprint() == others.fingerprint()) {
      return Optional.empty();
    }
    boolean isLater = !hasHadLeader() || own.sinceMillis() > others.sinceMillis();
    if (said.hasHadLeader() && isLater && node.peers.members().contains(peer)) {
      node.fail(
          LineageException.otherFounders(
              node.names.of(peer), own.group(), own.count(), others.count()));
    }
    return Optional.of(
        "the nodes were started with different founders of group %d; a new node must join the existing cluster instead"
            .formatted(own.group()));
  }

  private Optional<String> objectionToMark(NodeId peer, Mark seen) {
    Optional<Mark> current = node.marks.current();
    boolean isMissing =
        seen.start() > current.map(Mark::start).orElse(0L)
            || Stream.concat(lineage.runs().stream(), current.stream())
                .anyMatch(run -> run.start() == seen.start() && !run.includes(seen));
    if (!isMissing) {
      return Optional.empty();
    }
    stop(lineage.with(Standing.ROLLED_BACK), LineageException.rolledBack(node.names.of(peer)));
    return Optional.of(
        "the disk of node %s is an older copy, and has to be rebuilt".formatted(node.self));
  }

  /// The next start must know the reason, also if it reaches no peer.
  private void stop(Lineage last, LineageException why) {
    change(last);
    node.writes.whenDurable(() -> node.fail(why));
    node.ports.wakeUp().run();
  }
}
