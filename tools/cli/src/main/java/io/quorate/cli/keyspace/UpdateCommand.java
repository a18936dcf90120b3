package io.quorate.cli.keyspace;

import io.quorate.client.KeyspaceOptions;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate keyspace update`.
@Command(
    name = "update",
    header = "Changes the quota, retention, rate limits or replicas of a keyspace.",
    description = {
      "",
      "The keyspace stays in use, and settings that are not named stay as they are."
    })
final class UpdateCommand extends SettingsCommand {
  @Parameters(paramLabel = "NAME", description = "A keyspace other than 'default'.")
  private String keyspace = "";

  @Option(
      names = "--force",
      description =
          "Let replicas leave even if they may have the last good copy of some values, which are"
              + " then lost. Holds for the running move, and for the one to fewer replicas.")
  private boolean force;

  @Override
  public Integer call() {
    KeyspaceOptions options = options();
    if (options.equals(KeyspaceOptions.NONE) && !force) {
      throw usageError(
          "nothing to change: use --quota-bytes, --replicas, --retention, --requests-per-second or --bytes-per-second");
    }
    return ask(
        client -> {
          KeyspaceReport updated =
              KeyspaceReport.of(client.keyspaceAdmin().update(keyspace, options));
          if (force) {
            client.keyspaceAdmin().forceMoves(keyspace);
          }
          return updated;
        },
        this::print);
  }

  private void print(KeyspaceReport updated, PrintWriter out) {
    out.printf("Updated keyspace %s.%n", keyspace);
    if (optionsGiven().contains("--replicas") || force) {
      out.println("Replicas move in the background: see 'quorate placement show'.");
    }
    if (updated.quotaBytes() > 0 && updated.bytesInUse() > updated.quotaBytes()) {
      out.println("The keyspace exceeds its quota, and refuses puts: delete keys, then compact.");
    }
    KeyspaceReport.print(List.of(updated), out);
  }
}
