package io.quorate.protocol.leadership;

import io.quorate.protocol.Event;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import java.util.Optional;

/// A node that knows no leader and tries to become one. It refuses client requests, because there
/// is no leader to forward them to. If it has not won when the election timer expires it starts
/// over.
public abstract class CampaignRole<M extends Message> extends NonLeaderRole<M> {
  protected CampaignRole(NodeContext node) {
    super(node);
  }

  /// Begins again, with a pre-vote.
  protected abstract void startOver();

  @Override
  public void expire(Timer timer) {
    switch (timer) {
      case ELECTION -> startOver();
      case HEARTBEAT, CHECK_QUORUM -> {} // a leader's
      case NEXT_ROUND -> {} // Basic Paxos's
    }
  }

  @Override
  public void read(long number) {
    node.effects().emit(new Event.ReadRefused(number));
  }

  @Override
  public Optional<NodeId> leader() {
    return Optional.empty();
  }

  @Override
  public boolean hasActiveLeader() {
    return false;
  }
}
