package io.quorate.protocol.leadership;

import io.quorate.protocol.Content;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Input.ChangeMembers;
import io.quorate.protocol.Input.TransferLeadership;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What a node is at the moment: follower, leader, or on the way from one to the other. A role owns
/// the data that has a meaning only while the role lasts.
///
/// @param <M> the messages of the protocol
public interface EngineRole<M extends Message> {
  /// Called once, when the role begins.
  void enter();

  /// A message of the current term or ballot. The engine has handled all others.
  void receive(NodeId from, M message);

  void expire(Timer timer);

  void propose(List<Content> contents);

  void read(long number);

  /// Changes the members, or reports why not.
  void change(ChangeMembers request);

  /// Transfers the leadership, or reports why not.
  void transfer(TransferLeadership request);

  /// See [io.quorate.protocol.Engine#objectionTo].
  default Optional<ChangeRefused.Reason> objectionTo(ChangeMembers change) {
    return Optional.of(ChangeRefused.Reason.NOT_LEADER);
  }

  /// See [io.quorate.protocol.Engine#supporters].
  default List<NodeId> supporters() {
    return List.of();
  }

  /// See [io.quorate.protocol.Engine#transferCandidates].
  default List<NodeId> transferCandidates() {
    return List.of();
  }

  /// See [io.quorate.protocol.Engine#leftBehind].
  default List<NodeId> leftBehind() {
    return List.of();
  }

  /// See [io.quorate.protocol.Engine#matchIndex].
  default long matchIndex(NodeId member) {
    return Long.MAX_VALUE;
  }

  /// See [io.quorate.protocol.Engine#lowestMatchIndex].
  default long lowestMatchIndex() {
    return Long.MAX_VALUE;
  }

  /// See [io.quorate.protocol.Engine#hasCatchingUpFollower].
  default boolean hasCatchingUpFollower() {
    return false;
  }

  /// Ends quiescence, if the node is quiescent: there is a request, or a member needs the leader.
  default void wake() {}

  /// See [io.quorate.protocol.Engine#livenessDependencies].
  default Set<NodeId> livenessDependencies() {
    return Collections.emptySet();
  }

  /// There is a new connection to this peer, or its node is heard again.
  default void connected(NodeId peer) {}

  /// The connection to this peer is lost.
  default void disconnected(NodeId peer) {}

  /// Nothing has come from this peer's node for an election timeout, and this node depends on it.
  default void unresponsive(NodeId peer) {}

  /// A write has become durable.
  default void persisted() {}

  /// The end of a step: sends what the inputs of the step made due.
  default void flush() {}

  Optional<NodeId> leader();

  /// Whether this node has reason to believe that there is a working leader. Then it supports no
  /// other node that wants to lead (Raft §6 and thesis §4.2.3).
  boolean hasActiveLeader();

  /// The role's name in status reports, in lower case.
  String title();
}
