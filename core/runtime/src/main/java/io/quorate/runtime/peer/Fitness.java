package io.quorate.runtime.peer;

import io.quorate.protocol.NodeId;

/// How well a node or one of its replicas makes progress, compared with the others. The best comes
/// first. No decision of a protocol depends on it.
public enum Fitness {
  FIT,
  /// It works again, but gets no further leaderships or replicas yet.
  RECOVERING,
  /// Fitter nodes take its work.
  IMPAIRED,
  /// As [#IMPAIRED], and it cannot finish the work that it has begun.
  STALLED;

  /// The fitness of all replicas, as the host of a node knows it.
  public interface OfReplicas {
    OfReplicas ALL_FIT = (_, _) -> FIT;

    Fitness of(long group, NodeId member);

    /// Whether a member stops or drains, however fit it is.
    default boolean isLeaving(NodeId member) {
      return false;
    }
  }

  public boolean isBetterThan(Fitness other) {
    return compareTo(other) < 0;
  }

  public boolean isImpaired() {
    return !isBetterThan(IMPAIRED);
  }
}
