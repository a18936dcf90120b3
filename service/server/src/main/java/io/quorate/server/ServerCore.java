package io.quorate.server;

import io.grpc.Attributes;
import io.grpc.ServerServiceDefinition;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.GroupHost;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.event.NodeEvents;
import io.quorate.server.activity.ActivityService;
import io.quorate.server.activity.RequestActivity;
import io.quorate.server.admission.Admission;
import io.quorate.server.archive.ArchiveMetrics;
import io.quorate.server.archive.ArchiveService;
import io.quorate.server.archive.ReplicaReads;
import io.quorate.server.audit.AuditLog;
import io.quorate.server.auth.AuthStore;
import io.quorate.server.auth.Credentials;
import io.quorate.server.auth.Identities;
import io.quorate.server.auth.Logins;
import io.quorate.server.backup.BackupService;
import io.quorate.server.backup.CutParts;
import io.quorate.server.backup.KeyspaceBackup;
import io.quorate.server.backup.ZnodeRestoreService;
import io.quorate.server.call.Api;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.OpenStreams;
import io.quorate.server.cluster.AlarmRaiser;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.MemberRegistration;
import io.quorate.server.cluster.Membership;
import io.quorate.server.cluster.Quota;
import io.quorate.server.cluster.ZonePublisher;
import io.quorate.server.etcd.EtcdServices;
import io.quorate.server.etcd.KeyspaceUrls;
import io.quorate.server.extension.ProtocolPort;
import io.quorate.server.flags.AuditOptions;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.forward.ForwardedService;
import io.quorate.server.forward.Forwarder;
import io.quorate.server.forward.ForwardingParts;
import io.quorate.server.forward.KeyspaceRoutes;
import io.quorate.server.forward.RemovedReplicas;
import io.quorate.server.forward.ReplicaHint;
import io.quorate.server.guard.AccessGuard;
import io.quorate.server.guard.Alarms;
import io.quorate.server.guard.RemoteLeaseCheck;
import io.quorate.server.health.FindingService;
import io.quorate.server.health.HealthChecks;
import io.quorate.server.health.LocalHealth;
import io.quorate.server.health.Machine;
import io.quorate.server.join.JoinService;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceMemory;
import io.quorate.server.keyspace.KeyspaceSet;
import io.quorate.server.keyspace.KeyspaceVisits;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.hosting.AddressedKeyspaces;
import io.quorate.server.keyspace.hosting.DefaultKeyspace;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.keyspace.request.SessionIds;
import io.quorate.server.keyspace.space.KeyspaceSize;
import io.quorate.server.keyspace.status.GroupHealthSummary;
import io.quorate.server.keyspace.status.GroupMetrics;
import io.quorate.server.metrics.MetricSource;
import io.quorate.server.metrics.MetricsText.Kind;
import io.quorate.server.peer.MemberCalls;
import io.quorate.server.placement.LeaderBalancer;
import io.quorate.server.placement.MemberPoll;
import io.quorate.server.placement.MoveDriver;
import io.quorate.server.placement.PlacementRounds;
import io.quorate.server.placement.ReplicaReporter;
import io.quorate.server.port.GrpcTransport;
import io.quorate.server.process.ServerLimits;
import io.quorate.server.quorate.BindingService;
import io.quorate.server.quorate.KeyspaceService;
import io.quorate.server.quorate.NodeEventService;
import io.quorate.server.quorate.PlacementService;
import io.quorate.server.quorate.RemovalService;
import io.quorate.server.quorate.ReplicaService;
import io.quorate.server.quorate.ReplicaSettings;
import io.quorate.server.quorate.RestoreService;
import io.quorate.server.quorate.SessionService;
import io.quorate.server.quorate.TransactionService;
import io.quorate.server.rpc.RequestLimits;
import io.quorate.server.rpc.RequestParser;
import io.quorate.server.rpc.WorkerThreads;
import io.quorate.server.steps.CallSteps;
import io.quorate.server.tenant.KeyspaceProbe;
import io.quorate.server.transaction.ClusterParticipants;
import io.quorate.server.usage.UsageCall;
import io.quorate.store.StoreOptions;
import io.quorate.transaction.Coordinator;
import io.quorate.transaction.Inspection;
import io.quorate.transaction.Scheduler;
import io.quorate.transaction.TransactionOptions;
import io.quorate.transaction.TransactionRecovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The parts of a server that do not depend on ports, threads and clocks: its groups, the
/// management of members, keyspaces and transactions, and the services for clients. [EtcdServer]
/// runs it on a real node, and the simulator on a simulated one.
public final class ServerCore {
  /// An election rarely takes longer. So a server without a leader for this time was cut off.
  private static final int ELECTION_TIMEOUTS_WITHOUT_LEADER = 3;

  private final ServerOptions options;
  private final GroupHost node;
  private final MemoryAccounts accounts;
  private final Scheduler scheduler;
  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final MemberCalls memberCalls;
  private final DefaultKeyspace keyspace;
  private final HostedKeyspaces keyspaces;
  private final KeyspaceRoutes routes;
  private final Admission admission;
  private final RequestActivity activity;
  private final OpenStreams streams = new OpenStreams();
  private final KeyspaceSet leaderless = new KeyspaceSet(each -> !knowsLeader(each));
  private final RemovedReplicas removedReplicas;
  private final Duration requestTimeout;
  private final AuditLog audit;
  private final AlarmRaiser alarmRaiser;
  private final Membership membership;
  private final ZonePublisher zone;
  private final MemberPoll poll;
  private final LocalHealth localHealth;
  private final HealthChecks health;
  private final LeaderBalancer leaders;
  private final PlacementRounds planning;
  private final AuthStore users;
  private final ClusterParticipants participants;
  private final Coordinator coordinator;
  private final Inspection inspection;
  private final TransactionRecovery recovery;
  private final KeyspaceBackup backup;
  private Catalogue seenCatalogue = Catalogue.INITIAL;

  /// Hosts the groups that every server has. Must be called before the node starts.
  ///
  /// @param founders the first members, or [Configuration#UNKNOWN] if this server joins an existing
  ///   cluster
  /// @param requestTimeout the node's timeout for requests
  /// @param newIds generates ids for members; see [Membership]
  /// @param files the sizes of each keyspace's files
  /// @param logWriters threads that a stalled audit log may block
  public ServerCore(
      ServerOptions options,
      long clusterId,
      Configuration founders,
      GroupHost node,
      Scheduler scheduler,
      Duration requestTimeout,
      LongSupplier newIds,
      MemoryAccounts accounts,
      StoreOptions files,
      Executor logWriters) {
    this.options = options;
    this.node = node;
    this.accounts = accounts;
    this.scheduler = scheduler;
    this.state = new ClusterState();
    ClusterNames names = new ClusterNames(state, options.ids().memberIds());
    node.useNames(names);
    this.cluster = node.host(Keyspaces.CLUSTER_GROUP, founders, state);
    this.memberCalls =
        MemberCalls.over(
            cluster, scheduler, options.timing().electionTimeout(), accounts.of(Share.CLIENTS));
    KeyspaceMemory memory = new KeyspaceMemory(accounts, files);
    var defaults =
        new KeyspaceEntry.Defaults(founders, options.engine(), Quota.of(options.quotaBytes()));
    this.keyspaces =
        new HostedKeyspaces(
            node, clusterId, state, cluster, defaults, memory, scheduler, this::chooseFounders);
    this.routes = new KeyspaceRoutes(state, keyspaces, memberCalls);
    this.removedReplicas = new RemovedReplicas(routes, streams);
    this.requestTimeout = requestTimeout;
    this.activity =
        new RequestActivity(
            options.slowThresholds(), node::now, node::syncNanosBetween, this::groupOf);
    this.admission =
        new Admission(options.keyspaceWindow(), accounts.of(Share.COMMANDS), scheduler::nanoTime);
    admission.reconcile(state.catalogue(), keyspaces.all());
    this.keyspace = new DefaultKeyspace(keyspaces, cluster, options.timing().electionTimeout());
    this.audit =
        new AuditLog(
            options.log().audit().map(AuditOptions::topics).orElse(Set.of()),
            scheduler,
            logWriters,
            accounts.of(Share.COMMANDS).bytesMax());
    this.alarmRaiser =
        new AlarmRaiser(
            state, cluster, keyspaces.userSupport(), options.disarmsAlarms(), audit::noteAlarm);
    this.membership =
        new Membership(
            state,
            cluster,
            keyspaces::groupsEverywhere,
            new Membership.Rules(
                options.memberRules().strict(),
                options.memberRules().learnersMax(),
                requestTimeout,
                options.timing().electionTimeout()),
            node,
            scheduler,
            newIds,
            names);
    this.zone = new ZonePublisher(state, cluster, options.zone());
    KeyspaceVisits visits = keyspaces.visits();
    // Keyspaces with addresses stand for separate clusters, so they avoid the default one's leader.
    this.leaders =
        new LeaderBalancer(
            keyspaces::all,
            visits::layoutVersion,
            memberCalls,
            options.timing().electionTimeout(),
            !options.addresses().listenKeyspaces().isEmpty());
    this.localHealth =
        new LocalHealth(
            keyspaces, node::now, options.timing().electionTimeout(), this::transactionsInDoubt);
    this.poll =
        new MemberPoll(
            state,
            memberCalls,
            scheduler,
            new ReplicaReporter(
                keyspaces::all,
                visits::layoutVersion,
                this::acceptsReplicas,
                leaders,
                scheduler.random(Long.MAX_VALUE)),
            localHealth::encode);
    this.health = new HealthChecks(state, cluster, node, memberCalls, poll, names, wallClock());
    List.of(removedReplicas, new MoveDriver(node, state, cluster), leaders, admission, leaderless)
        .forEach(visits::add);
    this.planning =
        new PlacementRounds(
            state, cluster, poll, leaders, scheduler, options.timing().electionTimeout(), names);
    boolean isFounder = !founders.equals(Configuration.UNKNOWN);
    this.users =
        new AuthStore(
            state, cluster, scheduler, withoutLeaderMax(), () -> isFounder && keyspace.isUnused());
    TransactionOptions bounds =
        TransactionOptions.DEFAULT.withSizes(
            TransactionOptions.DEFAULT.participantsMax(),
            options.limits().txnOperationsMax(),
            options.limits().requestBytesMax());
    this.participants = new ClusterParticipants(state, keyspaces, routes, memberCalls, bounds);
    this.coordinator =
        new Coordinator(
            cluster.status().engine().self(),
            keyspaces.decisions(),
            participants,
            node.coordinatorLog(),
            scheduler,
            bounds);
    this.inspection = new Inspection(coordinator);
    this.recovery = new TransactionRecovery(coordinator);
    this.backup =
        new KeyspaceBackup(
            options.dataFolder(), users, state, new CutParts(keyspaces, routes, memberCalls));
  }

  /// Starts finishing transactions whose coordinator has failed. Must be called after the node has
  /// started.
  public void start() {
    recovery.start();
  }

  /// Publishes the name and addresses of this server to the cluster.
  ///
  /// @param founders peer URLs of the founders by id; empty if this server joins an existing
  ///   cluster
  /// @param done called when the registration is committed
  public void publish(Map<Long, List<String>> founders, Runnable done) {
    new MemberRegistration(state, cluster, scheduler)
        .begin(
            founders,
            options.name(),
            HttpUrl.texts(options.addresses().advertiseClients()),
            options.initialContent().enablesAuth(),
            () -> {
              keyspaces.registered();
              done.run();
            });
  }

  /// Whether this member still serves its clients, and others can take them over. Thread-safe.
  boolean servesBesideOthers() {
    List<NodeId> members = state.memberIds();
    return members.size() > 1
        && members.contains(memberCalls.self())
        && cluster.status().engine().leader().isPresent();
  }

  /// Asks the other members to send no further calls and leaderships. Thread-safe.
  public void announceStop() {
    if (ClusterState.supportsPlacement(node.clusterVersion())) {
      memberCalls.announceStop(state.memberIds());
    }
  }

  /// Whether this member was drained and removed. Its peers will soon ignore forwarded calls.
  boolean isDrainedAndRemoved() {
    return state.hasRemoved(memberCalls.self().value()) && state.usesPlacement();
  }

  /// Creates the service that answers servers without data.
  public JoinService joinService(JoinService.Dialer dialer) {
    return new JoinService(
        options,
        keyspaces.header().getClusterId(),
        state,
        cluster,
        node::clusterVersion,
        membership,
        health,
        keyspaces.scheduler(),
        audit,
        dialer);
  }

  /// Follows changes of keyspaces and members, and activates alarms. Must be called several times a
  /// second, on the node's thread but not from a callback of a group. If it throws, the server must
  /// stop, since a partly executed change cannot be repeated.
  ///
  /// Nothing here walks all keyspaces, unless the catalogue or a leader has changed. Work for
  /// single keyspaces belongs into a [io.quorate.server.keyspace.KeyspaceDuty].
  @SuppressWarnings("ReferenceEquality") // the same instance until it changes
  public void reconcile() {
    keyspaces.reconcile();
    removedReplicas.reconcile();
    admission.reconcile(state.catalogue(), keyspaces.all());
    keyspaces.maintain(options.autoCompaction());
    keyspaces
        .findDefault()
        .ifPresent(found -> {
          found.size().confirmRefusals();
          alarmRaiser.reconcile(found.problems());
        });
    membership.reconcile();
    planning.reconcile(node.clusterVersion());
    leaders.reconcile(node.now(), ClusterState.supportsPlacement(node.clusterVersion()));
    if (state.catalogue() != seenCatalogue) {
      seenCatalogue = state.catalogue();
      activity.forgetDropped();
    }
    users.maintain();
    audit.maintain();
    zone.reconcile(node.clusterVersion());
  }

  /// The keyspaces that have work for which they are not queued, which must never happen. For the
  /// simulator, after [#reconcile].
  public List<String> forgottenKeyspaces() {
    return keyspaces.all().stream()
        .filter(keyspaces.visits()::isForgotten)
        .map(each -> each.entry().name())
        .toList();
  }

  /// How often this server has visited a keyspace. Called on the node's thread.
  public long visitCount() {
    return keyspaces.visits().count();
  }

  private void chooseFounders(int replicas, Consumer<Collection<NodeId>> reply) {
    poll.ask(report -> reply.accept(report.founders(state, replicas)));
  }

  private int transactionsInDoubt() {
    return recovery.inDoubtCount();
  }

  private boolean acceptsReplicas() {
    return state.placementSettings().zoneOf(memberCalls.self()).equals(options.zone())
        && cluster.hasLogRoom()
        && !KeyspaceSize.isNearlyFull(accounts.of(Share.RESIDENT));
  }

  /// The members and keyspaces, as far as this server has applied their changes.
  @SuppressWarnings("exports") // for our own modules
  public ClusterState clusterState() {
    return state;
  }

  /// All groups that this server currently hosts.
  public List<Group<?, ?>> groups() {
    List<Group<?, ?>> groups = new ArrayList<>(keyspaces.groups());
    groups.add(cluster);
    return groups;
  }

  /// The services for clients, for a server without ports.
  ///
  /// @param readers executes reads that may take long
  public List<ServerServiceDefinition> services(Executor readers) {
    NodeEvents events = new NodeEvents(InstantSource.system(), 1, 1);
    ClientServices services =
        services(
            Integer.MAX_VALUE,
            new Account(Integer.MAX_VALUE),
            ServerLimits.STALL_TIMEOUT,
            events,
            alarms(List::of),
            () -> 0,
            new Logins(options.logins().bcryptCost(), Logins.loadTokens(options.logins()), readers),
            WorkerThreads.of(readers));
    return services.grpc().services(Optional.empty(), RequestParser.Limits.NONE);
  }

  /// The attributes of a connection whose client has a certificate with this name, for calls of
  /// [#services].
  public static Attributes connectionOf(String commonName) {
    return GrpcTransport.attributes(new Credentials.CommonName(commonName));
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
                scheduler.runInBackground(() -> {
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

  // ---- for servers with ports

  ClientServices services(
      long answerBytesMax,
      Account commands,
      Duration stallTimeout,
      NodeEvents events,
      Alarms alarms,
      LongSupplier diskBytes,
      Logins logins,
      WorkerThreads workers) {
    RequestLimits limits =
        new RequestLimits(
            options.limits().txnOperationsMax(),
            options.limits().requestBytesMax(),
            answerBytesMax);
    Duration electionTimeout = options.timing().electionTimeout();
    ReplicaSettings settings =
        new ReplicaSettings(
            electionTimeout,
            options.timing().leaseDriftPercent().orElse(0),
            options.leaderPriority(),
            node::now,
            node::clusterVersion,
            node::memberVersions,
            state::timeline,
            accounts);
    SessionIds sessionIds = keyspaces.sessionIds();
    Keyspaces served = routes.serving(new AddressedKeyspaces(keyspaces, options));
    KeyspaceSelector selector = new KeyspaceSelector(served, sessionIds, keyspaces.header());
    AccessGuard access = new AccessGuard(users, served, commands, workers.answers());
    EtcdServices etcd =
        EtcdServices.of(
            keyspaces,
            selector,
            membership,
            new KeyspaceUrls(options.addresses(), memberCalls, node::memberVersions),
            limits,
            electionTimeout,
            alarms,
            users,
            logins,
            workers);
    List<ApiMethod<?, ?>> methods = new ArrayList<>(etcd.methods());
    methods.add(new BackupService(selector, backup, stallTimeout).method());
    methods.add(
        new ZnodeRestoreService(
                node::clusterVersion, scheduler::wallMillis, limits.requestBytesMax())
            .method(selector));
    methods.add(UsageCall.method(selector, workers.longReads()));
    methods.addAll(SessionService.methods(selector, sessionIds, access::numbers, limits, workers));
    methods.addAll(new TransactionService(coordinator, inspection, workers.answers()).methods());
    methods.addAll(new BindingService(keyspaces, state, users).methods());
    methods.addAll(new RestoreService(keyspaces, participants, state).methods());
    methods.addAll(
        new KeyspaceService(keyspaces, participants, state, poll, options.engine()).methods());
    methods.addAll(new PlacementService(keyspaces, state, health).methods());
    methods.addAll(new FindingService(health, workers.monitoring()).methods());
    methods.addAll(
        new ArchiveService(
                keyspaces.header().getClusterId(),
                state,
                cluster,
                wallClock(),
                workers.monitoring())
            .methods());
    methods.addAll(new ReplicaReads(selector, state, scheduler, workers.longReads()).methods());
    methods.addAll(new RemovalService(keyspaces, state, membership).methods());
    methods.addAll(
        ReplicaService.methods(selector, settings, this::summary, diskBytes, workers.monitoring()));
    methods.add(
        new ActivityService(
                options.name(), activity, keyspaces::all, etcd.watches(), node, accounts, workers)
            .method());
    NodeEventService observations = new NodeEventService(events, workers.answers());
    methods.add(observations.method());

    Identities identities = new Identities(users::latest, logins);
    ForwardingParts forwarding = forwardingParts(served, identities, workers);
    Forwarder forwarder = new Forwarder(forwarding);
    CallSteps steps = steps(forwarder, access, alarms);
    access.useForRemoteLeases(new RemoteLeaseCheck(steps.internal()));
    KeyspaceProbe probe =
        new KeyspaceProbe(KeyspaceProbe.method(selector, alarms), identities, steps.internal());
    Api api = new Api(List.copyOf(methods), identities, steps.ofClient());
    methods.addAll(List.of(probe.method(), RemoteLeaseCheck.METHOD)); // for members only
    ReplicaHint hint = new ReplicaHint(routes, keyspaces.header().getClusterId());
    return new ClientServices(
        api,
        new GrpcTransport(api, hint::addTo, limits.requestBytesMax()),
        probe,
        forwarder,
        new ForwardedService(forwarding, methods, steps.ofForwarded()),
        streams,
        observations,
        etcd.watches(),
        workers);
  }

  private InstantSource wallClock() {
    return () -> Instant.ofEpochMilli(scheduler.wallMillis());
  }

  private ForwardingParts forwardingParts(
      Keyspaces served, Identities identities, WorkerThreads workers) {
    return new ForwardingParts(
        memberCalls,
        routes,
        served,
        scheduler,
        node::now,
        requestTimeout,
        options.timing().electionTimeout(),
        withoutLeaderMax(),
        identities,
        workers,
        accounts.of(Share.CLIENTS));
  }

  private CallSteps steps(Forwarder forwarder, AccessGuard access, Alarms alarms) {
    return CallSteps.of(
        new CallSteps.Parts(
            name ->
                !routes.isLocal(name) || ofName(name).filter(ServerCore::knowsLeader).isPresent(),
            name -> !hasBeenWithoutLeader(name),
            () -> options.initialContent().enablesAuth() && !requiresUsers() && state.isNew(),
            audit,
            users,
            this::hasKeyspace,
            routes::isLocal,
            activity,
            forwarder,
            membership::isLearner,
            access,
            alarms,
            admission,
            streams));
  }

  /// What a port for another protocol needs of this server.
  ///
  /// @param readers executes reads that may take long
  @SuppressWarnings("exports") // for our own modules
  public ProtocolPort.Host portHost(ServerLimits bounds, Executor readers) {
    return new ProtocolPort.Host(
        options,
        bounds,
        keyspaces,
        audit,
        withoutLeaderMax(),
        scheduler,
        readers,
        activity,
        admission);
  }

  /// Whether clients must log in, as far as this server knows.
  boolean requiresUsers() {
    return state.auth().enabled();
  }

  private static boolean knowsLeader(Keyspace keyspace) {
    return keyspace.status().engine().leader().isPresent();
  }

  /// Whether this server has known no leader of a keyspace for so long that it may be cut off.
  boolean hasBeenWithoutLeader(String name) {
    return ofName(name)
        .filter(found -> found.withoutLeaderFor().compareTo(withoutLeaderMax()) >= 0)
        .isPresent();
  }

  /// Ends the streams whose clients require a leader, if their keyspace has had none for a while.
  /// Called on the node's thread.
  void endStreamsWithoutLeader() {
    if (!leaderless.members().isEmpty()) {
      streams.loseLeader(this::hasBeenWithoutLeader);
    }
  }

  private Duration withoutLeaderMax() {
    return options.timing().electionTimeout().multipliedBy(ELECTION_TIMEOUTS_WITHOUT_LEADER);
  }

  /// The default keyspace stands for one that this server does not host.
  private Optional<Keyspace> ofName(String name) {
    return keyspaces.find(name).or(keyspaces::findDefault);
  }

  GroupHealthSummary summary() {
    return keyspaces.summary(options.timing().electionTimeout());
  }

  /// Whether there are keyspaces beside those that come with etcd's and ZooKeeper's ports.
  boolean hasTenants() {
    return state.catalogue().entries().stream().anyMatch(KeyspaceEntry::isTenant);
  }

  /// Whether a keyspace exists, as far as this server knows.
  boolean hasKeyspace(String name) {
    return state.catalogue().byName().containsKey(name);
  }

  private long groupOf(String name) {

    KeyspaceEntry entry = state.catalogue().byName().get(name);
    return entry == null ? RequestActivity.NO_GROUP : entry.group();
  }

  void watch(Machine machine) {
    localHealth.watch(machine);
  }

  HealthChecks health() {
    return health;
  }

  RequestActivity activity() {
    return activity;
  }

  /// @param shortages why this server's disk refuses writes; empty if it does not
  Alarms alarms(Supplier<List<String>> shortages) {
    return new Alarms(state, cluster, keyspaces, shortages, this::summary);
  }

  List<MetricSource> metrics() {
    return List.of(
        keyspace,
        text ->
            text.gauge(
                "etcd_debugging_auth_revision",
                state.auth().revision(),
                "The revision of users and roles."),
        new GroupMetrics(this::summary),
        text ->
            text.family(
                    "quorate_cluster_version",
                    Kind.GAUGE,
                    "The release whose formats the members use.")
                .sample(1, "version", node.clusterVersion().toString()),
        new ArchiveMetrics(state, wallClock()),
        audit,
        keyspaces.metrics(),
        admission,
        activity,
        text ->
            text.gauge(
                "quorate_transactions_in_doubt",
                transactionsInDoubt(),
                "Transactions whose outcome this member has lost, and that wait for an operator."));
  }

  Group<ClusterState, ClusterAnswer> cluster() {
    return cluster;
  }

  AuditLog audit() {
    return audit;
  }

  DefaultKeyspace keyspace() {
    return keyspace;
  }

  HostedKeyspaces keyspaces() {
    return keyspaces;
  }

  ClusterParticipants participants() {
    return participants;
  }

  KeyspaceRoutes routes() {
    return routes;
  }

  MemberCalls memberCalls() {
    return memberCalls;
  }

  Membership membership() {
    return membership;
  }
}
