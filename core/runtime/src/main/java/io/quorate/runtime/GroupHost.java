package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.EventNames;
import io.quorate.runtime.peer.Fitness;
import io.quorate.runtime.peer.MemberVersion;
import io.quorate.runtime.port.DiskMonitor;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.WriteStatistics;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.apiguardian.api.API;

/// A node as seen by the code that decides which groups it hosts and where its peers are.
/// [LiveNode] is one; the simulator has its own.
@API(status = INTERNAL)
public interface GroupHost {
  /// Hosts a group that is ordered by the engine of [NodeOptions]; see
  /// [io.quorate.runtime.node.Node#host].
  ///
  /// @param founders the group's first voters, or [Configuration#UNKNOWN] if this node joins it
  <S extends StateMachine<R>, R> Group<S, R> host(
      long group, Configuration founders, S stateMachine);

  /// Hosts a group that is ordered by this engine; see [io.quorate.runtime.node.Node#host].
  <S extends StateMachine<R>, R> Group<S, R> host(
      long group, EngineKind engine, Configuration founders, S stateMachine);

  /// Shows these names in the log, from now on.
  default void useNames(EventNames names) {}

  /// See [io.quorate.runtime.node.Node#drop].
  void drop(long group);

  /// See [io.quorate.runtime.node.Node#recordDrop].
  void recordDrop(long group);

  /// See [io.quorate.runtime.node.Node#release].
  boolean release(long group, long settledIndex);

  /// See [io.quorate.runtime.node.Node#erase]. To be called on the node's thread.
  void erase(long group, Consumer<EraseResult> done);

  /// See [io.quorate.runtime.node.Node#unhosted].
  SortedSet<Long> unhosted();

  /// See [io.quorate.runtime.node.Node#hasDropped].
  boolean hasDropped(long group);

  /// See [io.quorate.runtime.node.Node#firstDropped].
  OptionalLong firstDropped(long above);

  /// See [io.quorate.runtime.peer.KnownPeers#locate].
  void locate(NodeId node, List<HostPort> addresses);

  /// Lets a member leave although it may have the last good copy of a value. This holds for some
  /// election timeouts, so the caller repeats it once in each until the member has left.
  ///
  /// @param group empty for all groups
  void forceRemoval(NodeId member, OptionalLong group);

  /// Whether some node has just [forced][#forceRemoval] a member out of a group.
  boolean isRemovalForced(NodeId member, long group);

  /// From now on, transfers of leaderships avoid the replicas that are not fit.
  @SuppressWarnings("exports") // for the server
  void useFitness(Fitness.OfReplicas known);

  /// Transfers the leaderships of this node's impaired replicas to fitter ones. To be called
  /// regularly while there are any, since they can still win elections.
  void evacuate();

  /// Begins to give away the leaderships that this node has now, a few at a time.
  void beginHandOver();

  @SuppressWarnings("exports") // for the server
  DiskMonitor diskMonitor();

  /// See [io.quorate.runtime.peer.KnownPeers#addresses].
  Map<NodeId, List<HostPort>> addresses();

  /// See [io.quorate.runtime.peer.KnownPeers#areAtLeast].
  boolean areAtLeast(int version, Collection<NodeId> nodes);

  /// Decides which [formats][io.quorate.runtime.version.Format] may be written. May be called by
  /// any thread.
  ClusterVersion clusterVersion();

  /// The releases of the members. May be called by any thread.
  @SuppressWarnings("exports") // only our own modules can use it
  List<MemberVersion> memberVersions();

  /// See [io.quorate.runtime.node.Node#coordinatorLog].
  CoordinatorLog coordinatorLog();

  /// The node's time in nanoseconds, which the status of a replica refers to.
  long now();

  /// See [io.quorate.wal.RecentSyncs#nanosBetween], here in the node's time. 0 without a real disk.
  default long syncNanosBetween(long from, long to) {
    return 0;
  }

  /// The space on the node's volume. It is less than a second old if it is asked for regularly.
  /// Never blocks, and may be called by any thread.
  default DiskSpace diskSpace() {
    return DiskSpace.UNKNOWN;
  }

  /// The writes to the log until now. Empty without a real disk.
  default Optional<WriteStatistics> logStatistics() {
    return Optional.empty();
  }
}
