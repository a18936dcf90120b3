package io.quorate.server.call.steps;

import io.quorate.memory.Account;
import io.quorate.memory.Share;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.call.ClientStreams;
import io.quorate.server.call.OpenStreams;
import io.quorate.server.call.activity.RequestActivity;
import io.quorate.server.call.admission.Admission;
import io.quorate.server.call.audit.AuditLog;
import io.quorate.server.call.auth.AuthStore;
import io.quorate.server.call.auth.Identities;
import io.quorate.server.call.forward.Forwarder;
import io.quorate.server.call.forward.ForwardingParts;
import io.quorate.server.call.forward.KeyspaceRoutes;
import io.quorate.server.call.forward.RemovedReplicas;
import io.quorate.server.call.guard.Alarms;
import io.quorate.server.call.guard.TenantRules;
import io.quorate.server.call.tenant.EarlierTenants;
import io.quorate.server.call.tenant.TenantCalls;
import io.quorate.server.cluster.AlarmRaiser;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.ServerContext;
import io.quorate.server.flags.AuditOptions;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceSet;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.members.progress.ProgressMonitor;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Joins the parts of a server that a call passes on its way to a service: users, audit, routes,
/// alarms and admission.
public final class CallArea implements MetricSource {
  private final ServerContext server;
  private final HostedKeyspaces keyspaces;
  private final KeyspaceRoutes routes;
  private final RemovedReplicas removedReplicas;
  private final RequestActivity activity;
  private final Admission admission;
  private final AuditLog audit;
  private final AlarmRaiser alarmRaiser;
  private final AuthStore users;
  private final TenantRules tenantRules;
  private final TenantCalls tenantCalls;
  private final EarlierTenants earlierTenants;
  private final ClientStreams clientStreams = new ClientStreams();
  private final OpenStreams streams = new OpenStreams();
  private final KeyspaceSet leaderless = new KeyspaceSet(each -> !knowsLeader(each));
  private Catalogue seenCatalogue = Catalogue.INITIAL;
  private long nextLeaderCheckAt;

  /// @param isNewCluster whether this server has founded a cluster that has done nothing yet
  /// @param logWriters threads that a stalled audit log may block
  public CallArea(
      ServerContext server,
      HostedKeyspaces keyspaces,
      ProgressMonitor progress,
      BooleanSupplier isNewCluster,
      Executor logWriters) {
    this.server = server;
    this.keyspaces = keyspaces;
    ServerOptions options = server.options();
    ClusterState state = server.state();
    Account commands = server.accounts().of(Share.COMMANDS);
    this.routes =
        new KeyspaceRoutes(state, keyspaces, server.calls(), progress, progress::canServe);
    this.removedReplicas = new RemovedReplicas(routes, streams);
    this.activity =
        new RequestActivity(
            options.slowThresholds(),
            server.node()::now,
            server.node()::syncNanosBetween,
            this::groupOf);
    this.admission =
        new Admission(options.keyspaceWindow(), commands, server.scheduler()::nanoTime);
    this.audit =
        new AuditLog(
            options.log().audit().map(AuditOptions::topics).orElse(Set.of()),
            server.scheduler(),
            logWriters,
            commands.bytesMax());
    this.alarmRaiser =
        new AlarmRaiser(
            state,
            server.cluster(),
            keyspaces.userSupport(),
            options.disarmsAlarms(),
            audit::noteAlarm);
    this.users =
        new AuthStore(
            state,
            server.cluster(),
            server.scheduler(),
            server.withoutLeaderMax(),
            isNewCluster,
            () -> state.knowsTenants(server.node().clusterVersion()));
    this.tenantRules = new TenantRules(users, state::catalogue);
    this.earlierTenants = new EarlierTenants(server);
    this.tenantCalls = new TenantCalls(users, tenantRules);
    admission.reconcile(state.catalogue(), keyspaces.byName());
    List.of(removedReplicas, admission, leaderless).forEach(keyspaces.visits()::add);
  }

  /// To be called regularly on the node's thread, before the visits of the keyspaces.

  public void followCatalogue() {
    Catalogue catalogue = server.state().catalogue();
    removedReplicas.reconcile();
    admission.reconcile(catalogue, keyspaces.byName());
    for (var change : catalogue.changesSince(seenCatalogue)) {
      activity.forgetIfDropped(change.key());
      tenantCalls.suspect(change.key());
    }
    seenCatalogue = catalogue;
  }

  /// To be called regularly on the node's thread, after the visits of the keyspaces.
  public void maintain() {
    keyspaces
        .findDefault()
        .ifPresent(found -> {
          found.size().confirmRefusals();
          alarmRaiser.reconcile(found.problems());
        });
    users.maintain();
    tenantCalls.maintain();
    earlierTenants.identify();
    audit.maintain();
    endStreamsWithoutLeader();
  }

  public ForwardingParts forwarding(
      Keyspaces served, Identities identities, WorkerThreads workers) {
    return new ForwardingParts(
        server.calls(),
        routes,
        served,
        server.scheduler(),
        server.node()::now,
        server.requestTimeout(),
        server.electionTimeout(),
        server.withoutLeaderMax(),
        identities,
        () -> users.isUnused() || users.hasLeader(),
        () -> Forwarder.canResumeAt(server.node().clusterVersion()),
        users::knowsTenants,
        workers,
        server.accounts().of(Share.CLIENTS));
  }

  /// Whether clients must log in, as far as this server knows.
  public boolean requiresUsers() {
    return server.state().auth().enabled();
  }

  /// Whether `--initial-auth` has yet to take effect at this member.
  boolean awaitsAuth() {
    return server.options().initialContent().enablesAuth()
        && !requiresUsers()
        && server.state().isNew();
  }

  /// Whether a keyspace has a leader, or another member has to say so.
  boolean mayHaveLeader(String name) {
    return !routes.isLocal(name) || ofName(name).filter(CallArea::knowsLeader).isPresent();
  }

  private static boolean knowsLeader(Keyspace keyspace) {
    return keyspace.status().engine().leader().isPresent();
  }

  /// Whether this server has known no leader of a keyspace for so long that it may be cut off.
  boolean hasBeenWithoutLeader(String name) {
    return ofName(name)
        .filter(found -> found.withoutLeaderFor().compareTo(server.withoutLeaderMax()) >= 0)
        .isPresent();
  }

  /// Ends the streams whose clients require a leader, if their keyspace has had none for a while.
  private void endStreamsWithoutLeader() {
    long now = server.node().now();
    if (now >= nextLeaderCheckAt && !leaderless.members().isEmpty()) {
      nextLeaderCheckAt = now + server.electionTimeout().toNanos();
      streams.loseLeader(this::hasBeenWithoutLeader);
    }
  }

  /// The default keyspace stands for one that this server does not host.
  private Optional<Keyspace> ofName(String name) {
    return keyspaces.find(name).or(keyspaces::findDefault);
  }

  /// Whether there are keyspaces beside those that come with etcd's and ZooKeeper's ports.
  public boolean hasTenants() {
    return server.state().catalogue().entries().stream().anyMatch(KeyspaceEntry::isTenant);
  }

  /// Whether a keyspace exists, as far as this server knows.
  public boolean hasKeyspace(String name) {
    return server.state().catalogue().named(name) != null;
  }

  private long groupOf(String name) {
    KeyspaceEntry entry = server.state().catalogue().named(name);
    return entry == null ? RequestActivity.NO_GROUP : entry.group();
  }

  /// @param shortages why this server's disk refuses writes; empty if it does not
  public Alarms alarms(Supplier<List<String>> shortages) {
    return new Alarms(
        server.state(),
        server.cluster(),
        keyspaces,
        shortages,
        () -> keyspaces.summary(server.electionTimeout()));
  }

  @Override
  public void writeTo(MetricsText text) {
    text.gauge(
        "etcd_debugging_auth_revision",
        server.state().auth().revision(),
        "The revision of users and roles.");
    audit.writeTo(text);
    admission.writeTo(text);
    activity.writeTo(text);
  }

  public KeyspaceRoutes routes() {
    return routes;
  }

  public RequestActivity activity() {
    return activity;
  }

  public Admission admission() {
    return admission;
  }

  public AuditLog audit() {
    return audit;
  }

  public AuthStore users() {
    return users;
  }

  public OpenStreams streams() {
    return streams;
  }

  public ClientStreams clientStreams() {
    return clientStreams;
  }

  public TenantRules tenantRules() {
    return tenantRules;
  }

  TenantCalls tenantCalls() {
    return tenantCalls;
  }
}
