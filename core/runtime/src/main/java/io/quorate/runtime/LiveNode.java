package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.memory.MemoryAccounts;
import io.quorate.net.HostPort;
import io.quorate.net.NodeLoop;
import io.quorate.net.Traffic;
import io.quorate.net.tls.Tls;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.EventNames;
import io.quorate.runtime.event.NodeEvents;
import io.quorate.runtime.node.HandOver;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.node.PeerConnections;
import io.quorate.runtime.observation.Observations;
import io.quorate.runtime.peer.Fitness;
import io.quorate.runtime.peer.MemberVersion;
import io.quorate.runtime.port.DiskMonitor;
import io.quorate.runtime.recovery.GroupRestore;
import io.quorate.runtime.recovery.RebuildGuide;
import io.quorate.runtime.recovery.StateRepair;
import io.quorate.runtime.recovery.StoppedNode;
import io.quorate.runtime.register.RegisterLimits;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.Identity;
import io.quorate.wal.WriteStatistics;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apiguardian.api.API;

/// A [Node] in production: on sockets, a disk and a thread of its own.
///
/// [#found] or [#reopen] it, [#host] the groups, [#start] it. If the disk fails or an invariant is
/// violated, the node stops permanently, logs the reason, and completes [#failure].
@API(status = STABLE)
public final class LiveNode implements GroupHost, AutoCloseable {
  /// How long a stop waits for the disk.
  private static final Duration STOP_MAX = Duration.ofSeconds(10);

  private static final Duration HAND_OVER_PAUSE = Duration.ofMillis(5);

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
      Map<Integer, String> numbered = new TreeMap<>();
      for (String member : members) {
        numbered.put(numbered.size() + 1, member);
      }
      return of(directory, self, numbered);
    }

    /// As [#of(Path, int, String...)], with explicit numbers, which may have gaps. A node that
    /// [joins][LiveNode#join] needs its own address and that of at least one running member.
    ///
    /// @param members the address of each node, by its number from 1 up
    public static Settings of(Path directory, int self, Map<Integer, String> members) {
      Map<NodeId, HostPort> addresses = new TreeMap<>();
      for (Map.Entry<Integer, String> member : members.entrySet()) {
        HostPort address = HostPort.parse(member.getValue());
        if (member.getKey() < 1) {
          throw new IllegalArgumentException(
              "the numbers of nodes begin at 1, not at " + member.getKey());
        }
        if (addresses.containsValue(address)) {
          throw new IllegalArgumentException("two nodes have the address " + address);
        }
        addresses.put(new NodeId(member.getKey()), address);
      }
      return of(directory, 1, new NodeId(self), addresses);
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
  final NodeDriver driver;
  private final NodeLoop loop;
  private final Node node;
  private final PeerConnections peers;
  private final NodeHandle handle;

  /// Whether [#open] has created the directory of a node that knows no other one.
  private volatile boolean mayHaveLostDisk;

  private LiveNode(Settings settings, MemoryAccounts memory, NodeDirectory directory) {
    this.settings = settings;
    this.driver = new NodeDriver(settings, memory, directory);
    this.loop = driver.loop;
    this.node = driver.node;
    this.peers = driver.peers;
    this.handle = new LiveHandle(driver, this);
  }

  /// Creates the directory of a founder of a new cluster, and opens it. Call this once, when an
  /// operator asks for a new cluster, and [#reopen] at all later starts. Never call it because the
  /// directory is empty: a member that has lost its disk would found a second cluster.
  ///
  /// @throws IllegalStateException if the directory holds the data of a node
  public static LiveNode found(Settings settings) {
    if (identity(settings.directory).isPresent()) {
      throw new IllegalStateException(
          "%s holds the data of a node: a cluster is founded once, and later starts use LiveNode.reopen"
              .formatted(settings.directory));
    }
    return open(
        settings,
        Map::of,
        _ -> Optional.empty(),
        RebuildGuide.NONE,
        Node.accountsFor(settings.options),
        true);
  }

  /// As [#open(Settings)], but never creates a node.
  ///
  /// @throws IllegalStateException if the directory holds no data of a node
  public static LiveNode reopen(Settings settings) {
    return reopen(settings, _ -> Optional.empty());
  }

  /// As [#reopen(Settings)], for groups that keep a part of their state in [files][StateFiles].
  ///
  /// @param stateMachines see [#open(Settings, Supplier, LongFunction)]
  public static LiveNode reopen(
      Settings settings, LongFunction<Optional<StateMachine<?>>> stateMachines) {
    if (identity(settings.directory).isEmpty()) {
      throw new IllegalStateException(
          ("%s holds no data of a node. A new cluster begins with LiveNode.found. If node %s has lost its"
                  + " disk, remove it from its cluster, and add it with a new number")
              .formatted(settings.directory, settings.self));
    }
    return open(settings, Map::of, stateMachines);
  }

  /// For a node that [joins][#join]. Founders should use [#found] and [#reopen], because this
  /// method cannot tell a first start from a lost disk.
  ///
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
    boolean isNewAndAlone = settings.members.size() == 1 && identity(settings.directory).isEmpty();
    LiveNode opened =
        open(
            settings,
            others,
            stateMachines,
            RebuildGuide.NONE,
            Node.accountsFor(settings.options),
            true);
    opened.mayHaveLostDisk = isNewAndAlone;
    return opened;
  }

  /// As [#open(Settings)], but does not wait until writes are on the device. The data survive the
  /// end of this process, and not that of the operating system. For tests.
  public static LiveNode openWithoutSyncs(Settings settings) {
    return open(
        settings,
        Map::of,
        _ -> Optional.empty(),
        RebuildGuide.NONE,
        Node.accountsFor(settings.options),
        false);
  }

  /// Opens a node that shares the accounts of its server.
  ///
  /// @param synced whether to wait until writes are on the device
  @API(status = INTERNAL)
  @SuppressWarnings("exports") // only our own modules can use it
  public static LiveNode open(
      Settings settings,
      Supplier<Map<NodeId, List<HostPort>>> others,
      LongFunction<Optional<StateMachine<?>>> stateMachines,
      RebuildGuide guide,
      MemoryAccounts memory,
      boolean synced) {
    NodeDirectory directory = NodeDirectory.open(settings, others, stateMachines, guide, synced);
    try {
      return new LiveNode(settings, memory, directory);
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
    return StoppedNode.identityIn(directory);
  }

  /// Makes this node a member of a group, with all nodes of the cluster; to be called before
  /// [#start], with the same groups on every node.
  ///
  /// @param group the group's number, above 0
  public <S extends StateMachine<R>, R> Group<S, R> host(long group, S stateMachine) {
    Configuration everybody = Configuration.of(settings.members.keySet());
    driver.onLoop(driver.addresses::enable);
    return host(group, everybody, stateMachine);
  }

  /// As [#host(long, StateMachine)], with these members, and at any time.
  @Override
  public <S extends StateMachine<R>, R> Group<S, R> host(
      long group, Configuration founders, S stateMachine) {
    return loop.call(() -> driver.groups.add(node.host(group, founders, stateMachine)));
  }

  /// As [#host(long, Configuration, StateMachine)], with this engine, which must be the same on
  /// every node. Other groups have the engine of [NodeOptions].
  @Override
  public <S extends StateMachine<R>, R> Group<S, R> host(
      long group, EngineKind engine, Configuration founders, S stateMachine) {
    return loop.call(() -> driver.groups.add(node.host(group, engine, founders, stateMachine)));
  }

  /// @deprecated internal to the server
  @Deprecated
  @Override
  public void useNames(EventNames names) {
    driver.onLoop(() -> {
      driver.eventLog.useNames(names);
      node.useNames(names);
    });
  }

  @Override
  @API(status = INTERNAL)
  public void recordDrop(long group) {
    driver.onLoop(() -> node.recordDrop(group));
  }

  @Override
  @API(status = INTERNAL)
  public void erase(long group, Consumer<EraseResult> done) {
    node.erase(group, done);
  }

  /// Leaves a group for good; see [Node#drop].
  @Override
  public void drop(long group) {
    driver.onLoop(() -> {
      node.drop(group);
      driver.groups.remove(group);
    });
  }

  @API(status = INTERNAL)
  @Override
  public boolean release(long group, long settledIndex) {
    return loop.call(() -> {
      boolean isReleased = node.release(group, settledIndex);
      if (isReleased) {
        driver.groups.remove(group);
      }
      return isReleased;
    });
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

  @Override
  @API(status = INTERNAL)
  public OptionalLong firstDropped(long above) {
    return loop.call(() -> node.firstDropped(above));
  }

  /// Makes this node an acceptor of a group of write-once registers, with all nodes of the cluster;
  /// to be called before [#start], with the same groups and limits on every node.
  ///
  /// @param group the group's number, above 0
  public Registers hostRegisters(long group, RegisterLimits limits) {
    Configuration everybody = Configuration.of(settings.members.keySet());
    return loop.call(() -> node.hostRegisters(group, everybody, limits));
  }

  /// Makes this node a replica of an existing group of which it will become a member by [#addNode]
  /// or [Group#changeMembers]. Until then it connects to all nodes in [Settings#members]. A group
  /// that this node knows already continues where it was.
  public <S extends StateMachine<R>, R> Group<S, R> join(long group, S stateMachine) {
    driver.onLoop(driver.addresses::enable);
    return host(group, Configuration.UNKNOWN, stateMachine);
  }

  /// Adds a node to all groups that this node hosts: as a learner, and as a voter when it has
  /// caught up. Blocks until it is a voter of all. The new node has to [#join] these groups; it may
  /// be started before or after the call. All members learn its address and store it.
  ///
  /// Any member can call this, and repeat it after a timeout or a crash.
  ///
  /// @throws IllegalArgumentException if the number was removed or has another address, or another
  ///   member has this address
  /// @throws IllegalStateException if this node is not running, or in a callback
  /// @throws TimeoutException if it is not complete in time; the message says what is missing. The
  ///   node may be a learner or a voter of some groups by then
  public void addNode(NodeId added, HostPort address, Duration timeout)
      throws InterruptedException, TimeoutException {
    new MemberCall(driver, added, timeout).add(address);
  }

  /// Removes another node from all groups that this node hosts, and blocks until that is committed.
  /// The node may be a leader, or down. If it runs, it stops and completes its [#removal].
  /// [#addNode] refuses its number from then on.
  ///
  /// Any other member can call this, and repeat it after a timeout or a crash.
  ///
  /// @throws IllegalArgumentException if it is this node, or was never a member
  /// @throws IllegalStateException if this node is not running, or in a callback
  /// @throws TimeoutException if it is not complete in time, for example because too few of the
  ///   remaining members are running, or the files of all of them are damaged
  public void removeNode(NodeId removed, Duration timeout)
      throws InterruptedException, TimeoutException {
    new MemberCall(driver, removed, timeout).remove(false);
  }

  /// As [#removeNode], but does not wait for a remaining voter with intact state files. Values that
  /// only the removed node has are lost.
  public void forceRemoveNode(NodeId removed, Duration timeout)
      throws InterruptedException, TimeoutException {
    new MemberCall(driver, removed, timeout).remove(true);
  }

  /// Takes a snapshot of this node's replica of a group, and blocks until it is durable. The next
  /// start then need not execute the commands before it again.
  ///
  /// @return the last entry that the snapshot covers
  /// @throws IllegalArgumentException if this node does not host the group
  /// @throws IllegalStateException if this node is not running, or in a callback
  public long snapshot(long group, Duration timeout) throws InterruptedException, TimeoutException {
    Deadline deadline = new Deadline(driver, timeout);
    Group<?, ?> hosted = driver.groups.get(group);
    long index = loop.call(hosted::requestSnapshot);
    while (hosted.status().snapshotIndex() < index) {
      String cause = hosted.snapshotFailure().map(failure -> ": " + failure).orElse("");
      deadline.pause("the snapshot of group %d is not written%s".formatted(group, cause));
    }
    return hosted.status().snapshotIndex();
  }

  /// Writes a backup of a group, with a checksum, for [#restore]. It has every command that was
  /// acknowledged before the call. The caller's thread writes it from a [StateMachine#view] while
  /// the group goes on. The file is replaced only when the backup is complete and durable.
  ///
  /// @return the last entry that the backup covers
  /// @throws IllegalArgumentException if this node does not host the group
  /// @throws IllegalStateException if this node is not running, or in a callback
  /// @throws IOException if the file cannot be written, or the group has no quorum
  public long backUp(long group, Path file) throws IOException {
    Group.Captured captured = capture(group);
    captured.header().write(captured.state(), file);
    return captured.header().index();
  }

  /// As [#backUp(long, Path)], to a stream, which stays open.
  public long backUp(long group, OutputStream out) throws IOException {
    Group.Captured captured = capture(group);
    captured.header().write(captured.state(), out);
    return captured.header().index();
  }

  private Group.Captured capture(long group) throws IOException {
    driver.requireMayBlock();
    Outcome<Group.Captured> outcome = driver.groups.get(group).capture(settings.cluster).join();
    if (outcome instanceof Outcome.Done<Group.Captured>(var captured, _)) {
      return captured;
    }
    throw new IOException("cannot read group %d for a backup: %s".formatted(group, outcome));
  }

  /// Creates the directory of a founder of a new cluster from [backups][#backUp(long, Path)], one
  /// for each group. Call it with the same files for all members in the settings. Then [#reopen]
  /// them and [#host] the groups as usual. If it fails, it leaves nothing behind.
  ///
  /// @throws IllegalArgumentException if the settings have the cluster number of a backup (see
  ///   [Settings#withCluster]), or two backups are of the same group
  /// @throws IOException if a backup is damaged, or the directory is not empty
  public static void restore(Settings settings, List<Path> backups) throws IOException {
    GroupRestore.run(
        settings.directory,
        new Identity(settings.cluster, settings.self.value(), new SecureRandom().nextLong()),
        settings.options.engine(),
        Configuration.of(settings.members.keySet()),
        backups);
  }

  /// Discards the state of a closed node that has diverged from the others, and keeps its log. The
  /// next [#open] fetches the state from the other members, and blocks until it has it.
  ///
  /// @return the groups whose state was discarded
  /// @throws IOException if the directory has no node, or no other member has the state
  /// @throws RuntimeException if the directory is in use
  public static SortedSet<Long> repair(Path directory) throws IOException {
    return StateRepair.discardState(directory);
  }

  @Override
  @API(status = INTERNAL)
  public void forceRemoval(NodeId member, OptionalLong group) {
    driver.executeUnlessStopped(() -> node.forceRemoval(member, group));
  }

  @Override
  @API(status = INTERNAL)
  public boolean isRemovalForced(NodeId member, long group) {
    return loop.call(() -> node.isRemovalForced(member, group));
  }

  @Override
  @API(status = INTERNAL)
  @SuppressWarnings("exports") // for the server
  public void useFitness(Fitness.OfReplicas known) {
    driver.onLoop(() -> node.useFitness(known));
  }

  @Override
  @API(status = INTERNAL)
  public void evacuate() {
    driver.onLoop(node::evacuate);
  }

  @Override
  @API(status = INTERNAL)
  public void beginHandOver() {
    driver.onLoop(() -> {
      var _ = node.handOver();
    });
  }

  @Override
  @API(status = INTERNAL)
  @SuppressWarnings("exports") // for the server
  public DiskMonitor diskMonitor() {
    return node.diskMonitor(this::now);
  }

  /// Sets the addresses of a node, in place of earlier ones, and stores them. If a member moves,
  /// call this on each of the others. A new member needs only [#addNode].
  @Override
  public void locate(NodeId node, List<HostPort> addresses) {
    driver.executeUnlessStopped(() -> {
      this.node.locate(node, addresses);
      peers.dial();
    });
  }

  /// The stored addresses of other nodes ([#locate]).
  @Override
  public Map<NodeId, List<HostPort>> addresses() {
    return loop.call(() -> Map.copyOf(node.addresses()));
  }

  /// @deprecated internal to the server
  @Deprecated
  @Override
  public boolean areAtLeast(int version, Collection<NodeId> nodes) {
    return loop.call(() -> node.areAtLeast(version, nodes));
  }

  /// Keeps the cluster from raising its version above this one, so that every member can step back
  /// to that release. To be called before each [#start]: the pin is not stored. If this node joins
  /// a cluster with a higher version, it stops ([#failure]).
  ///
  /// @throws IllegalArgumentException if this release does not support the version
  /// @throws IllegalStateException if the version was raised above it, or this node is started
  public void pinClusterVersion(ClusterVersion version) {
    driver.onLoop(() -> node.pinClusterVersion(version));
  }

  /// The cluster version, as far as this node knows. May be called by any thread.
  @Override
  public ClusterVersion clusterVersion() {
    return node.clusterVersion();
  }

  /// The releases of the members. May be called by any thread.
  @API(status = INTERNAL)
  @SuppressWarnings("exports") // only our own modules can use it
  @Override
  public List<MemberVersion> memberVersions() {
    return node.memberVersions();
  }

  /// Listens for the other nodes, connects to them and begins.
  ///
  /// If [#open] has created the directory of a single founder, this takes two seconds: a cluster
  /// that has grown from an earlier disk of this node can then stop it before it gets commands.
  ///
  /// @throws java.io.UncheckedIOException if an address cannot be listened on
  public void start() {
    driver.start();
    if (mayHaveLostDisk) {
      driver.awaitCallers();
    }
  }

  /// See [Node#coordinatorLog].
  ///
  /// @deprecated internal to the server
  @Deprecated
  @API(status = INTERNAL)
  @Override
  public CoordinatorLog coordinatorLog() {
    return node.coordinatorLog();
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

  /// Transfers the leadership of the groups that this node leads, a few at a time, and waits for
  /// that. The last transfer begins within ten seconds, and takes an election timeout at most. If
  /// this is called before [#close], clients do not have to wait for an election.
  public void handOver() {
    long deadline =
        System.nanoTime()
            + HandOver.PACED_MAX.toNanos()
            + settings.options.engineOptions().electionTimeout().toNanos();
    BooleanSupplier underWay = loop.call(() -> driver.isStopped() ? () -> false : node.handOver());
    while (loop.call(() -> !driver.isStopped() && underWay.getAsBoolean())
        && System.nanoTime() - deadline < 0) {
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

  @Override
  @API(status = INTERNAL)
  public long syncNanosBetween(long from, long to) {
    return driver
        .log
        .recentSyncs()
        .nanosBetween(driver.task.toNanoTime(from), driver.task.toNanoTime(to));
  }

  @Override
  @API(status = INTERNAL)
  public Optional<WriteStatistics> logStatistics() {
    return Optional.of(driver.log.writes());
  }

  @API(status = INTERNAL)
  @Override
  public DiskSpace diskSpace() {
    return driver.diskSpace();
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
