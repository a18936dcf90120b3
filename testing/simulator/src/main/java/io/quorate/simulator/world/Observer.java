package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.kv.HashResult;
import io.quorate.kv.KvResult;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.store.StoreStatus;
import java.util.Map;

/// Receives the actions of nodes and clients as they happen. Invariants and probes are observers.
/// Nodes do not know them.
///
/// An observer sees one group. Events of a whole machine go to the observers of the first group.
/// Frequent events have interfaces of their own, so that they are reported only to observers that
/// need them.
public interface Observer {
  interface OnSubmit extends Observer {
    /// A node has submitted a record to its disk. [Member#submitted] does not contain it yet.
    void onSubmit(Member member, NodeRecord record);
  }

  interface OnPersist extends Observer {
    /// A record has become durable. [Member#durable] does not contain it yet.
    void onPersist(Member member, NodeRecord record);
  }

  interface OnSend extends Observer {
    void onSend(Member member, NodeId to, PeerMessage message);
  }

  interface OnReceive extends Observer {
    void onReceive(Member member, NodeId from, PeerMessage message);

    /// A message of any group has arrived from a peer.
    default void onContact(Member member, NodeId from) {}
  }

  interface OnRun extends Observer {
    /// The status of a replica has changed in a run of its node.
    void onRun(Member member, ReplicaStatus before, ReplicaStatus after);
  }

  interface OnApply extends Observer {
    /// A replica has applied a command.
    void onApply(Member member, long index, Bytes command, KvResult result);
  }

  /// A node has started with what its log holds.
  default void onStart(Member member) {}

  /// A node has detected damage on its disk.
  default void onDamageFound(Machine machine) {}

  /// The disk of a node was rebuilt from its peers.
  default void onDiskRebuilt(Machine machine) {}

  /// A node does not start because it cannot read its disk.
  default void onStartFailed(Machine machine, RuntimeException why) {}

  /// A starting node has truncated the incomplete end of its log after a crash.
  default void onTailTruncated(Machine machine) {}

  /// A running node has read records from its log, or has tried to.
  default void onLogRead(Machine machine, boolean hasSucceeded) {}

  /// A starting node has discarded a log that does not reach its snapshot.
  default void onLogDiscarded(Member member) {}

  /// The files of a replica's store have changed.
  default void onStored(Member member, StoreStatus before, StoreStatus after) {}

  /// A replica has loaded a snapshot: its own when it starts, otherwise another member's.
  default void onLoaded(Member member, boolean starts, StoreStatus loaded) {}

  /// A process has exited, or was killed if the exit is not orderly.
  default void onExit(Member member, boolean orderly) {}

  /// A corrupted frame was detected, and its connection closed.
  default void onFrameCorrupted(Machine machine) {}

  /// A node has rejected a connection with a peer.
  default void onPeerRejected(Machine machine, NodeId peer) {}

  /// A client has received the outcome of its command.
  default void onOutcome(Bytes command, Outcome<KvResult> outcome) {}

  /// A client has received the result of a command that it may have sent several times.
  default void onRetriedResult(Bytes command, KvResult result) {}

  /// All requests have ended, and all replicas that can have caught up.
  ///
  /// @param hashes of the state of each healthy member
  default void onIdle(Map<Member, HashResult> hashes) {}
}
