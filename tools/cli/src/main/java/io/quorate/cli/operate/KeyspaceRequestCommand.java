package io.quorate.cli.operate;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import java.util.List;
import picocli.CommandLine.Option;

/// The base of commands whose requests belong to one keyspace.
public abstract class KeyspaceRequestCommand extends RequestCommand {
  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Keyspace of the request (default: ${DEFAULT-VALUE}).")
  private String keyspace = "default";

  protected KeyspaceRequestCommand() {}

  @Override
  protected final EtcdClient connect(List<Endpoint> members) {
    return super.connect(members).inKeyspace(keyspace);
  }
}
