package io.quorate.server.service;

import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.event.NodeEvents;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.metrics.MetricsText.Kind;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.base.rpc.DiskTasks;
import io.quorate.server.base.rpc.RequestLimits;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.call.Api;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.activity.TenantConnections;
import io.quorate.server.call.auth.Identities;
import io.quorate.server.call.auth.Logins;
import io.quorate.server.call.forward.ClusterParticipants;
import io.quorate.server.call.forward.ForwardedService;
import io.quorate.server.call.forward.Forwarder;
import io.quorate.server.call.forward.ForwardingParts;
import io.quorate.server.call.forward.ReplicaHint;
import io.quorate.server.call.forward.StuckCalls;
import io.quorate.server.call.guard.AccessGuard;
import io.quorate.server.call.guard.Alarms;
import io.quorate.server.call.guard.RemoteLeaseCheck;
import io.quorate.server.call.steps.CallArea;
import io.quorate.server.call.steps.CallSteps;
import io.quorate.server.call.tenant.KeyspaceProbe;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.ServerContext;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.hosting.AddressedKeyspaces;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.keyspace.request.SessionIds;
import io.quorate.server.keyspace.status.GroupHealthSummary;
import io.quorate.server.keyspace.status.GroupMetrics;
import io.quorate.server.members.MemberArea;
import io.quorate.server.service.archive.ArchiveMetrics;
import io.quorate.server.service.archive.ArchiveService;
import io.quorate.server.service.archive.FollowedReplicas;
import io.quorate.server.service.archive.ReplicaReads;
import io.quorate.server.service.archive.SettingsHash;
import io.quorate.server.service.backup.BackupService;
import io.quorate.server.service.backup.CutParts;
import io.quorate.server.service.backup.KeyspaceBackup;
import io.quorate.server.service.backup.ZnodeRestoreService;
import io.quorate.server.service.etcd.EtcdServices;
import io.quorate.server.service.etcd.KeyspaceUrls;
import io.quorate.server.service.quorate.ActivityService;
import io.quorate.server.service.quorate.BindingService;
import io.quorate.server.service.quorate.FindingService;
import io.quorate.server.service.quorate.KeyspaceService;
import io.quorate.server.service.quorate.MigrationService;
import io.quorate.server.service.quorate.NodeEventService;
import io.quorate.server.service.quorate.PlacementService;
import io.quorate.server.service.quorate.ProvisionerService;
import io.quorate.server.service.quorate.Provisioners;
import io.quorate.server.service.quorate.RemovalService;
import io.quorate.server.service.quorate.ReplicaService;
import io.quorate.server.service.quorate.ReplicaSettings;
import io.quorate.server.service.quorate.RestoreService;
import io.quorate.server.service.quorate.SessionService;
import io.quorate.server.service.quorate.TransactionService;
import io.quorate.server.service.usage.UsageCall;
import io.quorate.transaction.Coordinator;
import io.quorate.transaction.Inspection;
import io.quorate.transaction.TransactionOptions;
import io.quorate.transaction.TransactionRecovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/// Joins the services for clients, and the transactions and backups behind them.
public final class ServiceArea implements MetricSource {
  private final ServerContext server;
  private final ServerOptions options;
  private final HostedKeyspaces keyspaces;
  private final MemberArea members;
  private final CallArea calls;
  private final ClusterParticipants participants;
  private final Coordinator coordinator;
  private final Inspection inspection;
  private final TransactionRecovery recovery;
  private final KeyspaceBackup backup;
  private final FollowedReplicas followed;
  private final KeyspaceService keyspaceService;
  private final BindingService bindingService;

  /// Empty until the services are open.
  private volatile Optional<StuckCalls> stuckCalls = Optional.empty();

  public ServiceArea(
      ServerContext server, HostedKeyspaces keyspaces, MemberArea members, CallArea calls) {
    this.server = server;
    this.options = server.options();
    this.keyspaces = keyspaces;
    this.members = members;
    this.calls = calls;
    TransactionOptions bounds =
        TransactionOptions.DEFAULT.withSizes(
            TransactionOptions.DEFAULT.participantsMax(),
            options.limits().txnOperationsMax(),
            options.limits().requestBytesMax());
    this.participants =
        new ClusterParticipants(server.state(), keyspaces, calls.routes(), server.calls(), bounds);
    this.keyspaceService =
        new KeyspaceService(keyspaces, calls.users(), participants, server.state(), members.poll());
    this.bindingService = new BindingService(keyspaces, server.state(), calls.users());
    this.coordinator =
        new Coordinator(
            server.self(),
            keyspaces.decisions(),
            participants,
            server.node().coordinatorLog(),
            server.scheduler(),
            bounds);
    this.followed = new FollowedReplicas(server.scheduler(), () -> server.state().archives());
    keyspaces.visits().add(followed);
    this.inspection = new Inspection(coordinator);
    this.recovery = new TransactionRecovery(coordinator);
    this.backup =
        new KeyspaceBackup(
            options.dataFolder(),
            calls.users(),
            server.state(),
            new CutParts(keyspaces, calls.routes(), server.calls()));
  }

  /// Starts finishing transactions whose coordinator has failed.
  public void start() {
    recovery.start();
  }

  /// As [#open], for a server without ports, and so without their limits.
  ///
  /// @param readers executes reads that may take long
  public ClientServices openWithoutPorts(Executor readers) {
    return open(
        Integer.MAX_VALUE,
        new Account(Integer.MAX_VALUE),
        ServerLimits.STALL_TIMEOUT,
        new NodeEvents(InstantSource.system(), 1, 1),
        calls.alarms(List::of),
        () -> 0,
        Map::of,
        new Logins(options.logins().bcryptCost(), Logins.loadTokens(options.logins()), readers),
        WorkerThreads.of(readers));
  }

  /// Creates the services, with the steps in front of them.
  public ClientServices open(
      long answerBytesMax,
      Account commands,
      Duration stallTimeout,
      NodeEvents events,
      Alarms alarms,
      LongSupplier diskBytes,
      TenantConnections connections,
      Logins logins,
      WorkerThreads threads) {
    DiskTasks diskTasks = new DiskTasks();
    WorkerThreads workers = diskTasks.track(threads);
    RequestLimits limits =
        new RequestLimits(
            options.limits().txnOperationsMax(),
            options.limits().requestBytesMax(),
            answerBytesMax);
    Duration electionTimeout = options.timing().electionTimeout();
    SessionIds sessionIds = keyspaces.sessionIds();
    Keyspaces served = calls.routes().serving(new AddressedKeyspaces(keyspaces, options));
    KeyspaceSelector selector = new KeyspaceSelector(served, sessionIds, keyspaces.header());
    AccessGuard access =
        new AccessGuard(calls.users(), calls.tenantRules(), served, commands, workers.answers());
    EtcdServices etcd =
        EtcdServices.of(
            keyspaces,
            selector,
            members.membership(),
            new KeyspaceUrls(options.addresses(), server.calls(), server.node()::memberVersions),
            limits,
            electionTimeout,
            alarms,
            calls.users(),
            logins,
            workers);
    List<ApiMethod<?, ?>> methods = new ArrayList<>(etcd.methods());
    methods.addAll(ownMethods(selector, limits, access, stallTimeout, diskBytes, workers));
    methods.add(
        new ActivityService(
                options.name(),
                calls.activity(),
                connections,
                keyspaces::all,
                etcd.watches(),
                server.node(),
                server.accounts(),
                workers)
            .method());
    NodeEventService observations = new NodeEventService(events, workers.answers());
    methods.add(observations.method());

    Identities identities =
        new Identities(calls.users()::latest, server.state()::catalogue, logins);
    ForwardingParts forwarding = calls.forwarding(served, identities, workers);
    Forwarder forwarder = new Forwarder(forwarding, selector);
    CallSteps steps =
        CallSteps.of(
            calls, forwarder, access, alarms, members.membership()::isLearner, workers.answers());
    access.useForRemoteLeases(new RemoteLeaseCheck(steps.internal()));
    KeyspaceProbe probe =
        new KeyspaceProbe(KeyspaceProbe.method(selector, alarms), identities, steps.internal());
    Provisioners provisioners =
        new Provisioners(
            new ProvisionerService(
                server,
                keyspaces,
                keyspaceService,
                bindingService,
                steps.internal(),
                workers.answers()),
            server.state()::catalogue,
            steps.ofClient());
    Api api = new Api(List.copyOf(methods), identities, provisioners.beforeClientSteps());
    // For members only.
    methods.addAll(List.of(probe.method(), RemoteLeaseCheck.METHOD, forwarder.method()));
    ReplicaHint hint = new ReplicaHint(calls.routes(), keyspaces.header().getClusterId());
    ForwardedService forwarded = new ForwardedService(forwarding, methods, steps.ofForwarded());
    stuckCalls =
        Optional.of(
            new StuckCalls(
                forwarding, members.progress(), forwarder, forwarded, calls.streams(), diskTasks));
    return new ClientServices(
        api,
        hint,
        probe,
        forwarder,
        forwarded,
        calls.streams(),
        observations,
        etcd.watches(),
        threads);
  }

  /// To be called regularly on the node's thread.
  public void maintain() {
    stuckCalls.ifPresent(StuckCalls::maintain);
  }

  private List<ApiMethod<?, ?>> ownMethods(
      KeyspaceSelector selector,
      RequestLimits limits,
      AccessGuard access,
      Duration stallTimeout,
      LongSupplier diskBytes,
      WorkerThreads workers) {
    ClusterState state = server.state();
    ReplicaSettings settings =
        new ReplicaSettings(
            server.electionTimeout(),
            options.timing().leaseDriftPercent().orElse(0),
            options.leaderPriority(),
            server.node()::now,
            server.node()::clusterVersion,
            server.node()::memberVersions,
            state::timeline,
            server.accounts());
    List<ApiMethod<?, ?>> methods = new ArrayList<>();
    methods.add(new BackupService(selector, backup, stallTimeout).method());
    methods.add(
        new ZnodeRestoreService(
                server.node()::clusterVersion,
                server.scheduler()::wallMillis,
                limits.requestBytesMax())
            .method(selector));
    methods.addAll(new MigrationService(keyspaces, state).methods(selector));
    methods.add(UsageCall.method(selector, workers.longReads()));
    methods.addAll(
        SessionService.methods(selector, keyspaces.sessionIds(), access::numbers, limits, workers));
    methods.addAll(new TransactionService(coordinator, inspection, workers.answers()).methods());
    methods.addAll(bindingService.methods());
    methods.addAll(
        new RestoreService(
                keyspaces,
                participants,
                state,
                members.health(),
                members.poll(),
                limits.requestBytesMax())
            .methods());
    methods.addAll(keyspaceService.methods());
    methods.addAll(
        new PlacementService(keyspaces, state, members.health(), workers.monitoring()).methods());
    methods.addAll(new FindingService(members.health(), workers.monitoring()).methods());
    methods.addAll(
        new ArchiveService(
                keyspaces.header().getClusterId(),
                state,
                server.cluster(),
                server.wallClock(),
                members.poll(),
                new SettingsHash(),
                workers.monitoring())
            .methods());
    methods.addAll(
        new ReplicaReads(selector, state, server.scheduler(), followed, workers.longReads())
            .methods());
    methods.addAll(new RemovalService(keyspaces, state, members.membership()).methods());
    methods.addAll(
        ReplicaService.methods(selector, settings, this::summary, diskBytes, workers.monitoring()));
    return methods;
  }

  /// Writes a backup of a hosted keyspace to a file, with the state that this server alone has, for
  /// a server without ports.
  ///
  /// @param done called on a background thread when the file is complete
  public void saveOwnState(String name, Path file, Runnable done) {
    Keyspace saved = keyspaces.find(name).orElseThrow();
    saved
        .keys()
        .query(
            Consistency.SERIALIZABLE,
            KvStore::snapshot,
            outcome -> {
              if (outcome instanceof Outcome.Done(var keys, _)) {
                server
                    .scheduler()
                    .runInBackground(() -> {
                      try {
                        backup.writeOwnState(saved, keys, file);
                        done.run();
                      } catch (IOException e) {
                        throw new UncheckedIOException(e);
                      }
                    });
              }
            });
  }

  public ClusterParticipants participants() {
    return participants;
  }

  public int transactionsInDoubt() {
    return recovery.inDoubtCount();
  }

  private GroupHealthSummary summary() {
    return keyspaces.summary(server.electionTimeout());
  }

  @Override
  public void writeTo(MetricsText text) {
    new GroupMetrics(this::summary).writeTo(text);
    new ArchiveMetrics(server.state(), server.wallClock()).writeTo(text);
    text.family("quorate_cluster_version", Kind.GAUGE, "The release whose formats the members use.")
        .sample(1, "version", server.node().clusterVersion().toString());
    text.gauge(
        "quorate_transactions_in_doubt",
        transactionsInDoubt(),
        "Transactions whose outcome this member has lost, and that wait for an operator.");
  }
}
