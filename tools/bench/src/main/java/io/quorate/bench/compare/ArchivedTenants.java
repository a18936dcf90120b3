package io.quorate.bench.compare;

import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.json.JsonMapper;

/// The workload `reference` with an archiver, which has a key and writes to a directory. It is
/// stopped between its rounds, so that it takes nothing from the other cluster.
final class ArchivedTenants implements TenantCluster {
  static final ComparedServer SIDE = new ComparedServer("with archiver", "");

  private static final Duration PEAK_POLL = Duration.ofMillis(20);

  private final ActiveTenants tenants;
  private final Path folder;
  private final Consumer<String> progress;
  private Optional<Process> archiver = Optional.empty();

  ArchivedTenants(ActiveTenants tenants, Path folder, Consumer<String> progress) {
    this.tenants = tenants;
    this.folder = folder;
    this.progress = progress;
  }

  private Child archive(String... arguments) {
    return Quorate.process(Quorate.command(List.of("archive"))).arguments(arguments).in(folder);
  }

  @Override
  public void start() throws InterruptedException {
    tenants.start();
    try {
      Files.createDirectories(folder);
      var _ = archive("key", "key").runChecked();
      archiver =
          Optional.of(
              archive("run", "--to=archive", "--key-file=key")
                  .arguments(tenants.rootOptions().toArray(String[]::new))
                  .log(folder.resolve("archiver.log"))
                  .start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void signal(String name) {
    try {
      Child.signal(archiver.orElseThrow(), name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void warmUp() throws InterruptedException {
    tenants.warmUp();
    awaitPoint();
    signal("STOP");
  }

  /// The first round must not pay for the changes of the warm-up.
  private void awaitPoint() {
    Instant now = Instant.now();
    LocalCluster.await(
        "a restore point with all keyspaces",
        () -> {
          try {
            Child.Result list =
                archive("list", "archive", "--key-file=key", "--keyspace=*", "--json").run();
            return Optional.of(list)
                .filter(result -> result.exitCode() == 0)
                .filter(result ->
                    JsonMapper.shared().readTree(result.output()).findValuesAsString("to").stream()
                        .anyMatch(end -> Instant.parse(end).isAfter(now)));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Override
  public Map<Metric, Double> measureRound() throws InterruptedException {
    Process process = archiver.orElseThrow();
    Duration before = processorTime(process);
    long begun = System.nanoTime();
    signal("CONT");
    Map<Metric, Double> sample = new EnumMap<>(tenants.measureRound());
    signal("STOP");
    sample.put(
        Metric.archiverCpuPercent,
        100.0 * processorTime(process).minus(before).toNanos() / (System.nanoTime() - begun));
    return sample;
  }

  private static Duration processorTime(Process process) {
    return process
        .info()
        .totalCpuDuration()
        .orElseThrow(() -> new CheckFailedException("the archiver has ended"));
  }

  /// The extraction shows that the archiver has kept up.
  @Override
  public Map<Metric, Double> finish() throws InterruptedException {
    Map<Metric, Double> totals = new EnumMap<>(tenants.finish());
    signal("CONT");
    awaitPoint();
    totals.put(Metric.archiverPeakMegabytes, peakMegabytes(archiver.orElseThrow()));
    signal("STOP");
    try {
      Files.readAllLines(folder.resolve("archiver.log")).forEach(progress);
      extract(totals);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return totals;
  }

  private void extract(Map<Metric, Double> totals) throws IOException, InterruptedException {
    Path log = folder.resolve("extract.log");
    long begun = System.nanoTime();
    Process extraction = archive("extract", "archive", "all.db", "--key-file=key").log(log).start();
    double peak = 0;
    while (!extraction.waitFor(PEAK_POLL)) {
      peak = Math.max(peak, peakMegabytes(extraction));
    }
    if (extraction.exitValue() != 0) {
      throw new CheckFailedException("the archive cannot be extracted: " + Files.readString(log));
    }
    totals.put(Metric.extractSeconds, (System.nanoTime() - begun) / 1e9);
    totals.put(Metric.extractPeakMegabytes, peak);
    totals.put(Metric.extractedMegabytes, Files.size(folder.resolve("all.db")) / 1e6);
  }

  /// 0 if the process has just ended.
  private static double peakMegabytes(Process process) {
    try {
      return ProcessNumbers.of(process.pid(), "status")
              .map(status -> status.bytes("VmHWM").orElse(0))
              .orElse(0L)
          / 1e6;
    } catch (UncheckedIOException _) {
      return 0;
    }
  }

  @Override
  public void close() {
    archiver.ifPresent(Process::destroyForcibly);
    tenants.close();
  }
}
