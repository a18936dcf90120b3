package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.NodeId;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apiguardian.api.API;

/// Replicas of a group have different states, although they have applied the same log.
///
/// @param index the entry after which this was first seen
/// @param nodes the replicas that differ from a majority of the voters; if no state has a majority,
///   all replicas that differ from one another
/// @param decided whether a majority has the same state
@API(status = STABLE)
public record Divergence(long index, SortedSet<NodeId> nodes, boolean decided) {
  public Divergence {
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }

  public Divergence with(Collection<NodeId> more) {
    SortedSet<NodeId> all = new TreeSet<>(nodes);
    all.addAll(more);
    return new Divergence(index, all, decided);
  }

  @Override
  public String toString() {
    return decided
        ? "after entry %d the state of %s differs from that of a majority".formatted(index, nodes)
        : "after entry %d the states of %s differ, and no majority agrees".formatted(index, nodes);
  }
}
