package io.quorate.simulator.server.placement;

import io.quorate.protocol.NodeId;
import java.util.Collection;

/// The zones of the simulated machines.
public final class Zones {
  private static final int ZONES = 3;

  private Zones() {}

  public static String of(NodeId machine) {
    return "zone-" + machine.value() % ZONES;
  }

  static long count(Collection<NodeId> machines) {
    return machines.stream().map(Zones::of).distinct().count();
  }

  /// Whether a majority remains after the loss of any one zone.
  static boolean areAllDispensable(Collection<NodeId> voters) {
    return voters.stream()
        .allMatch(lost ->
            2 * voters.stream().filter(each -> of(each).equals(of(lost))).count() < voters.size());
  }
}
