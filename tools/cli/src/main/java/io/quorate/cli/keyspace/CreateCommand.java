package io.quorate.cli.keyspace;

import io.quorate.cli.ClusterCommand;
import io.quorate.client.KeyspaceEngine;
import io.quorate.client.KeyspaceSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate keyspace create`.
@Command(
    name = "create",
    header = "Creates a keyspace.",
    description = {
      "",
      "When the command ends, clients of the contacted member can use the keyspace."
    })
final class CreateCommand extends ClusterCommand {
  @Parameters(
      paramLabel = "NAME",
      description = "1 to 64 of a-z, 0-9, '.', '_' and '-', with a letter or digit at both ends.")
  private String keyspace = "";

  @Option(
      names = "--quota-bytes",
      paramLabel = "N",
      description = {
        "Size limit of keys and values, including old revisions. A full keyspace accepts only"
            + " deletions and compactions. 0 means 2 GiB, a negative number no limit (default:"
            + " ${DEFAULT-VALUE})."
      })
  private long quotaBytes = 0;

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      description = {
        "Replication protocol: raft or multi-paxos (default: the one of the servers)."
      })
  private @Nullable String engine;

  @Override
  public Integer call() {
    KeyspaceSettings settings = settings();
    return ask(
        client -> KeyspaceReport.of(client.createKeyspace(keyspace, settings)),
        (created, out) ->
            out.printf("Created keyspace %s (group %d).%n", keyspace, created.group()));
  }

  private KeyspaceSettings settings() {
    KeyspaceSettings settings = KeyspaceSettings.DEFAULT.withQuotaBytes(quotaBytes);
    return engine == null
        ? settings
        : settings.withEngine(
            parseName("--engine", engine, KeyspaceEngine.values(), KeyspaceEngine::word));
  }
}
