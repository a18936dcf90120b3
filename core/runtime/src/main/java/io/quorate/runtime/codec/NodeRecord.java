package io.quorate.runtime.codec;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.paxos.PaxosWrite;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.HardState;
import java.util.List;
import java.util.Map;

/// What one record of a node's log says.
public sealed interface NodeRecord {
  /// The group's log begins after this snapshot, whatever it contained before.
  record RaftBase(long group, SnapshotHead head) implements NodeRecord {}

  record RaftHardState(long group, HardState state) implements NodeRecord {}

  /// These entries replace all entries of the group from the first index on.
  record RaftEntries(long group, List<Entry> entries) implements NodeRecord {}

  /// The entries of earlier records are committed up to this index.
  record RaftCommit(long group, long index) implements NodeRecord {}

  record MultiPaxos(long group, MultiPaxosRecord record) implements NodeRecord {}

  /// This node has dropped the group; all earlier records of it are void.
  record GroupDropped(long group) implements NodeRecord {}

  /// This node has released its replica of a group that lives on.
  ///
  /// @param hasReturned whether the node hosts the group again. Otherwise all earlier records of
  ///   the group are void, and so are its files until a later record begins a new log
  record GroupReleased(long group, ForgottenLog forgotten, boolean hasReturned)
      implements NodeRecord {}

  /// A group of registers was created with these acceptors.
  record RegistersCreated(long group, Configuration acceptors) implements NodeRecord {}

  record Register(long group, Bytes name, PaxosWrite write) implements NodeRecord {}

  /// The incarnation in which this node first met a peer.
  record PeerIncarnation(NodeId peer, long incarnation) implements NodeRecord {}

  /// These are the peer's addresses from now on.
  record PeerAddresses(NodeId peer, List<HostPort> addresses) implements NodeRecord {}

  /// The two-phase commit coordinator on this node has committed the transaction.
  record TransactionCommitted(TransactionId transaction, List<NodeId> participants)
      implements NodeRecord {}

  /// All participants have committed.
  record TransactionEnded(TransactionId transaction) implements NodeRecord {}

  /// The log contains every commit from this epoch on.
  record CommitsComplete(long epoch) implements NodeRecord {}

  /// Replaces the node's lineage.
  record OwnLineage(Lineage lineage) implements NodeRecord {}

  /// The cluster version, and how far this node is with raising it.
  record Version(StoredVersion version) implements NodeRecord {}

  /// The last marks of these nodes, which may include this one.
  record Marks(Map<NodeId, Mark> byNode) implements NodeRecord {}
}
