package io.quorate.bench.load;

import io.quorate.bytes.Bytes;
import io.quorate.client.ClientTls;
import io.quorate.client.Compare;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.Op;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.ReadOptions;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.WatchOptions;
import io.quorate.client.WatchResult;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.SelfSigned;
import io.quorate.net.tls.Tls;
import io.quorate.net.tls.TlsFileException;
import io.quorate.net.tls.TlsOptions.Trust;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What kube-apiservers ask of their store: each member has a client with a certificate, which
/// watches all objects with their previous values, and updates some by compare-and-swap. The
/// objects may belong to several [Tenant]s.
public final class KubernetesLoad implements AutoCloseable {
  /// The objects that are updated.
  ///
  /// @param outstandingMax how many updates may be without an answer
  /// @param updatesPerRead after so many updates, a client reads an object
  public record Resource(
      String prefix, int objects, int objectBytes, int outstandingMax, int updatesPerRead) {
    static final Resource PODS = new Resource("/registry/pods/default/", 1500, 6000, 64, 4);

    /// Each kubelet renews its lease every ten seconds. The API server has the object in its cache.
    public static final Resource NODE_LEASES =
        new Resource("/registry/leases/kube-node-lease/", 130_000, 500, 1000, Integer.MAX_VALUE);

    /// A tenant without an object would be idle.
    private Resource withAtLeast(int count) {
      return new Resource(
          prefix, Math.max(objects, count), objectBytes, outstandingMax, updatesPerRead);
    }
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int PAGES = 4;
  private static final int PAGE_OBJECTS = 50;

  /// The clients of one member.
  private record Member(EtcdClient shared, List<EtcdClient> byTenant) {
    void close() {
      byTenant.forEach(EtcdClient::close);
      shared.close();
    }
  }

  private final List<Member> members = new CopyOnWriteArrayList<>();
  private final Resource resource;
  private final List<Tenant> tenants;
  private final AtomicLongArray revisions;
  private final SplittableRandom random = new SplittableRandom(1);
  private final LongAdder events = new LongAdder();
  private final LongAdder endedWatches = new LongAdder();
  private final Map<String, Long> failures = new ConcurrentHashMap<>();

  public KubernetesLoad(List<Endpoint> endpoints) {
    this(endpoints, Resource.PODS);
  }

  public KubernetesLoad(List<Endpoint> endpoints, Resource resource) {
    this(resource, List.of(Tenant.DEFAULT));
    endpoints.forEach(this::connect);
  }

  private KubernetesLoad(Resource resource, List<Tenant> tenants) {
    this.resource = resource;
    this.tenants = List.copyOf(tenants);
    this.revisions = new AtomicLongArray(resource.objects());
  }

  /// A load whose pods are dealt out to these tenants. It has no members yet; see [#connect].
  public static KubernetesLoad ofTenants(List<Tenant> tenants) {
    return new KubernetesLoad(Resource.PODS.withAtLeast(tenants.size()), tenants);
  }

  /// Adds the clients of a member, with a watcher for each tenant. May be called during updates.
  public void connect(Endpoint member) {
    connectToAny(List.of(member));
  }

  /// As [#connect], with a shared client that turns to another of these members when it has to.
  public void connectToAny(List<Endpoint> endpoints) {
    Endpoint member = endpoints.getFirst();
    EtcdClient shared = EtcdClient.of(endpoints, TIMEOUT);
    members.add(
        new Member(
            shared,
            Concurrently.map(
                tenants,
                tenant -> {
                  EtcdClient client = tenant.client(member, shared, TIMEOUT);
                  follow(client.watch(objects(tenant), WatchOptions.DEFAULT.withPrevious()));
                  return client;
                })));
  }

  /// Closes the clients of a member. Must not be called during updates.
  ///
  /// @param index of the member, in the order in which the members were connected
  public void disconnect(int index) {
    members.remove(index).close();
  }

  private KeyRange objects(Tenant tenant) {
    return KeyRange.prefix(Bytes.utf8(tenant.prefix() + resource.prefix()));
  }

  private void follow(Watch watch) {
    var _ =
        watch
            .nextAsync()
            .whenCompleteAsync((result, failure) -> {
              if (failure != null) {
                endedWatches.increment();
                return;
              }
              if (result instanceof WatchResult.Changed changed) {
                events.add(changed.events().size());
              }
              follow(watch);
            });
  }

  /// How many events all watchers have received.
  public long events() {
    return events.sum();
  }

  /// How many watchers have failed for good.
  public long endedWatches() {
    return endedWatches.sum();
  }

  /// Reports the requests that have failed since the last call, with a line for each kind of
  /// request and reason.
  ///
  /// @param phase of the benchmark
  /// @return their number
  public long reportFailures(String phase, Consumer<String> lines) {
    Map<String, Long> taken = new TreeMap<>();
    failures.keySet().forEach(reason -> taken.put(reason, failures.remove(reason)));
    taken.forEach((reason, count) ->
        lines.accept("failed requests of %s: %,d %s".formatted(phase, count, reason)));
    return taken.values().stream().mapToLong(count -> count).sum();
  }

  /// Counts a failure.
  private boolean succeeded(String request, @Nullable Throwable failure) {
    if (failure != null) {
      Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
      Object reason = cause instanceof EtcdException known ? known.failure() : cause;
      failures.merge(request + " " + reason, 1L, Long::sum);
    }
    return failure == null;
  }

  /// Grants leases to the tenants in turn, each with a key. They are renewed until they are closed.
  ///
  /// @param period the grants are spread over this time
  public List<Lease> holdLeases(int count, Duration ttl, Duration period)
      throws InterruptedException {
    List<Lease> leases = new CopyOnWriteArrayList<>();
    LoadLoop.open(
            new LoadLoop.Rate(period.toNanos() / count, count, resource.outstandingMax()),
            number -> grantLease((int) number, ttl, leases),
            (_, _) -> {})
        .await();
    return leases;
  }

  private CompletableFuture<Boolean> grantLease(int number, Duration ttl, List<Lease> leases) {
    int tenant = number % tenants.size();
    EtcdClient client = members.get(number % members.size()).byTenant().get(tenant);
    Bytes key = Bytes.utf8(tenants.get(tenant).prefix() + "/registry/masterleases/" + number);
    return client
        .leaseAsync(ttl)
        .thenCompose(lease -> {
          leases.add(lease);
          return client.putAsync(key, key, lease);
        })
        .thenApply(Outcome::orElseThrow)
        .handle((_, failure) -> succeeded("lease", failure));
  }

  /// Gives the nodes of a cluster that was not started yet mTLS between each other, and on a second
  /// port for clients.
  ///
  /// @param folder for the certificate
  /// @return these ports
  public static List<Endpoint> secure(LocalCluster cluster, Path folder) throws IOException {
    return secure(cluster, folder, _ -> List.of());
  }

  /// As [#secure(LocalCluster, Path)]. Clients that name their keyspace turn to its replicas at
  /// these ports. Bound tenants name none, so they stay with a member that forwards their calls.
  ///
  /// @param ownFlags further flags of each node, by its index
  public static List<Endpoint> secure(
      LocalCluster cluster, Path folder, IntFunction<List<String>> ownFlags) throws IOException {
    KeyPairFiles files = certificateIn(folder);
    Tls tls;
    try {
      tls = ClientTls.load(Optional.of(files.certificate()), Optional.of(files), Trust.VERIFIED);
    } catch (TlsFileException e) {
      throw new IOException(e.getMessage(), e);
    }

    List<Endpoint> endpoints = new ArrayList<>();
    for (ServerProcess node : cluster.nodes()) {
      Endpoint secure =
          new Endpoint("127.0.0.1", LocalCluster.freePorts(1).getFirst()).withTls(tls);
      List<String> flags = new ArrayList<>(ownFlags.apply(endpoints.size()));
      endpoints.add(secure);
      String clientUrls = "http://%s,%s".formatted(node.endpoint(), secure);
      flags.add("--listen-client-urls=" + clientUrls);
      flags.add("--advertise-client-urls=" + clientUrls);
      flags.addAll(tlsFlags(cluster, node, files));
      cluster.withFlags(node, flags.toArray(String[]::new));
    }
    return endpoints;
  }

  /// The flags that give a node its certificates, and mTLS with the other nodes.
  public static List<String> tlsFlags(
      LocalCluster cluster, ServerProcess node, KeyPairFiles files) {
    String members =
        cluster.nodes().stream()
            .map(each -> each.name() + "=" + securePeerUrl(each))
            .collect(Collectors.joining(","));
    List<String> flags = new ArrayList<>();
    flags.add("--listen-peer-urls=" + securePeerUrl(node));
    flags.add("--initial-advertise-peer-urls=" + securePeerUrl(node));
    flags.add("--initial-cluster=" + members);
    for (String port : List.of("--", "--peer-")) {
      flags.add(port + "cert-file=" + files.certificate());
      flags.add(port + "key-file=" + files.key());
      flags.add(port + "trusted-ca-file=" + files.certificate());
      flags.add(port + "client-cert-auth");
    }
    return flags;
  }

  /// The certificate of servers and clients. The first call creates it.
  public static KeyPairFiles certificateIn(Path folder) throws IOException {
    return SelfSigned.in(folder, List.of("127.0.0.1"), 1);
  }

  public static String securePeerUrl(ServerProcess node) {
    return node.peerUrl().replace("http:", "https:");
  }

  /// Makes so many updates as fast as possible.
  public void warmUp(int updates) throws InterruptedException {
    var _ = update(updates, 0);
  }

  /// Makes updates at a constant rate. The latency of each counts from the time when it was due.
  ///
  /// @param intervalNanos 0 for as fast as possible
  public LoadLoop.Tally update(int updates, long intervalNanos) throws InterruptedException {
    LoadLoop.Tally tally = new LoadLoop.Tally();
    start(updates, intervalNanos, tally).await();
    return tally;
  }

  /// As [#update(int, long)], but returns at once.
  public LoadLoop start(long updates, long intervalNanos, LoadLoop.Tally tally) {
    return LoadLoop.open(
        new LoadLoop.Rate(intervalNanos, updates, resource.outstandingMax()), this::update, tally);
  }

  /// Makes the API server's rarer requests at each member: it counts the objects, lists some in
  /// pages of one revision, and creates and deletes an event with a lease. Then it compacts. Only
  /// the first tenant makes them.
  public void sendRareRequests() {
    Tenant tenant = tenants.getFirst();
    Bytes event = Bytes.utf8(tenant.prefix() + "/registry/events/default/event");
    for (Member member : members) {
      EtcdClient client = member.byTenant().getFirst();
      long revision =
          client
              .get(objects(tenant), ReadOptions.DEFAULT.withContent(ReadOptions.Content.COUNT))
              .revision();
      for (int page = 0; page < PAGES; page++) {
        var _ =
            client.get(
                KeyRange.prefix(key(tenant, page)),
                ReadOptions.DEFAULT.atRevision(revision).withLimit(PAGE_OBJECTS));
      }
      try (Lease lease = client.lease(Duration.ofMinutes(1))) {
        var _ =
            client.txn(
                Txn.when(Compare.modRevision(event, Compare.Relation.EQUAL, 0))
                    .then(Op.put(event, event, lease)));
        var _ =
            client.txn(
                Txn.when(Compare.modRevision(event, Compare.Relation.GREATER, 0))
                    .then(Op.delete(event)));
      }
    }
    compact();
  }

  /// Discards the history of the first tenant, as the API server does every five minutes.
  public void compact() {
    EtcdClient client = members.getFirst().byTenant().getFirst();
    if (!(client.compact(client.status().revision()) instanceof Outcome.Done<?>)) {
      throw new CheckFailedException("the cluster did not compact its history");
    }
  }

  private Bytes key(Tenant tenant, int object) {
    return Bytes.utf8(tenant.prefix() + resource.prefix() + "object-" + object);
  }

  private CompletableFuture<Boolean> update(long sent) {
    int number = (int) (sent * 7919 % resource.objects());
    int tenant = number % tenants.size();
    // In turns, a tenant would always meet the same member, which may never or always forward.
    EtcdClient client = members.get(random.nextInt(members.size())).byTenant().get(tenant);
    Bytes key = key(tenants.get(tenant), number);
    byte[] value = new byte[resource.objectBytes()];
    random.nextBytes(value);
    if (sent % resource.updatesPerRead() == 0) {
      var _ =
          client
              .getAsync(key, ReadLevel.LINEARIZABLE)
              .handle((_, failure) -> succeeded("read", failure));
    }
    Txn txn =
        Txn.when(Compare.modRevision(key, Compare.Relation.EQUAL, revisions.get(number)))
            .then(Op.put(key, Bytes.wrap(value)))
            .otherwise(Op.get(key));
    return client
        .txnAsync(txn)
        .thenApply(Outcome::orElseThrow)
        .thenAccept(result ->
            revisions.set(
                number, result.first().map(KeyValue::modRevision).orElse(result.revision())))
        .handle((_, failure) -> succeeded("update", failure));
  }

  @Override
  public void close() {
    members.forEach(Member::close);
  }
}
