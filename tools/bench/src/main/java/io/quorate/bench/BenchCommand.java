package io.quorate.bench;

import io.quorate.bench.compare.CompareCommand;
import io.quorate.bench.compare.FailoverCommand;
import io.quorate.bench.compare.ScaleCommand;
import io.quorate.bench.compare.TenantsCommand;
import io.quorate.bench.experiment.CoordinatorCrashCommand;
import io.quorate.bench.experiment.FairnessCommand;
import io.quorate.bench.experiment.GroupsCommand;
import io.quorate.bench.experiment.JoinCommand;
import io.quorate.bench.experiment.SnapshotsCommand;
import io.quorate.bench.experiment.TransferCommand;
import io.quorate.bench.histories.HistoriesCommand;
import io.quorate.bench.load.LeaseBenchCommand;
import io.quorate.bench.load.LoadCommand;
import io.quorate.bench.load.WatchBenchCommand;
import io.quorate.cli.Subcommand;
import picocli.CommandLine.Command;

/// `quorate bench`.
@Command(
    name = "bench",
    header = "Benchmarks etcd-compatible servers and compares them.",
    description = {
      "",
      "put, range, txn, watch and lease send load to a running cluster, of Quorate or any other server with"
          + " etcd's v3 API. All other benchmarks start clusters of their own on this machine."
          + " compare and failover compare Quorate with etcd or another build, or Raft with Multi-Paxos. histories"
          + " generates input for quorate check."
    },
    subcommands = {
      LoadCommand.Put.class,
      LoadCommand.Range.class,
      LoadCommand.Txn.class,
      WatchBenchCommand.class,
      LeaseBenchCommand.class,
      CompareCommand.class,
      ScaleCommand.class,
      TenantsCommand.class,
      FailoverCommand.class,
      FairnessCommand.class,
      GroupsCommand.class,
      TransferCommand.class,
      CoordinatorCrashCommand.class,
      SnapshotsCommand.class,
      JoinCommand.class,
      HistoriesCommand.class
    },
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "%nCommands:%n",
    footer = {
      "",
      "Examples:",
      "  quorate bench put --endpoints 127.0.0.1:2379",
      "  quorate bench range --endpoints 127.0.0.1:2379 --clients 1 --total 10000",
      "  quorate bench compare",
      "  quorate bench compare --engines --workloads put",
      "  quorate bench failover --kills 10"
    })
public final class BenchCommand extends Subcommand {

  @Override
  public Integer call() {
    throw usageError("missing command: see the list of benchmarks");
  }
}
