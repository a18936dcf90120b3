package io.quorate.verify;

import io.quorate.testkit.ServerProcess;
import io.quorate.workloads.Happening;
import java.util.List;

/// Processes that end, or do not run for a while.
final class ProcessFaults {
  private ProcessFaults() {}

  /// A process that does not run for a while, for example because its machine swaps.
  static Happening pause(FaultTarget target) {
    ServerProcess node = target.anyNode();
    node.signal("STOP");
    return new Happening("%s is paused".formatted(node.name()), () -> node.signal("CONT"));
  }

  /// One node ends in order, and starts again with the present build. There is no way back: an
  /// earlier build may not know what the present one has stored.
  static Happening upgrade(FaultTarget target) {
    List<ServerProcess> earlier = target.earlierNodes();
    ServerProcess node =
        earlier.isEmpty() ? target.anyNode() : earlier.get(target.random().nextInt(earlier.size()));
    target.stop(node);
    return new Happening(
        (earlier.isEmpty() ? "%s is restarted" : "%s is upgraded").formatted(node.name()),
        () -> target.cluster().withCommand(node, target.builds().getLast()).start());
  }
}
