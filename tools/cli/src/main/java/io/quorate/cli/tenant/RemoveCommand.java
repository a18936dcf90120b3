package io.quorate.cli.tenant;

import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthUserDeleteRequest;
import io.quorate.api.keyspace.KeyspaceInfo;
import io.quorate.bytes.DurationText;
import io.quorate.bytes.SizeText;
import io.quorate.cli.ClusterCommand;
import io.quorate.cli.CommandFailedException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.Waiting;
import io.quorate.cli.archive.ArchiveTimes;
import io.quorate.cli.archive.FreshPoint;
import io.quorate.cli.archive.KeptData;
import io.quorate.cli.keyspace.RevokedRoles;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyspaceOptions;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate tenant remove`. The drop precedes the deletion of the users, because the cluster may
/// refuse it. It also ends all access, so an interrupted removal leaves only users who can do
/// nothing.
@Command(
    name = "remove",
    aliases = {"delete", "drop"},
    header = "Deletes a tenant with its data and users.",
    description = {
      "",
      "Its credentials end for good, also for a later tenant with its name. If the cluster has an archive, the command suspends the tenant and waits for a restore point. It says how long archives keep the data, and how to restore them. If it is interrupted, run it again.",
      ""
    },
    footer = {"", "Example:", "  quorate tenant remove blue --dry-run --certs-dir certs"})
final class RemoveCommand extends ClusterCommand {
  @Parameters(paramLabel = "NAME", description = "The tenant.")
  private String name = "";

  @Option(
      names = "--force",
      description =
          "Remove it although its keyspace has no majority, or a prepared transaction. Waits for no restore point.")
  private boolean isForced;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description =
          "Time limit for a restore point with the tenant's last writes; 0s goes on without one (default: ${DEFAULT-VALUE}).")
  private String wait = "1m";

  @Mixin private Confirmation confirmation = new Confirmation();

  record Report(String removed, List<String> users, List<KeptData.Kept> archives) {}

  @Override
  public Integer call() throws InterruptedException {
    Duration waitLimit = parseOption("--wait", wait, DurationText::parse);
    try (EtcdClient client = requireValid(this::connect)) {
      remove(client, isForced ? Duration.ZERO : waitLimit);
      return DONE;
    } catch (EtcdException e) {
      return failed(String.valueOf(e.getMessage()));
    }
  }

  private void remove(EtcdClient client, Duration waitLimit) throws InterruptedException {
    Inventory cluster = Inventory.read(client);
    cluster.requireTenant(name);
    List<String> users = cluster.usersOf(name);
    Optional<KeyspaceInfo> keyspace = cluster.tenantKeyspace(name);
    if (!isForced
        && !users.isEmpty()
        && keyspace
            .filter(found -> found.getProvisionedBy() != 0 && !found.getSuspended())
            .isPresent()) {
      // After a migration within the cluster, the binding decides which copy is in use, not Kamaji.
      throw new CommandFailedException(
          "a provisioner has created tenant %s, and its control plane may still use it; run 'quorate tenant suspend %1$s' first, and check that the control plane keeps working"
              .formatted(name));
    }
    KeptData kept = KeptData.of(client, name, connectionWords());
    // A tenant without an identity is in a cluster that cannot suspend it.
    boolean archivesFirst =
        waitLimit.isPositive()
            && keyspace.filter(KeyspaceInfo::hasTenant).isPresent()
            && !ArchiveTimes.ask(client).isEmpty();
    List<String> effects = effects(keyspace, users);
    if (archivesFirst) {
      effects.add("Before that, it suspends the tenant, and waits for a restore point.");
    }
    effects.addAll(!archivesFirst || confirmation.isDryRun() ? kept.sentences() : kept.doubts());
    if (!confirmation.confirm(() -> effects)) {
      return;
    }
    if (archivesFirst) {
      kept = archiveAndDrop(client, keyspace.orElseThrow(), new Waiting(waitLimit, err()));
    } else {
      keyspace.ifPresent(found -> client.keyspaceAdmin().drop(name, found.getGroup(), isForced));
    }
    for (String user : users) {
      client.call(
          AuthGrpc.getUserDeleteMethod(), AuthUserDeleteRequest.newBuilder().setName(user).build());
    }
    List<String> sentences = kept.archives().isEmpty() ? List.of() : kept.sentences();
    show(new Report(name, users, kept.archives()), (_, out) -> print(sentences, out));
  }

  private KeptData archiveAndDrop(EtcdClient client, KeyspaceInfo keyspace, Waiting waiting)
      throws InterruptedException {
    try {
      setSuspended(client, true);
      err()
          .printf(
              "Suspended tenant %s. After an interruption, run the command again, or 'quorate tenant resume'.%n",
              name);
      if (!FreshPoint.await(client, name, waiting)) {
        throw new CommandFailedException(
            "no archive has stored the last writes within %s, so the tenant stays; check the archiver, give a longer --wait, or give these writes up with --wait 0s"
                .formatted(wait));
      }
      KeptData kept = KeptData.of(client, name, connectionWords());
      client.keyspaceAdmin().drop(name, keyspace.getGroup(), false);
      return kept;
    } catch (EtcdException | CommandFailedException e) {
      if (!keyspace.getSuspended()) {
        resume(client);
      }
      throw e;
    }
  }

  private void resume(EtcdClient client) {
    try {
      setSuspended(client, false);
      err().printf("Resumed tenant %s.%n", name);
    } catch (EtcdException e) {
      err().printf("warning: tenant %s may still be suspended: %s%n", name, e.getMessage());
    }
  }

  private void setSuspended(EtcdClient client, boolean suspended) {
    var _ = client.keyspaceAdmin().updateInfo(name, KeyspaceOptions.NONE.withSuspended(suspended));
  }

  private List<String> effects(Optional<KeyspaceInfo> keyspace, List<String> users) {
    List<String> effects = new ArrayList<>();
    keyspace.ifPresent(found ->
        effects.add(
            "This deletes keyspace %s with all its keys, history and leases (size: %s), and the permissions of roles in it."
                .formatted(
                    name,
                    found.getBytesInUse() < 0 ? "unknown" : SizeText.of(found.getBytesInUse()))));
    keyspace.flatMap(RevokedRoles::warningFor).ifPresent(effects::add);
    if (keyspace.filter(KeyspaceInfo::getProvisioner).isPresent()) {
      effects.add(
          "It is a provisioner. Its tenants stay, and a later provisioner with its name does not get them.");
    }
    if (!users.isEmpty()) {
      effects.add("This deletes the tenant's users: %s.".formatted(String.join(", ", users)));
      effects.add(
          keyspace.filter(found -> !found.hasTenant()).isPresent()
              ? "Warning: before cluster version 0.7, their certificates are valid again for later users with these names."
              : RevokeCommand.OTHER_ISSUERS);
    }
    return effects;
  }

  private void print(List<String> aboutArchives, PrintWriter out) {
    out.printf(
        "Removed tenant %s. If a tenant file or a chart lists it, remove it there, too.%n", name);
    aboutArchives.forEach(out::println);
  }
}
