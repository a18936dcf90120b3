package io.quorate.transaction;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import java.util.List;
import org.apiguardian.api.API;

/// A transaction that is prepared in a keyspace, or committed and not completed.
///
/// @param metadata of the prepared transaction; without participants if it is unknown
/// @param preparedIn the keyspaces that wait for the outcome
/// @param decision as the decision log has it
@API(status = STABLE)
public record Unfinished(
    TransactionId id,
    TransactionMetadata metadata,
    List<String> preparedIn,
    DecisionLogAnswer decision) {
  public Unfinished {
    preparedIn = List.copyOf(preparedIn);
  }
}
