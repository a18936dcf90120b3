package io.quorate.cli.keyspace;

import io.quorate.cli.ClusterCommand;
import picocli.CommandLine.Command;

/// `quorate keyspace list`.
@Command(name = "list", header = "Lists keyspaces.")
final class ListCommand extends ClusterCommand {

  @Override
  public Integer call() {
    return ask(
        client -> client.keyspaceAdmin().listInfos().stream().map(KeyspaceReport::new).toList(),
        KeyspaceReport::print);
  }
}
