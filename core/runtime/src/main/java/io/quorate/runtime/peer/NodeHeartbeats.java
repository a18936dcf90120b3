package io.quorate.runtime.peer;

import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Replaces the heartbeats of groups that are quiescent
/// ([io.quorate.protocol.Engine#livenessDependencies]). Nodes send heartbeats to each other, once
/// for all groups that they have in common. If a node is silent for an election timeout, the groups
/// that depend on it are informed, and again when it is back. So the number of messages depends on
/// the number of nodes, not of groups.
///
/// Every frame of a node counts as a heartbeat, unless a node that rebuilds its disk could have
/// sent it ([io.quorate.runtime.codec.PeerMessage#isSentByMember]). Such a node takes part in no
/// group. If its frames counted, quiescent groups that it led before would wait for it, and it for
/// their next leader.
///
/// Owned by the node's thread.
public final class NodeHeartbeats {
  private static final class PeerLiveness {
    final Map<Long, Consumer<Input>> dependents = new TreeMap<>();
    boolean heard;
    long heardAt;
    boolean silent;

    PeerLiveness(long heardAt) {
      this.heardAt = heardAt;
    }

    /// Informs the groups that depend on this peer if it has become silent or is alive again.
    void becomes(boolean silent, Input news) {
      if (this.silent != silent) {
        this.silent = silent;
        dependents.values().forEach(engine -> engine.accept(news));
      }
    }
  }

  private final long intervalNanos;
  private final long timeoutNanos;
  private final Outbox outbox;
  private final Map<NodeId, PeerLiveness> peers = new TreeMap<>();

  /// The number of peers on which some group depends.
  private int watchedPeerCount;

  private long nextAt;

  /// Whether some peer was heard since the last run.
  private boolean hasHeard;

  NodeHeartbeats(EngineOptions options, Outbox outbox) {
    this.intervalNanos = options.heartbeatInterval().toNanos();
    this.timeoutNanos = options.electionTimeout().toNanos();
    this.outbox = outbox;
  }

  /// When the next heartbeat is due if the last one left now: at the multiple of the interval that
  /// is nearest to one interval later.
  public static long nextTick(long now, long intervalNanos) {
    return (now + intervalNanos + intervalNanos / 2) / intervalNanos * intervalNanos;
  }

  /// A heartbeat has arrived from a peer. That is noted for all peers: a group may begin to depend
  /// on one that has been silent for some time.
  public void heard(NodeId peer) {
    livenessOf(peer, 0).heard = true;
    hasHeard = true;
  }

  /// Whether some group depends on this peer, so that it gets heartbeats.
  public boolean isWatched(NodeId peer) {
    PeerLiveness known = peers.get(peer);
    return known != null && !known.dependents.isEmpty();
  }

  /// Whether a watched peer has sent nothing for an election timeout.
  public boolean isSilent(NodeId peer) {
    PeerLiveness known = peers.get(peer);
    return known != null && known.silent;
  }

  /// Whether a peer has sent something within an election timeout, watched or not.
  public boolean wasHeardLately(NodeId peer, long now) {
    PeerLiveness known = peers.get(peer);
    return known != null && (known.heard || now - known.heardAt <= timeoutNanos);
  }

  /// When something was last heard of a peer on which some group depends.
  public long heardAt(NodeId peer) {
    return Optional.ofNullable(peers.get(peer)).orElseThrow().heardAt;
  }

  /// A group depends on other peers than before.
  ///
  /// @param engine gets an input when one of these peers becomes silent, or is alive again
  public void dependenciesChanged(
      long group, Consumer<Input> engine, Set<NodeId> before, Set<NodeId> after, long now) {
    for (NodeId peer : before) {
      Map<Long, Consumer<Input>> dependents = livenessOf(peer, now).dependents;
      dependents.remove(group);
      watchedPeerCount -= dependents.isEmpty() ? 1 : 0;
    }
    for (NodeId peer : after) {
      Map<Long, Consumer<Input>> dependents = livenessOf(peer, now).dependents;
      watchedPeerCount += dependents.isEmpty() ? 1 : 0;
      dependents.put(group, engine);
    }
  }

  private PeerLiveness livenessOf(NodeId peer, long now) {
    return peers.computeIfAbsent(peer, _ -> new PeerLiveness(now));
  }

  /// Notes which peers were heard, and sends heartbeats if they are due.
  public void run(long now) {
    boolean due = nextDeadline() <= now;
    if (due) {
      nextAt = nextTick(now, intervalNanos);
    } else if (!hasHeard) {
      return;
    }
    hasHeard = false;
    peers.forEach((id, peer) -> {
      if (peer.heard) {
        peer.heard = false;
        peer.heardAt = now;
        peer.becomes(false, new Input.Connected(id));
      }
      if (due && !peer.dependents.isEmpty()) {
        outbox.send(id, new PeerMessage.NodeHeartbeat());
        peer.becomes(now - peer.heardAt > timeoutNanos, new Input.Unresponsive(id));
      }
    });
  }

  /// When [#run] has something to do next, at the latest.
  public long nextDeadline() {
    return watchedPeerCount > 0 ? nextAt : Long.MAX_VALUE;
  }
}
