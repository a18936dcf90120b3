package io.quorate.simulator.defect;

import io.quorate.protocol.NodeId;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Pace;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// The wall clocks of the simulated machines, for a planted defect that reads them. No port shows
/// them to a node.
public final class WallClocks implements Observer {
  private static final Map<NodeId, LongSupplier> CLOCKS = new ConcurrentHashMap<>();

  public WallClocks() {}

  @Override
  public void onStart(Member member) {
    Pace pace = member.machine().pace();
    long origin = pace.wallClock() - member.time();
    CLOCKS.put(member.id(), () -> pace.wallClock() - origin);
  }

  /// The wall clock of the node's machine, in nanoseconds. It equals the node's time until it
  /// jumps.
  public static long now(NodeId node) {
    return Objects.requireNonNull(CLOCKS.get(node)).getAsLong();
  }
}
