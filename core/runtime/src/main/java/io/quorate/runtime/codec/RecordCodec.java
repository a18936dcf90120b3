package io.quorate.runtime.codec;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.paxos.PaxosWrite;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.protocol.zab.ZabWrite;
import io.quorate.wal.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/// Encodes the records of a node's log. Each durable fact has its own record type.
public final class RecordCodec {
  /// The version of the set of record types: 1 are those of release 0.4, and 2 adds
  /// [#CLUSTER_VERSION], [#RAFT_COMMIT] and [#GROUP_RELEASED]. 3 adds the runs of peers to
  /// [#LINEAGE]. It is not stored. See [io.quorate.runtime.version.Format#LOG_RECORDS].
  static final int VERSION = 3;

  /// The group's log begins after this snapshot: the empty one of a new group, or one installed
  /// from another member.
  static final int RAFT_BASE = 1;

  /// A group's term and vote.
  static final int RAFT_HARD_STATE = 2;

  /// Entries of a group's log; they replace all entries from the first index on.
  static final int RAFT_ENTRIES = 3;

  /// The incarnation in which this node first met a peer.
  static final int PEER_INCARNATION = 4;

  /// This node has dropped a group for good.
  static final int GROUP_DROPPED = 6;

  /// Where the node's data come from.
  static final int LINEAGE = 7;

  /// How far the logs of this node and its peers have come.
  static final int MARKS = 8;

  /// The cluster version. Its encoding stays the same in every release.
  static final int CLUSTER_VERSION = 9;

  /// A group's commit index.
  static final int RAFT_COMMIT = 10;

  /// This node has released its replica of a group.
  static final int GROUP_RELEASED = 11;

  /// A group of registers was created with these acceptors.
  static final int REGISTERS_CREATED = 16;

  /// The acceptor or proposer state of one register.
  static final int REGISTER = 17;

  /// The current addresses of a peer.
  static final int PEER_ADDRESSES = 5;

  /// Multi-Paxos: the highest promised ballot.
  static final int PAXOS_PROMISED = 32;

  /// Multi-Paxos: accepted values.
  static final int PAXOS_ACCEPTED = 33;

  /// Multi-Paxos: the slot up to which all values are chosen.
  static final int PAXOS_CHOSEN = 34;

  /// Multi-Paxos: the log begins after this snapshot.
  static final int PAXOS_BEGUN = 35;

  /// The two-phase commit coordinator on this node has committed a transaction.
  static final int TRANSACTION_COMMITTED = 48;

  /// All participants have committed this transaction.
  static final int TRANSACTION_ENDED = 49;

  /// The log contains every commit from this epoch on.
  static final int COMMITS_COMPLETE = 50;

  private static final long NO_GROUP = 0;

  /// Further entries go into another record, because a record must fit into a segment of the log.
  private static final int MAX_ENTRIES_BYTES = 1 << 20;

  /// More bytes than a leader sends to a follower before any of them is committed.
  private static final int MAX_WHOLE_BYTES = 32 << 20;

  private final Encoder encoder = new Encoder();

  public RecordCodec() {}

  /// Returns the records that make a protocol's write durable; none for a barrier.
  public List<LogRecord> encode(long group, Write write) {
    return encode(group, write, MAX_ENTRIES_BYTES);
  }

  /// As [#encode(long, Write)], but with fewer entries in each record if segments are short.
  ///
  /// @param fits whether a segment has room for a record
  public List<LogRecord> encode(long group, Write write, Predicate<LogRecord> fits) {
    for (int bytes = MAX_ENTRIES_BYTES; ; bytes /= 2) {
      List<LogRecord> records = encode(group, write, bytes);
      if (bytes == 1 || allFit(records, fits)) {
        return records;
      }
    }
  }

  private static boolean allFit(List<LogRecord> records, Predicate<LogRecord> fits) {
    for (LogRecord record : records) {
      if (!fits.test(record)) {
        return false;
      }
    }
    return true;
  }

  /// As [#encode(long, Write)], but in one record wherever possible.
  public List<LogRecord> encodeWhole(long group, Write write) {
    return encode(group, write, MAX_WHOLE_BYTES);
  }

  private List<LogRecord> encode(long group, Write write, int entriesBytes) {
    return switch (write) {
      case RaftWrite raft -> encode(group, raft, entriesBytes);
      case PaxosWrite _, ZabWrite _ ->
          throw new IllegalArgumentException("not a write of an engine: " + write);
      case MultiPaxosWrite paxos -> encode(group, paxos, entriesBytes);
    };
  }

  private List<LogRecord> encode(long group, RaftWrite write, int entriesBytes) {
    List<LogRecord> records = new ArrayList<>(2);
    write
        .hardState()
        .ifPresent(state -> {
          RaftCodec.encode(encoder, state);
          records.add(new LogRecord(RAFT_HARD_STATE, group, encoder.toParcel()));
        });
    write.restart().ifPresent(head -> records.add(encodeBase(group, head)));
    List<Entry> entries = write.entries();
    for (int from = 0, to; from < entries.size(); from = to) {
      to = endOfRecord(entries, from, entriesBytes, Entry::content);
      encoder.u64(entries.get(from).index());
      RaftCodec.encodeEntries(encoder, entries.subList(from, to));
      records.add(new LogRecord(RAFT_ENTRIES, group, encoder.toParcel()));
    }
    return records;
  }

  /// Returns the end of the next record. It contains at least one element and exceeds `bytesMax` by
  /// at most one element.
  private static <T> int endOfRecord(
      List<T> all, int from, int bytesMax, Function<T, Content> content) {
    int to = from;
    for (long bytes = 0; to < all.size() && bytes < bytesMax; to++) {
      bytes += content.apply(all.get(to)).size();
    }
    return to;
  }

  /// The record with which a group's log begins on this node.
  public LogRecord encodeBase(long group, SnapshotHead head) {
    RaftCodec.encode(encoder, head);
    return new LogRecord(RAFT_BASE, group, encoder.toParcel());
  }

  public LogRecord encodeRaftCommit(long group, long index) {
    return new LogRecord(RAFT_COMMIT, group, encoder.u64(index).toParcel());
  }

  public LogRecord encodeRegistersCreated(long group, Configuration acceptors) {
    ContentCodec.encode(encoder, acceptors);
    return new LogRecord(REGISTERS_CREATED, group, encoder.toParcel());
  }

  public LogRecord encode(long group, Bytes register, PaxosWrite write) {
    PaxosCodec.encode(encoder.payload(register), write);
    return new LogRecord(REGISTER, group, encoder.toParcel());
  }

  private List<LogRecord> encode(long group, MultiPaxosWrite write, int valuesBytes) {
    List<LogRecord> records = new ArrayList<>(write.records().size());
    for (MultiPaxosRecord fact : write.records()) {
      if (fact instanceof MultiPaxosRecord.AcceptedValues(var values)) {
        for (int from = 0, to; from < values.size(); from = to) {
          to = endOfRecord(values, from, valuesBytes, each -> each.value().content());
          records.add(encode(group, new MultiPaxosRecord.AcceptedValues(values.subList(from, to))));
        }
      } else {
        records.add(encode(group, fact));
      }
    }
    return records;
  }

  /// The record of one of Multi-Paxos's facts.
  public LogRecord encode(long group, MultiPaxosRecord fact) {
    int type =
        switch (fact) {
          case MultiPaxosRecord.Promised _ -> PAXOS_PROMISED;
          case MultiPaxosRecord.AcceptedValues _ -> PAXOS_ACCEPTED;
          case MultiPaxosRecord.Chosen _ -> PAXOS_CHOSEN;
          case MultiPaxosRecord.LogStarted _ -> PAXOS_BEGUN;
        };
    MultiPaxosCodec.encode(encoder, fact);
    return new LogRecord(type, group, encoder.toParcel());
  }

  public LogRecord encodeDropped(long group) {
    return new LogRecord(GROUP_DROPPED, group, encoder.toParcel());
  }

  public LogRecord encode(NodeRecord.GroupReleased release) {
    encode(encoder, release.forgotten()).flag(release.hasReturned());
    return new LogRecord(GROUP_RELEASED, release.group(), encoder.toParcel());
  }

  static Encoder encode(Encoder encoder, ForgottenLog log) {
    return encoder.u64(log.nextEpoch()).u64(log.lastTerm()).u64(log.lastIndex());
  }

  static ForgottenLog decodeForgotten(Decoder<MalformedException> in) {
    return new ForgottenLog(in.u64(), in.u64(), in.u64());
  }

  public LogRecord encodeIncarnation(NodeId peer, long incarnation) {
    return new LogRecord(
        PEER_INCARNATION, NO_GROUP, encoder.u64(peer.value()).u64(incarnation).toParcel());
  }

  public LogRecord encode(Lineage lineage) {
    lineage.encode(encoder);
    return new LogRecord(LINEAGE, NO_GROUP, encoder.toParcel());
  }

  /// Returns no record for the initial version, so that release 0.4 can open the log.
  public List<LogRecord> encode(StoredVersion version) {
    if (version.equals(StoredVersion.INITIAL)) {
      return List.of();
    }
    version.encode(encoder);
    return List.of(new LogRecord(CLUSTER_VERSION, NO_GROUP, encoder.toParcel()));
  }

  public LogRecord encodeMarks(Map<NodeId, Mark> marks) {
    Mark.encode(encoder, marks);
    return new LogRecord(MARKS, NO_GROUP, encoder.toParcel());
  }

  /// As [#encodeMarks(Map)], with another mark for one node.
  public LogRecord encodeMarks(NodeId self, Mark own, Map<NodeId, Mark> known) {
    own.encode(encoder.u32(known.size() + (known.containsKey(self) ? 0 : 1)).u64(self.value()));
    for (Map.Entry<NodeId, Mark> other : known.entrySet()) {
      if (!other.getKey().equals(self)) {
        other.getValue().encode(encoder.u64(other.getKey().value()));
      }
    }
    return new LogRecord(MARKS, NO_GROUP, encoder.toParcel());
  }

  public LogRecord encodeAddresses(NodeId peer, List<HostPort> addresses) {
    encode(encoder.u64(peer.value()), addresses);
    return new LogRecord(PEER_ADDRESSES, NO_GROUP, encoder.toParcel());
  }

  static void encode(Encoder encoder, List<HostPort> addresses) {
    encoder.u32(addresses.size());
    for (HostPort address : addresses) {
      encoder.u64(address.port()).flag(address.tls()).payload(Bytes.utf8(address.host()));
    }
  }

  public LogRecord encodeCommitted(TransactionId transaction, List<NodeId> participants) {
    encode(transaction).u32(participants.size());
    participants.forEach(participant -> encoder.u64(participant.value()));
    return new LogRecord(TRANSACTION_COMMITTED, NO_GROUP, encoder.toParcel());
  }

  public LogRecord encodeCommitEnded(TransactionId transaction) {
    return new LogRecord(TRANSACTION_ENDED, NO_GROUP, encode(transaction).toParcel());
  }

  public LogRecord encodeCommitsComplete(long epoch) {
    return new LogRecord(COMMITS_COMPLETE, NO_GROUP, encoder.u64(epoch).toParcel());
  }

  private Encoder encode(TransactionId transaction) {
    return encoder
        .u64(transaction.owner().value())
        .u64(transaction.epoch())
        .u64(transaction.sequence());
  }

  /// The number of entries in a record, without decoding them.
  public static int entryCount(LogRecord record) {
    if (record.type() != RAFT_ENTRIES && record.type() != PAXOS_ACCEPTED) {
      return 0;
    }
    Decoder<MalformedException> in = Decoder.of(record.content(), MalformedException::new);
    if (record.type() == RAFT_ENTRIES) {
      var _ = in.u64();
    }
    return in.u32();
  }

  /// @throws MalformedException if the record is malformed
  public static NodeRecord decode(LogRecord record) {
    Decoder<MalformedException> in = Decoder.of(record.content(), MalformedException::new);
    NodeRecord decoded = decode(record.type(), record.group(), in);
    in.expectEnd();
    return decoded;
  }

  private static NodeRecord decode(int type, long group, Decoder<MalformedException> in) {
    return switch (type) {
      case RAFT_BASE -> new NodeRecord.RaftBase(group, RaftCodec.decodeHead(in));
      case RAFT_HARD_STATE -> new NodeRecord.RaftHardState(group, RaftCodec.decodeHardState(in));
      case RAFT_ENTRIES -> new NodeRecord.RaftEntries(group, decodeEntries(in));
      case RAFT_COMMIT -> new NodeRecord.RaftCommit(group, in.u64());
      case REGISTERS_CREATED ->
          new NodeRecord.RegistersCreated(group, ContentCodec.decodeConfiguration(in));
      case REGISTER -> new NodeRecord.Register(group, in.payload(), PaxosCodec.decodeWrite(in));
      case PAXOS_PROMISED -> new NodeRecord.MultiPaxos(group, MultiPaxosCodec.decodePromised(in));
      case PAXOS_ACCEPTED ->
          new NodeRecord.MultiPaxos(group, MultiPaxosCodec.decodeAcceptedValues(in));
      case PAXOS_CHOSEN -> new NodeRecord.MultiPaxos(group, MultiPaxosCodec.decodeChosen(in));
      case PAXOS_BEGUN -> new NodeRecord.MultiPaxos(group, MultiPaxosCodec.decodeBegun(in));
      case GROUP_DROPPED -> new NodeRecord.GroupDropped(group);
      case GROUP_RELEASED -> new NodeRecord.GroupReleased(group, decodeForgotten(in), in.flag());
      case LINEAGE -> new NodeRecord.OwnLineage(Lineage.decode(in));
      case CLUSTER_VERSION -> new NodeRecord.Version(StoredVersion.decode(in));
      case MARKS -> new NodeRecord.Marks(Mark.decodeAll(in));
      case PEER_INCARNATION -> new NodeRecord.PeerIncarnation(new NodeId(in.u64()), in.u64());
      case PEER_ADDRESSES ->
          new NodeRecord.PeerAddresses(new NodeId(in.u64()), decodeAddresses(in));
      case TRANSACTION_COMMITTED ->
          new NodeRecord.TransactionCommitted(decodeTransaction(in), decodeNodes(in));
      case TRANSACTION_ENDED -> new NodeRecord.TransactionEnded(decodeTransaction(in));
      case COMMITS_COMPLETE -> new NodeRecord.CommitsComplete(in.u64());
      default ->
          throw new MalformedException(
              "unknown record type %d; a later release may have written it".formatted(type));
    };
  }

  private static TransactionId decodeTransaction(Decoder<MalformedException> in) {
    return new TransactionId(new NodeId(in.u64()), in.u64(), in.u64());
  }

  private static List<NodeId> decodeNodes(Decoder<MalformedException> in) {
    int count = in.count(Long.BYTES);
    List<NodeId> nodes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      nodes.add(new NodeId(in.u64()));
    }
    return nodes;
  }

  static List<HostPort> decodeAddresses(Decoder<MalformedException> in) {
    int count = in.count(9);
    List<HostPort> addresses = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int port = Math.clamp(in.u64(), 0, 65536);
      boolean tls = in.flag();
      try {
        addresses.add(new HostPort(in.payload().toUtf8(), port, tls));
      } catch (IllegalArgumentException e) {
        throw new MalformedException("not an address: " + e.getMessage());
      }
    }
    return addresses;
  }

  private static List<Entry> decodeEntries(Decoder<MalformedException> in) {
    List<Entry> entries = RaftCodec.decodeEntries(in, in.u64());
    if (entries.isEmpty()) {
      throw new MalformedException("a record without entries");
    }
    return entries;
  }
}
