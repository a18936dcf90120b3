package io.quorate.cli.tenant;

import io.quorate.cli.ClusterCommand;
import io.quorate.cli.DurationText;
import io.quorate.cli.TextFile;
import io.quorate.cli.Waiting;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate tenant apply`.
@Command(
    name = "apply",
    header = "Creates and updates the tenants that a file lists.",
    description = {
      "",
      "Each tenant gets a keyspace and a bound user, who logs in with a client certificate. For a"
          + " password, add the user first. The command can be repeated, and deletes nothing.",
      "",
      "  tenants:",
      "    - name: blue",
      "    - name: green",
      "      user: green-apiserver    # by default the name",
      "      quotaBytes: 500Mi",
      "",
      "Each option of a keyspace in 'quorate keyspace create' is a key, such as engine or"
          + " requestsPerSecond. An omitted setting keeps its value. Without 'replicas',"
          + " however, 1, 2 and 'all' become 3 once the cluster has three members.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 success; 1 a tenant failed, authentication is off, the file cannot be read, or"
          + " the cluster does not answer; 64 invalid command line or file.",
      "",
      "Example:",
      "  quorate tenant apply tenants.yaml --wait 5m --user root"
    })
final class ApplyCommand extends ClusterCommand {

  /// A new tenant mostly waits: for an election, and until all members enforce its binding.
  private static final int CONCURRENT_TENANTS = 32;

  @Parameters(paramLabel = "FILE", description = "YAML or JSON; - for standard input.")
  private String file = "";

  @Option(names = "--dry-run", description = "Only print the changes.")
  private boolean dryRun;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description =
          "Retry for this long while the cluster is unavailable (default: ${DEFAULT-VALUE}).")
  private String wait = "0s";

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "Begin only when the cluster has this many voting members.")
  private int members = 1;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Duration patience = parseOption("--wait", wait, DurationText::parse);
    requireAtLeast(1, "--members", members);
    byte[] content = TextFile.read(file);
    List<Tenant> tenants = parseOption("file", file, _ -> TenantFile.parse(content));
    try (EtcdClient client = requireValid(this::connect)) {
      return apply(client, tenants, new Waiting(patience, err()));
    }
  }

  private int apply(EtcdClient client, List<Tenant> tenants, Waiting waiting)
      throws InterruptedException {
    List<Provisioning> all =
        tenants.stream().map(tenant -> new Provisioning(client, tenant, dryRun)).toList();
    while (true) {
      try {
        Inventory cluster = Inventory.read(client);
        if (!cluster.authEnabled()) {
          return failed(
              "authentication is off, so nothing would keep tenants apart; run 'quorate auth enable' first");
        } else if (cluster.voters() < members) {
          String obstacle =
              "the cluster has %d of %d voting members".formatted(cluster.voters(), members);
          if (!waiting.pause("waiting: " + obstacle)) {
            return failed(obstacle);
          }
        } else {
          Optional<String> pending =
              attempt(all, cluster).stream()
                  .findFirst()
                  .map(first -> first.name() + ": " + first.error().orElseThrow());
          if (pending.isEmpty() || !waiting.pause("waiting: " + pending.get())) {
            return report(all, cluster.unlisted(tenants));
          }
        }
      } catch (EtcdException e) {
        if (!e.isTemporary() || !waiting.pause("waiting: " + e.getMessage())) {
          return failed(String.valueOf(e.getMessage()));
        }
      }
    }
  }

  /// Returns the tenants that are still pending.
  private static List<ApplyReport.Result> attempt(List<Provisioning> all, Inventory cluster) {
    return all.stream()
        .filter(Provisioning::isPending)
        .gather(
            Gatherers.mapConcurrent(
                CONCURRENT_TENANTS,
                tenant -> {
                  tenant.attempt(cluster);
                  return tenant;
                }))
        .filter(Provisioning::isPending)
        .map(Provisioning::result)
        .toList();
  }

  private int report(List<Provisioning> all, List<ApplyReport.Unlisted> unlisted) {
    ApplyReport report =
        new ApplyReport(dryRun, all.stream().map(Provisioning::result).toList(), unlisted);
    show(report, ApplyReport::print);
    return report.failures() == 0 ? DONE : FAILED;
  }
}
