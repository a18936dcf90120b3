package io.quorate.checker.session;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.Registers;
import java.util.Locale;
import java.util.Optional;
import org.apiguardian.api.API;

/// Causal consistency of registers without an order of all writes, so that replicas may disagree
/// about concurrent ones for ever. [SessionModel] with all guarantees is causal consistency with
/// one order.
///
/// Definitions and names follow Bouajjani et al., "On verifying causal consistency".
@API(status = STABLE)
public record CausalModel(Kind kind, Registers<?> registers) implements Model {
  /// What clients may rely on.
  public enum Kind {
    /// A read returns a value that no other write has replaced which the client must have seen. It
    /// may see concurrent writes in another order each time.
    WEAK,
    /// In addition, each client sees all writes in one order.
    MEMORY,
    /// Each client sees all writes in one order, which keeps only the order of each process (Lipton
    /// and Sandberg, "PRAM: a scalable shared memory"). So effects can be visible before causes.
    PRAM;

    /// The name, such as `causal-memory`.
    public String word() {
      return this == PRAM ? "pram" : "causal-" + name().toLowerCase(Locale.ROOT);
    }
  }

  @Override
  public Optional<String> objection(Operation operation) {
    return Observations.objection(registers, operation);
  }

  @Override
  public Verdict check(History history, Limit limit) {
    return new Observations(registers, history.operations())
        .decide((steps, isTimeUp) -> new CausalSearch(steps, isTimeUp).violation(kind), limit);
  }
}
