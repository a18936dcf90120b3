package io.quorate.bench.compare;

import io.quorate.cli.Subcommand;
import io.quorate.cli.process.EtcdBinary;
import io.quorate.cli.process.Quorate;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The base of benchmarks that compare this server with etcd or with another build, or Multi-Paxos
/// with Raft. It deletes all data and stops all processes at the end, also after an interrupt.
abstract sealed class ComparisonCommand extends Subcommand
    permits CompareCommand, FailoverCommand, TenantsCommand {
  /// The options that choose the other side.
  private static final List<String> RIVALS = List.of("--baseline", "--engines", "--etcd");

  @Option(
      names = "--baseline",
      order = 98,
      paramLabel = "LAUNCHER",
      description =
          "Compare with another build of Quorate instead of etcd: the path of its command quorate. It starts only the servers; the load always comes from this build.")
  private @Nullable Path baseline;

  @Option(
      names = "--engines",
      order = 99,
      description = "Compare Multi-Paxos with Raft instead of Quorate with etcd.")
  private boolean engines;

  @Option(
      names = "--etcd",
      order = 100,
      paramLabel = "PATH",
      description = "Path of the etcd binary (default: etcd in PATH).")
  private @Nullable String etcd;

  @Option(
      names = "--dir",
      order = 101,
      paramLabel = "FOLDER",
      description = "Directory for temporary data (default: the system's temporary directory).")
  private @Nullable Path dir;

  @Option(names = "--json", order = 102, description = "Print the result as JSON.")
  private boolean json;

  /// Checks the options before anything starts.
  abstract void check();

  /// Flags of all nodes of both clusters.
  abstract List<String> flags();

  abstract Report compare(MeasuredCluster ours, MeasuredCluster theirs) throws InterruptedException;

  /// A record; its JSON is that of its components.
  interface Report {
    void print(PrintWriter out);

    /// Whether the exit code is 0.
    default boolean passes() {
      return true;
    }
  }

  @Override
  public final Integer call() throws IOException, InterruptedException {
    check();
    List<String> rivals = RIVALS.stream().filter(optionsGiven()::contains).toList();
    if (rivals.size() > 1) {
      throw usageError(String.join(" and ", rivals) + " cannot be combined");
    }
    Path base = dir == null ? Path.of(System.getProperty("java.io.tmpdir")) : dir;
    if (!Files.isDirectory(base)) {
      throw usageError("--dir %s is not a directory".formatted(base));
    }
    Report report = compareIn(ScratchDirectory.createIn(base));
    show(json, report, Report::print);
    return report.passes() ? 0 : 1;
  }

  /// @param folder for the data of all servers
  Report compareIn(Path folder) throws IOException, InterruptedException {
    if (baseline != null) {
      return compare(
          ours(folder), theirs(folder, parseOption("--baseline", baseline, Baseline::of)));
    }
    return engines
        ? compare(engine("Multi-Paxos", folder, "multi-paxos"), engine("Raft", folder, "raft"))
        : compare(ours(folder), theirs(folder, etcd()));
  }

  private EtcdBinary etcd() {
    return EtcdBinary.find(etcd).orElseThrow(() -> usageError(missingEtcd()));
  }

  private MeasuredCluster ours(Path folder) {
    return ours(
        new ComparedServer("Quorate", Quorate.version()), folder.resolve("quorate"), flags());
  }

  private MeasuredCluster engine(String name, Path folder, String word) {
    List<String> flags = new ArrayList<>(flags());
    flags.add("--engine=" + word);
    return ours(new ComparedServer(name, ""), folder.resolve(word), flags);
  }

  private static MeasuredCluster ours(ComparedServer side, Path folder, List<String> flags) {
    return new MeasuredCluster(side, folder, Quorate.command(List.of("server")), flags);
  }

  private MeasuredCluster theirs(Path folder, EtcdBinary binary) {
    return new MeasuredCluster(
        new ComparedServer("etcd", binary.version()),
        folder.resolve("etcd"),
        binary.command(),
        binary.flags(flags()));
  }

  private MeasuredCluster theirs(Path folder, Baseline build) {
    return new MeasuredCluster(
        new ComparedServer("baseline", build.version()),
        folder.resolve("baseline"),
        build.serverCommand(),
        flags());
  }

  final boolean hasBaseline() {
    return baseline != null;
  }

  /// Whether both clusters run on the JVM and need a warm-up.
  final boolean bothAreOurs() {
    return engines || hasBaseline();
  }

  private String missingEtcd() {
    return etcd == null
        ? "etcd not found in PATH; install it (Debian package etcd-server) or use --etcd"
        : "--etcd %s is not executable".formatted(etcd);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a dependency
  final void say(String format, Object... values) {
    err().println(format.formatted(values));
  }
}
