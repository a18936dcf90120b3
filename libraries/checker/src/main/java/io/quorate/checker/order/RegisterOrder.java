package io.quorate.checker.order;

import io.quorate.checker.Operation;
import io.quorate.checker.order.Configuration.VisibleWrite;
import io.quorate.checker.specification.Access;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds a linearization of the operations on one register from its visible writes, which
/// [JustInTimeSearch] has found.
///
/// The visible writes divide time into spans in which the register holds a value. A read belongs to
/// a span that it overlaps. A hidden write comes immediately before a visible one, or belongs to a
/// span in which the register holds its value already.
final class RegisterOrder {
  private final RegisterHistory history;

  /// The places of the calls of all operations.
  private final int[] calls;

  /// The operations with the places at which they take effect.
  private final List<Effect> effects = new ArrayList<>();

  private final List<Span> spans = new ArrayList<>();
  private final Map<Object, List<Span>> spansOfValue = new HashMap<>();

  /// The spans that begin with a write, not with a compare-and-swap.
  private final List<Span> afterBlindWrites = new ArrayList<>();

  /// A time in which the register holds a value.
  ///
  /// @param number of the span; the first one begins with the history
  /// @param from the place of the answer before which it begins
  private record Span(int number, Object value, int from) {}

  /// @param isHidden whether it comes before the write with which the span begins
  private record Effect(Operation operation, int span, boolean isHidden, int place) {}

  RegisterOrder(RegisterHistory history, @Nullable VisibleWrite lastWrite) {
    this.history = history;
    calls = history.operations.stream().mapToInt(Operation::call).toArray();
    addSpan(history.registers.initialValue(), -1);
    Set<Operation> visible = new HashSet<>();
    int[] used = new int[history.pendingGroups.size()];
    for (VisibleWrite each : inOrder(lastWrite)) {
      Operation operation = operation(each, used);
      visible.add(operation);
      Access access = history.registers.access(operation);
      Span span = addSpan(access.writes().orElseThrow(), history.places[each.moment()]);
      if (access.observes().isEmpty()) {
        afterBlindWrites.add(span);
      }
      effects.add(new Effect(operation, span.number, false, -1));
    }
    for (Operation each : history.operations) {
      if (!each.pending() && !visible.contains(each)) {
        effects.add(effect(each));
      }
    }
  }

  List<Operation> operations() {
    effects.sort(
        Comparator.comparingInt(Effect::span)
            .thenComparing(each -> !each.isHidden)
            .thenComparingInt(Effect::place));
    return effects.stream().map(Effect::operation).toList();
  }

  private Span addSpan(Object value, int from) {
    Span span = new Span(spans.size(), value, from);
    spans.add(span);
    spansOfValue.computeIfAbsent(value, absent -> new ArrayList<>()).add(span);
    return span;
  }

  private static Deque<VisibleWrite> inOrder(@Nullable VisibleWrite lastWrite) {
    Deque<VisibleWrite> writes = new ArrayDeque<>();
    for (VisibleWrite each = lastWrite; each != null; each = each.before()) {
      writes.push(each);
    }
    return writes;
  }

  /// @param used for each group how many of its operations have taken effect
  private Operation operation(VisibleWrite write, int[] used) {
    int call =
        write.operation() >= 0
            ? history.calls[write.operation()]
            : history.pendingGroups.get(~write.operation()).places[used[~write.operation()]++];
    return history.operations.get(Arrays.binarySearch(calls, call));
  }

  private Effect effect(Operation operation) {
    Access access = history.registers.access(operation);
    Optional<Object> held = access.observes().or(access::writes);
    Optional<Span> span =
        held.isEmpty()
            ? overlapping(spans, operation)
            : Optional.ofNullable(spansOfValue.get(held.get()))
                .flatMap(those -> overlapping(those, operation));
    if (span.isPresent()) {
      int place = Math.max(span.get().from, operation.call());
      return new Effect(operation, span.get().number, false, place);
    }
    int next = firstAfter(operation.call(), afterBlindWrites);
    return new Effect(operation, afterBlindWrites.get(next).number, true, operation.call());
  }

  /// The first span that ends after the call of an operation, if it begins before the answer.
  private Optional<Span> overlapping(List<Span> some, Operation operation) {
    int next = firstAfter(operation.call(), some);
    if (next > 0) {
      Span before = some.get(next - 1);
      boolean isOver =
          before.number + 1 < spans.size() && spans.get(before.number + 1).from < operation.call();
      if (!isOver) {
        return Optional.of(before);
      }
    }
    return next < some.size() && some.get(next).from <= operation.answer()
        ? Optional.of(some.get(next))
        : Optional.empty();
  }

  /// The index of the first span that begins after a place.
  private static int firstAfter(int place, List<Span> some) {
    int low = 0;
    int high = some.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (some.get(middle).from > place) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
