package io.quorate.cli.keyspace;

import io.quorate.cli.ClusterCommand;
import io.quorate.cli.Table;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;

/// `quorate keyspace list`.
@Command(name = "list", header = "Lists keyspaces.")
final class ListCommand extends ClusterCommand {

  @Override
  public Integer call() {
    return ask(
        client -> client.keyspaces().stream().map(KeyspaceReport::of).toList(), ListCommand::print);
  }

  private static void print(List<KeyspaceReport> reports, PrintWriter out) {
    Table table = new Table("NAME", "GROUP", "ENGINE", "BYTES IN USE", "QUOTA");
    reports.forEach(report ->
        table.row(
            report.name(),
            Long.toString(report.group()),
            report.engine(),
            "%,d".formatted(report.bytesInUse()),
            report.quota()));
    table.print(out);
  }
}
