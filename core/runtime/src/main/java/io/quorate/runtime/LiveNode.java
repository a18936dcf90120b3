package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.net.NodeLoop;
import io.quorate.net.Traffic;
import io.quorate.net.tls.Tls;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.EventNames;
import io.quorate.runtime.event.NodeEvents;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.node.NodeHandle;
import io.quorate.runtime.node.PeerConnections;
import io.quorate.runtime.observation.Observations;
import io.quorate.runtime.register.RegisterLimits;
import io.quorate.wal.Identity;
import io.quorate.wal.WriteStatistics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apiguardian.api.API;

/// A [Node] in production: on sockets, a disk and a thread of its own.
///
/// [#open] it, [#host] the groups, [#start] it. If the disk fails or an invariant is violated, the
/// node stops permanently, logs the reason, and completes [#failure].
@API(status = STABLE)
public final class LiveNode implements GroupHost, AutoCloseable {
  /// How long a stop waits for the disk.
  private static final Duration STOP_MAX = Duration.ofSeconds(10);

  private static final Duration HAND_OVER_PAUSE = Duration.ofMillis(1);

  /// The identity of a node, its addresses and its directory.
  ///
  /// @param directory holds the node's log; created if missing
  /// @param cluster equal on all nodes of a cluster, different between clusters
  /// @param self this node, one of the members
  /// @param members where each node of the cluster can be reached by the others
  /// @param listen where this node listens for the others
  /// @param tls for those of these addresses that use it
  /// @param options limits and timeouts
  public record Settings(
      Path directory,
      long cluster,
      NodeId self,
      Map<NodeId, List<HostPort>> members,
      List<HostPort> listen,
      Tls tls,
      NodeOptions options) {
    public Settings {
      members = Map.copyOf(members);
      listen = List.copyOf(listen);
      if (!members.containsKey(self)) {
        throw new IllegalArgumentException(
            "node %s is not one of the members %s".formatted(self, members.keySet()));
      }
    }

    /// For nodes without TLS.
    public Settings(
        Path directory,
        long cluster,
        NodeId self,
        Map<NodeId, List<HostPort>> members,
        List<HostPort> listen,
        NodeOptions options) {
      this(directory, cluster, self, members, listen, Tls.none(), options);
    }

    /// The usual case: each node is reached at one address, and listens on it, without TLS.
    ///
    /// @throws IllegalArgumentException if `self` is not one of the members
    public static Settings of(
        Path directory, long cluster, NodeId self, Map<NodeId, HostPort> members) {
      Map<NodeId, List<HostPort>> addresses = new TreeMap<>();
      members.forEach((member, address) -> addresses.put(member, List.of(address)));
      List<HostPort> listen = addresses.getOrDefault(self, List.of());
      return new Settings(
          directory, cluster, self, addresses, listen, Tls.none(), NodeOptions.DEFAULT);
    }

    /// The shortest form, for a cluster that has the number 1 and nodes that are numbered from 1 in
    /// the order of their addresses. All nodes need the same list. Clusters that can reach each
    /// other need different numbers; see [#withCluster].
    ///
    /// @param self this node's number, from 1
    /// @param members the address of each node, such as `10.0.0.1:7000`
    /// @throws IllegalArgumentException if there is no such node, or an address is malformed or
    ///   occurs twice
    public static Settings of(Path directory, int self, String... members) {
      Map<NodeId, HostPort> addresses = new TreeMap<>();
      for (String member : members) {
        HostPort address = HostPort.parse(member);
        if (addresses.containsValue(address)) {
          throw new IllegalArgumentException("two nodes have the address " + address);
        }
        addresses.put(new NodeId(addresses.size() + 1), address);
      }
      return of(directory, 1, new NodeId(self), addresses);
    }

    /// With more members, or more addresses of them.
    Settings withMembers(Map<NodeId, List<HostPort>> more) {
      Map<NodeId, List<HostPort>> all = new TreeMap<>(members);
      more.forEach((member, where) -> all.merge(member, where, PeerConnections::either));
      return new Settings(directory, cluster, self, all, listen, tls, options);
    }

    /// With another number of the cluster, the same on all nodes.
    public Settings withCluster(long cluster) {
      return new Settings(directory, cluster, self, members, listen, tls, options);
    }

    public Settings withOptions(NodeOptions options) {
      return new Settings(directory, cluster, self, members, listen, tls, options);
    }
  }

  private final Settings settings;
  private final NodeDriver driver;
  private final NodeLoop loop;
  private final Node node;
  private final PeerConnections peers;
  private final NodeHandle handle;

  private LiveNode(Settings settings, NodeDirectory directory) {
    this.settings = settings;
    this.driver = new NodeDriver(settings, directory);
    this.loop = driver.loop;
    this.node = driver.node;
    this.peers = driver.peers;
    this.handle = new LiveHandle(driver, this);
  }

  /// Reads the node's log, or creates one. If something durable on the disk is missing or altered,
  /// this returns when the disk was rebuilt from the other members
  /// ([io.quorate.runtime.rebuild.DiskRebuild]). Until then the node looks to them as if it had
  /// crashed.
  ///
  /// @throws RuntimeException if the directory is in use, another node's, or damaged and no node
  ///   can help; the message says which, where, and what can be done
  public static LiveNode open(Settings settings) {
    return open(settings, Map::of);
  }

  /// As [#open(Settings)], for a node that finds the addresses of the others on its disk and not in
  /// its settings.
  ///
  /// @param others called for the addresses if the disk is damaged, since they may be missing there
  public static LiveNode open(Settings settings, Supplier<Map<NodeId, List<HostPort>>> others) {
    return open(settings, others, _ -> Optional.empty());
  }

  /// As [#open(Settings, Supplier)], for groups that keep a part of their state in
  /// [files][StateFiles].
  ///
  /// @param stateMachines makes an empty state machine for a group. While the disk is rebuilt, the
  ///   others get what they miss of their states from what is left on it. Without state machines,
  ///   they have to do without that
  public static LiveNode open(
      Settings settings,
      Supplier<Map<NodeId, List<HostPort>>> others,
      LongFunction<Optional<StateMachine<?>>> stateMachines) {
    return open(settings, others, stateMachines, true);
  }

  /// As [#open(Settings)], but does not wait until writes are on the device. The data survive the
  /// end of this process, and not that of the operating system. For tests.
  public static LiveNode openWithoutSyncs(Settings settings) {
    return open(settings, Map::of, _ -> Optional.empty(), false);
  }

  private static LiveNode open(
      Settings settings,
      Supplier<Map<NodeId, List<HostPort>>> others,
      LongFunction<Optional<StateMachine<?>>> stateMachines,
      boolean synced) {
    NodeDirectory directory = NodeDirectory.open(settings, others, stateMachines, synced);
    try {
      return new LiveNode(settings, directory);
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  /// The identity of the node whose log a directory holds, if it holds one.
  ///
  /// @throws RuntimeException if the directory is in use or damaged; the message says which
  @API(status = INTERNAL)
  public static Optional<Identity> identity(Path directory) {
    return NodeDirectory.identity(directory);
  }

  /// Makes this node a member of a group, with all nodes of the cluster; to be called before
  /// [#start], with the same groups on every node.
  ///
  /// @param group the group's number, above 0
  public <S extends StateMachine<R>, R> Group<S, R> host(long group, S stateMachine) {
    Configuration everybody = Configuration.of(settings.members.keySet());
    return loop.call(() -> node.host(group, everybody, stateMachine));
  }

  /// As [#host(long, StateMachine)], with these members, and at any time.
  @Override
  public <S extends StateMachine<R>, R> Group<S, R> host(
      long group, Configuration founders, S stateMachine) {
    return loop.call(() -> node.host(group, founders, stateMachine));
  }

  /// As [#host(long, Configuration, StateMachine)], with this engine, which must be the same on
  /// every node. Other groups have the engine of [NodeOptions].
  @Override
  public <S extends StateMachine<R>, R> Group<S, R> host(
      long group, EngineKind engine, Configuration founders, S stateMachine) {
    return loop.call(() -> node.host(group, engine, founders, stateMachine));
  }

  /// @deprecated internal to the server
  @Deprecated
  @Override
  public void useNames(EventNames names) {
    driver.onLoop(() -> {
      driver.eventLog.useNames(names);
      node.names.use(names);
    });
  }

  /// Leaves a group for good; see [Node#drop].
  @Override
  public void drop(long group) {
    driver.onLoop(() -> node.drop(group));
  }

  /// The groups that this node's log knows and that are not hosted yet; see [Node#unhosted].
  ///
  /// @deprecated internal to the server
  @Deprecated
  @Override
  public SortedSet<Long> unhosted() {
    return loop.call(node::unhosted);
  }

  /// Whether this node has dropped the group, in this life or an earlier one.
  ///
  /// @deprecated internal to the server
  @Deprecated
  @Override
  public boolean hasDropped(long group) {
    return loop.call(() -> node.hasDropped(group));
  }

  /// Makes this node an acceptor of a group of write-once registers, with all nodes of the cluster;
  /// to be called before [#start], with the same groups and limits on every node.
  ///
  /// @param group the group's number, above 0
  public Registers hostRegisters(long group, RegisterLimits limits) {
    Configuration everybody = Configuration.of(settings.members.keySet());
    return loop.call(() -> node.hostRegisters(group, everybody, limits));
  }

  /// Makes this node a replica of an existing group of which it will become a member by a change of
  /// the members ([Group#changeMembers]). Until then it connects to all nodes in
  /// [Settings#members]. A group that this node knows already continues where it was.
  public <S extends StateMachine<R>, R> Group<S, R> join(long group, S stateMachine) {
    return loop.call(() -> node.host(group, Configuration.UNKNOWN, stateMachine));
  }

  /// Sets the addresses of a node, in place of earlier ones, and stores them. Every node needs to
  /// know the addresses of a new member: call this on each of them before the members are changed.
  @Override
  public void locate(NodeId node, List<HostPort> addresses) {
    driver.executeUnlessStopped(() -> {
      this.node.peers.locate(node, addresses);
      peers.dial();
    });
  }

  /// The stored addresses of other nodes ([#locate]).
  @Override
  public Map<NodeId, List<HostPort>> addresses() {
    return loop.call(() -> Map.copyOf(node.peers.addresses()));
  }

  /// @deprecated internal to the server
  @Deprecated
  @Override
  public boolean areAtLeast(int version, Collection<NodeId> nodes) {
    return loop.call(() -> node.peers.areAtLeast(version, nodes));
  }

  /// Listens for the other nodes, connects to them and begins.
  ///
  /// @throws java.io.UncheckedIOException if an address cannot be listened on
  public void start() {
    driver.start();
  }

  /// See [Node#coordinatorLog].
  ///
  /// @deprecated internal to the server
  @Deprecated
  @API(status = INTERNAL)
  @Override
  public CoordinatorLog coordinatorLog() {
    return node.coordinatorLog;
  }

  /// The node's events, for monitoring.
  public NodeEvents events() {
    return driver.events;
  }

  /// The node's events under their former names.
  ///
  /// @deprecated use [#events]
  @Deprecated
  public Observations observations() {
    return new Observations(driver.events);
  }

  /// Completes with the cause if the node stops because of a failure.
  public CompletableFuture<Throwable> failure() {
    return driver.failure.copy();
  }

  /// Completes when every group has removed this node. Then it stops.
  public CompletableFuture<Void> removal() {
    return driver.removal.copy();
  }

  /// Transfers the leadership of the groups that this node leads, and waits for that, an election
  /// timeout at most. If this is called before [#close], clients do not have to wait for an
  /// election.
  public void handOver() {
    long deadline =
        System.nanoTime() + settings.options.engineOptions().electionTimeout().toNanos();
    BooleanSupplier underWay =
        loop.call(() -> driver.isStopped() ? () -> false : node.placement.handOver());
    while (loop.call(underWay::getAsBoolean) && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(HAND_OVER_PAUSE.toNanos());
    }
  }

  /// Ends all requests as refused or unknown, completes the writes to the log, and stops. Closing
  /// again does nothing.
  ///
  /// Waits ten seconds at most. If the disk stalls for longer, or a callback blocks the node's
  /// thread, the node stops when that ends, and its directory is in use until then. Everything that
  /// was acknowledged is durable. In a callback this method does not wait at all.
  @Override
  public void close() {
    close(STOP_MAX, Thread.ofPlatform().name("stop").daemon(true).factory());
  }

  /// As [#close], with another timeout.
  ///
  /// @param threads makes the thread that stops the node
  void close(Duration timeout, ThreadFactory threads) {
    driver.close(timeout, threads);
  }

  /// The node's time, to which the statuses of its replicas refer: nanoseconds since its start. May
  /// be called by any thread.
  @Override
  public long now() {
    return driver.task.now();
  }

  /// For Quorate's own modules.
  @API(status = INTERNAL)
  @SuppressWarnings("exports") // only they can use it
  public NodeHandle handle() {
    return handle;
  }

  // ---- what releases have offered of the handle

  /// @deprecated internal to the server
  @Deprecated
  public void suggest(Map<NodeId, List<HostPort>> addresses) {
    handle.suggest(addresses);
  }

  /// @deprecated internal to the server
  @Deprecated
  public boolean hasOneWayPeer() {
    return handle.hasOneWayPeer();
  }

  /// @deprecated internal to the server
  @Deprecated
  public void answerInquiries(LongFunction<Bytes> answers) {
    handle.answerInquiries(answers);
  }

  /// @deprecated internal to the server
  @Deprecated
  @API(status = INTERNAL)
  public void checkNewPeers(PeerCheck check) {
    handle.checkNewPeers(check);
  }

  /// @deprecated internal to the server
  @Deprecated
  public void answerPageRequests(Function<String, Bytes> pages) {
    handle.answerPageRequests(pages);
  }

  /// @deprecated internal to the server
  @Deprecated
  @API(status = INTERNAL)
  public NodeLoop loop() {
    return handle.loop();
  }

  /// @deprecated internal to the server
  @Deprecated
  @API(status = INTERNAL)
  public Traffic traffic() {
    return handle.traffic();
  }

  /// @deprecated internal to the server
  @Deprecated
  @API(status = INTERNAL)
  public WriteStatistics logWrites() {
    return handle.logWrites();
  }

  /// @deprecated internal to the server
  @Deprecated
  @API(status = INTERNAL)
  public WriteStatistics stateWrites() {
    return handle.stateWrites();
  }

  /// @deprecated internal to the server
  @Deprecated
  @API(status = INTERNAL)
  public WriteStatistics snapshotWrites() {
    return handle.snapshotWrites();
  }

  /// @deprecated internal to the server
  @Deprecated
  public boolean logIsFull() {
    return handle.logIsFull();
  }

  /// @deprecated internal to the server
  @Deprecated
  public boolean logIsSpent() {
    return handle.logIsSpent();
  }

  /// @deprecated internal to the server
  @Deprecated
  public boolean diskStalls() {
    return handle.diskStalls();
  }
}
