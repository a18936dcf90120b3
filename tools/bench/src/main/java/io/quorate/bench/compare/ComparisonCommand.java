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
  static final int USUAL_NODES = 3;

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

  /// The options that choose the other side. At most one of them may be given.
  List<String> exclusiveOptions() {
    return List.of("--baseline", "--engines", "--etcd");
  }

  /// The size of both clusters.
  int nodes() {
    return USUAL_NODES;
  }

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
    List<String> rivals = exclusiveOptions().stream().filter(optionsGiven()::contains).toList();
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
    List<Contender> quorates = quorates();
    Contender theirs = bothAreOurs() ? quorates.getLast() : etcd();
    return compare(
        quorates.getFirst().cluster(folder.resolve("ours"), nodes()),
        theirs.cluster(folder.resolve("theirs"), nodes()));
  }

  /// This build, followed by the other build or engine if one was chosen.
  final List<Contender> quorates() {
    if (engines) {
      return List.of(engine("Multi-Paxos", "multi-paxos"), engine("Raft", "raft"));
    }
    Contender ours = ours(new ComparedServer("Quorate", Quorate.version()), flags());
    if (baseline == null) {
      return List.of(ours);
    }
    Baseline build = parseOption("--baseline", baseline, Baseline::of);
    ComparedServer side = new ComparedServer("baseline", build.version());
    return List.of(ours, new Contender(side, true, build.serverCommand(), flags()));
  }

  final Contender etcd() {
    EtcdBinary binary = EtcdBinary.find(etcd).orElseThrow(() -> usageError(missingEtcd()));
    ComparedServer side = new ComparedServer("etcd", binary.version());
    return new Contender(side, false, binary.command(), binary.flags(flags()));
  }

  private Contender engine(String name, String word) {
    List<String> flags = new ArrayList<>(flags());
    flags.add("--engine=" + word);
    return ours(new ComparedServer(name, ""), flags);
  }

  private static Contender ours(ComparedServer side, List<String> flags) {
    return new Contender(side, true, Quorate.command(List.of("server")), flags);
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
