package io.quorate.verify;

import io.quorate.testkit.ServerProcess;
import java.util.List;

/// Processes that end, or do not run for a while.
final class ProcessFaults {
  private ProcessFaults() {}

  /// SIGKILL for one node, which starts again.
  static Fault.Happening kill(FaultTarget target) {
    ServerProcess node = target.anyNode();
    node.kill();
    return new Fault.Happening("%s is killed".formatted(node.name()), node::start);
  }

  /// A process that does not run for a while, for example because its machine swaps.
  static Fault.Happening pause(FaultTarget target) {
    ServerProcess node = target.anyNode();
    node.signal("STOP");
    return new Fault.Happening("%s is paused".formatted(node.name()), () -> node.signal("CONT"));
  }

  /// SIGKILL for all nodes at once.
  static Fault.Happening restart(FaultTarget target) {
    List<ServerProcess> nodes = target.cluster().nodes();
    nodes.forEach(ServerProcess::kill);
    return new Fault.Happening(
        "all nodes are killed", false, () -> nodes.forEach(ServerProcess::start));
  }

  /// One node ends in order, and starts again with the present build. There is no way back: an
  /// earlier build may not know what the present one has stored.
  static Fault.Happening upgrade(FaultTarget target) {
    List<ServerProcess> earlier = target.earlierNodes();
    ServerProcess node =
        earlier.isEmpty() ? target.anyNode() : earlier.get(target.random().nextInt(earlier.size()));
    node.stop();
    return new Fault.Happening(
        (earlier.isEmpty() ? "%s is restarted" : "%s is upgraded").formatted(node.name()),
        () -> target.cluster().withCommand(node, target.builds().getLast()).start());
  }
}
