package io.quorate.runtime.node;

import static io.quorate.runtime.version.ClusterVersion.INITIAL;
import static io.quorate.runtime.version.ClusterVersion.LATEST;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage.VersionReport;
import io.quorate.runtime.codec.StoredVersion;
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

  private final Node node;

  /// Of the peers that are connected.
  private final Map<NodeId, VersionReport> reports = new HashMap<>();

  /// Peers that lack this node's present report.
  private final Set<NodeId> untold = new TreeSet<>();

  /// Peers that were connected at the raise, and are too old for it.
  private final Set<NodeId> excluded = new TreeSet<>();

  /// Removed members get no reports: a pinned one would fail before it learns of its removal.
  private final Set<NodeId> former = new TreeSet<>();

  private ClusterVersion allowed = LATEST;
  private ClusterVersion ready = INITIAL;

  /// As it was given to the log.
  private StoredVersion written;

  private volatile StoredVersion durable;
  private volatile List<MemberVersion> members = List.of();
  private Set<NodeId> membersSeen = Set.of();
  private boolean isStarted;
  private boolean hasNews;
  private long retryAt = Long.MAX_VALUE;

  ClusterUpgrade(Node node) {
    this.node = node;
    this.written = node.recovery.version();
    this.durable = written;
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
      node.fail(new IllegalStateException(why));
      return Optional.of(why);
    }
    store(StoredVersion.of(version));
    return Optional.empty();
  }

  /// Whether nothing may be sent to this peer. Its next handshake tells it the reason.
  boolean excludes(NodeId peer) {
    return !excluded.isEmpty() && excluded.contains(peer);
  }

  // ---- reports

  /// A connection was made or lost, or the peer has named the version of its messages. It may run
  /// another release now, so its report counts only when it has sent it again.
  void askAgain(NodeId peer) {
    reports.remove(peer);
    untold.add(peer);
    hasNews = true;
  }

  void received(NodeId from, VersionReport report) {
    reports.put(from, report);
    if (report.wantsAnswer()) {
      untold.add(from);
    }
    var _ = follow(report.stored().reached());
    hasNews = true;
  }

  /// A group that was never hosted may have had other members than the hosted ones.
  void groupDropped() {
    hasNews = true;
  }

  /// To be called whenever the node runs.
  ///
  /// @return when to call again at the latest
  long run(long now) {
    if (!isStarted) {
      return Long.MAX_VALUE;
    }
    if (hasNews || retryAt <= now || !membersSeen.equals(node.peers.members())) {
      hasNews = false;
      former.addAll(membersSeen);
      membersSeen = node.peers.members();
      Set<NodeId> all = allMembers();
      former.removeAll(all);
      advance(all);
      members = all.stream().map(this::describe).toList();
      exclude();
      untold.removeIf(
          peer -> !node.versions.negotiates(peer) || (!former.contains(peer) && tell(peer)));
      retryAt =
          Collections.disjoint(untold, all)
              ? Long.MAX_VALUE
              : now + node.options.engineOptions().electionTimeout().toNanos();
    }
    return retryAt;
  }

  /// The members of all groups on this disk, also of those that are not hosted yet.
  private Set<NodeId> allMembers() {
    Set<NodeId> all = new TreeSet<>(node.peers.members());
    node.recovery.summaries().forEach(group -> all.addAll(group.configuration().members()));
    return all.isEmpty() ? node.registers.acceptors() : all;
  }

  /// A node that waits to be added does not know the members yet, so it only follows.
  private void advance(Set<NodeId> all) {
    ClusterVersion before = ready;
    ready = all.contains(node.self) ? lowest(all, VersionReport::allowed) : INITIAL;
    if (!ready.equals(before)) {
      untold.addAll(node.versions.peers());
    }
    if (all.contains(node.self)) {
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
    return member.equals(node.self)
        ? Optional.of(report(false))
        : Optional.ofNullable(reports.get(member));
  }

  private VersionReport report(boolean wantsAnswer) {
    return new VersionReport(LATEST, allowed, ready, durable, wantsAnswer);
  }

  /// The report has a frame of its own, which no later frame overtakes.
  private boolean tell(NodeId peer) {
    VersionReport report = report(!reports.containsKey(peer));
    PeerCodec codec = new PeerCodec();
    codec.add(report);
    return node.ports.network().send(peer, codec.finish(), report.lane());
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
    return reportOf(peer).map(VersionReport::release).or(() -> node.versions.release(peer));
  }

  /// Only a node that was no member at the raise can be too old and still connected.
  private void exclude() {
    for (NodeId peer : node.versions.peers()) {
      boolean isTooOld = releaseOf(peer).orElseThrow().max(INITIAL).isBefore(version());
      if (!isTooOld) {
        excluded.remove(peer);
      } else if (excluded.add(peer)) {
        LOG.warn(
            "node {} gets no messages: its release is too old for cluster version {}",
            node.names.of(peer),
            version());
      }
    }
    excluded.retainAll(node.versions.peers());
  }

  // ---- the log

  private void store(StoredVersion atLeast) {
    StoredVersion next = written.max(atLeast);
    if (!next.equals(written)) {
      written = next;
      recordAgain();
      node.writes.whenDurable(() -> stored(next));
      node.ports.wakeUp().run();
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
    untold.addAll(node.versions.peers());
    hasNews = true;
    node.ports.wakeUp().run();
  }

  /// Older segments are about to be deleted.
  void recordAgain() {
    node.writes.addAll(node.codec.encode(written));
  }
}
