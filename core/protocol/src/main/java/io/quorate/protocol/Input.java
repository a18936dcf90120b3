package io.quorate.protocol;

import java.util.List;
import java.util.Optional;

/// The inputs of a protocol from the runtime.
public sealed interface Input {
  /// A message arrived. Messages may be lost, delayed, duplicated and reordered, never altered.
  record Deliver(NodeId from, Message message) implements Input {}

  /// A timer has expired, and does not run any more.
  record Expired(Timer timer) implements Input {}

  /// Proposes entries for the log, in this order. A node that does not lead answers with
  /// [Event.Refused].
  record Propose(List<Content> contents) implements Input {
    public Propose {
      contents = List.copyOf(contents);
      for (Content content : contents) {
        if (content instanceof Content.Membership) {
          throw new IllegalArgumentException("members are changed by ChangeMembers");
        }
      }
    }
  }

  /// Asks the leader to change the members. If it accepts, it appends a [Content.Membership] with
  /// this id, which replicas see in [Event.Committed]. If that is joint, the change is complete
  /// with the next configuration, which always follows. Like any proposal the change may be lost
  /// with its leader, see [Content.NoOp]. If the leader refuses, [Event.ChangeRefused] gives the
  /// reason.
  ///
  /// @param target the new members; not joint
  /// @param basis the commit index at which the caller read the members to derive `target`; the
  ///   change is refused if another configuration has come into force since
  /// @param strict whether to refuse a change that would leave the group without a quorum. A member
  ///   counts if it was heard within the last election timeout and is connected.
  record ChangeMembers(RequestId id, Configuration target, long basis, boolean strict)
      implements Input {
    public ChangeMembers {
      if (target.isJoint()) {
        throw new IllegalArgumentException("the target must not be joint: " + target);
      }
    }
  }

  /// Asks the leader to transfer its leadership to another voter. The result is [Event.Leadership],
  /// or [Event.TransferRefused] with the reason.
  ///
  /// @param number chosen by the caller
  record TransferLeadership(long number, NodeId target) implements Input {}

  /// Asks for a read index: a state machine that has applied it contains everything that was
  /// committed before this moment. Answered by [Event.ReadConfirmed] or [Event.ReadRefused], or not
  /// at all if messages are lost.
  ///
  /// @param number of one batch of reads, chosen by the caller and never used again
  record Read(long number) implements Input {}

  /// There is a new connection to this peer, or its node is heard again after [Unresponsive]. Like
  /// [Disconnected] this is only a hint, which can start an election earlier.
  record Connected(NodeId peer) implements Input {}

  /// The connection to this peer is lost. The peer may have crashed or not, so safety never depends
  /// on this.
  record Disconnected(NodeId peer) implements Input {}

  /// Nothing was received from this peer's node for an election timeout. Only for peers in
  /// [Engine#livenessDependencies]; it replaces the timers that a quiescent engine does not have.
  record Unresponsive(NodeId peer) implements Input {}

  /// A snapshot of the state after the entry at `index` is durable here. So the log may drop the
  /// entries up to there, except the last `keptEntries`. Members that lack only those need no
  /// snapshot.
  record Snapshotted(long index, long keptEntries) implements Input {}

  /// Answers [Event.EntriesNeeded]. The engine may have dropped the entries or changed its role
  /// meanwhile.
  ///
  /// @param entries at least one, without gaps, as they were written last
  record EntriesRead(NodeId member, Write entries) implements Input {}

  /// A snapshot of another member, requested by [Event.SnapshotNeeded], is durable here.
  ///
  /// @param sourceEpoch the epoch of the source when it sent the snapshot; the snapshot's last
  ///   entry was committed in it or before. Empty if the source did not send it.
  record SnapshotReceived(SnapshotHead head, Optional<Engine.Epoch> sourceEpoch) implements Input {
    /// From a source that did not send its epoch.
    public SnapshotReceived(SnapshotHead head) {
      this(head, Optional.empty());
    }
  }

  /// All writes up to the one of this number are durable.
  record Persisted(long number) implements Input {}
}
