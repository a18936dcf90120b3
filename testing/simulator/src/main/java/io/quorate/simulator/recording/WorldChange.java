package io.quorate.simulator.recording;

import static java.util.stream.Collectors.joining;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.fault.ClockFault;
import io.quorate.simulator.fault.DiskFault;
import io.quorate.simulator.fault.Fault;
import io.quorate.simulator.fault.NetworkFault;
import io.quorate.simulator.fault.ProcessFault;
import io.quorate.simulator.fault.ScheduledFault;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Adds a fault to the scenario of a simulated cluster, or runs it with the other engine. All links
/// share one random generator, so chance differs everywhere after the fault.
final class WorldChange {
  private static final int SLOW_SYNC_MICROS = 100_000;
  private static final String ENGINE = "engine ";

  private WorldChange() {}

  /// @throws IllegalArgumentException if the action is neither `crash 1 2s` nor `engine raft`
  static Scenario apply(Scenario scenario, Source.Change change) {
    if (change.action().startsWith(ENGINE)) {
      return scenario.withEngine(engine(change.action().substring(ENGINE.length())));
    }
    List<String> words = List.of(change.action().strip().split("\\s+"));
    if (words.size() != 3 || !words.get(1).matches("\\d") || !words.get(2).matches("\\d{1,3}s")) {
      throw new IllegalArgumentException(
          "'%s' is no fault such as 'crash 1 2s'".formatted(change.action()));
    }
    int node = Integer.parseInt(words.get(1));
    int seconds = Integer.parseInt(words.get(2).replace("s", ""));
    List<ScheduledFault> faults = new ArrayList<>(scenario.faults());
    faults.add(
        new ScheduledFault(
            microsAfter(scenario, change.after()),
            seconds * 1_000_000L,
            fault(words.getFirst(), node, seconds * 1_000_000)));
    return scenario.withFaults(faults);
  }

  private static EngineName engine(String word) {
    return Stream.of(EngineName.values())
        .filter(each -> each.word().equals(word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "engine '%s' is invalid: expected %s"
                    .formatted(
                        word,
                        Stream.of(EngineName.values())
                            .map(EngineName::word)
                            .collect(joining(" or ")))));
  }

  private static Fault fault(String name, int node, int micros) {
    return switch (name) {
      case "crash" -> new ProcessFault.Kill(node);
      case "cut" -> new NetworkFault.Partition(List.of(node));
      case "pause" -> new ClockFault.Pause(node, micros);
      case "slow-disk" -> new DiskFault.SlowSyncs(node, SLOW_SYNC_MICROS);
      case "power" -> new ProcessFault.PowerLoss(node, false);
      default ->
          throw new IllegalArgumentException(
              "fault '%s' is invalid: expected crash, cut, pause, slow-disk or power"
                  .formatted(name));
    };
  }

  /// The time of an event. Only a run tells it.
  private static long microsAfter(Scenario scenario, int event) {
    long[] found = {0, 0};
    Simulation.run(
        scenario,
        List.of(),
        (at, _, _, _, _, _) -> {
          if (found[0]++ <= event) {
            found[1] = at / 1000;
          }
        });
    return found[1];
  }
}
