package io.quorate.checker.specification;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apiguardian.api.API;

/// A queue: `enqueue` of a value, `dequeue` of the oldest, `drain` of all. A `dequeue` with the
/// answer `nil` found the queue empty.
///
/// A `drain` returns a list of values. It is a loop of `dequeue` that ends when the queue is empty,
/// so other operations may take effect between its steps.
@API(status = STABLE)
public record FifoQueue(NilResult nil) implements Specification<List<Object>> {
  private static final String DRAIN = "drain";

  @Override
  public List<Object> initial() {
    return List.of();
  }

  /// The steps of a `drain` take effect together here. [#withoutDrains] separates them.
  @Override
  public Optional<List<Object>> apply(List<Object> state, Operation operation) {
    if (operation.name().equals(DRAIN)) {
      boolean fits = operation.pending() || taken(operation).equals(state);
      return fits ? Optional.of(List.of()) : Optional.empty();
    }
    if (operation.name().equals("enqueue")) {
      List<Object> longer = new ArrayList<>(state);
      longer.add(operation.argument());
      return Optional.of(longer);
    }
    if (state.isEmpty()) {
      boolean fits = operation.pending() || operation.result() == Nil.NIL;
      return fits ? Optional.of(state) : Optional.empty();
    }
    boolean fits = takesAnything(operation) || operation.result().equals(state.get(0));
    return fits ? Optional.of(List.copyOf(state.subList(1, state.size()))) : Optional.empty();
  }

  private boolean takesAnything(Operation operation) {
    return operation.pending() || (nil == NilResult.ANY && operation.result() == Nil.NIL);
  }

  /// The operations with each `drain` replaced by its steps: a `dequeue` of each value, and one
  /// that finds the queue empty. All of them have the call and the answer of the `drain`.
  public List<Operation> withoutDrains(List<Operation> operations) {
    if (operations.stream().noneMatch(each -> each.name().equals(DRAIN))) {
      return operations;
    }
    int left = 0;
    for (Operation each : operations) {
      left += each.name().equals("enqueue") ? 1 : -taken(each).size();
    }
    List<Operation> steps = new ArrayList<>();
    for (Operation each : operations) {
      if (!each.name().equals(DRAIN)) {
        steps.add(each);
      } else if (each.pending()) {
        steps.addAll(Collections.nCopies(Math.max(0, left), dequeue(each, Nil.NIL)));
      } else {
        taken(each).forEach(value -> steps.add(dequeue(each, value)));
        steps.add(dequeue(each, Nil.NIL));
      }
    }
    return steps;
  }

  private static Operation dequeue(Operation drain, Object result) {
    return new Operation(drain.process(), "dequeue", Nil.NIL, result, drain.call(), drain.answer());
  }

  /// The values that an operation certainly took out of the queue.
  private static List<Object> taken(Operation operation) {
    if (operation.pending() || operation.name().equals("enqueue")) {
      return List.of();
    }
    if (operation.name().equals(DRAIN)) {
      return operation.result() instanceof Collection<?> values ? List.copyOf(values) : List.of();
    }
    return operation.result() == Nil.NIL ? List.of() : List.of(operation.result());
  }

  @Override
  public boolean needsInitialState(Operation operation) {
    return operation.name().equals("dequeue")
        && operation.result() == Nil.NIL
        && !takesAnything(operation);
  }

  /// A value can be removed with all its operations, and so can a `dequeue` that found the queue
  /// empty. A pending `dequeue` can be removed if other operations dequeue all values that are
  /// left.
  @Override
  public Optional<List<Operation>> without(List<Operation> all, Set<Operation> gone) {
    if (all.stream().anyMatch(this::isAnsweredTakeOfAnything)) {
      return Optional.empty();
    }
    Set<Object> values = new HashSet<>();
    gone.forEach(each -> values.addAll(values(each)));
    List<Operation> rest = new ArrayList<>();
    for (Operation each : all) {
      boolean isGone = !isUnknownTake(each) && gone.contains(each);
      if (!isGone && Collections.disjoint(values(each), values)) {
        rest.add(each);
      } else if (!isGone && each.name().equals(DRAIN)) {
        rest.add(reduced(each, values));
      }
    }
    return Optional.of(
        isTakenByOthers(rest) ? rest.stream().filter(each -> !gone.contains(each)).toList() : rest);
  }

  private static Operation reduced(Operation drain, Set<Object> gone) {
    List<Object> rest = taken(drain).stream().filter(each -> !gone.contains(each)).toList();
    return new Operation(
        drain.process(), DRAIN, drain.argument(), rest, drain.call(), drain.answer());
  }

  private static boolean isUnknownTake(Operation operation) {
    return !operation.name().equals("enqueue") && operation.pending();
  }

  private boolean isAnsweredTakeOfAnything(Operation operation) {
    return operation.name().equals("dequeue") && !operation.pending() && takesAnything(operation);
  }

  /// Whether answered operations dequeue each value as often as it was enqueued.
  private static boolean isTakenByOthers(List<Operation> operations) {
    Map<Object, Integer> left = new HashMap<>();
    for (Operation each : operations) {
      int change = each.name().equals("enqueue") ? 1 : -1;
      values(each).forEach(value -> left.merge(value, change, Integer::sum));
    }
    return left.values().stream().allMatch(each -> each <= 0);
  }

  /// The values that an operation put into the queue, or certainly took out of it.
  private static List<Object> values(Operation operation) {
    return operation.name().equals("enqueue") ? List.of(operation.argument()) : taken(operation);
  }

  @Override
  public Optional<String> objection(Operation operation) {
    return switch (operation.name()) {
      case "enqueue" ->
          operation.argument() == Nil.NIL
              ? Optional.of("nil is enqueued, but a dequeue that returns nil found the queue empty")
              : Optional.empty();
      case "dequeue" -> Optional.empty();
      case DRAIN ->
          operation.result() == Nil.NIL
              ? Optional.empty()
              : Values.objectionToElements(operation.result());
      default -> Values.unknown(operation, "enqueue, dequeue, drain");
    };
  }

  @Override
  public String describe(List<Object> state) {
    return state.isEmpty() ? "is empty" : "holds " + state;
  }
}
