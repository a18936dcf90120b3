package io.quorate.runtime.peer;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage.ForcedRemoval;
import io.quorate.runtime.port.NodeContext;
import java.util.HashMap;
import java.util.Map;

/// The members that an operator removes although they may have the last good copy of a value.
///
/// The node that has the operator's request repeats it to all others, because any of them may lead
/// a group. Nothing is stored: a request that is not repeated expires, so it cannot affect a later
/// removal.
///
/// Owned by the node's thread.
public final class ForcedRemovals {
  private static final int LIFETIME_ELECTION_TIMEOUTS = 5;

  private final NodeContext context;
  private final PeerVersions versions;
  private final KnownPeers knownPeers;
  private final Outbox outbox;
  private final Map<ForcedRemoval, Long> expiries = new HashMap<>();

  ForcedRemovals(NodeContext context, PeerVersions versions, KnownPeers knownPeers, Outbox outbox) {
    this.context = context;
    this.versions = versions;
    this.knownPeers = knownPeers;
    this.outbox = outbox;
  }

  /// Forces a removal on all members.
  public void announce(ForcedRemoval removal) {
    received(removal);
    knownPeers.members().stream()
        .filter(versions::checksCopies)
        .forEach(peer -> outbox.send(peer, removal));
    context.wakeUp();
  }

  public void received(ForcedRemoval removal) {
    long now = context.now();
    expiries.values().removeIf(end -> end - now <= 0);
    expiries.put(removal, now + LIFETIME_ELECTION_TIMEOUTS * context.electionTimeoutNanos());
  }

  public boolean isForced(long group, NodeId member) {
    return isValid(new ForcedRemoval(group, member))
        || isValid(new ForcedRemoval(ForcedRemoval.ALL_GROUPS, member));
  }

  private boolean isValid(ForcedRemoval removal) {
    return expiries.getOrDefault(removal, context.now()) - context.now() > 0;
  }
}
