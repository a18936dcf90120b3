package io.quorate.simulator.defect;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.ExtraGroup;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.event.RandomStreams;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.defect.DefectSettings;
import io.quorate.testsupport.defect.PlantedDefect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Draws the scenarios of a cluster that the faults and [DefectSettings] of a defect describe.
public final class DefectScenarios {
  /// A log segment has this much room for each client.
  private static final int SEGMENT_BYTES_PER_CLIENT = 1024;

  private static final long MOVE_MICROS = 100_000;

  private final DefectSettings numbers;
  private final List<FaultKind> kinds;
  private final EngineName engine;

  DefectScenarios(PlantedDefect defect) {
    this(
        defect.faults().isEmpty()
            ? List.copyOf(FaultKind.defaults())
            : defect.faults().stream().map(FaultKind::of).toList(),
        defect.settings(),
        defect.settings().is("multi-paxos") ? EngineName.MULTI_PAXOS : EngineName.RAFT);
  }

  public DefectScenarios(List<FaultKind> kinds, DefectSettings numbers, EngineName engine) {
    this.numbers = numbers;
    this.kinds = kinds;
    this.engine = engine;
  }

  public Scenario of(long seed) {
    Scenario drawn = swarm().scenario(seed);
    RandomGenerator random = new RandomStreams(seed).next("steering");
    List<ScheduledFault> faults =
        new ArrayList<>(numbers.get("lasts") > 0 ? steadyFaults(random) : drawn.faults());
    List<ExtraGroup> others =
        new ArrayList<>(numbers.get("drops") > 0 ? droppedGroups(random) : drawn.others());
    if (numbers.get("moving") > 0) {
      others.addAll(
          Collections.nCopies(
              numbers.get("moving"), new ExtraGroup(engine, 3, 0, 0, 4, 100, Workload.Kind.KEYS)));
      for (long at = 0; at < 1000L * numbers.get("millis"); at += MOVE_MICROS) {
        faults.add(new ScheduledFault(at, 0, FaultKind.MOVE.draw(random, drawn.nodes(), 1)));
      }
    }
    return new Scenario(
        seed,
        drawn.nodes(),
        drawn.clients(),
        drawn.requestsPerSecond(),
        drawn.workload(),
        drawn.durationMillis(),
        drawn.settings(),
        faults,
        others);
  }

  private Swarm swarm() {
    return new Swarm(
        Optional.of(numbers.get("nodes")),
        Optional.of(numbers.get("clients")),
        Optional.of(numbers.get("rate")),
        workload(),
        Optional.of((long) numbers.get("millis")),
        Optional.of(settings()),
        Optional.of(numbers.get("every")),
        engine,
        Set.copyOf(kinds),
        Optional.of(numbers.get("groups") - 1));
  }

  /// Faults of all the kinds at full severity. A swarm would leave out some kinds in most runs, and
  /// let faults last so long that the cluster makes little progress.
  private List<ScheduledFault> steadyFaults(RandomGenerator random) {
    long every = 1000L * numbers.get("every");
    List<ScheduledFault> faults = new ArrayList<>();
    for (long at = every; at < 1000L * numbers.get("millis"); at += every) {
      FaultKind kind = kinds.get(random.nextInt(kinds.size()));
      faults.add(
          new ScheduledFault(
              at - random.nextLong(every / 2),
              random.nextLong(2000L * numbers.get("lasts")),
              kind.draw(random, numbers.get("nodes"), 1)));
    }
    return faults;
  }

  /// Busy groups on all nodes, which are dropped in the middle of the run.
  private List<ExtraGroup> droppedGroups(RandomGenerator random) {
    int millis = numbers.get("millis");
    List<ExtraGroup> groups = new ArrayList<>();
    for (int i = 0; i < numbers.get("drops"); i++) {
      long dropped = random.nextLong(millis / 2, 3 * millis / 4);
      groups.add(
          new ExtraGroup(engine, numbers.get("nodes"), 0, dropped, 8, 200, Workload.Kind.KEYS));
    }
    return groups;
  }

  private Optional<Workload.Kind> workload() {
    return Workload.Kind.ofGroups().stream()
        .filter(kind -> numbers.is(kind.name().toLowerCase(Locale.ROOT)))
        .findFirst();
  }

  /// Small limits and short times, except for the given ones.
  private Settings settings() {
    Settings.Times times = Settings.TIGHT.times();
    Settings.Sizes sizes = Settings.TIGHT.sizes();
    int clients = numbers.get("clients");
    return new Settings(
            engine,
            Settings.TIGHT.quorums(),
            new Settings.Times(
                numbers.get("election"),
                numbers.get("heartbeat"),
                times.requestMillis(),
                times.sessionIdleMillis()),
            new Settings.Sizes(
                Math.max(sizes.requestsMax(), clients),
                numbers.get("open-sessions"),
                numbers.get("append"),
                numbers.get("window"),
                Math.max(sizes.segmentBytes(), clients * SEGMENT_BYTES_PER_CLIENT),
                numbers.get("snapshot"),
                numbers.get("log-memory"),
                numbers.is("keeps-log")),
            numbers.get("lease"),
            numbers.is("quiesces"))
        .withUpgrade(
            numbers.is("upgrade") || numbers.get("moving") > 0
                ? Settings.Upgrade.AT_START
                : Settings.Upgrade.NONE);
  }
}
