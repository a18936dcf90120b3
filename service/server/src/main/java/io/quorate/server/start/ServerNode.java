package io.quorate.server.start;

import io.quorate.backup.ZooKeeperDirectory;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;
import io.quorate.net.HostPort;
import io.quorate.net.tls.Tls;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.ClockDrift;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.NodeHandle;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.recovery.NewNode;
import io.quorate.runtime.recovery.RebuildGuide;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.flags.EtcdVersion;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.flags.ZooKeeperOptions;
import io.quorate.server.members.identity.LocalMember;
import io.quorate.server.port.ServerTls;
import io.quorate.server.recovery.CatalogueGuide;
import io.quorate.server.start.join.Applicant;
import io.quorate.server.start.join.AutoStart;
import io.quorate.store.KvStateMachine;
import io.quorate.wal.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The node of a server, with its identity in the cluster.
///
/// @param logFolder directory of the node's log
public record ServerNode(
    LocalMember localMember, LiveNode live, NodeOptions options, Path logFolder) {
  private static final Logger LOG = LoggerFactory.getLogger(ServerNode.class);

  /// Size by which a command may exceed the request that it contains.
  private static final int COMMAND_OVERHEAD = 1 << 20;

  /// Snapshots of keyspaces name the files of their values instead of containing them. So they are
  /// cheap, and frequent ones leave a start little to apply. But after each one, puts copy the
  /// pages of keys that they change, which costs collector time. Only the segments limit the
  /// entries for members that are behind.
  private static final SnapshotOptions SNAPSHOTS =
      new SnapshotOptions(24 << 20, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, 2, 128 << 20);

  /// Opens the node. It hosts no groups yet and is not started.
  ///
  /// @param synced whether writes wait for the device, as they must outside of tests
  /// @throws FlagException if the options do not match the existing data
  /// @throws RuntimeException if the disk cannot be used; the message contains the reason
  public static ServerNode open(
      AutoStart auto, ServerLimits bounds, MemoryAccounts accounts, Tls tls, boolean synced) {
    ServerOptions options = auto.options();
    Optional<ClusterVersion> pin = pin(options);
    Path log = options.logFolder();
    LocalMember localMember = auto.member().orElseGet(() -> localMember(options, tls, log));
    DataOwner owner = new DataOwner(options, localMember.self());
    if (hasData(options)) {
      owner.check();
    }
    LOG.info(
        "starting node {} ({}) of cluster {}, compatible with etcd {}",
        localMember.self(),
        options.name(),
        Long.toHexString(localMember.cluster()),
        EtcdVersion.SERVER);
    NodeOptions nodeOptions = nodeOptions(options, bounds);
    Map<NodeId, List<HostPort>> members = new HashMap<>(localMember.members());
    members.putIfAbsent(
        localMember.self(), HttpUrl.hostPorts(options.addresses().advertisePeers()));
    LiveNode.Settings settings =
        new LiveNode.Settings(
            log,
            localMember.cluster(),
            localMember.self(),
            members,
            HttpUrl.hostPorts(options.addresses().listenPeers()),
            tls,
            nodeOptions);
    LiveNode live =
        synced
            ? LiveNode.open(
                settings,
                () -> others(localMember, options, tls),
                _ -> Optional.of(KvStateMachine.ofStoredKeyspace()),
                CatalogueGuide.of(localMember.self()),
                accounts,
                true)
            : LiveNode.open(
                settings, Map::of, _ -> Optional.empty(), RebuildGuide.NONE, accounts, false);
    try {
      pin.ifPresent(version -> pin(live, version));
      auto.bindTo(live.handle());
      owner.record();
      if (!localMember.founder()) {
        locateOthers(live, localMember, options, tls);
      }
    } catch (RuntimeException e) {
      live.close();
      throw e;
    }
    return new ServerNode(localMember, live, nodeOptions, log);
  }

  /// Reads a drawn identity, or draws one and waits for the peers if the flags say so.
  public static AutoStart autoStart(
      ServerOptions options, ServerLimits bounds, ServerTls tls, LongSupplier newIds) {
    Optional<Identity> stored = identity(options);
    if (stored.isPresent()) {
      return AutoStart.resume(options, stored.get());
    }
    if (options.initialClusterState() != ServerOptions.InitialClusterState.AUTO) {
      return new AutoStart(options, Optional.empty());
    }
    if (pin(options).filter(version -> version.isBefore(Applicant.FIRST_VERSION)).isPresent()) {
      throw new FlagException(
          "a server without data needs cluster version %s for --initial-cluster-state=auto: remove --cluster-version, or use new or existing"
              .formatted(Applicant.FIRST_VERSION));
    }
    return AutoStart.await(options, bounds, tls, newIds);
  }

  private static Optional<ClusterVersion> pin(ServerOptions options) {
    try {
      return options.clusterVersion().map(text -> ClusterVersion.parse(text).requireSupported());
    } catch (IllegalArgumentException e) {
      throw new FlagException("--cluster-version: " + e.getMessage());
    }
  }

  private static void pin(LiveNode live, ClusterVersion version) {
    try {
      live.pinClusterVersion(version);
    } catch (IllegalStateException e) {
      throw new FlagException("--cluster-version: " + e.getMessage());
    }
  }

  /// Changes the data directory as etcd's runbooks expect of a start.
  ///
  /// @throws FlagException if the server must not start with it
  public static void prepare(ServerOptions options) {
    var _ = pin(options); // a wrong flag must not change the directory
    requireNoOtherData(options);
    try {
      EtcdImport.runIfDue(options);
      ForcedNewCluster.runIfDue(options);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  /// Whether the server was started before with this data directory.
  public static boolean hasData(ServerOptions options) {
    return identity(options).isPresent();
  }

  /// An interrupted restore of `--initial-backup` begins again.
  private static Optional<Identity> identity(ServerOptions options) {
    return options.initialContent().backup().isPresent()
            && NewNode.isUnfinished(options.logFolder())
        ? Optional.empty()
        : LiveNode.identity(options.logFolder());
  }

  /// Beside the data of ZooKeeper, a server would begin an empty cluster.
  public static void requireNoOtherData(ServerOptions options) {
    Path folder = options.dataFolder();

    if (ZooKeeperDirectory.contains(folder) && !hasData(options)) {
      throw new FlagException(
          ("%s has the data of a ZooKeeper server. To continue with it, run 'quorate restore --from-zookeeper %s"
                  + " --data-dir NEW' with the flags of the cluster, and start this server with --data-dir=NEW. 'quorate migrate' copies a running ensemble")
              .formatted(folder, folder));
    }
  }

  /// Determines the identity of this server. As in etcd, the flags for the first start are only
  /// used if there is no data.
  private static LocalMember localMember(ServerOptions options, Tls tls, Path log) {
    Optional<LocalMember> known =
        LiveNode.identity(log).map(identity -> LocalMember.of(identity, options));
    return known.orElseGet(() ->
        switch (options.initialClusterState()) {
          case NEW -> LocalMember.founding(options).requireNew(options, tls);
          case EXISTING -> LocalMember.joining(options, tls);
          case AUTO -> throw new IllegalStateException(log + " was emptied during the start");
        });
  }

  /// The addresses of the other members, for a server that has lost the stored ones. Empty if no
  /// member answers.
  private static Map<NodeId, List<HostPort>> others(
      LocalMember localMember, ServerOptions options, Tls tls) {
    // Founders with drawn ids may have been replaced without a change of the flags.
    if (!localMember.members().isEmpty() && options.cluster().drawnIds().isEmpty()) {
      return Map.of();
    }
    try {
      return localMember.refreshed(options, tls).members();
    } catch (FlagException | IllegalStateException e) {
      LOG.warn("cannot find the other members: {}", e.getMessage());
      return Map.of();
    }
  }

  /// Passes the addresses of the other members to the node, unless it has stored them. If the flags
  /// name nobody to ask, as after a quorum recovery, the member list in the log supplies them.
  private static void locateOthers(
      LiveNode live, LocalMember localMember, ServerOptions options, Tls tls) {
    LocalMember known =
        localMember.members().isEmpty()
                && live.addresses().isEmpty()
                && !Set.of(options.name()).containsAll(options.cluster().members().keySet())
            ? localMember.refreshed(options, tls)
            : localMember;
    known.members().forEach(live::locate);
  }

  /// Options of the node. Its limit for commands is large enough for every request that the server
  /// accepts.
  private static NodeOptions nodeOptions(ServerOptions options, ServerLimits bounds) {
    int commandBytesMax =
        Math.max(
            NodeOptions.DEFAULT.commandBytesMax(),
            Math.max(
                    options.limits().requestBytesMax(),
                    options.zooKeeper().map(ZooKeeperOptions::frameBytesMax).orElse(0))
                + COMMAND_OVERHEAD);
    return NodeOptions.DEFAULT
        .withEngine(EngineKind.of(options.engine()))
        .withEngineOptions(raft(options.timing()))
        .withSnapshots(snapshots(options.snapshots()).withMemoryBytesMax(bounds.bytes(Share.LOG)))
        .withLeaderPriority(options.leaderPriority())
        .withRequestsMax(
            bounds.requestsMax(), Math.max(bounds.bytes(Share.COMMANDS), 2L * commandBytesMax))
        .withCommandBytesMax(commandBytesMax);
  }

  private static EngineOptions raft(ServerOptions.Timing timing) {
    EngineOptions options =
        EngineOptions.DEFAULT
            .withTimeouts(timing.electionTimeout(), timing.heartbeatInterval())
            .withQuiescence();
    return timing.leaseDriftPercent().isPresent()
        ? options.withLeases(new ClockDrift(10 * timing.leaseDriftPercent().getAsInt()))
        : options;
  }

  private static SnapshotOptions snapshots(ServerOptions.Snapshots given) {
    return SNAPSHOTS
        .withEveryCommands(given.everyEntries().orElse(SNAPSHOTS.everyCommands()))
        .withKeptCommands(given.keptEntries().orElse(SNAPSHOTS.keptCommands()))
        .withFetchBytesPerSecond(given.fetchBytesPerSecond());
  }

  /// The founders, which are the first members of the groups, or [Configuration#UNKNOWN] if this
  /// server joined later.
  public Configuration founders() {
    if (!localMember.founder()) {
      return Configuration.UNKNOWN;
    }
    Set<NodeId> founders = new HashSet<>(localMember.members().keySet());
    founders.add(localMember.self());
    return Configuration.of(founders);
  }

  public NodeHandle handle() {
    return live.handle();
  }
}
