package io.quorate.protocol.commit;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.NodeId;
import java.util.Comparator;
import org.apiguardian.api.API;

/// Identifies a transaction. Its owner, the coordinator that has begun it, numbers its transactions
/// within an epoch that no other coordinator has, so ids are never used again.
///
/// @param epoch a new one after each start of the owner; see
///   [io.quorate.protocol.commit.decisionlog.DecisionLog]
@API(status = STABLE)
public record TransactionId(NodeId owner, long epoch, long sequence)
    implements Comparable<TransactionId> {
  private static final Comparator<TransactionId> ORDER =
      Comparator.comparing(TransactionId::owner)
          .thenComparingLong(TransactionId::epoch)
          .thenComparingLong(TransactionId::sequence);

  @Override
  public int compareTo(TransactionId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return owner + "/" + epoch + "/" + sequence;
  }
}
