package io.quorate.bench.compare;

import io.quorate.bench.load.Tenant;
import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.testkit.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/// Finds out when each of many keyspaces accepts a write again.
///
/// A keyspace gets a put at each poll until one is acknowledged. A put does not wait for the one
/// before it, which may be lost with the former leader.
final class WriteProbes implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Bytes KEY = Bytes.utf8("probe");

  /// More puts would delay the elections that are measured.
  private static final int OUTSTANDING_MAX = 4;

  private final List<EtcdClient> members;
  private final List<Probe> probes;

  private record Probe(EtcdClient keyspace, Semaphore outstanding) {}

  WriteProbes(List<Endpoint> endpoints, List<Tenant> tenants) {
    this.members = endpoints.stream().map(at -> EtcdClient.of(at, TIMEOUT)).toList();
    this.probes =
        IntStream.range(0, tenants.size())
            .mapToObj(i -> members.get(i % members.size()).inKeyspace(tenants.get(i).name()))
            .map(keyspace -> new Probe(keyspace, new Semaphore(OUTSTANDING_MAX)))
            .toList();
  }

  /// For each keyspace, the milliseconds from a moment in the past until it has acknowledged a put
  /// that this call has sent.
  List<Double> awaitWrites(long sinceNanos) {
    Map<Probe, Double> millis = new ConcurrentHashMap<>();
    return LocalCluster.await(
        "a put in each keyspace",
        () -> {
          for (Probe probe : probes) {
            if (!millis.containsKey(probe) && probe.outstanding().tryAcquire()) {
              put(probe, () -> millis.putIfAbsent(probe, (System.nanoTime() - sinceNanos) / 1e6));
            }
          }
          return Optional.of(List.copyOf(millis.values()))
              .filter(all -> all.size() == probes.size());
        });
  }

  private static void put(Probe probe, Runnable acknowledged) {
    var _ =
        probe
            .keyspace()
            .putAsync(KEY, KEY)
            .thenAccept(outcome -> {
              if (outcome instanceof Outcome.Done<?>) {
                acknowledged.run();
              }
              probe.outstanding().release();
            });
  }

  @Override
  public void close() {
    members.forEach(EtcdClient::close);
  }
}
