package io.quorate.runtime.recovery;

import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Lineage;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.StoredVersion;
import io.quorate.wal.Disk;
import io.quorate.wal.LogRecord;
import io.quorate.wal.Wal;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The records of a damaged log that are valid even if others are missing: the peers and their last
/// addresses, which groups there were, which ones the node has dropped, and transactions that it
/// has committed.
public final class SalvagedMetadata {
  private final Map<NodeId, Long> incarnations = new TreeMap<>();
  private final Map<NodeId, List<HostPort>> addresses = new TreeMap<>();
  private final SortedSet<Long> dropped = new TreeSet<>();
  private final SortedSet<Long> groups = new TreeSet<>();
  private final ReleaseRecords releases = new ReleaseRecords();

  private final CoordinatorRecords coordinator = new CoordinatorRecords();
  private Lineage lineage = Lineage.FIRST;
  private StoredVersion version = StoredVersion.INITIAL;

  private SalvagedMetadata() {}

  public static SalvagedMetadata of(Disk disk) {
    SalvagedMetadata salvaged = new SalvagedMetadata();
    Wal.salvage(
        disk,
        (_, type, group, content) ->
            salvaged.add(RecordCodec.decode(new LogRecord(type, group, content))));
    return salvaged;
  }

  /// The incarnation of each peer.
  public Map<NodeId, Long> incarnations() {
    return incarnations;
  }

  /// Where each peer could be reached.
  public Map<NodeId, List<HostPort>> addresses() {
    return addresses;
  }

  /// The last one that can be read.
  public Lineage lineage() {
    return lineage;
  }

  /// The last one that can be read.
  public StoredVersion version() {
    return version;
  }

  /// The commits of the node's coordinator, or some of them.
  public CoordinatorRecords coordinator() {
    return coordinator;
  }

  /// The groups that the node has dropped.
  public SortedSet<Long> dropped() {
    return dropped;
  }

  /// The groups that have entries in the log, dropped or not.
  public SortedSet<Long> groups() {
    return groups;
  }

  /// The groups that the node has released. It may have returned to them by a lost record.
  public ReleaseRecords releases() {
    return releases;
  }

  private void add(NodeRecord record) {
    releases.replay(record);
    switch (record) {
      case NodeRecord.PeerIncarnation(var peer, var incarnation) ->
          incarnations.put(peer, incarnation);
      case NodeRecord.PeerAddresses(var peer, var where) -> addresses.put(peer, where);
      case NodeRecord.OwnLineage(var stored) -> lineage = stored;
      case NodeRecord.Version(var stored) -> version = stored.requireReadable();
      case NodeRecord.GroupDropped(var group) -> dropped.add(group);
      case NodeRecord.RaftBase(var group, _) -> groups.add(group);
      case NodeRecord.RaftHardState(var group, _) -> groups.add(group);
      case NodeRecord.RaftEntries(var group, _) -> groups.add(group);
      case NodeRecord.RaftCommit(var group, _) -> groups.add(group);
      case NodeRecord.MultiPaxos(var group, _) -> groups.add(group);
      case NodeRecord.TransactionCommitted(var transaction, var participants) ->
          coordinator.committed(transaction, participants);
      case NodeRecord.TransactionEnded(var transaction) -> coordinator.ended(transaction);
      case NodeRecord.CommitsComplete _ -> {} // the log is damaged, so no epoch is complete
      case NodeRecord.Marks _,
          NodeRecord.GroupReleased _,
          NodeRecord.RegistersCreated _,
          NodeRecord.Register _ -> {}
    }
  }
}
