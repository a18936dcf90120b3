package io.quorate.bench.load;

import io.quorate.bench.load.LoadProcess.Measurement;
import io.quorate.cli.ClusterCommand;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Option;

/// The base of benchmarks that send load to a running cluster.
abstract sealed class RunningClusterCommand extends ClusterCommand
    permits LeaseBenchCommand, LoadCommand, WatchBenchCommand {
  @Option(names = "--on-demand", hidden = true, description = "For LoadProcess.")
  private boolean onDemand;

  /// @param timeout the default of `--command-timeout`
  RunningClusterCommand(Duration timeout) {
    super(timeout);
  }

  /// Measures once, or for [LoadProcess] once for each line of standard input.
  ///
  /// @param once prints the result and returns the exit code
  final int measure(Measurement<LoadReport> onRequest, Measurement<Integer> once)
      throws IOException, InterruptedException {
    return onDemand ? LoadProcess.serve(out(), onRequest) : once.measure();
  }
}
