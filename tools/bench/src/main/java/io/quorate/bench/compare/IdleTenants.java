package io.quorate.bench.compare;

import io.quorate.bytes.Bytes;
import io.quorate.cli.Table;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyspaceOptions;
import io.quorate.client.Op;
import io.quorate.client.Txn;
import io.quorate.testkit.ServerProcess;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The workload `idle`: measures what small tenants cost while they send no requests.
final class IdleTenants {
  private static final int RESOURCES = 50;
  private static final int OBJECTS_PER_TXN = 100;
  private static final int OBJECTS = 500;
  private static final int OBJECT_BYTES = 2048;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final int tenants;
  private final int seconds;
  private final boolean hasBaseline;

  IdleTenants(int tenants, int seconds, boolean hasBaseline) {
    this.tenants = tenants;
    this.seconds = seconds;
    this.hasBaseline = hasBaseline;
  }

  /// The cost of three nodes together.
  ///
  /// @param cpuPercent of one processor
  /// @param memory empty on systems that do not tell
  record IdleCost(
      ComparedServer server, int tenants, double cpuPercent, Map<Metric, Double> memory) {}

  record TenantsReport(IdleCost ours, IdleCost theirs) implements ComparisonCommand.Report {
    @Override
    public void print(PrintWriter out) {
      out.printf("%s and %s, three idle nodes each.%n", ours.server, theirs.server);
      Table table = ComparedServer.table("", ours.server, theirs.server);
      addRow(table, "tenants", "%,.0f", ours.tenants, theirs.tenants);
      addRow(
          table, "CPU of all nodes, % of a processor", "%.1f", ours.cpuPercent, theirs.cpuPercent);
      ours.memory.forEach((metric, value) ->
          addRow(table, metric.label(), "%,.0f", value, theirs.memory.getOrDefault(metric, 0.0)));
      table.print(out);
    }

    private static void addRow(Table table, String label, String format, double our, double their) {
      table.row(
          label,
          format.formatted(our),
          format.formatted(their),
          their > 0 ? Metric.ratio(our / their) : "-");
    }
  }

  TenantsReport compare(
      MeasuredCluster ours, MeasuredCluster theirs, boolean bothAreOurs, Consumer<String> progress)
      throws InterruptedException {
    List<EtcdClient> clients = new ArrayList<>();
    try {
      startWithKeyspaces(ours, clients);
      if (bothAreOurs) {
        startWithKeyspaces(theirs, clients);
      } else {
        theirs.startAfresh();
        clients.add(connect(theirs, 0));
        fillAndWatch(clients.getLast());
      }
      progress.accept("the tenants are idle; the result follows in %d s".formatted(2L * seconds));
      Thread.sleep(Duration.ofSeconds(seconds));
      Duration ourTime = ours.processorTime();
      Duration theirTime = theirs.processorTime();
      Thread.sleep(Duration.ofSeconds(seconds));
      return new TenantsReport(
          costSince(ourTime, ours, tenants),
          costSince(theirTime, theirs, bothAreOurs ? tenants : 1));
    } finally {
      clients.forEach(EtcdClient::close);
    }
  }

  /// The keyspaces have a number of replicas, so that the planner's cost counts. Another build may
  /// lack that option.
  ///
  /// @param clients gets the open client of each tenant
  private void startWithKeyspaces(MeasuredCluster cluster, List<EtcdClient> clients) {
    cluster.startAfresh();
    KeyspaceOptions options =
        hasBaseline ? KeyspaceOptions.NONE : KeyspaceOptions.NONE.withReplicas(3);
    for (int tenant = 1; tenant <= tenants; tenant++) {
      EtcdClient client = connect(cluster, tenant);
      clients.add(client);
      client.keyspaceAdmin().create("tenant-" + tenant, options);
      fillAndWatch(client.inKeyspace("tenant-" + tenant));
    }
  }

  private static EtcdClient connect(MeasuredCluster cluster, int tenant) {
    List<ServerProcess> nodes = cluster.cluster().nodes();
    return EtcdClient.of(nodes.get(tenant % nodes.size()).endpoint(), TIMEOUT);
  }

  /// The watches end with the client.
  private static void fillAndWatch(EtcdClient tenant) {
    for (int first = 0; first < OBJECTS; first += OBJECTS_PER_TXN) {
      Op[] puts =
          IntStream.range(first, first + OBJECTS_PER_TXN)
              .mapToObj(IdleTenants::putObject)
              .toArray(Op[]::new);
      var _ = tenant.txn(Txn.when().then(puts)).orElseThrow();
    }
    for (int resource = 0; resource < RESOURCES; resource++) {
      var _ = tenant.watch(KeyRange.prefix(Bytes.utf8(prefix(resource))));
    }
  }

  private static Op putObject(int number) {
    byte[] value = new byte[OBJECT_BYTES];
    ThreadLocalRandom.current().nextBytes(value);
    return Op.put(Bytes.utf8(prefix(number % RESOURCES) + number), Bytes.wrap(value));
  }

  private static String prefix(int resource) {
    return "/registry/resource-" + resource + "/";
  }

  private IdleCost costSince(Duration processorTime, MeasuredCluster cluster, int tenantCount) {
    double percent = cluster.processorTime().minus(processorTime).toMillis() / 10.0 / seconds;
    return new IdleCost(cluster.side(), tenantCount, percent, cluster.memory());
  }
}
