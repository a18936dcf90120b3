package io.quorate.simulator.server.inprocess;

import io.quorate.server.ServerCore;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.flags.ZooKeeperOptions;
import io.quorate.zookeeper.ZooKeeperPort;
import java.time.Duration;
import java.util.concurrent.Executor;

/// Serves ZooKeeper's clients in the same process. All methods must be called on the thread of the
/// server's node.
public final class NodePort {
  /// How often [#tick] has to be called.
  public static final Duration TICK = ZooKeeperPort.TICK;

  private final ZooKeeperPort port;

  /// @param readers executes reads that may need the disk
  public NodePort(ServerCore core, Executor readers) {
    this.port =
        new ZooKeeperPort(
            ZooKeeperOptions.defaults(), core.portHost(ServerLimits.ofProcess(), readers));
  }

  public void tick() {
    port.tick();
  }

  /// @param now in nanoseconds
  public NodeConnection connect(long now) {
    return new NodeConnection(port, now);
  }
}
