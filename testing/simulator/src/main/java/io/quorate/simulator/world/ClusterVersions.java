package io.quorate.simulator.world;

import static io.quorate.runtime.version.ClusterVersion.INITIAL;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.StoredVersion;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.simulator.world.Settings.Upgrade;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/// Pins the cluster version of processes as [Upgrade] says, and checks how it rises: the first node
/// reaches a version only when all its members have prepared that version durably, and the version
/// of a node never goes down.
final class ClusterVersions {
  private static final Rule RULE = new Rule("VersionsRiseSafely");

  private final Upgrade upgrade;
  private final Runnable raised;

  /// What the log of each node has held durably.
  private final Map<NodeId, StoredVersion> durable = new TreeMap<>();

  /// The highest version that a node has given to its log as reached.
  private ClusterVersion highest = INITIAL;

  /// @param raised runs when the first node has reached a version
  ClusterVersions(Upgrade upgrade, Runnable raised) {
    this.upgrade = upgrade;
    this.raised = raised;
  }

  boolean areNegotiated() {
    return upgrade != Upgrade.NONE;
  }

  /// Whether the process that starts now on this node is pinned to 0.4.
  boolean pinsNextProcess(NodeId node) {
    return upgrade == Upgrade.PINNED
        || (upgrade == Upgrade.AFTER_RESTART
            && node.value() == 1
            && !durable.containsKey(node)
            && highest.equals(INITIAL));
  }

  /// Whether the version may still rise for the first time.
  boolean mayRise() {
    return areNegotiated() && upgrade != Upgrade.PINNED && highest.isBefore(ClusterVersion.LATEST);
  }

  /// A process starts with this version in its log. A new or rebuilt log learns it from the peers.
  void onStart(Machine machine, StoredVersion found) {
    if (machine.hasRebuiltLog() || machine.diskLoss().isPresent()) {
      durable.computeIfPresent(
          machine.id(), (_, old) -> new StoredVersion(INITIAL, old.prepared()));
    }
    onDurable(machine.id(), found);
  }

  void onDurable(NodeId node, StoredVersion stored) {
    ClusterVersion before = durableOf(node).reached();
    RULE.require(
        !stored.reached().isBefore(before),
        "the cluster version of node %s goes down from %s to %s",
        node,
        before,
        stored.reached());
    durable.merge(node, stored, StoredVersion::max);
  }

  /// A node has given this version to its log as reached.
  ///
  /// @param members of its groups
  void onReached(NodeId node, ClusterVersion version, Collection<NodeId> members) {
    if (!highest.isBefore(version)) {
      return;
    }
    highest = version;
    for (NodeId member : members) {
      RULE.require(
          !durableOf(member).prepared().isBefore(version),
          "node %s reaches cluster version %s, which its member %s has not prepared durably",
          node,
          version,
          member);
    }
    raised.run();
  }

  /// The founders begin at this version, so it is not raised to that.
  void onFounded(ClusterVersion version) {
    highest = highest.max(version);
  }

  private StoredVersion durableOf(NodeId node) {
    return durable.getOrDefault(node, StoredVersion.INITIAL);
  }

  /// The cluster is founded anew.
  void clear() {
    durable.clear();
    highest = INITIAL;
  }
}
