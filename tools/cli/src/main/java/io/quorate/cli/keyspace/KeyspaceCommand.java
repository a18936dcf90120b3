package io.quorate.cli.keyspace;

import io.quorate.cli.CommandGroup;
import picocli.CommandLine.Command;

/// `quorate keyspace`.
@Command(
    name = "keyspace",
    header = "Creates, updates, lists, restores and drops keyspaces.",
    description = {
      "",
      "A keyspace is a separate store with its own keys and its own revision. Clients select one"
          + " with the gRPC metadata or HTTP header 'quorate-keyspace'. Other etcd clients use the"
          + " keyspace 'default', which always exists, or an address from --listen-keyspace-urls."
    },
    subcommands = {
      CreateCommand.class,
      UpdateCommand.class,
      ListCommand.class,
      RestoreCommand.class,
      DropCommand.class
    },
    footer = {
      "",
      "Exit codes: 0 success; 1 the cluster refused the request or does not answer; 64 invalid"
          + " command line.",
      "",
      "Examples:",
      "  quorate keyspace create orders --quota-bytes 100000000 --engine multi-paxos",
      "  quorate keyspace update orders --replicas 3 --retention 1h",
      "  quorate keyspace list --json",
      "  quorate keyspace drop orders --endpoints 10.0.0.1:2379,10.0.0.2:2379"
    })
public final class KeyspaceCommand extends CommandGroup {}
