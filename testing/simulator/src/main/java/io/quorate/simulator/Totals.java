package io.quorate.simulator;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.probe.Probe;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The sum of many runs. It is thread-safe.
public final class Totals {
  private long runs;
  private Duration simulated = Duration.ZERO;
  private long events;
  private long requests;
  private long faults;
  private final Map<Long, String> quorumLosses = new TreeMap<>();
  private final Set<EngineName> engines = EnumSet.noneOf(EngineName.class);
  private final Map<String, Long> outcomes = new TreeMap<>();
  private final Map<Probe, Long> reached = new EnumMap<>(Probe.class);

  public Totals() {}

  public synchronized void add(SimulationResult run) {
    runs++;
    engines.add(run.scenario().settings().engine());
    simulated = simulated.plus(run.simulated());
    events += run.events();
    requests += run.requests();
    faults += run.scenario().faults().size();
    run.quorumLoss().ifPresent(why -> quorumLosses.put(run.scenario().seed(), why));
    run.outcomes().forEach((outcome, count) -> outcomes.merge(outcome, count, Long::sum));
    run.reached().forEach((probe, count) -> reached.merge(probe, count, Long::sum));
  }

  public synchronized long runs() {
    return runs;
  }

  /// The virtual time of all runs together.
  public synchronized Duration simulated() {
    return simulated;
  }

  public synchronized long events() {
    return events;
  }

  public synchronized long requests() {
    return requests;
  }

  public synchronized long faults() {
    return faults;
  }

  /// The seeds of the runs in which too many disks were lost to recover, with the reasons.
  public synchronized Map<Long, String> quorumLosses() {
    return new TreeMap<>(quorumLosses);
  }

  public synchronized Map<String, Long> outcomes() {
    return new TreeMap<>(outcomes);
  }

  public synchronized Map<Probe, Long> reached() {
    return new EnumMap<>(reached);
  }

  /// The probes that no run has reached, of those that apply to the engines that were run.
  public synchronized List<Probe> neverReached() {
    return Arrays.stream(Probe.values())
        .filter(probe -> engines.stream().anyMatch(probe::concerns))
        .filter(probe -> !reached.containsKey(probe))
        .toList();
  }
}
