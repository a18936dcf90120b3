package io.quorate.protocol.leadership;

import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;

/// A node that asks the others whether they would support it, before it enters a new term or ballot
/// (Raft thesis §9.6). If they still hear a leader nothing changes for them. A failed pre-vote
/// costs little, so it is repeated soon.
public abstract class PreVoteRole<M extends Message> extends CampaignRole<M> {
  private boolean hintReceived;

  protected PreVoteRole(NodeContext node) {
    super(node);
  }

  /// Sends the request to all voters.
  protected abstract void requestPreVotes();

  @Override
  public void enter() {
    node.effects().timer(node.timeouts().preVoteTimeout());
    requestPreVotes();
  }

  /// The request did not reach this peer. Only the first new connection shortens the wait, as in
  /// [FollowerRole].
  @Override
  public void connected(NodeId peer) {
    if (!hintReceived) {
      hintReceived = true;
      node.effects().timer(node.timeouts().hintTimeout());
    }
  }
}
