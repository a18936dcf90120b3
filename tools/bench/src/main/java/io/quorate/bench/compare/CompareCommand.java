package io.quorate.bench.compare;

import io.quorate.bench.load.LoadProcess;
import io.quorate.bench.load.ProgressDisplay;
import io.quorate.cli.InUnit;
import io.quorate.cli.Unstable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate bench compare`: compares this server with etcd or with another build, or Multi-Paxos
/// with Raft.
@Command(
    name = "compare",
    header = "Compares speed and costs with etcd or another build.",
    description = {
      "",
      "Starts three nodes of each on this machine. Measures the two clusters in alternating rounds,"
          + " so that disturbances affect both. The load generator is a separate process. The other"
          + " cluster idles meanwhile, which costs little. The report has the median of all rounds, with"
          + " the lowest and the highest.",
      "",
      "The workloads put, range (linearizable) and txn have 1000 clients on 100 connections to all"
          + " three nodes; put-1, range-1 and txn-1 have one client, of the leader.",
      "",
      "watch delivers changes of one prefix to 1000 watchers. A request is an event there, and its"
          + " latency the time since the answer to the put. lease renews 100,000 leases every ten"
          + " seconds. Both use 10 connections.",
      "",
      "scan reads ranges of 500 keys, with 100 clients; scan-1 with one.",
      "",
      "store puts exactly the same keys and values into a new cluster of each. It measures memory,"
          + " bytes written, ranges of 500 keys, a restart, and puts while all old versions are"
          + " compacted. Compare memory there: before the other workloads, etcd gets fewer"
          + " requests.",
      "",
      "kubernetes updates objects of 6 KB by compare-and-swap, 200 a second, with mTLS and a watcher of"
          + " each member. It measures servers that have just started, warm ones, and the restart of a follower.",
      "",
      "node-leases updates 130,000 small objects in the same way, at rates up to 13,000 a second."
    },
    footer = {
      "",
      "Examples:",
      "  quorate bench compare --workloads put,range",
      "  quorate bench compare --baseline ../old/bin/quorate --fail-on-regression",
      "",
      "Exit codes: 0 measured; 1 a check of --fail-on-regression failed; 64 invalid options."
    })
public final class CompareCommand extends ComparisonCommand {
  /// etcd is compiled ahead of time and needs no warm-up, but the load generator does.
  private static final int CLIENT_WARM_UP_DIVISOR = 6;

  private static final String WORKLOADS = "put,put-1,range";

  /// The memory of a workload includes the caches that earlier ones have filled. Watches fill none.
  private static final String BASELINE_WORKLOADS = "watch,put,range,txn";

  @Option(
      names = "--workloads",
      paramLabel = "NAME,...",
      description =
          "Workloads (default: " + WORKLOADS + "; with --baseline: " + BASELINE_WORKLOADS + ").")
  private @Nullable String workloads;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Rounds per workload and cluster (default: ${DEFAULT-VALUE}).")
  private int rounds = 5;

  @Option(
      names = "--starts",
      paramLabel = "N",
      description = "Measured starts of each cluster (default: ${DEFAULT-VALUE}).")
  private int starts = 3;

  @Option(
      names = "--requests",
      paramLabel = "N",
      description =
          "Requests per round; a twentieth of it with one client (default: ${DEFAULT-VALUE}).")
  private long requests = 100_000;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description = {
        "Unmeasured requests before the first round of each workload (default: ${DEFAULT-VALUE})."
            + " etcd gets a sixth of them, which warm up the load generator."
      })
  private long warmUp = 600_000;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      preprocessor = InUnit.Bytes.class,
      description = "Size of a value (default: ${DEFAULT-VALUE}).")
  private int valueSize = 256;

  @Option(
      names = "--store-puts",
      paramLabel = "N",
      description = "Puts of the workload store (default: ${DEFAULT-VALUE}).")
  private long storePuts = 300_000;

  @Option(
      names = "--store-keys",
      paramLabel = "N",
      description =
          "Different keys of the workload store. All other puts become old versions"
              + " (default: ${DEFAULT-VALUE}).")
  private long storeKeys = 100_000;

  @Option(
      names = "--store-rounds",
      paramLabel = "N",
      description =
          "Rounds of the workloads store, kubernetes and node-leases (default: ${DEFAULT-VALUE}).")
  private int storeRounds = 1;

  @Option(
      names = "--zookeeper",
      paramLabel = "FOLDER",
      description = {
        "Compare with the release of ZooKeeper that was unpacked there, with ZooKeeper's protocol:"
            + " setData, create and getData with 1000 requests outstanding on 100 connections, and"
            + " setData with one. --workloads and --starts are ignored."
      })
  private @Nullable Path zooKeeper;

  @Option(
      names = "--zookeeper-port",
      description =
          Unstable.MARK + "send the workloads of --zookeeper to this build and to --baseline.")
  private boolean usesZooKeeperPort;

  @Option(
      names = "--fail-on-regression",
      description =
          "Exit with 1 if the CPU per request, the bytes written per put or txn, or the memory is clearly higher than on"
              + " the other side: by more than "
              + RegressionRule.TOLERANCE_PERCENT
              + " %% in the median round, and higher in three of four rounds."
              + " Also if a figure is missing or a request failed. Needs "
              + RegressionRule.ROUNDS_MIN
              + " rounds or more, and doubles those of a"
              + " workload whose verdict is in doubt.")
  private boolean failOnRegression;

  @Option(
      names = "--single-node",
      description = Unstable.MARK + "start one node of each instead of three.")
  private boolean isSingleNode;

  private List<Workload> toMeasure = List.of();

  @Override
  void check() {
    try {
      toMeasure =
          Workload.parseList(
              Objects.requireNonNullElse(
                  workloads, hasBaseline() ? BASELINE_WORKLOADS : WORKLOADS));
    } catch (IllegalArgumentException e) {
      throw usageError("--workloads: " + e.getMessage());
    }
    requireAtLeast(1, "--rounds", rounds);
    requireAtLeast(1, "--starts", starts);
    requireAtLeast(1, "--requests", requests);
    requireAtLeast(0, "--warm-up", warmUp);
    requireAtLeast(0, "--value-size", valueSize);
    requireAtLeast(1, "--store-puts", storePuts);
    requireAtLeast(1, "--store-keys", storeKeys);
    requireAtLeast(1, "--store-rounds", storeRounds);
    if (zooKeeper != null && (hasBaseline() || failOnRegression)) {
      throw usageError(
          "--zookeeper and %s cannot be combined"
              .formatted(hasBaseline() ? "--baseline" : "--fail-on-regression"));
    }
    if (usesZooKeeperPort && (!hasBaseline() || isSingleNode)) {
      throw usageError("--zookeeper-port needs --baseline, and three nodes");
    }
    if (zooKeeper != null && isSingleNode) {
      throw usageError("--zookeeper and --single-node cannot be combined");
    }
    if (failOnRegression) {
      checkForVerdict();
    }
  }

  private void checkForVerdict() {
    if (rounds < RegressionRule.ROUNDS_MIN) {
      throw usageError(
          "--rounds %d is too small for --fail-on-regression: the minimum is %d"
              .formatted(rounds, RegressionRule.ROUNDS_MIN));
    }
    for (Workload workload : toMeasure) {
      if (!workload.isLoad()) {
        throw usageError(
            "--fail-on-regression cannot judge the workload %s: it has no costs per request"
                .formatted(workload.name()));
      }
    }
  }

  @Override
  int nodes() {
    return isSingleNode ? 1 : USUAL_NODES;
  }

  @Override
  List<String> flags() {
    return List.of();
  }

  @Override
  Report compareIn(Path folder) throws IOException, InterruptedException {
    if (zooKeeper == null && !usesZooKeeperPort) {
      return super.compareIn(folder);
    }
    if (zooKeeper != null && ZooKeeperServers.version(zooKeeper).isEmpty()) {
      throw usageError("--zookeeper %s has no file lib/zookeeper-VERSION.jar".formatted(zooKeeper));
    }
    return compareZooKeeperPorts(folder);
  }

  private Comparison compareZooKeeperPorts(Path folder) throws IOException, InterruptedException {
    List<Contender> builds = quorates();
    long start = System.nanoTime();
    ZooKeeperServers ours =
        ZooKeeperServers.ofQuorate(builds.getFirst(), folder.resolve("quorate"));
    long between = System.nanoTime();
    ZooKeeperServers theirs =
        zooKeeper == null
            ? ZooKeeperServers.ofQuorate(builds.getLast(), folder.resolve("baseline"))
            : ZooKeeperServers.ofZooKeeper(zooKeeper, folder.resolve("zookeeper"));
    long end = System.nanoTime();
    List<Comparison.Result> results =
        new ZooKeeperComparison(ours, theirs, valueSize)
            .measure(roundsWith(theirs.side().name()), requests, warmUp);
    Comparison comparison =
        Comparison.of(
            setting(ours.side(), theirs.side(), warmUp),
            Comparison.StartUp.of(List.of((between - start) / 1e9), List.of((end - between) / 1e9)),
            results);
    return failOnRegression ? comparison.judged() : comparison;
  }

  @Override
  Comparison compare(MeasuredCluster ours, MeasuredCluster theirs) throws InterruptedException {
    Comparison.StartUp startUp = startUp(ours, theirs);
    List<Comparison.Result> results = new ArrayList<>();
    for (Workload workload : toMeasure) {
      results.add(
          switch (workload.name()) {
            case Workload.STORE -> {
              StoreWorkload store = new StoreWorkload(storePuts, storeKeys, valueSize);
              ProgressDisplay progress = new ProgressDisplay(progress());
              yield compareNew(workload, ours, theirs, cluster -> store.measure(cluster, progress));
            }
            case Workload.KUBERNETES -> {
              say("%s: warming up the load generator", workload.name());
              KubernetesWorkload.warmUpGenerator(
                  theirs, KubernetesWorkload.GENERATOR_WARM_UP_UPDATES);
              theirs.stop();
              yield compareNew(
                  workload,
                  ours,
                  theirs,
                  cluster -> KubernetesWorkload.measure(cluster, err()::println));
            }
            case Workload.NODE_LEASES ->
                compareNew(workload, ours, theirs, NodeLeaseWorkload::measure);
            default -> compare(workload, ours, theirs);
          });
    }
    Comparison comparison =
        Comparison.of(setting(ours.side(), theirs.side(), theirWarmUp()), startUp, results);
    return failOnRegression ? comparison.judged() : comparison;
  }

  private Comparison.StartUp startUp(MeasuredCluster ours, MeasuredCluster theirs) {
    List<Double> oursSeconds = new ArrayList<>();
    List<Double> theirsSeconds = new ArrayList<>();
    // Not measured: this process loads the classes of its client meanwhile.
    theirs.startAfresh();
    theirs.stop();
    for (int i = 0; i < starts; i++) {
      oursSeconds.add(seconds(ours.startAfresh()));
      theirsSeconds.add(seconds(theirs.startAfresh()));
    }
    Comparison.StartUp startUp = Comparison.StartUp.of(oursSeconds, theirsSeconds);
    say(
        "ready after %.2f s, %s after %.2f s",
        startUp.ours().median(), theirs.side().name(), startUp.theirs().median());
    return startUp;
  }

  private Comparison.Result compare(Workload workload, MeasuredCluster ours, MeasuredCluster theirs)
      throws InterruptedException {
    try (LoadProcess ourLoad = warmLoad(workload, ours, warmUp);
        LoadProcess theirLoad = warmLoad(workload, theirs, theirWarmUp())) {
      return roundsWith(theirs.side().name())
          .measure(workload, () -> ours.measure(ourLoad), () -> theirs.measure(theirLoad));
    }
  }

  private PairedRounds roundsWith(String theirName) {
    return new PairedRounds(rounds, failOnRegression, theirName, err()::println);
  }

  private LoadProcess warmLoad(Workload workload, MeasuredCluster cluster, long unmeasured) {
    say("%s: warming up %s", workload.name(), cluster.side().name());
    return cluster.load(workload, requests, unmeasured, warmUp / CLIENT_WARM_UP_DIVISOR, valueSize);
  }

  /// Starts a cluster afresh, and measures it.
  private interface OfNewCluster {
    Map<Metric, Double> measure(MeasuredCluster cluster) throws InterruptedException;
  }

  private Comparison.Result compareNew(
      Workload workload, MeasuredCluster ours, MeasuredCluster theirs, OfNewCluster each)
      throws InterruptedException {
    List<Map<Metric, Double>> ourRounds = new ArrayList<>();
    List<Map<Metric, Double>> theirRounds = new ArrayList<>();
    for (int round = 1; round <= storeRounds; round++) {
      say("%s: round %d of %d", workload.name(), round, storeRounds);
      Rounds.inTurns(
          round,
          List.of(
              () -> ourRounds.add(each.measure(ours)),
              () -> theirRounds.add(each.measure(theirs))));
    }
    // The other workloads expect clusters without data.
    ours.startAfresh();
    theirs.startAfresh();
    return Comparison.Result.of(workload, ourRounds, theirRounds);
  }

  private long theirWarmUp() {
    return bothAreOurs() ? warmUp : warmUp / CLIENT_WARM_UP_DIVISOR;
  }

  private Comparison.Setting setting(ComparedServer ours, ComparedServer theirs, long theirWarmUp) {
    return new Comparison.Setting(
        ours,
        theirs,
        nodes(),
        Runtime.getRuntime().availableProcessors(),
        rounds,
        requests,
        warmUp,
        theirWarmUp,
        valueSize,
        storeRounds,
        storePuts,
        storeKeys);
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }
}
