package io.quorate.checker.transaction;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.List;
import java.util.Locale;
import org.apiguardian.api.API;

/// The isolation levels of transactions. Names and definitions follow Adya ("Weak consistency: a
/// generalized theory and optimistic implementations for distributed transactions"), Bailis et al.
/// ("Highly available transactions") and Biswas and Enea ("On the complexity of checking
/// transactional consistency").
///
/// Not every level is comparable with every other: `serializable` allows a client to see an older
/// state than before, which `read-atomic` does not.
@API(status = STABLE)
public enum Isolation {
  /// The writes of transactions have one order.
  READ_UNCOMMITTED,
  /// Also, no transaction reads what was not committed, and reads form no circle.
  READ_COMMITTED,
  /// Also, a transaction that has seen a write of another one sees all of its writes from then on.
  MONOTONIC_ATOMIC_VIEW,
  /// Also, a transaction sees these writes from its beginning, and those of its client's earlier
  /// transactions.
  READ_ATOMIC,
  /// Also, a transaction has seen all that these transactions had seen.
  CAUSAL_CONVERGENT,
  /// A transaction reads the state at one moment, and no other one writes the same key between this
  /// moment and its commit.
  SNAPSHOT_ISOLATION,
  /// Transactions take effect one after the other.
  SERIALIZABLE,
  /// Snapshot isolation, and a client's transaction sees the client's earlier ones.
  STRONG_SESSION_SNAPSHOT_ISOLATION,
  /// Serializable, and the transactions of each client take effect in their order.
  STRONG_SESSION_SERIALIZABLE,
  /// Snapshot isolation, and a transaction sees all that had ended before its call.
  STRONG_SNAPSHOT_ISOLATION,
  /// Serializable, and a transaction takes effect between its call and its end.
  STRICT_SERIALIZABLE;

  /// The name, such as `strict-serializable`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Whether the level needs the times of calls and ends, which some files do not have.
  public boolean needsRealTime() {
    return this == STRONG_SNAPSHOT_ISOLATION || this == STRICT_SERIALIZABLE;
  }

  /// Whether the order of a client's transactions matters.
  public boolean needsSessions() {
    return implies(READ_ATOMIC);
  }

  /// Whether the other level allows every history that this one allows.
  public boolean implies(Isolation other) {
    return this == other || nextWeaker().stream().anyMatch(each -> each.implies(other));
  }

  /// Whether transactions read and write at different moments.
  boolean isSnapshotIsolation() {
    return implies(SNAPSHOT_ISOLATION) && !implies(SERIALIZABLE);
  }

  /// The strongest level that differs only in the order of transactions that it has to respect.
  ///
  /// @param timed whether times are known
  Isolation withOrder(boolean timed) {
    return switch (this) {
      case SNAPSHOT_ISOLATION ->
          timed ? STRONG_SNAPSHOT_ISOLATION : STRONG_SESSION_SNAPSHOT_ISOLATION;
      case SERIALIZABLE -> timed ? STRICT_SERIALIZABLE : STRONG_SESSION_SERIALIZABLE;
      default -> this;
    };
  }

  /// The strongest of the weaker levels.
  public List<Isolation> nextWeaker() {
    return switch (this) {
      case READ_UNCOMMITTED -> List.of();
      case READ_COMMITTED -> List.of(READ_UNCOMMITTED);
      case MONOTONIC_ATOMIC_VIEW -> List.of(READ_COMMITTED);
      case READ_ATOMIC, SNAPSHOT_ISOLATION -> List.of(MONOTONIC_ATOMIC_VIEW);
      case CAUSAL_CONVERGENT -> List.of(READ_ATOMIC);
      case SERIALIZABLE -> List.of(SNAPSHOT_ISOLATION);
      case STRONG_SESSION_SNAPSHOT_ISOLATION -> List.of(SNAPSHOT_ISOLATION, CAUSAL_CONVERGENT);
      case STRONG_SESSION_SERIALIZABLE -> List.of(SERIALIZABLE, STRONG_SESSION_SNAPSHOT_ISOLATION);
      case STRONG_SNAPSHOT_ISOLATION -> List.of(STRONG_SESSION_SNAPSHOT_ISOLATION);
      case STRICT_SERIALIZABLE -> List.of(STRONG_SESSION_SERIALIZABLE, STRONG_SNAPSHOT_ISOLATION);
    };
  }
}
