package io.quorate.checker.order;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.CounterExample;
import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.FifoQueue;
import io.quorate.checker.specification.GrowSet;
import io.quorate.checker.specification.Keyed;
import io.quorate.checker.specification.Registers;
import io.quorate.checker.specification.Specification;
import io.quorate.checker.transaction.RegisterOperations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apiguardian.api.API;

/// Linearizability: each operation seems to take effect at one moment between its call and its
/// answer (Herlihy and Wing, "Linearizability: a correctness condition for concurrent objects").
///
/// Linearizability is local: a history is linearizable if the history of each independent part of
/// the object is. So each part is searched alone.
///
/// @param specification the sequential behaviour of the object
@API(status = STABLE)
public record Linearizable(Specification<?> specification) implements Model {
  private static final int NEAR = 50;

  @Override
  public Optional<String> objection(Operation operation) {
    return specification.objection(operation);
  }

  @Override
  public Verdict check(History history, Limit limit) {
    return new Linearizable(specification.of(history.operations())).checkParts(history, limit);
  }

  private Verdict checkParts(History history, Limit limit) {
    PartSearch search = search(history, limit);
    search.run(order -> {});
    return search
        .violation()
        .<Verdict>map(found ->
            new Verdict.Violated(
                counterExample(found.operations(), found.place(), new Budget(limit))))
        .orElseGet(search::verdict);
  }

  @Override
  public Optional<List<Operation>> order(History history, Limit limit) {
    Linearization all = new Linearization();
    PartSearch search =
        new Linearizable(specification.of(history.operations())).search(history, limit);
    search.run(part -> all.addAll(part.order().get()));
    return search.violation().isEmpty() && search.verdict() instanceof Verdict.Holds
        ? Optional.of(all.operations())
        : Optional.empty();
  }

  private PartSearch search(History history, Limit limit) {
    return new PartSearch(parts(history.operations()), this::search, new Budget(limit));
  }

  /// The operations on each independent part of the object, or all in one list if an operation
  /// concerns more than one part.
  private Collection<List<Operation>> parts(List<Operation> operations) {
    Map<Object, List<Operation>> parts = new LinkedHashMap<>();
    for (Operation each : operations) {
      Optional<Object> part = specification.part(each);
      if (part.isEmpty()) {
        return List.of(operations);
      }
      parts.computeIfAbsent(part.get(), absent -> new ArrayList<>()).add(each);
    }
    return parts.values();
  }

  private SearchResult search(List<Operation> operations, Budget budget) {
    budget.releaseMemory();
    if (specification instanceof Keyed<?> keyed) {
      SearchResult result =
          new Linearizable(keyed.object()).search(Keyed.withoutKeys(operations), budget);
      return result instanceof SearchResult.OrderFound found
          ? new SearchResult.OrderFound(() -> sameCalls(found.order().get(), operations))
          : result;
    }
    if (specification instanceof Registers<?> registers) {
      return Lists.areIn(operations, registers)
          ? searchLists(registers, operations, budget)
          : new RegisterSearch(registers, operations, budget).run();
    }
    if (specification instanceof GrowSet set) {
      return new GrowSetSearch(set, operations).run();
    }
    if (specification instanceof FifoQueue queue) {
      return new QueueSearch(queue, operations, budget).run();
    }
    return searchAll(operations, budget);
  }

  private SearchResult searchLists(
      Registers<?> registers, List<Operation> operations, Budget budget) {
    if (Lists.areAmbiguous(operations, registers)) {
      return searchAll(operations, budget);
    }
    Limit limit = budget.left();
    Verdict verdict = RegisterOperations.check(registers, operations, true, limit);
    if (verdict instanceof Verdict.Violated) {
      return new SearchResult.NoOrder(0);
    }
    return verdict instanceof Verdict.Holds
        ? new SearchResult.OrderFound(
            () -> RegisterOperations.order(registers, operations, true, limit).orElseThrow())
        : searchAll(operations, budget);
  }

  private SearchResult searchAll(List<Operation> operations, Budget budget) {
    List<Operation> relevant =
        operations.stream()
            .filter(each -> !each.pending() || !specification.readsOnly(each))
            .toList();
    return new WingGongSearch<>(specification, new RealTimeFrontier(relevant), budget).run();
  }

  /// The operations in an order that is given by others with the same calls.
  private static List<Operation> sameCalls(List<Operation> order, List<Operation> operations) {
    Map<Integer, Operation> byCall = new HashMap<>();
    operations.forEach(each -> byCall.put(each.call(), each));
    return order.stream().map(each -> byCall.getOrDefault(each.call(), each)).toList();
  }

  private CounterExample counterExample(List<Operation> operations, int place, Budget budget) {
    if (specification instanceof Keyed<?> keyed) {
      CounterExample alone =
          new Linearizable(keyed.object())
              .counterExample(Keyed.withoutKeys(operations), place, budget);
      return new CounterExample(
          alone.operations(),
          "These operations concern the key %s.%n%s"
              .formatted(Keyed.key(operations.get(0)), alone.why()),
          alone.misfit());
    }
    if (specification instanceof Registers<?> registers
        && Lists.areIn(operations, registers)
        && !Lists.areAmbiguous(operations, registers)
        && RegisterOperations.check(registers, operations, true, budget.left())
            instanceof Verdict.Violated violated) {
      return new Witnesses(registers, operations).addTo(violated.counterExample());
    }
    Optional<CounterExample> ofQueue =
        specification instanceof FifoQueue queue
            ? QueueViolation.find(queue, operations)
                .filter(each -> isViolated(each.operations(), budget))
            : Optional.empty();
    if (ofQueue.isPresent() && ofQueue.get().operations().stream().noneMatch(Operation::pending)) {
      return ofQueue.get();
    }
    Shrinker shrinker =
        new Shrinker(
            specification, this::withoutOverwritten, each -> isViolated(each, budget), budget);
    List<Operation> few =
        ofQueue
            .map(CounterExample::operations)
            .orElseGet(() -> violatedNear(operations, place, budget));
    int from = ofQueue.isPresent() ? 0 : place;
    int before;
    do {
      before = few.size();
      few = shrinker.shrink(sinceInitialState(firstViolated(few, from, budget), budget));
      from = 0;
    } while (few.size() < before);
    return explain(few, budget);
  }

  /// If answered operations on a register overlap, the state in which the last one fits nowhere is
  /// not easy to see. So the reasons for the order of the others follow.
  private CounterExample explain(List<Operation> few, Budget budget) {
    CounterExample example =
        Explanation.of(specification, few, RealTimeFrontier::new, "that respects time", budget);
    return specification instanceof Registers<?> registers
            && overlap(few)
            && eachValueIsWrittenOnce(few, registers)
            && RegisterOperations.check(registers, few, true, budget.left())
                instanceof Verdict.Violated violated
        ? new CounterExample(
            few, example.why() + "\n" + violated.counterExample().why(), example.misfit())
        : example;
  }

  private static boolean overlap(List<Operation> few) {
    List<Operation> answered = few.stream().filter(each -> !each.pending()).toList();
    return IntStream.range(1, answered.size())
        .anyMatch(i -> !answered.get(i - 1).precedes(answered.get(i)));
  }

  private static boolean eachValueIsWrittenOnce(List<Operation> few, Registers<?> registers) {
    List<Object> written =
        few.stream().flatMap(each -> registers.access(each).writes().stream()).toList();
    return Set.copyOf(written).size() == written.size();
  }

  /// In a long history of a register, a violation can often be shown with operations near the place
  /// at which the search ended.
  private List<Operation> violatedNear(List<Operation> operations, int place, Budget budget) {
    if (specification instanceof Registers<?> registers) {
      for (int reach = NEAR; reach < operations.size() / 2 && !budget.isTimeUp(); reach *= 8) {
        List<Operation> part = Neighbourhood.of(registers, operations, place, reach);
        if (isViolated(part, budget)) {
          return part;
        }
      }
    }
    return operations;
  }

  /// The shortest beginning of the history that violates the model. It ends at the place of a
  /// search or later, because searches look ahead. An exponential search and a binary search find
  /// its end.
  private List<Operation> firstViolated(List<Operation> operations, int place, Budget budget) {
    int[] answers =
        operations.stream()
            .filter(each -> !each.pending())
            .mapToInt(Operation::answer)
            .sorted()
            .toArray();
    int valid = Math.abs(Arrays.binarySearch(answers, place)) - 1;
    int violated = answers.length - 1;
    for (int step = 1; valid + step < violated && !budget.isTimeUp(); step *= 2) {
      if (isViolated(until(answers[valid + step], operations), budget)) {
        violated = valid + step;
      } else {
        valid += step;
      }
    }
    while (violated - valid > 1 && !budget.isTimeUp()) {
      int middle = (valid + violated) >>> 1;
      if (isViolated(until(answers[middle], operations), budget)) {
        violated = middle;
      } else {
        valid = middle;
      }
    }
    return until(answers[violated], operations);
  }

  /// The history as it was known immediately after an answer.
  private static List<Operation> until(int place, List<Operation> operations) {
    return operations.stream()
        .filter(each -> each.call() < place)
        .map(each -> each.answer() > place ? each.withoutAnswer() : each)
        .toList();
  }

  /// The latest operation that needs the initial state, and the operations that may come after it,
  /// if these violate the model alone. Operations that overlap it lose their answers, so that they
  /// may come before or after it.
  private List<Operation> sinceInitialState(List<Operation> operations, Budget budget) {
    for (int i = operations.size() - 1; i > 0 && !budget.isTimeUp(); i--) {
      Operation first = operations.get(i);
      if (!first.pending() && specification.needsInitialState(first)) {
        List<Operation> rest = since(first, operations);
        if (isViolated(rest, budget)) {
          return rest;
        }
      }
    }
    return operations;
  }

  private static List<Operation> since(Operation first, List<Operation> operations) {
    return operations.stream()
        .filter(each -> !each.precedes(first))
        .map(each -> each.equals(first) || first.precedes(each) ? each : each.withoutAnswer())
        .toList();
  }

  private boolean isViolated(List<Operation> operations, Budget budget) {
    return search(operations, budget) instanceof SearchResult.NoOrder;
  }

  private List<Operation> withoutOverwritten(List<Operation> operations) {
    return specification instanceof Registers<?> registers
        ? OverwrittenWrites.remove(registers, operations)
        : operations;
  }
}
