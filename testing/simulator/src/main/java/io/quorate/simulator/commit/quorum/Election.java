package io.quorate.simulator.commit.quorum;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.LogRecord;
import java.util.Comparator;

/// The election number of a coordinator in one transaction. The owner has number 1. A coordinator
/// that takes over chooses a higher one, and makes it durable first, so that it never uses it again
/// after a crash. No two coordinators have the same.
public record Election(long number, NodeId coordinator) implements LogRecord, Comparable<Election> {
  /// Lower than all others.
  public static final Election NONE = new Election(0, new NodeId(0));

  private static final Comparator<Election> ORDER =
      Comparator.comparingLong(Election::number).thenComparing(Election::coordinator);

  @Override
  public int compareTo(Election other) {
    return ORDER.compare(this, other);
  }

  public boolean isAbove(Election other) {
    return compareTo(other) > 0;
  }

  @Override
  public String toString() {
    return number + "." + coordinator;
  }
}
