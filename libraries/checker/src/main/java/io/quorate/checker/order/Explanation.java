package io.quorate.checker.order;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Operation;
import io.quorate.checker.specification.Specification;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// Explains why a counter-example has no legal order: in which states the object can be when the
/// last operation takes effect.
final class Explanation {
  private static final int STATES_SHOWN = 4;
  private static final Duration TIME_MAX = Duration.ofSeconds(1);

  private Explanation() {}

  /// @param operations few ones without a legal order
  /// @param kind which orders were searched, as a part of a sentence
  static <S> CounterExample of(
      Specification<S> specification,
      List<Operation> operations,
      Function<List<Operation>, Frontier> front,
      String kind,
      Budget budget) {
    Operation last =
        operations.stream()
            .filter(each -> !each.pending())
            .max(Comparator.comparingInt(Operation::answer))
            .orElseThrow();
    Probe<S> probe = new Probe<>(specification, last);
    SearchResult outcome =
        new WingGongSearch<>(probe, front.apply(operations), budget.atMost(TIME_MAX)).run();
    boolean complete = outcome instanceof SearchResult.NoOrder;
    if (!complete || probe.fits || probe.states.isEmpty() || probe.states.size() > STATES_SHOWN) {
      return new CounterExample(
          operations,
          "No order %s allows all of these %d operations.".formatted(kind, operations.size()));
    }
    return new CounterExample(
        operations,
        "Process %d's \"%s\" fits nowhere: in every order %s the object then %s."
            .formatted(last.process(), last, kind, String.join(" or ", probe.states)),
        Optional.of(last));
  }

  /// Behaves as the object does, but rejects one operation and collects the states in which that
  /// could have taken effect.
  private static final class Probe<S> implements Specification<S> {
    private final Specification<S> specification;
    private final Operation probed;
    private final Set<String> states = new TreeSet<>();
    private boolean fits;

    Probe(Specification<S> specification, Operation probed) {
      this.specification = specification;
      this.probed = probed;
    }

    @Override
    public S initial() {
      return specification.initial();
    }

    @Override
    public Optional<S> apply(S state, Operation operation) {
      Optional<S> after = specification.apply(state, operation);
      if (!operation.equals(probed)) {
        return after;
      }
      states.add(specification.describe(state));
      fits |= after.isPresent();
      return Optional.empty();
    }
  }
}
