package io.quorate.checker.order;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.CounterExample;
import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.FifoQueue;
import io.quorate.checker.specification.Keyed;
import io.quorate.checker.specification.Registers;
import io.quorate.checker.specification.Specification;
import io.quorate.checker.transaction.RegisterOperations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;

/// Sequential consistency: all operations seem to take effect in one order, which keeps the order
/// of the calls of each process (Lamport, "How to make a multiprocessor computer that correctly
/// executes multiprocess programs").
///
/// Sequential consistency is not local, so the parts of an object are searched together. Deciding
/// it is hard even if each value is written once.
///
/// @param specification the sequential behaviour of the object
@API(status = STABLE)
public record Sequential(Specification<?> specification) implements Model {
  /// The core for transactions decides most histories of registers. If values are repeated, the
  /// search through states can be faster. So both get a short time in turn, and then a longer one.
  private static final Duration FIRST_SLICE = Duration.ofMillis(200);

  @Override
  public Optional<String> objection(Operation operation) {
    return specification.objection(operation);
  }

  @Override
  public Verdict check(History history, Limit limit) {
    return new Sequential(specification.of(history.operations())).checkAll(history, limit);
  }

  private Verdict checkAll(History history, Limit limit) {
    List<Operation> all = history.operations();
    Budget budget = new Budget(limit);
    if (specification instanceof Registers<?> registers && !Lists.areAmbiguous(all, registers)) {
      for (Duration slice = FIRST_SLICE; !budget.isTimeUp(); slice = slice.multipliedBy(4)) {
        Budget part = budget.atMost(slice);
        Verdict verdict = RegisterOperations.check(registers, all, false, part.left());
        if (verdict instanceof Verdict.Violated violated) {
          return new Verdict.Violated(
              new Witnesses(registers, all).addTo(violated.counterExample()));
        }
        if (verdict instanceof Verdict.Holds) {
          return verdict;
        }
        SearchResult result = search(all, budget.atMost(slice));
        if (!(result instanceof SearchResult.LimitReached)) {
          return verdict(result, all, limit);
        }
      }
    }
    return verdict(search(all, budget), all, limit);
  }

  private Verdict verdict(SearchResult result, List<Operation> all, Limit limit) {
    int answered = (int) all.stream().filter(each -> !each.pending()).count();
    if (result instanceof SearchResult.LimitReached reached) {
      return new Verdict.Undecided(reached.limit(), reached.ordered(), answered);
    }
    return result instanceof SearchResult.NoOrder
        ? new Verdict.Violated(counterExample(all, new Budget(limit)))
        : new Verdict.Holds();
  }

  @Override
  public Optional<List<Operation>> order(History history, Limit limit) {
    return new Sequential(specification.of(history.operations())).findOrder(history, limit);
  }

  private Optional<List<Operation>> findOrder(History history, Limit limit) {
    List<Operation> all = history.operations();
    Budget budget = new Budget(limit);
    if (specification instanceof Registers<?> registers && !Lists.areAmbiguous(all, registers)) {
      Optional<List<Operation>> order =
          RegisterOperations.order(
              registers, all, false, budget.atMost(limit.time().dividedBy(2)).left());
      if (order.isPresent()) {
        return order;
      }
    }
    return search(all, budget) instanceof SearchResult.OrderFound found
        ? Optional.of(found.order().get())
        : Optional.empty();
  }

  private SearchResult search(List<Operation> operations, Budget budget) {
    budget.releaseMemory();
    return new WingGongSearch<>(
            specification, new ProgramOrderFrontier(withoutDrains(operations)), budget)
        .run();
  }

  private List<Operation> withoutDrains(List<Operation> operations) {
    if (specification instanceof FifoQueue queue) {
      return queue.withoutDrains(operations);
    }
    return specification instanceof Keyed<?> keyed && keyed.object() instanceof FifoQueue queue
        ? Keyed.forEachKey(operations, alone -> Optional.of(queue.withoutDrains(alone)))
            .orElseThrow()
        : operations;
  }

  private CounterExample counterExample(List<Operation> operations, Budget budget) {
    Shrinker shrinker =
        new Shrinker(
            specification,
            UnaryOperator.identity(),
            each -> search(each, budget) instanceof SearchResult.NoOrder,
            budget);
    return Explanation.of(
        specification,
        shrinker.shrink(operations),
        ProgramOrderFrontier::new,
        "that keeps the order of each process",
        budget);
  }
}
