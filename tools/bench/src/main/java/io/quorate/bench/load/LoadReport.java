package io.quorate.bench.load;

import io.quorate.bench.load.LoadProcess.Measurement;
import io.quorate.cli.process.Quorate;
import io.quorate.client.Failure;
import io.quorate.client.Latencies;
import io.quorate.client.LoadResult;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// The result of `quorate bench put`, `range` and `txn`.
///
/// @param latencyMicros of the requests that succeeded
/// @param failures the number of failed requests by reason
/// @param readsWithoutKey successful reads that found no key
/// @param clientCpuMicrosPerRequest processor time of the load generator itself
public record LoadReport(
    String workload,
    int clients,
    int connections,
    long succeeded,
    long failed,
    Map<String, Long> failures,
    long readsWithoutKey,
    double seconds,
    double requestsPerSecond,
    LatencyMicros latencyMicros,
    double clientCpuMicrosPerRequest) {
  public record LatencyMicros(
      double mean, double p50, double p90, double p99, double p999, double max) {
    static LatencyMicros of(Latencies latencies) {
      return new LatencyMicros(
          micros(latencies.mean()),
          micros(latencies.p50()),
          micros(latencies.p90()),
          micros(latencies.p99()),
          micros(latencies.p999()),
          micros(latencies.max()));
    }
  }

  public LoadReport {
    failures = Collections.unmodifiableMap(new LinkedHashMap<>(failures));
  }

  /// Measures once, with the processor time of this process.
  public static LoadReport measure(
      String workload, int clients, int connections, Measurement<LoadResult> load)
      throws InterruptedException {
    Duration before = Quorate.processorTime();
    LoadResult result = load.measure();
    Duration used = Quorate.processorTime().minus(before);
    Map<String, Long> failures = new LinkedHashMap<>();
    result.errors().forEach((failure, count) -> failures.put(failure.toString(), count));
    long requests = result.succeeded() + result.failed();
    return new LoadReport(
        workload,
        clients,
        connections,
        result.succeeded(),
        result.failed(),
        failures,
        result.missed(),
        result.elapsed().toNanos() / 1e9,
        result.throughput(),
        LatencyMicros.of(result.latencies()),
        requests == 0 ? 0 : micros(used) / requests);
  }

  /// The errors of a load with some answers that did not come.
  static Map<Failure, Long> missing(long answers) {
    return answers == 0
        ? Map.of()
        : Map.of(new Failure("DEADLINE_EXCEEDED", "no answer in time"), answers);
  }

  private static double micros(Duration duration) {
    return duration.toNanos() / 1e3;
  }

  public void print(PrintWriter out) {
    out.printf(
        "%s: %,d requests in %.2f s by %,d clients on %,d connections%n%n",
        workload, succeeded + failed, seconds, clients, connections);
    out.printf("  throughput  %,.0f requests/s%n", requestsPerSecond);
    out.printf(
        "  latency     mean %s, p50 %s, p90 %s, p99 %s, p99.9 %s, max %s%n",
        millis(latencyMicros.mean()),
        millis(latencyMicros.p50()),
        millis(latencyMicros.p90()),
        millis(latencyMicros.p99()),
        millis(latencyMicros.p999()),
        millis(latencyMicros.max()));
    out.printf("  client      %.1f us of processor time per request%n", clientCpuMicrosPerRequest);
    if (readsWithoutKey > 0) {
      out.printf("  not found   %,d reads%n", readsWithoutKey);
    }
    out.printf("  failed      %,d%n", failed);
    failures.forEach((failure, count) -> out.printf("    %,10d  %s%n", count, failure));
  }

  private static String millis(double micros) {
    return "%.2f ms".formatted(micros / 1e3);
  }
}
