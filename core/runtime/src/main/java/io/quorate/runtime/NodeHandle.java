package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.net.JoinHandler;
import io.quorate.net.NodeLoop;
import io.quorate.net.Traffic;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.port.Delays;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.WriteStatistics;
import io.quorate.wal.snapshot.PinnedFiles;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apiguardian.api.API;

/// What a server needs of its node, and programs that embed a node do not: the node's loop, its
/// peer port, and the state of its disk. It is no part of the public API, so it may change freely.
@API(status = INTERNAL)
public interface NodeHandle {
  /// For the code that decides which groups the node hosts.
  GroupHost groups();

  /// The event loop of the node's thread, for timers and further sockets.
  NodeLoop loop();

  /// See [io.quorate.runtime.node.Node#resumption].
  OptionalLong resumption();

  /// Suggests addresses that another member has named, to be tried besides the stored ones. A node
  /// that was down while members were replaced or moved learns the new addresses from the log, but
  /// cannot acknowledge the log to a leader whose address it lacks. This replaces earlier
  /// suggestions. Nothing is stored, so an outdated suggestion does no harm.
  void suggest(Map<NodeId, List<HostPort>> addresses);

  /// Whether a peer sends to this node to which this node cannot send; see [#suggest]. To be called
  /// on the node's loop.
  boolean hasOneWayPeer();

  /// From now on answers inquiries of processes that do not know the cluster yet; see
  /// [io.quorate.net.PeerNetwork#answerInquiries].
  void answerInquiries(LongFunction<Bytes> answers);

  /// From now on answers the join requests of servers without data.
  void answerJoinRequests(JoinHandler joins);

  /// Says that all founders are known to allow this cluster version, so that it holds without a
  /// negotiation. To be called before the node starts.
  void markFoundedAt(ClusterVersion version);

  /// From now on answers HTTP requests at the peer port; see
  /// [io.quorate.net.PeerNetwork#answerPageRequests].
  void answerPageRequests(Function<String, Bytes> pages);

  /// Lets `check` decide about each node that this one meets for the first time, before they
  /// exchange anything. To be called before the node starts.
  void checkNewPeers(PeerCheck check);

  /// Says that an operator has created this disk from a backup. So a peer that knows its former
  /// disk has missed the restore, and does not stop the node. To be called before the node starts.
  void markRestored();

  /// The traffic of the peer connections until now.
  Traffic traffic();

  /// The number and size of the writes to the log until now.
  WriteStatistics logWrites();

  /// The syncs of state files until now.
  WriteStatistics stateWrites();

  /// The deleted files that readers keep open.
  PinnedFiles pinnedFiles();

  /// The snapshots that were written until now.
  WriteStatistics snapshotWrites();

  /// The file descriptors of the log, snapshots, state files and scratch files. May be called by
  /// any thread.
  int openFiles();

  /// Whether the disk is nearly full, so that the node takes only commands that free space. May be
  /// called by any thread.
  boolean logIsFull();

  /// Whether the reserve is used up as well, so that the log takes no entries. May be called by any
  /// thread.
  boolean logIsSpent();

  /// See [io.quorate.runtime.log.DiskState#stalls].
  boolean diskStalls();

  /// The late heartbeats and read indexes until now.
  @SuppressWarnings("exports") // for the server
  Delays delays();
}
