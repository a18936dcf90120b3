package io.quorate.simulator.defect;

import io.quorate.protocol.NodeId;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// The wall clocks of the simulated machines, for a planted defect that reads them. No port shows
/// them to a node.
public final class WallClocks implements Observer {
  private static final Map<NodeId, Machine> MACHINES = new ConcurrentHashMap<>();

  public WallClocks() {}

  @Override
  public void onStart(Member member) {
    MACHINES.put(member.id(), member.machine());
  }

  /// The wall clock of the node's machine, in nanoseconds since 1970.
  public static long now(NodeId node) {
    return Objects.requireNonNull(MACHINES.get(node)).pace().wallClock();
  }
}
