package io.quorate.cli.keyspace;

import io.quorate.cli.ClusterCommand;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate keyspace drop`.
@Command(
    name = "drop",
    header = "Deletes a keyspace and all its data.",
    description = {"", "The data cannot be recovered. A new keyspace with the same name is empty."})
final class DropCommand extends ClusterCommand {
  @Parameters(paramLabel = "NAME", description = "A keyspace other than 'default'.")
  private String keyspace = "";

  @Option(
      names = "--force",
      description = "Drop it although it has no majority, or a transaction is prepared in it.")
  private boolean isForced;

  @Override
  public Integer call() {
    return ask(
        client -> {
          if (isForced) {
            client.keyspaceAdmin().forceDrop(keyspace);
          } else {
            client.dropKeyspace(keyspace);
          }
          return Map.of("dropped", keyspace);
        },
        (_, out) -> out.printf("Dropped keyspace %s.%n", keyspace));
  }
}
