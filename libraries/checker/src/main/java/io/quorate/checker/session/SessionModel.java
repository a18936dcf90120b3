package io.quorate.checker.session;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.Registers;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.apiguardian.api.API;

/// Some session guarantees for registers: all replicas apply the writes in one order, and each read
/// returns the last write to its key among those that its client must have seen, or a later one.
///
/// All four guarantees together are causal convergence.
///
/// @param guarantees at least one
@API(status = STABLE)
public record SessionModel(Set<SessionGuarantee> guarantees, Registers<?> registers)
    implements Model {
  public SessionModel {
    guarantees = Set.copyOf(guarantees);
    if (guarantees.isEmpty()) {
      throw new IllegalArgumentException("a session model needs a guarantee");
    }
  }

  @Override
  public Optional<String> objection(Operation operation) {
    return Observations.objection(registers, operation);
  }

  @Override
  public Verdict check(History history, Limit limit) {
    Set<SessionGuarantee> all = EnumSet.copyOf(guarantees);
    return new Observations(registers, history.operations())
        .decide((steps, isTimeUp) -> new WriteOrder(steps, all, isTimeUp).violation(), limit);
  }
}
