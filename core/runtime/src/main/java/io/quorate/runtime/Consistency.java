package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Duration;
import org.apiguardian.api.API;

/// What a query may see.
@API(status = STABLE)
public sealed interface Consistency {
  /// Everything that was acknowledged anywhere before the query began. Needs a leader and a quorum.
  Consistency LINEARIZABLE = new Linearizable();

  /// The state of this replica, immediately, however old it may be. Needs no other node.
  Consistency SERIALIZABLE = new Serializable();

  /// Everything that was acknowledged anywhere earlier than `bound` before the query began. Needs
  /// no other node while this replica knows its state to be that new, and otherwise the same as a
  /// linearizable query. The bound is measured by this node's clock alone, so clocks need not
  /// agree.
  ///
  /// @throws IllegalArgumentException if the bound is negative
  static Consistency notOlderThan(Duration bound) {
    return new Bounded(bound);
  }

  /// See [Consistency#LINEARIZABLE].
  record Linearizable() implements Consistency {}

  /// See [Consistency#SERIALIZABLE].
  record Serializable() implements Consistency {}

  /// See [Consistency#notOlderThan].
  record Bounded(Duration bound) implements Consistency {
    public Bounded {
      if (bound.isNegative()) {
        throw new IllegalArgumentException("the staleness bound must not be negative: " + bound);
      }
    }
  }
}
