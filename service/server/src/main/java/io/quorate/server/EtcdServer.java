package io.quorate.server;

import io.grpc.MethodDescriptor;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;
import io.quorate.net.EventLoops;
import io.quorate.net.HostPort;
import io.quorate.net.InquiryClient;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.NodeHandle;
import io.quorate.server.base.metrics.CallCounts;
import io.quorate.server.base.metrics.DelayMetrics;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.PeerMetrics;
import io.quorate.server.base.metrics.ProcessMetrics;
import io.quorate.server.base.metrics.StorageMetrics;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.call.Api;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.ClientStreams;
import io.quorate.server.call.activity.RequestActivity;
import io.quorate.server.call.auth.Logins;
import io.quorate.server.call.auth.Tokens;
import io.quorate.server.call.guard.Alarms;
import io.quorate.server.flags.EtcdVersion;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.flags.ZooKeeperOptions;
import io.quorate.server.keyspace.hosting.DefaultKeyspace;
import io.quorate.server.keyspace.request.KeyspaceRequests;
import io.quorate.server.members.health.CatchUp;
import io.quorate.server.members.health.FindingMetrics;
import io.quorate.server.members.identity.LocalMember;
import io.quorate.server.members.identity.MemberInquiry;
import io.quorate.server.members.identity.RestoredFrom;
import io.quorate.server.members.identity.RestoredPeers;
import io.quorate.server.port.ClientPort;
import io.quorate.server.port.FileBudget;
import io.quorate.server.port.PeerPages;
import io.quorate.server.port.PortCheck;
import io.quorate.server.port.ServerMachine;
import io.quorate.server.port.ServerPorts;
import io.quorate.server.port.ServerTls;
import io.quorate.server.port.extension.ProtocolPort;
import io.quorate.server.port.http.DebugPage;
import io.quorate.server.port.http.HealthPages;
import io.quorate.server.port.http.HealthSource;
import io.quorate.server.port.http.JsonGateway;
import io.quorate.server.port.http.MetricsPage;
import io.quorate.server.port.http.Page;
import io.quorate.server.port.http.TenantPages;
import io.quorate.server.recovery.HistoryReplacement;
import io.quorate.server.service.ClientServices;
import io.quorate.server.service.backup.KeyspaceBackup;
import io.quorate.server.start.EtcdImport;
import io.quorate.server.start.FolderSize;
import io.quorate.server.start.ForcedNewCluster;
import io.quorate.server.start.ServerNode;
import io.quorate.server.start.join.AutoStart;
import io.quorate.server.start.join.JoinService;
import io.quorate.server.start.join.JoinTransport;
import io.quorate.store.StoreOptions;
import io.quorate.transaction.LegacyCoordinatorLog;
import io.quorate.transaction.NodeScheduler;
import io.quorate.wal.DiskFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running server: a node with its groups, and ports for clients and monitoring.
public final class EtcdServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);

  /// How long tasks on the clients' event loops may take after all connections are closed.
  private static final Duration LAST_TASKS = Duration.ofSeconds(5);

  private static final Duration RECONCILE_INTERVAL_MAX = Duration.ofMillis(100);

  /// The store opens few files in this time, so the reserve is enough for them.
  private static final Duration FILE_COUNT_INTERVAL = Duration.ofMillis(250);

  /// A selector, its wake-up and its timer.
  private static final long FILES_PER_LOOP = 3;

  /// One connection in each direction.
  private static final long FILES_PER_PEER = 2;

  private final ServerOptions options;
  private final MemoryAccounts accounts;
  private final ServerNode node;
  private final FolderSize logSize;
  private final ServerCore core;
  private final MemberInquiry inquiry;
  private final WorkerThreads workers;
  private final Alarms alarms;
  private final ClientServices services;
  private final EventLoopGroup clientLoops;
  private final ServerPorts ports;
  private final FileBudget files;
  private final long extraFiles;
  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private final CompletableFuture<Void> dismissal;
  private final CompletableFuture<Void> removal = new CompletableFuture<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private volatile boolean closing;

  /// The audit log and the slow log each use one thread at a time, which ends when it is idle. With
  /// one processor, a stalled output would otherwise block the only worker for long responses, or
  /// the only carrier of virtual threads.
  private final Executor logWriters =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          2,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("log-", 0).daemon().factory());

  private EtcdServer(
      ServerOptions options,
      ServerLimits bounds,
      MemoryAccounts accounts,
      ServerTls tls,
      Tokens tokens,
      ServerNode node)
      throws IOException {
    this.options = options;
    this.accounts = accounts;
    this.node = node;
    this.logSize = new FolderSize(node.logFolder());
    this.files = new FileBudget(bounds.filesMax());
    this.extraFiles = ServerLimits.extraFiles(node.handle().openFiles());
    LiveNode live = node.live();
    NodeHandle handle = node.handle();
    long clusterId = node.localMember().cluster();
    SecureRandom random = new SecureRandom();
    this.core =
        new ServerCore(
            options,
            clusterId,
            node.founders(),
            handle.groups(),
            new NodeScheduler(live),
            node.options().requestTimeout(),
            () -> newId(random),
            accounts,
            StoreOptions.ofProcess(),
            logWriters);
    ServerMachine machine = new ServerMachine(options, handle, files, tls);
    core.members().watch(machine);
    this.inquiry =
        new MemberInquiry(
            new InquiryClient(handle.loop(), tls.peers(), options.timing().electionTimeout()),
            clusterId,
            node.localMember().self().value());
    Optional<RestoredFrom> restored = RestoredFrom.read(options.dataFolder());
    handle.answerInquiries(asker ->
        core.members()
            .membership()
            .clusterInfo(clusterId, options.engine().word(), restored, asker));
    if (restored.isPresent()) {
      Map<String, Long> founders =
          RestoredFrom.founders(options.dataFolder()).orElse(options.ids().memberIds());
      handle.checkNewPeers(new RestoredPeers(restored.get(), founders, inquiry));
      handle.markRestored();
    }
    JoinService joins = core.joinService(new JoinTransport(handle.loop(), tls.peers()));
    handle.answerJoinRequests(JoinTransport.handler(joins::answer));
    handle.answerPageRequests(
        new PeerPages(clusterId, core.members().membership()::knownMembers)::response);
    var _ = live.failure().thenAccept(failure::complete);
    var _ = live.removal().thenRun(() -> removal.complete(null));
    int cores = Runtime.getRuntime().availableProcessors();
    int loops = Math.max(1, cores / 2);
    // On threads that are not of its own kind, Netty recycles nothing.
    this.clientLoops =
        new EventLoops(
            loops, new DefaultThreadFactory("clients"), handle.loop().transport().ioHandlers());
    this.workers = WorkerThreads.start(cores, accounts.of(Share.RESPONSES), clientLoops);
    live.start();
    reconcilePeriodically();
    inquirePeriodically();
    LegacyCoordinatorLog.migrate(options.dataFolder(), live);
    core.start();
    HistoryReplacement.startIfDue(
        handle,
        core.clusterState(),
        core.keyspaces(),
        core.serviceArea().participants(),
        options.dataFolder(),
        options.bump().count());
    this.alarms = core.calls().alarms(machine::shortages);
    this.ports =
        new ServerPorts(
            options,
            bounds,
            clientLoops,
            handle.loop().transport(),
            tls,
            accounts.of(Share.CLIENTS));
    this.services =
        core.serviceArea()
            .open(
                bounds.bytes(Share.CLIENTS),
                accounts.of(Share.COMMANDS),
                bounds.stallTimeout(),
                live.events(),
                alarms,
                logSize::bytes,
                ports.limit(),
                new Logins(options.logins().bcryptCost(), tokens, workers.passwords()),
                workers);
    try {
      awaitReplay();
      handle.loop().call(() -> runOrFail(() -> divideFiles(loops)));
      holdClientsWhileCatchingUp();
      openPorts(bounds);
    } catch (IOException | RuntimeException e) {
      ports.close();
      stopThreads();
      throw e;
    }
    // Loops that have ended before are noticed, too. A failed start ends them itself.
    stopIfLoopEnds(clientLoops);
    stopIfLoopEnds(handle.loop().eventLoopGroup());
    this.dismissal = drained.thenRunAsync(this::dismissAfterDrain, Thread::startVirtualThread);
    repeat(FILE_COUNT_INTERVAL, () -> divideFiles(loops));
    repeat(options.watchProgressInterval(), services.watches()::reportProgress);
    repeat(RequestActivity.LOG_INTERVAL, () -> core.calls().activity().flushLog(logWriters));
  }

  private void divideFiles(int loops) {
    int peers = core.members().membership().knownMembers().size();
    files.divide(
        extraFiles + node.handle().openFiles() + FILES_PER_LOOP * loops + FILES_PER_PEER * peers,
        core.keyspaces().count(),
        ports.limit());
  }

  /// Stops the server if an event loop ends, which happens when it runs out of memory. Otherwise
  /// the server would continue without serving the connections of that loop.
  private void stopIfLoopEnds(EventLoopGroup loops) {
    for (EventExecutor loop : loops) {
      loop.terminationFuture()
          .addListener(_ -> {
            if (!closing) {
              LOG.error("stopping the server: a network thread has ended");
              failure.complete(new IllegalStateException("a network thread has ended"));
            }
          });
    }
  }

  /// Lets the first client find the users, keyspaces and revisions from before the restart.
  private void awaitReplay() {
    awaitReplay(List.of(core.cluster()));
    if (node.handle().loop().call(() -> runOrFail(core.keyspaces()::reconcile))) {
      awaitReplay(core.groups());
    }
  }

  /// A query waits for the replay, but no longer than the request timeout.
  private static void awaitReplay(List<Group<?, ?>> groups) {
    CompletableFuture.allOf(
            groups.stream()
                .map(group -> group.query(Consistency.SERIALIZABLE, _ -> true))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  /// Clients that know several members would send a part of their requests here at once, where they
  /// would wait. A founder's first start has nothing to catch up with.
  private void holdClientsWhileCatchingUp() {
    if (!node.localMember().founder() || core.clusterState().members().size() > 1) {
      ports.holdClientsUntil(caughtUp);
      core.members().readiness().afterCatchingUp(() -> caughtUp.complete(null));
      // The limit also holds while the node's thread is busy.
      var _ = caughtUp.completeOnTimeout(null, CatchUp.WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS);
    } else {
      caughtUp.complete(null);
    }
  }

  private void openPorts(ServerLimits bounds) throws IOException {
    CallCounts calls =
        new CallCounts(
            services.api().methods().stream()
                .<MethodDescriptor<?, ?>>map(ApiMethod::descriptor)
                .toList());
    MetricSource held =
        text ->
            text.gauge(
                "quorate_client_held_bytes",
                accounts.of(Share.CLIENTS).bytes(),
                "Estimated memory that client connections use.");
    List<MetricSource> sources =
        new ArrayList<>(
            List.of(
                calls,
                held,
                ports.limit(),
                ports.memoryMetrics(),
                services.watches().metrics(),
                services.forwarder().metrics()));
    List<Page> monitoring = new ArrayList<>();
    if (options.zooKeeper().isPresent()) {
      ProtocolPort port = openForZooKeeper(options.zooKeeper().get(), bounds);
      sources.add(port);
      monitoring.addAll(port.pages());
    }
    monitoring.addAll(monitoringPages(sources));
    List<Page> pages = new ArrayList<>(monitoring);
    pages.add(Page.constant("/version", EtcdVersion.PAGE));
    pages.add(new DebugPage(core.keyspace()::status).page());
    TenantPages tenants =
        new TenantPages(
            services.api().identities(),
            services.probe(),
            core.calls()::hasKeyspace,
            core.members().membership()::isLearner);
    monitoring.replaceAll(tenants::confine);
    pages.replaceAll(tenants::confine);
    if (options.limits().json()) {
      pages.addAll(
          new JsonGateway(
                  services.api(),
                  calls,
                  workers,
                  ClientPort.messageBytesMax(options),
                  core.calls()::requiresUsers)
              .pages());
    }
    ports.limit().keepReserveIf(core.calls()::hasTenants);
    ports.shareMemoryWith(services.forwarded()::holders);
    ports.openForClients(calls, core.grpc(services), pages);
    ports.openForMonitoring(monitoring);
  }

  private ProtocolPort openForZooKeeper(ZooKeeperOptions given, ServerLimits bounds)
      throws IOException {
    ProtocolPort port =
        ServiceLoader.load(ProtocolPort.ZooKeeperProvider.class, EtcdServer.class.getClassLoader())
            .findFirst()
            .orElseThrow(() ->
                new FlagException(
                    "--zookeeper-listen needs the library io.quorate:quorate-zookeeper; add it to the dependencies"))
            .create(given, core.portHost(bounds, workers.reads()));
    for (HostPort address : given.listen()) {
      ports.openForOthers(address, port.keyspace(), port::accept);
    }
    repeat(ProtocolPort.TICK, port::tick);
    return port;
  }

  /// Starts a server. [#ready()] completes when it serves clients. With
  /// `--initial-cluster-state=auto`, a server without data blocks until its peers have answered.
  ///
  /// @throws FlagException if the options do not match the existing data
  /// @throws RuntimeException if the disk or an address cannot be used; the message contains the
  ///   reason
  public static EtcdServer start(ServerOptions options) {
    return start(options, ServerLimits.ofProcess());
  }

  /// As [#start], for tests of applications: does not wait until writes are on the device. The data
  /// survive the end of this process, and not that of the operating system.
  public static EtcdServer startWithoutSyncs(ServerOptions options) {
    return start(options, ServerLimits.ofProcess(), false);
  }

  static EtcdServer start(ServerOptions options, ServerLimits bounds) {
    return start(options, bounds, true);
  }

  private static EtcdServer start(ServerOptions options, ServerLimits bounds, boolean synced) {
    ServerTls tls = ServerTls.load(options);
    Tokens tokens = Logins.loadTokens(options.logins());
    if (EtcdImport.hasSource(options) || !ServerNode.hasData(options)) {
      requireFreePorts(options);
    }
    ServerNode.prepare(options);
    MemoryAccounts accounts = new MemoryAccounts(bounds.memory());
    AutoStart auto = ServerNode.autoStart(options, bounds, tls, () -> newId(new SecureRandom()));
    ServerNode node = ServerNode.open(auto, bounds, accounts, tls.peers(), synced);
    try {
      ForcedNewCluster.useUp(options);
      KeyspaceBackup.deleteLeftovers(options.dataFolder());
      EtcdServer server = new EtcdServer(auto.options(), bounds, accounts, tls, tokens, node);
      server.core.publish(founders(auto.options(), node.localMember()), server::onPublished);
      return server;
    } catch (IOException e) {
      node.live().close();
      throw new UncheckedIOException(e.getMessage(), e);
    } catch (RuntimeException e) {
      node.live().close();
      // A node that has stopped meanwhile knows the reason.
      throw node.live().failure().getNow(e) instanceof RuntimeException reason ? reason : e;
    }
  }

  private static void requireFreePorts(ServerOptions options) {
    try {
      PortCheck.require(options);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  /// The peer URLs of the founders by id, if this server is one of them; otherwise empty.
  private static Map<Long, List<String>> founders(ServerOptions options, LocalMember localMember) {
    Map<Long, List<String>> founders = new TreeMap<>(Long::compareUnsigned);
    if (localMember.founder()) {
      options.cluster().founders().forEach((id, urls) -> founders.put(id, HttpUrl.texts(urls)));
    }
    return founders;
  }

  /// A random id. Never 0, which means "no member".
  private static long newId(SecureRandom random) {
    long id = random.nextLong();
    return id == 0 ? newId(random) : id;
  }

  private void onPublished() {
    var _ =
        caughtUp.thenRun(() -> {
          if (!closing) {
            completeReady();
          }
        });
  }

  /// Logs the same lines as etcd, because scripts wait for them.
  private void completeReady() {
    LOG.info("published local member to cluster through raft");
    LOG.info("enabled capabilities for version {}", EtcdVersion.CLUSTER);
    LOG.info("ready to serve client requests on {}", options.addresses().listenClients());
    if (options.zooKeeper().isPresent() && !core.calls().requiresUsers()) {
      LOG.warn(
          "clients of {} can read all znodes, whatever their ACLs say; run 'quorate auth enable', or keep them away from this port",
          options.addresses().listenClients());
    }
    ready.complete(null);
  }

  /// Completes when the cluster has a leader, and this server has published its addresses and
  /// admits clients.
  public CompletableFuture<Void> ready() {
    return ready.copy();
  }

  /// Completes with the cause if the server fails and must be stopped.
  public CompletableFuture<Throwable> failure() {
    return failure.copy();
  }

  /// Completes when this server was removed from the cluster. It does not answer clients any more.
  public CompletableFuture<Void> removal() {
    return removal.copy();
  }

  /// Stops the server. Calls that are still open get an error before their connections are closed.
  @Override
  public void close() {
    if (!closing) {
      if (drained.isDone()) {
        dismissal.exceptionally(_ -> null).join();
      } else if (!failure.isDone() && core.members().servesBesideOthers()) {
        leaveInTurn();
      }
      closing = true;
      core.announceStop();
      node.live().handOver();
    }
    dismissClients();
    services.forwarded().awaitDrained();
    node.live().close();
    workers.stopReads();
    core.calls().audit().flush();
    ports.close();
    core.calls().activity().flushLog(Runnable::run);
    stopThreads();
  }

  /// Passes connections, leaderships and streams to the other members, at a pace that they can
  /// take.
  private void leaveInTurn() {
    ports.dismissInTurn();
    core.beginHandOver();
    core.calls().clientStreams().endInTurn(ClientStreams.Pace.STOPPING);
  }

  /// A removed member cannot serve new calls, so only its streams can leave in turn.
  private void dismissAfterDrain() {
    var _ = Thread.startVirtualThread(ports::drain);
    core.calls().clientStreams().endInTurn(ClientStreams.Pace.REMOVED);
    dismissClients();
  }

  /// Lets open requests finish, and sends the clients to other members.
  private void dismissClients() {
    services.stop();
    ports.drain();
  }

  /// Stops the server as if its process had been killed, for tests of applications. Connections
  /// break without an answer to open calls, and no leadership is transferred. All acknowledged
  /// writes are kept.
  public void kill() {
    closing = true;
    ports.limit().cut();
    node.live().close();
    services.stop();
    ports.close();
    stopThreads();
  }

  ServerCore core() {
    return core;
  }

  WorkerThreads workers() {
    return workers;
  }

  Api api() {
    return services.api();
  }

  /// Waits until the clients' event loops have ended. By default, Netty would let them idle for two
  /// more seconds.
  private void stopThreads() {
    workers.close();
    var _ =
        clientLoops
            .shutdownGracefully(0, LAST_TASKS.toMillis(), TimeUnit.MILLISECONDS)
            .awaitUninterruptibly();
  }

  private List<Page> monitoringPages(List<MetricSource> more) {
    DefaultKeyspace keyspace = core.keyspace();
    HealthPages health =
        new HealthPages(
            new HealthSource(
                keyspace::knowsLeader,
                core.members().membership()::isLearner,
                core.members().readiness()::missingVotes,
                core.members().readiness()::missingData,
                core.members().progress()::unreadiness,
                alarms::names,
                () ->
                    core.calls().hasTenants()
                        ? alarms.hasCorruptClusterState()
                        : alarms.names().contains("CORRUPT"),
                keyspace::probe,
                (consistency, failure) ->
                    KeyspaceRequests.probe(core.cluster(), consistency, failure)));
    List<MetricSource> sources = new ArrayList<>(more);
    sources.addAll(core.metrics());
    sources.add(new StorageMetrics(node.handle(), logSize::bytes, node.live()::diskSpace));
    sources.add(new PeerMetrics(node.handle()::traffic));
    sources.add(new DelayMetrics(node.handle()));
    sources.add(alarms);
    sources.add(health);
    sources.add(new ProcessMetrics());
    List<Page> pages = new ArrayList<>(health.pages());
    pages.add(
        new MetricsPage(
                sources,
                () -> FindingMetrics.collect(core.members().health()),
                workers.monitoring())
            .page());
    return pages;
  }

  // ---- members

  /// Follows changes of members and keyspaces, and lets leases end, at each heartbeat interval. If
  /// that is long, it does so more often.
  private void reconcilePeriodically() {
    repeat(
        Collections.min(List.of(options.timing().heartbeatInterval(), RECONCILE_INTERVAL_MAX)),
        () -> {
          core.reconcile();
          if (!drained.isDone() && core.members().isDrainedAndRemoved()) {
            drained.complete(null);
          }
        });
  }

  /// Asks other members for changes that this server missed while it was down: it may have been
  /// removed, or members may have new addresses. Repeats this while the server has no leader, or
  /// receives messages from a member that it cannot reach.
  private void inquirePeriodically() {
    askMembers();
    repeat(
        options.timing().electionTimeout().multipliedBy(3),
        () -> {
          boolean isCutOff =
              core.cluster().status().engine().leader().isEmpty() || node.handle().hasOneWayPeer();
          if (isCutOff && !removal.isDone()) {
            askMembers();
          }
        });
  }

  /// Asks at all known addresses. Includes those of the flags, which may be newer than the stored
  /// ones.
  private void askMembers() {
    Set<HostPort> others = new LinkedHashSet<>();
    options.cluster().members().values().forEach(urls -> others.addAll(HttpUrl.hostPorts(urls)));
    node.localMember().members().values().forEach(others::addAll);
    node.live().addresses().values().forEach(others::addAll);
    others.removeAll(HttpUrl.hostPorts(options.addresses().advertisePeers()));
    inquiry.ask(others, () -> removal.complete(null), node.handle()::suggest);
  }

  /// Runs the task periodically on the node's thread. The server stops if the task fails: a partly
  /// executed task cannot be repeated, and without it the server would not follow changes any more.
  void repeat(Duration interval, Runnable task) {
    node.handle()
        .loop()
        .schedule(
            interval,
            () -> {
              if (!closing && runOrFail(task)) {
                repeat(interval, task);
              }
            });
  }

  /// Returns whether the task has succeeded; otherwise the server stops. No task runs after a
  /// failure, because its errors would hide the cause.
  private boolean runOrFail(Runnable task) {
    if (failure.isDone()) {
      return false;
    }
    try {
      task.run();
      return true;
    } catch (RuntimeException | Error e) {
      // A lack of space or of file descriptors is no defect, so it has no stack trace.
      LOG.atError()
          .setCause(e.getCause() instanceof DiskFullException ? null : e)
          .log("stopping the server: {}", e.getMessage());
      failure.complete(e);
      return false;
    }
  }
}
