package io.quorate.runtime.codec;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.net.Lane;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.paxos.PaxosMessage;
import io.quorate.runtime.version.ClusterVersion;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// A message between two nodes. Most messages concern one group.
public sealed interface PeerMessage {
  /// Which messages this one may overtake on a slow link.
  default Lane lane() {
    return switch (this) {
      case NodeHeartbeat _, Marks _, AncestryReport _, VersionReport _ -> Lane.URGENT;
      case Protocol(_, var message) -> message.mayOvertake() ? Lane.URGENT : Lane.LONG;
      case Forward forward -> forward.mayOvertake() ? Lane.SHORT : Lane.LONG;
      case ForwardRefused _,
          Register _,
          WakeRequest _,
          ChangeCheckRequest _,
          ChangeCheckResponse _,
          SnapshotRequest _,
          SnapshotUnavailable _,
          StatePartRequest _,
          RejoinRequest _,
          RejoinResponse _,
          NotMember _,
          CopyCheckRequest _,
          CopyCheckResponse _,
          ChangeHeld _,
          ForcedRemoval _,
          Notice _ ->
          Lane.SHORT;
      case Version _,
          Incarnations _,
          Addresses _,
          NodeHealth _,
          StateChecksum _,
          DiskRebuildRequest _,
          InventoryRequest _,
          InventoryResponse _,
          DiskRebuildResponse _ ->
          Lane.LONG;
      case SnapshotBlock _, StatePart _ -> Lane.BULK;
    };
  }

  /// Whether this shows that the sender takes part in its groups. A node that rebuilds its disk
  /// does not, and may send only messages for which this is false.
  default boolean isSentByMember() {
    return switch (this) {
      case Version _,
          VersionReport _,
          AncestryReport _,
          DiskRebuildRequest _,
          InventoryRequest _,
          InventoryResponse _,
          DiskRebuildResponse _,
          RejoinRequest _,
          SnapshotRequest _,
          SnapshotUnavailable _ ->
          false;
      case StatePart part -> part.appliedIndex() != StatePart.NO_STATE && part.appliedIndex() != 0;
      case NodeHeartbeat _,
          Marks _,
          Incarnations _,
          Addresses _,
          WakeRequest _,
          NodeHealth _,
          Protocol _,
          Register _,
          Forward _,
          ForwardRefused _,
          SnapshotBlock _,
          ChangeCheckRequest _,
          ChangeCheckResponse _,
          StateChecksum _,
          RejoinResponse _,
          NotMember _,
          Notice _,
          CopyCheckRequest _,
          CopyCheckResponse _,
          ChangeHeld _,
          ForcedRemoval _,
          StatePartRequest _ ->
          true;
    };
  }

  /// A message about a group that has a log.
  sealed interface OfGroup extends PeerMessage {
    long group();
  }

  /// The sender is alive, and so are its replicas of all quiescent groups. Quiescent groups
  /// exchange no heartbeats of their own.
  record NodeHeartbeat() implements PeerMessage {}

  /// The version of the peer messages that the sender understands. A node sends it when it
  /// connects.
  ///
  /// | version | adds |
  /// | --- | --- |
  /// | 0 | the messages understood by a peer that never sends this message |
  /// | 1 | this message, [SnapshotBlock#sourceEpoch], [StateChecksum#basis], [Incarnations] |
  /// | 2 | [RejoinRequest], [RejoinResponse], [Addresses] |
  /// | 3 | [Notice] |
  /// | 4 | no message: a server checks its commands about keyspaces when it applies them |
  /// | 5 | no message: a server knows commands about leases |
  /// | 6 | no message: snapshots may need state files, whose blocks follow the snapshot's own |
  /// | 7 | no message: a server knows commands about users and alarms |
  /// | 8 | [StatePartRequest], [StatePart]; sessions can have random ids |
  /// | 9 | no message: [StatePart#NO_STATE] |
  /// | 10 | no message: a server knows commands about trees of nodes |
  /// | 11 | no message: a server enforces quotas of nodes |
  /// | 12 | [Marks] |
  /// | 13 | no message: snapshots may name the root of the keys in state files |
  /// | 14 | [VersionReport], [NotMember] |
  /// | 15 | [AncestryReport], [InventoryResponse], [CopyCheckRequest], [CopyCheckResponse], [ChangeHeld], [ForcedRemoval] |
  /// | 16 | no message: the node runs release 0.7 |
  ///
  /// [io.quorate.runtime.version.Format#PEER_MESSAGES] assigns these versions to releases.
  ///
  /// @param wantsAnswer whether the receiver should reply with its own version
  record Version(int version, boolean wantsAnswer) implements PeerMessage {
    public static final int CURRENT = 16;

    /// The first version with [RejoinRequest] and [Addresses].
    public static final int REJOIN = 2;

    /// The first version with [Notice].
    public static final int NOTICE = 3;

    /// The first version in which a node checks the members when it applies the creation of a
    /// keyspace, and the group when it applies a drop.
    public static final int CHECKED_KEYSPACES = 4;

    /// The first version whose servers know leases.
    public static final int LEASES = 5;

    /// The first version that can read snapshots with state files.
    public static final int STATE_FILES = 6;

    /// The first version whose servers know users and alarms.
    public static final int USERS = 7;

    /// The first version that knows sessions with random ids.
    public static final int SESSION_IDS = 8;

    /// The first version with [StatePartRequest].
    public static final int STATE_PARTS = 8;

    /// The first version with [StatePart#NO_STATE].
    public static final int NO_STATE = 9;

    /// The first version whose servers know trees of nodes, as ZooKeeper has them.
    public static final int TREES = 10;

    /// The first version whose servers enforce quotas of nodes.
    public static final int NODE_QUOTAS = 11;

    /// The first version with [Marks].
    public static final int MARKS = 12;

    /// The first version that can read snapshots which name the root of the keys in state files.
    public static final int PAGED_KEYS = 13;

    /// The first version with [VersionReport].
    public static final int CLUSTER_VERSION = 14;

    /// The first version with [AncestryReport] and the present [InventoryResponse].
    public static final int ANCESTRY = 15;

    /// The first version with [CopyCheckRequest].
    public static final int COPY_CHECKS = 15;

    /// The first version whose leaders send a [WakeRequest] to the members that they leave behind.
    public static final int WAKE_BY_LEADER = 15;

    public Version {
      if (version < 0 || version > 255) {
        throw new IllegalArgumentException("the version must be from 0 to 255, not " + version);
      }
    }
  }

  /// How far the sender is with raising the cluster version; see
  /// [io.quorate.runtime.peer.ClusterUpgrade]. Its encoding stays the same in every release.
  ///
  /// @param release that the sender runs
  /// @param allowed the sender's pin, or else its release
  /// @param ready the highest version that all members of the sender allow
  /// @param stored what is durable at the sender
  /// @param wantsAnswer whether the receiver should reply with its own report
  record VersionReport(
      ClusterVersion release,
      ClusterVersion allowed,
      ClusterVersion ready,
      StoredVersion stored,
      boolean wantsAnswer)
      implements PeerMessage {}

  /// The incarnations by which the sender knows the members. A node that has not met a member yet
  /// can thus also detect that the member came back without its disk.
  record Incarnations(Map<NodeId, Long> byMember) implements PeerMessage {
    public Incarnations {
      byMember = Collections.unmodifiableMap(new TreeMap<>(byMember));
    }
  }

  /// The last durable marks of the sender and, as far as it knows them, of the other members.
  record Marks(Map<NodeId, Mark> byMember) implements PeerMessage {}

  /// The history to which the sender's data belong.
  record AncestryReport(Ancestry ancestry) implements PeerMessage {}

  /// The addresses of the members as far as the sender knows them. It is sent to a node that
  /// rebuilds its disk: members may have joined or moved while that node was down.
  record Addresses(Map<NodeId, List<HostPort>> byMember) implements PeerMessage {
    public Addresses {
      byMember = Collections.unmodifiableMap(new TreeMap<>(byMember));
    }
  }

  /// The sender hosts the group, knows no leader, and sends no pre-vote to the receiver. The leader
  /// may be quiescent; this message makes it contact the sender. A quiescent leader also sends it
  /// to its silent members, because a replica that takes itself for removed asks only then.
  record WakeRequest(long group) implements OfGroup {}

  /// How well the sender is suited to lead any group. It only influences which node a leader
  /// transfers its leadership to; no decision of a protocol depends on it.
  ///
  /// @param priority the operator's preference, from 0 (the lowest) to 100
  /// @param logSpace which entries the sender's log has space for
  record NodeHealth(int priority, LogSpace logSpace) implements PeerMessage {
    /// What a log has space for. Each value includes the following ones.
    public enum LogSpace {
      COMMANDS,
      /// Entries that other nodes have accepted or committed, but no new commands.
      ENTRIES,
      /// Votes and promises, but no entries.
      VOTES
    }

    public static final int MAX_PRIORITY = 100;

    /// The health of a node without a priority and with space in its log.
    public static final NodeHealth DEFAULT = new NodeHealth(0, LogSpace.COMMANDS);

    public NodeHealth {
      if (priority < 0 || priority > MAX_PRIORITY) {
        throw new IllegalArgumentException(
            "the priority must be from 0 to %d, not %d".formatted(MAX_PRIORITY, priority));
      }
    }

    public boolean isDefault() {
      return equals(DEFAULT);
    }

    /// The node with the higher rank is the better leader.
    public int rank() {
      return acceptsCommands() ? priority : -1;
    }

    public boolean acceptsCommands() {
      return logSpace == LogSpace.COMMANDS;
    }

    public boolean acceptsEntries() {
      return logSpace != LogSpace.VOTES;
    }
  }

  /// A message of the protocol that orders the group's log.
  record Protocol(long group, Message message) implements OfGroup {}

  /// A message of the Paxos instance of one register.
  record Register(long group, Bytes name, PaxosMessage message) implements PeerMessage {}

  /// Commands that a follower forwards to the leader of this epoch. No other leader may take them:
  /// it could not know whether they have been executed already. Either all of them may overtake
  /// others or none.
  record Forward(long group, long epoch, List<Content.Command> commands) implements OfGroup {
    private static final int SHORT_BYTES = 16 << 10;

    public Forward {
      commands = List.copyOf(commands);
    }

    /// Whether a command should not wait for long ones.
    public static boolean isShort(Bytes command) {
      return command.length() <= SHORT_BYTES;
    }

    /// Whether a command may overtake others on a slow link. A leader expects the commands of one
    /// origin in order, so these have an origin of their own, with an odd number.
    public static boolean mayOvertake(RequestId command) {
      return (command.origin() & 1) == 1;
    }

    boolean mayOvertake() {
      return commands.stream().allMatch(command -> mayOvertake(command.id()));
    }
  }

  /// Asks for a block of a snapshot.
  ///
  /// @param atLeast if `index` is 0: the last log index that the snapshot has to cover
  /// @param index the snapshot's index, or 0 for any snapshot
  /// @param offset where the block begins in the snapshot file
  record SnapshotRequest(long group, long atLeast, long index, long offset) implements OfGroup {
    /// The answer of a node that does not have the snapshot.
    public SnapshotUnavailable refusal() {
      return new SnapshotUnavailable(group, index);
    }
  }

  /// A block of the snapshot at `index` that begins at `offset` of its file.
  ///
  /// @param sourceEpoch the sender's epoch: the snapshot was committed in it or before; empty in
  ///   version 0
  record SnapshotBlock(
      long group, long index, long offset, Bytes content, Optional<Engine.Epoch> sourceEpoch)
      implements OfGroup {
    public SnapshotBlock(long group, long index, long offset, Bytes content) {
      this(group, index, offset, content, Optional.empty());
    }
  }

  /// The sender does not have the requested snapshot, or no longer. `index` is that of the request.
  record SnapshotUnavailable(long group, long index) implements OfGroup {}

  /// Asks the leader whether it would accept this change of the members.
  ///
  /// @param number identifies the request at its sender
  /// @param basis as in [io.quorate.protocol.Input.ChangeMembers], as are `target` and `strict`
  record ChangeCheckRequest(
      long group, long number, Configuration target, long basis, boolean strict)
      implements OfGroup {}

  /// @param number that of the request
  /// @param objection why the leader would refuse the change; empty if it would accept it
  record ChangeCheckResponse(long group, long number, Optional<ChangeRefused.Reason> objection)
      implements OfGroup {}

  /// The leader asks a voter whether its copy of the state is intact, before another member leaves.
  ///
  /// @param number identifies the request at its sender
  /// @param commitIndex the receiver answers when it has the log up to this entry
  record CopyCheckRequest(long group, long number, long commitIndex, Depth depth)
      implements OfGroup {
    /// What the answer is based on.
    public enum Depth {
      /// The damage that the receiver knows of.
      KNOWN,
      /// Also a read of all its files, which may be that of an earlier request.
      READ_LATELY,
      /// Also a read of all its files that has just ended.
      READ_NOW
    }
  }

  /// @param number that of the request
  record CopyCheckResponse(long group, long number, boolean isIntact) implements OfGroup {}

  /// Precedes a [ChangeCheckResponse] if the leader objects because of the last good copy.
  ///
  /// @param isDamaged see [io.quorate.runtime.HeldChange]
  record ChangeHeld(long group, Configuration target, boolean isDamaged) implements OfGroup {}

  /// For some election timeouts, a member may leave a group whatever the other copies are like.
  ///
  /// @param group or [#ALL_GROUPS]
  record ForcedRemoval(long group, NodeId member) implements PeerMessage {
    public static final long ALL_GROUPS = 0;
  }

  /// The checksums of everything that replicas have applied up to `index`, as far as the sender
  /// knows them. Without any checksum the message asks the receiver for its own.
  ///
  /// @param basis what all these checksums cover; in version 0 always [ChecksumScope#DEFAULT]
  record StateChecksum(long group, long index, Map<NodeId, Long> checksums, ChecksumScope basis)
      implements OfGroup {
    public StateChecksum {
      checksums = Collections.unmodifiableMap(new TreeMap<>(checksums));
    }

    /// Checksums of the default scope.
    public StateChecksum(long group, long index, Map<NodeId, Long> checksums) {
      this(group, index, checksums, ChecksumScope.DEFAULT);
    }
  }

  /// A node that rebuilds its disk asks a peer for the state of all its replicas.
  ///
  /// @param number drawn at the start of the asking process, so that a response to an earlier
  ///   process is not mistaken for one to this process
  record DiskRebuildRequest(long number) implements PeerMessage {}

  /// The question of a node whose disk is an older copy. A peer does not answer if its own disk is
  /// damaged. Version 14 has this request, too, but another response; so neither side of such a
  /// pair answers the other. Nothing of this is stored, so it does not wait for the cluster
  /// version.
  ///
  /// @param number as in [DiskRebuildRequest]
  record InventoryRequest(long number) implements PeerMessage {}

  /// @param number that of the request
  record InventoryResponse(long number, Inventory inventory) implements PeerMessage {}

  /// @param number that of the request
  /// @param rebuilding whether the sender rebuilds its own disk and cannot help; the rest is then
  ///   empty
  /// @param registers whether the sender has registers, which cannot be rebuilt
  /// @param incarnations by which the sender knows its peers
  /// @param dropped the groups that the sender has left for good
  record DiskRebuildResponse(
      long number,
      boolean rebuilding,
      boolean registers,
      List<ReplicaSummary> replicas,
      Map<NodeId, Long> incarnations,
      SortedSet<Long> dropped)
      implements PeerMessage {
    public DiskRebuildResponse {
      replicas = List.copyOf(replicas);
      incarnations = Collections.unmodifiableMap(new TreeMap<>(incarnations));
      dropped = Collections.unmodifiableSortedSet(new TreeSet<>(dropped));
    }

    /// The response of a node that cannot help.
    public static DiskRebuildResponse rebuilding(long number) {
      return new DiskRebuildResponse(
          number, true, false, List.of(), Map.of(), Collections.emptySortedSet());
    }
  }

  /// The state of one replica. It has never asked any peer for anything beyond `epoch` and
  /// `lastIndex`.
  ///
  /// @param engine the protocol that orders the group's log
  record ReplicaSummary(
      long group,
      EngineName engine,
      Engine.Epoch epoch,
      long lastIndex,
      Optional<NodeId> leader,
      Configuration configuration) {}

  /// Asks the leader to let a member that has lost its log participate again. The leader proposes
  /// the group's configuration once more and responds when it is committed.
  ///
  /// @param number as in [DiskRebuildRequest]
  record RejoinRequest(long group, long number) implements OfGroup {}

  /// The member may participate again when its log contains everything up to `index`.
  ///
  /// @param number that of the request
  /// @param index of the configuration that the leader proposed, or 0 if it refused
  /// @param objection why it refused
  record RejoinResponse(
      long group, long number, long index, Optional<ChangeRefused.Reason> objection)
      implements OfGroup {}

  /// Answers a [RejoinRequest] if the committed configuration does not include its sender. That
  /// node needs no snapshot: it continues as if it had released its replica. Sent from cluster
  /// version 0.5 on.
  ///
  /// @param number that of the request
  /// @param forgotten ends with the configuration that the leader proposed
  record NotMember(long group, long number, ForgottenLog forgotten) implements OfGroup {}

  /// A message between the hosts of a group's state machine that bypasses the log. It may be lost.
  record Notice(long group, Bytes content) implements OfGroup {}

  /// Asks another member for a part of its state that is damaged here.
  ///
  /// @param number identifies the request at its sender
  /// @param question for the state machine
  record StatePartRequest(long group, long number, Bytes question) implements OfGroup {}

  /// What the sender has of the part.
  ///
  /// @param number that of the request
  /// @param appliedIndex the last log entry that the sender had applied when it read the part; 0 if
  ///   it might still get the part from its log; [#NO_STATE] if it has lost its log
  record StatePart(long group, long number, long appliedIndex, Bytes content) implements OfGroup {
    /// The sender has lost its log, and will get a state of the other members.
    public static final long NO_STATE = Long.MAX_VALUE;
  }

  /// The leader did not propose these forwarded commands.
  ///
  /// @param logIsFull whether the reason is that its log is full; otherwise the receiver of the
  ///   commands is not the leader
  record ForwardRefused(long group, List<RequestId> commands, boolean logIsFull)
      implements OfGroup {
    public ForwardRefused {
      commands = List.copyOf(commands);
    }
  }
}
