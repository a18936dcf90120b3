package io.quorate.simulator.server.placement;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Counts what has happened to the replicas of a group. A run without moves proves nothing.
public final class MoveCounter implements Observer.OnSubmit {
  private final Consumer<String> count;
  private final Set<NodeId> released = new TreeSet<>();

  public MoveCounter(Consumer<String> count) {
    this.count = count;
  }

  @Override
  public void onSubmit(Member member, NodeRecord record) {
    if (Member.releasesReplica(record)) {
      if (released.add(member.id())) {
        count.accept("replicas released");
      }
    } else if (released.remove(member.id())) {
      count.accept("replicas returned");
    }
  }
}
