package io.quorate.runtime.peer;

import static io.quorate.runtime.version.ClusterVersion.INITIAL;
import static io.quorate.runtime.version.ClusterVersion.LATEST;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage.VersionReport;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.StoredVersion;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.version.ClusterVersion;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the [ClusterVersion] of a node, and raises it together with all other members. The version
/// belongs to the node and not to a group, because all groups share one log and one connection.
///
/// Members send each other a [VersionReport] when they connect and when it changes:
///
/// | a node | when | durable |
/// | --- | --- | --- |
/// | *allows* a version | it runs that release or a later one, and has no pin below it | no |
/// | is *ready* | all its members are connected and allow the version | no |
/// | is *prepared* | all its members are ready | yes |
/// | has *reached* the version | all its members are ready and prepared, or a peer has reached it | yes |
///
/// An earlier release does not open a log that is prepared. So when the first node uses a new
/// format, no member can step back any more. If a member steps back before it is prepared, the
/// version stays, and the cluster goes on with that member. *Ready* keeps a node that has missed
/// the addition of a member from taking either step.
///
/// The formats are in [io.quorate.runtime.version.Format]. A node that joins later gets the version
/// in the handshake, and stores it before any entry.
///
/// Owned by the node's thread, except for [#version] and [#members].
public final class ClusterUpgrade {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterUpgrade.class);

  private final NodeContext context;
  private final Ports.Network network;
  private final RecoveredState recovery;
  private final Writes writes;
  private final RecordCodec codec;
  private final PeerVersions versions;

  /// The acceptors of this node's registers. They count as members if there are no other groups.
  private final Set<NodeId> acceptors = new TreeSet<>();

  /// The last reports of the peers that are connected.
  private final Map<NodeId, VersionReport> reports = new HashMap<>();

  /// Peers that lack this node's present report.
  private final Set<NodeId> peersWithoutReport = new TreeSet<>();

  /// Peers that were connected at the raise, and are too old for it.
  private final Set<NodeId> excludedPeers = new TreeSet<>();

  /// Removed members get no reports: a pinned one would fail before it learns of its removal.
  private final Set<NodeId> removedMembers = new TreeSet<>();

  private ClusterVersion allowed = LATEST;
  private ClusterVersion ready = INITIAL;

  /// The last version that was given to the log.
  private StoredVersion written;

  private volatile StoredVersion durable;
  private volatile List<MemberVersion> members = List.of();
  private Set<NodeId> membersSeen = Set.of();
  private boolean isStarted;
  private boolean hasNews;
  private long retryAt = Long.MAX_VALUE;

  ClusterUpgrade(NodeContext context, Ports.Network network, RecoveredState recovery, NodeLog log) {
    this.context = context;
    this.network = network;
    this.recovery = recovery;
    this.writes = log.writes();
    this.codec = log.codec();
    this.versions = new PeerVersions(network, this::version);
    this.written = recovery.version();
    this.durable = written;
  }

  PeerVersions peerVersions() {
    return versions;
  }

  /// The cluster version. It is durable here. May be called by any thread.
  public ClusterVersion version() {
    return durable.reached();
  }

  /// The releases of all members, in the order of their ids. May be called by any thread.
  public List<MemberVersion> members() {
    return members;
  }

  /// See [io.quorate.runtime.LiveNode#pinClusterVersion].
  public void pin(ClusterVersion pin) {
    if (isStarted) {
      throw new IllegalStateException("pin the cluster version before the node is started");
    }
    if (pin.requireSupported().isBefore(written.reached())) {
      throw new IllegalStateException(pinIsTooLow(pin, written.reached()));
    }
    if (pin.isBefore(written.prepared())) {
      throw new IllegalStateException(
          "the cluster version cannot be pinned to %s: this member has agreed to raise it to %s, when no member had a pin. Remove the pin"
              .formatted(pin, written.prepared()));
    }
    allowed = pin;
  }

  private static String pinIsTooLow(ClusterVersion pin, ClusterVersion version) {
    return "the cluster version cannot be pinned to %s: it was raised to %s, and never goes down. Remove the pin"
        .formatted(pin, version);
  }

  /// Begins to negotiate. To be called when the pin is set and the first groups are hosted.
  public void start() {
    isStarted = true;
    changed();
  }

  /// Why a peer must be refused: one of the two nodes is too old for the other's cluster version.
  /// The same text reaches the logs of both sides.
  public static Optional<String> objection(ClusterVersion own, Introduction said) {
    ClusterVersion version = own.max(said.clusterVersion());
    return said.release().min(LATEST).isBefore(version)
        ? Optional.of(releaseIsTooOld(version))
        : Optional.empty();
  }

  private static String releaseIsTooOld(ClusterVersion version) {
    return "the cluster version is %s, so every member must run release %s or a later one. Upgrade the older node"
        .formatted(version, version);
  }

  /// A peer has reached this cluster version. The record precedes all that the peer sends next.
  ///
  /// @return why this node cannot follow; it stops then
  public Optional<String> follow(ClusterVersion version) {
    if (allowed.isBefore(version)) {
      String why =
          LATEST.isBefore(version) ? releaseIsTooOld(version) : pinIsTooLow(allowed, version);
      context.fail(new IllegalStateException(why));
      return Optional.of(why);
    }
    store(StoredVersion.of(version));
    return Optional.empty();
  }

  /// Whether nothing may be sent to this peer. Its next handshake tells it the reason.
  boolean excludes(NodeId peer) {
    return !excludedPeers.isEmpty() && excludedPeers.contains(peer);
  }

  // ---- reports

  /// A connection was made or lost, or the peer has named the version of its messages. It may run
  /// another release now, so its report counts only when it has sent it again.
  public void askAgain(NodeId peer) {
    reports.remove(peer);
    peersWithoutReport.add(peer);
    hasNews = true;
  }

  public void received(NodeId from, VersionReport report) {
    reports.put(from, report);
    if (report.wantsAnswer()) {
      peersWithoutReport.add(from);
    }
    var _ = follow(report.stored().reached());
    hasNews = true;
  }

  public void registersHosted(Configuration theirAcceptors) {
    acceptors.addAll(theirAcceptors.members());
  }

  /// A group that was never hosted may have had other members than the hosted ones.
  public void groupDropped() {
    hasNews = true;
  }

  /// To be called whenever the node runs.
  ///
  /// @param hostedMembers see [KnownPeers#members]
  /// @return when to call again at the latest
  public long run(long now, Set<NodeId> hostedMembers) {
    if (!isStarted) {
      return Long.MAX_VALUE;
    }
    if (hasNews || retryAt <= now || !membersSeen.equals(hostedMembers)) {
      hasNews = false;
      removedMembers.addAll(membersSeen);
      membersSeen = hostedMembers;
      Set<NodeId> all = allMembers();
      removedMembers.removeAll(all);
      advance(all);
      members = all.stream().map(this::describe).toList();
      exclude();
      peersWithoutReport.removeIf(peer ->
          !versions.negotiates(peer) || (!removedMembers.contains(peer) && sendReport(peer)));
      retryAt =
          Collections.disjoint(peersWithoutReport, all)
              ? Long.MAX_VALUE
              : now + context.electionTimeoutNanos();
    }
    return retryAt;
  }

  /// The members of all groups on this disk, also of those that are not hosted yet.
  private Set<NodeId> allMembers() {
    Set<NodeId> all = new TreeSet<>(membersSeen);
    recovery.summaries().forEach(group -> all.addAll(group.configuration().members()));
    return all.isEmpty() ? acceptors : all;
  }

  /// A node that waits to be added does not know the members yet, so it only follows.
  private void advance(Set<NodeId> all) {
    ClusterVersion before = ready;
    ready = all.contains(context.self()) ? lowest(all, VersionReport::allowed) : INITIAL;
    if (!ready.equals(before)) {
      peersWithoutReport.addAll(versions.peers());
    }
    if (all.contains(context.self())) {
      ClusterVersion agreed = lowest(all, VersionReport::ready);
      ClusterVersion prepared = lowest(all, report -> report.stored().prepared());
      store(new StoredVersion(agreed.min(prepared), agreed));
    }
  }

  private ClusterVersion lowest(Set<NodeId> all, Function<VersionReport, ClusterVersion> part) {
    return all.stream()
        .map(member -> reportOf(member).map(part).orElse(INITIAL))
        .reduce(LATEST, ClusterVersion::min);
  }

  private Optional<VersionReport> reportOf(NodeId member) {
    return member.equals(context.self())
        ? Optional.of(report(false))
        : Optional.ofNullable(reports.get(member));
  }

  private VersionReport report(boolean wantsAnswer) {
    return new VersionReport(LATEST, allowed, ready, durable, wantsAnswer);
  }

  /// The report has a frame of its own, which no later frame overtakes.
  private boolean sendReport(NodeId peer) {
    VersionReport report = report(!reports.containsKey(peer));
    PeerCodec codec = new PeerCodec();
    codec.add(report);
    return network.send(peer, codec.finish(), report.lane());
  }

  private MemberVersion describe(NodeId member) {
    Optional<VersionReport> report = reportOf(member);
    return new MemberVersion(
        member,
        releaseOf(member),
        report.filter(its -> its.allowed().isBefore(its.release())).map(VersionReport::allowed),
        report.isPresent());
  }

  private Optional<ClusterVersion> releaseOf(NodeId peer) {
    return reportOf(peer).map(VersionReport::release).or(() -> versions.release(peer));
  }

  /// Only a node that was no member at the raise can be too old and still connected.
  private void exclude() {
    for (NodeId peer : versions.peers()) {
      boolean isTooOld = releaseOf(peer).orElseThrow().max(INITIAL).isBefore(version());
      if (!isTooOld) {
        excludedPeers.remove(peer);
      } else if (excludedPeers.add(peer)) {
        LOG.warn(
            "node {} gets no messages: its release is too old for cluster version {}",
            context.names().of(peer),
            version());
      }
    }
    excludedPeers.retainAll(versions.peers());
  }

  // ---- the log

  private void store(StoredVersion atLeast) {
    StoredVersion next = written.max(atLeast);
    if (!next.equals(written)) {
      written = next;
      recordAgain();
      writes.whenDurable(() -> stored(next));
      context.wakeUp();
    }
  }

  private void stored(StoredVersion next) {
    if (version().isBefore(next.reached())) {
      LOG.info("raised the cluster version from {} to {}", version(), next.reached());
    }
    durable = next;
    changed();
  }

  private void changed() {
    peersWithoutReport.addAll(versions.peers());
    hasNews = true;
    context.wakeUp();
  }

  /// Older segments are about to be deleted.
  public void recordAgain() {
    writes.addAll(codec.encode(written));
  }
}
