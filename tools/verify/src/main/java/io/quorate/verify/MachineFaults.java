package io.quorate.verify;

import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.verify.agent.MachineFault;
import io.quorate.workloads.Happening;
import java.util.List;
import java.util.Optional;

/// Disks and clocks that fail.
final class MachineFaults {
  /// What lets a disk or a clock fail: the agent in the server, or a tool outside of it.
  @FunctionalInterface
  interface Machines {
    void cause(long pid, MachineFault fault);
  }

  private MachineFaults() {}

  /// Nodes end, and lose what they have not synced.
  static Happening losePower(FaultTarget target) {
    List<ServerProcess> nodes = target.oneOrAll();
    endWithoutPower(target, nodes);
    return new Happening(
        "%s loses power".formatted(FaultTarget.names(nodes)),
        nodes.size() == 1,
        () -> nodes.forEach(ServerProcess::start));
  }

  private static void endWithoutPower(FaultTarget target, List<ServerProcess> nodes) {
    cause(target, nodes, MachineFault.POWER_LOSS);
    for (ServerProcess node : nodes) {
      var _ =
          LocalCluster.await(
              node.name() + " to end", () -> Optional.of(node).filter(each -> !each.isAlive()));
    }
  }

  static Happening slowSyncs(FaultTarget target) {
    return forAWhile(target, MachineFault.SLOW_SYNCS, "%s has a slow disk");
  }

  /// The disk does not sync any more. After that a server must not go on, so it is restarted.
  static Happening failedSyncs(FaultTarget target) {
    ServerProcess node = target.anyNode();
    cause(target, List.of(node), MachineFault.FAILED_SYNCS);
    return new Happening(
        "%s cannot sync its disk".formatted(node.name()),
        () -> {
          node.kill();
          node.start();
        });
  }

  static Happening fullDisk(FaultTarget target) {
    return forAWhile(target, MachineFault.FULL_DISK, "%s has a full disk");
  }

  /// The disk is still full when the server starts again. It may refuse to start until there is
  /// space.
  static Happening staysFull(FaultTarget target) {
    ServerProcess node = target.anyNode();
    cause(target, List.of(node), MachineFault.FULL_DISK);
    return new Happening(
        "%s has a full disk, also after a restart".formatted(node.name()),
        () -> {
          node.kill();
          node.start();
          cause(target, List.of(node), MachineFault.FULL_DISK);
          var _ =
              LocalCluster.await(
                  node.name() + " to answer or to end",
                  () ->
                      Optional.of(node)
                          .filter(
                              each -> !each.isAlive() || LocalCluster.status(each).isPresent()));
          cause(target, List.of(node), MachineFault.NONE);
          if (!node.isAlive()) {
            node.start();
          }
        });
  }

  static Happening wrongTime(FaultTarget target) {
    return forAWhile(target, MachineFault.WRONG_TIME, "the clock of %s is an hour late");
  }

  /// The disks only pretend to sync, until the power fails.
  static Happening lostSyncs(FaultTarget target) {
    List<ServerProcess> nodes = target.cluster().nodes();
    cause(target, nodes, MachineFault.LOST_SYNCS);
    return new Happening(
        "no disk syncs, and then each node loses power",
        false,
        () -> {
          endWithoutPower(target, nodes);
          nodes.forEach(ServerProcess::start);
        });
  }

  private static Happening forAWhile(FaultTarget target, MachineFault fault, String words) {
    List<ServerProcess> nodes = target.oneOrAll();
    cause(target, nodes, fault);
    return new Happening(
        words.formatted(FaultTarget.names(nodes)),
        nodes.size() == 1,
        () -> cause(target, nodes, MachineFault.NONE));
  }

  private static void cause(FaultTarget target, List<ServerProcess> nodes, MachineFault fault) {
    nodes.forEach(node -> target.machines().cause(node.pid(), fault));
  }
}
