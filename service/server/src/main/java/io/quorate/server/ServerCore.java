package io.quorate.server;

import io.grpc.Attributes;
import io.grpc.ServerServiceDefinition;
import io.quorate.memory.MemoryAccounts;
import io.quorate.protocol.Configuration;
import io.quorate.runtime.Group;
import io.quorate.runtime.GroupHost;
import io.quorate.runtime.peer.Fitness;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.base.rpc.RequestParser;
import io.quorate.server.call.auth.Credentials;
import io.quorate.server.call.steps.CallArea;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Quota;
import io.quorate.server.cluster.ServerContext;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.KeyspaceMemory;
import io.quorate.server.keyspace.hosting.DefaultKeyspace;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.members.MemberArea;
import io.quorate.server.port.GrpcTransport;
import io.quorate.server.port.extension.ProtocolPort;
import io.quorate.server.service.ClientServices;
import io.quorate.server.service.ServiceArea;
import io.quorate.server.start.join.JoinService;
import io.quorate.store.StoreOptions;
import io.quorate.transaction.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/// Joins the areas of a server that do not depend on ports, threads and clocks. [EtcdServer] runs
/// it on a real node, and the simulator on a simulated one.
public final class ServerCore {
  private final ServerContext server;
  private final HostedKeyspaces keyspaces;
  private final DefaultKeyspace keyspace;
  private final MemberArea members;
  private final CallArea calls;
  private final ServiceArea services;

  /// Hosts the groups that every server has. Must be called before the node starts.
  ///
  /// @param founders the first members, or [Configuration#UNKNOWN] if this server joins an existing
  ///   cluster
  /// @param requestTimeout the node's timeout for requests
  /// @param newIds generates ids for members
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
    this.server = ServerContext.host(options, founders, node, scheduler, accounts, requestTimeout);
    this.keyspaces =
        new HostedKeyspaces(
            node,
            clusterId,
            server.state(),
            server.cluster(),
            new KeyspaceEntry.Defaults(founders, options.engine(), Quota.of(options.quotaBytes())),
            new KeyspaceMemory(accounts, files),
            scheduler,
            (replicas, reply) -> members().chooseFounders(replicas, reply));
    this.keyspace = new DefaultKeyspace(keyspaces, server.cluster(), server.electionTimeout());
    this.members =
        new MemberArea(server, keyspaces, newIds, () -> serviceArea().transactionsInDoubt());
    boolean isFounder = !founders.equals(Configuration.UNKNOWN);
    this.calls =
        new CallArea(
            server,
            keyspaces,
            members.progress(),
            () -> isFounder && keyspace.isUnused(),
            logWriters);
    this.services = new ServiceArea(server, keyspaces, members, calls);
  }

  /// Starts finishing transactions whose coordinator has failed. Must be called after the node has
  /// started.
  public void start() {
    services.start();
  }

  /// Publishes the name and addresses of this server to the cluster.
  ///
  /// @param founders peer URLs of the founders by id; empty if this server joins an existing
  ///   cluster
  /// @param done called when the registration is committed
  public void publish(Map<Long, List<String>> founders, Runnable done) {
    members.register(
        founders,
        () -> {
          keyspaces.registered();
          done.run();
        });
  }

  /// Asks the other members to send no further calls and leaderships. Thread-safe.
  public void announceStop() {
    members.announceStop();
  }

  /// Announces the stop, and begins to give away the leaderships. Thread-safe.
  public void beginHandOver() {
    announceStop();
    server.node().beginHandOver();
  }

  /// Creates the service that answers servers without data.
  public JoinService joinService(JoinService.Dialer dialer) {
    return new JoinService(
        server.options(),
        keyspaces.header().getClusterId(),
        server.state(),
        server.cluster(),
        server.node()::clusterVersion,
        members.membership(),
        members.health(),
        server.scheduler(),
        calls.audit(),
        dialer);
  }

  /// Follows changes of keyspaces and members, and activates alarms. Must be called several times a
  /// second, on the node's thread but not from a callback of a group. If it throws, the server must
  /// stop, since a partly executed change cannot be repeated.
  ///
  /// Nothing here walks all keyspaces, unless the catalogue or a leader has changed. Work for
  /// single keyspaces belongs into a [io.quorate.server.keyspace.KeyspaceDuty].
  public void reconcile() {
    keyspaces.reconcile();
    calls.followCatalogue();
    keyspaces.maintain(server.options().autoCompaction());
    calls.maintain();
    members.reconcile();
    services.maintain();
  }

  /// The keyspaces that have work for which they are not queued, which must never happen. For the
  /// simulator, after [#reconcile].
  public List<String> forgottenKeyspaces() {
    return keyspaces.all().stream()
        .filter(keyspaces.visits()::isForgotten)
        .map(each -> each.entry().name())
        .toList();
  }

  /// Why no other member should be stopped yet; empty if this one does its part.
  public Optional<String> unreadiness() {
    return members
        .readiness()
        .missingVotes()
        .or(members.readiness()::missingData)
        .or(members.progress()::unreadiness);
  }

  /// That of this member, as it announces it.
  public Fitness fitness() {
    return members.progress().of(server.self());
  }

  /// How often this server has visited a keyspace. Called on the node's thread.
  public long visitCount() {
    return keyspaces.visits().count();
  }

  /// The members and keyspaces, as far as this server has applied their changes.
  @SuppressWarnings("exports") // for our own modules
  public ClusterState clusterState() {
    return server.state();
  }

  /// All groups that this server currently hosts.
  public List<Group<?, ?>> groups() {
    List<Group<?, ?>> groups = new ArrayList<>(keyspaces.groups());
    groups.add(server.cluster());
    return groups;
  }

  /// The services for clients, for a server without ports.
  ///
  /// @param readers executes reads that may take long
  public List<ServerServiceDefinition> services(Executor readers) {
    return grpc(services.openWithoutPorts(readers))
        .services(Optional.empty(), RequestParser.Limits.NONE);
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
    services.saveOwnState(name, file, done);
  }

  /// What a port for another protocol needs of this server.
  ///
  /// @param readers executes reads that may take long
  @SuppressWarnings("exports") // for our own modules
  public ProtocolPort.Host portHost(ServerLimits bounds, Executor readers) {
    return new ProtocolPort.Host(
        server.options(),
        bounds,
        keyspaces,
        calls.audit(),
        server.withoutLeaderMax(),
        server.scheduler(),
        readers,
        calls.activity(),
        calls.admission(),
        members.progress()::unreadiness);
  }

  GrpcTransport grpc(ClientServices opened) {
    return new GrpcTransport(
        opened.api(), opened.hint()::addTo, server.options().limits().requestBytesMax());
  }

  List<MetricSource> metrics() {
    return List.of(keyspace, keyspaces.metrics(), members.progress(), calls, services);
  }

  Group<ClusterState, ClusterAnswer> cluster() {
    return server.cluster();
  }

  ServerContext context() {
    return server;
  }

  ServiceArea serviceArea() {
    return services;
  }

  DefaultKeyspace keyspace() {
    return keyspace;
  }

  HostedKeyspaces keyspaces() {
    return keyspaces;
  }

  MemberArea members() {
    return members;
  }

  CallArea calls() {
    return calls;
  }
}
