package io.quorate.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.ReleaseBuild;
import io.quorate.bytes.system.Child;
import io.quorate.cli.Json;
import io.quorate.cli.process.Quorate;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.ListedRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Compares this build with the previous release, or with the one that `-Dquorate.previous=0.3`
/// names, many tenants with one, and a rolling restart with etcd's. It needs an idle machine.
@CampaignTest
@Isolated
class SpeedProcessTest {
  /// After this warm-up, the JIT compilers take about a tenth of the CPU on both sides. A round of
  /// puts has about one snapshot, and is short enough that both sides meet the same state of the
  /// machine.
  private static final String SIZES = "--starts=1 --warm-up=300000 --rounds=5 --requests=70000";

  /// Each cluster writes about 70 MB in its rounds, so the rounds include a new segment of the log
  /// and the snapshots that it causes.
  private static final String TENANTS =
      "bench tenants --workload=active --alone --tenants=300 --rounds=4 --seconds=15"
          + " --warm-up=24000 --cpu-limit=1.25";

  /// A p99 depends on the few seconds of a restart, so one round says too little.
  private static final String RESTART =
      "bench tenants --json --workload=restart --tenants=300 --rounds=3 --seconds=30 --warm-up=27000";

  /// The highest p99 during a rolling restart, as a multiple of etcd's.
  private static final double RESTART_P99_LIMIT = 5;

  /// The CPU per request falls by about half or more in the first few hundred thousand requests of
  /// a workload. Rounds among those would show whose JIT compilers were ahead.
  private static final String ZOOKEEPER_SIZES =
      "--zookeeper-port --warm-up=300000 --rounds=10 --requests=70000";

  /// Variables that change the settings of a server or its JVM. The build sets one of them for
  /// other tests.
  private static final Pattern SETTINGS =
      Pattern.compile("(QUORATE|ETCD)_.*|JDK_JAVA_OPTIONS|JAVA_TOOL_OPTIONS|_JAVA_OPTIONS");

  /// What this build has gained on a release must stay: the highest median of each ratio.
  private static final Map<String, Map<String, Double>> BUDGETS =
      Map.of(
          "0.4",
          Map.of(
              "watch: CPU", 0.75,
              "put: CPU", 0.8,
              "put: memory", 1.05,
              "put: bytes written", 1.0,
              "range: CPU", 0.75,
              "txn: CPU", 0.55,
              "txn: memory", 1.0,
              "txn: bytes written", 0.7));

  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /// The launcher creates the AOT caches if they are missing or outdated.
  @BeforeAll
  static void createAotCaches() throws Exception {
    assertThat(run("record", List.of("version")).exitCode()).isZero();
    requireAotCache(Checkout.ROOT);
  }

  @Test
  void three_hundred_active_tenants_cost_little_more_than_one(@TempDir Path folder)
      throws Exception {
    List<String> tenants = new ArrayList<>(List.of(TENANTS.split(" ", -1)));
    tenants.add("--dir=" + folder);

    Ended ended = run("no", tenants);

    assertThat(ended.exitCode()).withFailMessage(ended::lastTable).isZero();
    assertThat(ended.lines().getLast()).startsWith("Passed");
  }

  @Test
  void tenants_hardly_notice_a_rolling_restart(@TempDir Path folder) throws Exception {
    List<String> restart = new ArrayList<>(List.of(RESTART.split(" ", -1)));
    restart.add("--dir=" + folder);

    Ended ended = run("no", restart);

    assertThat(ended.exitCode()).withFailMessage(ended::lastTable).isZero();
    TenantComparison report = Json.read(ended.json(), TenantComparison.class);
    assertThat(report.sides().getFirst().figures().get(Metric.failedRequests).max()).isZero();
    assertThat(report.toRivals().getFirst().ratios().get(Metric.p99Millis))
        .isLessThan(RESTART_P99_LIMIT);
  }

  @Test
  void this_build_is_not_clearly_worse_than_the_previous_release(@TempDir Path folder)
      throws Exception {
    Ended ended = requireNoRegression(SIZES, folder);

    BUDGETS
        .getOrDefault(previousRelease(), Map.of())
        .forEach((cost, limit) -> assertThat(ended.medianRatio(cost)).as(cost).isLessThan(limit));
  }

  @Test
  void the_port_for_zookeeper_is_not_clearly_worse_than_in_the_previous_release(
      @TempDir Path folder) throws Exception {
    var _ = requireNoRegression(ZOOKEEPER_SIZES, folder);
  }

  private static String previousRelease() throws Exception {
    String given = System.getProperty("quorate.previous", "");
    return given.isEmpty() ? ListedRelease.previous().number() : given;
  }

  private static Ended requireNoRegression(String options, Path folder) throws Exception {
    System.out.println("The baseline is release " + previousRelease() + ".");
    Path baseline = ReleaseBuild.of(previousRelease()).launcher();
    requireAotCache(baseline.getParent());
    List<String> compare = new ArrayList<>(List.of("bench", "compare", "--fail-on-regression"));
    compare.addAll(List.of("--baseline=" + baseline, "--dir=" + folder));
    compare.addAll(List.of(options.split(" ", -1)));

    Ended ended = run("no", compare);

    assertThat(ended.exitCode()).withFailMessage(ended::lastTable).isZero();
    assertThat(ended.lines().getLast()).startsWith("Passed");
    return ended;
  }

  private static void requireAotCache(Path checkout) {
    assertThat(checkout.resolve("app/target/server.aot")).isNotEmptyFile();
  }

  private record Ended(int exitCode, List<String> lines) {
    /// From the row of the verdicts that begins with these words.
    double medianRatio(String cost) {
      String row = lines.reversed().stream().filter(l -> l.startsWith(cost)).findFirst().get();
      return Double.parseDouble(row.split(" {2,}", -1)[1]);
    }

    /// The report, which follows the lines about the progress.
    String json() {
      return String.join("\n", lines.stream().dropWhile(line -> !line.startsWith("{")).toList());
    }

    /// The verdicts, or the error.
    String lastTable() {
      return "exit code %d:%n%s"
          .formatted(
              exitCode,
              String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size())));
    }
  }

  /// Runs `quorate` with the default settings of users, and prints its output as it comes.
  ///
  /// @param build the value of `QUORATE_BUILD`
  private static Ended run(String build, List<String> arguments)
      throws IOException, InterruptedException {
    Process process =
        Child.of(Quorate.command(arguments))
            .withoutVariables(SETTINGS.asMatchPredicate())
            .variable("QUORATE_BUILD", build)
            .start();
    // After SIGTERM the command stops its servers.
    CompletableFuture.delayedExecutor(TIMEOUT.toMinutes(), TimeUnit.MINUTES)
        .execute(process::destroy);
    try {
      List<String> lines = process.inputReader(UTF_8).lines().peek(System.out::println).toList();
      return new Ended(process.waitFor(), lines);
    } finally {
      process.destroy();
    }
  }
}
