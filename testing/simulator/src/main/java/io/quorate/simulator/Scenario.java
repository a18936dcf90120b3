package io.quorate.simulator;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Settings;
import java.time.Duration;
import java.util.List;

/// The complete input of a run. The same scenario gives the same run, byte for byte, on any
/// machine.
///
/// @param seed of everything random: delays, timeouts, lost messages, the requests of clients
/// @param nodes from 2 to 9
/// @param clients from 1 to 200
/// @param requestsPerSecond of all clients together, from 1 to 100,000
/// @param durationMillis how long faults occur; then all of them end
/// @param others the groups besides the first one
public record Scenario(
    long seed,
    int nodes,
    int clients,
    int requestsPerSecond,
    Workload.Kind workload,
    long durationMillis,
    Settings settings,
    List<ScheduledFault> faults,
    List<ExtraGroup> others) {
  static final int GROUPS_MOST = 100;
  private static final long REQUEST_BYTES_MAX = 1024;

  public Scenario {
    require("nodes", 2, nodes, 9);
    require("clients", 1, clients, 200);
    require("requestsPerSecond", 1, requestsPerSecond, 100_000);
    require("durationMillis", 1, durationMillis, Duration.ofDays(1).toMillis());
    if (clients * REQUEST_BYTES_MAX > settings.sizes().segmentBytes()) {
      throw new IllegalArgumentException(
          "the requests of %d clients do not fit into a log segment of %d bytes"
              .formatted(clients, settings.sizes().segmentBytes()));
    }
    faults = List.copyOf(faults);
    others = List.copyOf(others);
    require("groups", 1, 1 + others.size(), GROUPS_MOST);
    for (ExtraGroup other : others) {
      require("founders", 1, other.founders(), nodes);
    }
    for (ScheduledFault strike : faults) {
      if (strike.fault().highestNode() > nodes) {
        throw new IllegalArgumentException(
            "%d nodes are not enough for: %s".formatted(nodes, strike));
      }
    }
  }

  static void require(String name, long least, long value, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          "%s must be from %d to %d, not %d".formatted(name, least, most, value));
    }
  }

  public Duration duration() {
    return Duration.ofMillis(durationMillis);
  }

  /// A copy with the same faults, and other delays and requests.
  public Scenario withSeed(long other) {
    return new Scenario(
        other,
        nodes,
        clients,
        requestsPerSecond,
        workload,
        durationMillis,
        settings,
        faults,
        others);
  }

  Scenario withNodes(int fewer) {
    return new Scenario(
        seed,
        fewer,
        clients,
        requestsPerSecond,
        workload,
        durationMillis,
        settings,
        faults,
        others.stream().map(other -> other.withFounders(fewer)).toList());
  }

  Scenario withClients(int fewer, int perSecond) {
    return new Scenario(
        seed, nodes, fewer, perSecond, workload, durationMillis, settings, faults, others);
  }

  Scenario withDuration(long millis) {
    return new Scenario(
        seed, nodes, clients, requestsPerSecond, workload, millis, settings, faults, others);
  }

  /// A copy with other faults.
  public Scenario withFaults(List<ScheduledFault> fewer) {
    return new Scenario(
        seed, nodes, clients, requestsPerSecond, workload, durationMillis, settings, fewer, others);
  }

  /// A copy whose first group has another engine.
  public Scenario withEngine(EngineName engine) {
    return new Scenario(
        seed,
        nodes,
        clients,
        requestsPerSecond,
        workload,
        durationMillis,
        settings.withEngine(engine),
        faults,
        others);
  }

  /// A copy that begins with a new cluster.
  public Scenario withYoungCluster() {
    return new Scenario(
        seed,
        nodes,
        clients,
        requestsPerSecond,
        workload,
        durationMillis,
        settings.withAgeOf(0),
        faults,
        others);
  }

  Scenario withOthers(List<ExtraGroup> fewer) {
    return new Scenario(
        seed, nodes, clients, requestsPerSecond, workload, durationMillis, settings, faults, fewer);
  }
}
