package io.quorate.protocol.leadership;

import io.quorate.protocol.Content;
import io.quorate.protocol.Event;
import io.quorate.protocol.Input.ChangeMembers;
import io.quorate.protocol.Input.TransferLeadership;
import io.quorate.protocol.Message;
import java.util.List;

/// A node that does not lead. It refuses everything that only a leader can do.
public abstract class NonLeaderRole<M extends Message> implements EngineRole<M> {
  protected final NodeContext node;

  protected NonLeaderRole(NodeContext node) {
    this.node = node;
  }

  @Override
  public void propose(List<Content> contents) {
    node.effects().emit(new Event.Refused(contents));
  }

  @Override
  public void change(ChangeMembers request) {
    node.effects()
        .emit(new Event.ChangeRefused(request.id(), Event.ChangeRefused.Reason.NOT_LEADER));
  }

  @Override
  public void transfer(TransferLeadership request) {
    node.effects()
        .emit(new Event.TransferRefused(request.number(), Event.TransferRefused.Reason.NOT_LEADER));
  }
}
