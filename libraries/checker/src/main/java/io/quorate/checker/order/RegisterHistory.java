package io.quorate.checker.order;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.Access;
import io.quorate.checker.specification.Registers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The operations on one register, with small numbers for operations, values and times, so that
/// [JustInTimeSearch] can use arrays.
///
/// The initial value has the number 0. An event is a call or an answer; the *moment* of an event is
/// its number. Operations that cannot matter are left out: those that neither observe nor write a
/// value, and pending writes of values that no operation observes. Pending operations that do the
/// same are interchangeable and form a [PendingGroup].
final class RegisterHistory {
  static final int NONE = -1;

  private static final int[] NO_GROUPS = {};

  final Registers<?> registers;

  /// All operations, in the order of their calls.
  final List<Operation> operations;

  /// For each numbered operation the place of its call in the complete history.
  final int[] calls;

  /// For each operation the value that it observes and the value that it writes, or [#NONE].
  final int[] observes;

  final int[] writes;

  /// For each operation the moment of its answer, and the slot that it has from its call to its
  /// answer. Operations that overlap have different slots.
  final int[] answeredAt;

  final int[] slot;

  /// For each moment the operation that is called, or the complement (`~`) of the operation that is
  /// answered. Pending operations have no events.
  final int[] events;

  /// For each moment the place of the event in the complete history.
  final int[] places;

  final List<PendingGroup> pendingGroups = new ArrayList<>();

  /// For each value the pending groups that write it, and those that observe it.
  final int[][] pendingWritersOf;

  final int[][] pendingObserversOf;

  /// For each value the last moment at which an operation is called that observes it, and the last
  /// one at which an operation is called that writes it. Pending operations count only as writers.
  final int[] lastObserverCall;

  final int[] lastWriterCall;

  /// For each value the last moment at which an operation that observes it is answered.
  final int[] lastObserverAnswer;

  private final Map<Object, Integer> values = new HashMap<>();
  private @Nullable Object latest;
  private int numberOfLatest;
  private final List<Pending> pending = new ArrayList<>();
  private int size;
  private int slots;
  private boolean hasCas;

  /// Pending operations that observe the same value and write the same value.
  static final class PendingGroup {
    /// The value that they observe, or [#NONE], and the value that they write.
    final int observes;

    final int writes;

    /// For each operation the place of its call in the complete history, ascending.
    final int[] places;

    /// For each operation the moment of the first event after its call, ascending.
    final int[] calls;

    PendingGroup(int observes, int writes, int[] places, int[] calls) {
      this.observes = observes;
      this.writes = writes;
      this.places = places;
      this.calls = calls;
    }
  }

  private record Pending(int observes, int writes, int call) {}

  RegisterHistory(Registers<?> registers, List<Operation> operations) {
    this.registers = registers;
    this.operations = operations;
    observes = new int[operations.size()];
    writes = new int[operations.size()];
    calls = new int[operations.size()];
    long[] answers = new long[operations.size()];
    number(registers.initialValue());
    for (Operation each : operations) {
      add(each, registers.access(each), answers);
    }
    answeredAt = new int[size];
    slot = new int[size];
    events = new int[2 * size];
    places = new int[events.length];
    lastObserverCall = new int[values.size()];
    lastWriterCall = new int[values.size()];
    lastObserverAnswer = new int[values.size()];
    Arrays.fill(lastObserverCall, NONE);
    Arrays.fill(lastWriterCall, NONE);
    Arrays.fill(lastObserverAnswer, NONE);
    Arrays.sort(answers, 0, size);
    mergeEvents(answers);
    groupPending();
    pendingWritersOf = groupsBy(each -> each.writes);
    pendingObserversOf = groupsBy(each -> each.observes);
  }

  int valueCount() {
    return values.size();
  }

  /// The number of slots: the greatest number of operations that overlap.
  int slots() {
    return slots;
  }

  /// Whether an operation both observes and writes a value, as compare-and-swap does.
  boolean hasCas() {
    return hasCas;
  }

  private int number(Object value) {
    if (!value.equals(latest)) { // most operations have the value of the one before
      Integer known = values.putIfAbsent(value, values.size());
      numberOfLatest = known == null ? values.size() - 1 : known;
      latest = value;
    }
    return numberOfLatest;
  }

  private void add(Operation operation, Access access, long[] answers) {
    int observed = access.observes().isPresent() ? number(access.observes().get()) : NONE;
    int written = access.writes().isPresent() ? number(access.writes().get()) : NONE;
    if (observed == written) {
      written = NONE; // a compare-and-swap that changes nothing
    }
    hasCas |= observed != NONE && written != NONE;
    if (operation.pending()) {
      if (written != NONE) {
        pending.add(new Pending(observed, written, operation.call()));
      }
    } else if (observed != NONE || written != NONE) {
      observes[size] = observed;
      writes[size] = written;
      calls[size] = operation.call();
      answers[size] = ((long) operation.answer() << Integer.SIZE) | size;
      size++;
    }
  }

  /// Merges calls and answers into events.
  ///
  /// @param answers places of answers (high half) with their operations (low half), ascending
  private void mergeEvents(long[] answers) {
    BitSet busy = new BitSet();
    int called = 0;
    int answered = 0;
    for (int moment = 0; moment < events.length; moment++) {
      int place = (int) (answers[answered] >>> Integer.SIZE);
      if (called < size && calls[called] < place) {
        places[moment] = calls[called];
        call(called++, moment, busy);
      } else {
        places[moment] = place;
        answer((int) answers[answered++], moment, busy);
      }
    }
  }

  private void call(int operation, int moment, BitSet busy) {
    events[moment] = operation;
    slot[operation] = busy.nextClearBit(0);
    busy.set(slot[operation]);
    slots = Math.max(slots, slot[operation] + 1);
    if (observes[operation] != NONE) {
      lastObserverCall[observes[operation]] = moment;
    }
    if (writes[operation] != NONE) {
      lastWriterCall[writes[operation]] = moment;
    }
  }

  private void answer(int operation, int moment, BitSet busy) {
    events[moment] = ~operation;
    answeredAt[operation] = moment;
    busy.clear(slot[operation]);
    if (observes[operation] != NONE) {
      lastObserverAnswer[observes[operation]] = moment;
    }
  }

  private void groupPending() {
    record Kind(int observes, int writes) {}
    BitSet observed = new BitSet();
    pending.stream()
        .filter(each -> each.observes != NONE)
        .forEach(each -> observed.set(each.observes));
    Map<Kind, List<Integer>> kinds = new LinkedHashMap<>();
    for (Pending each : pending) {
      if (lastObserverCall[each.writes] != NONE || observed.get(each.writes)) {
        kinds
            .computeIfAbsent(new Kind(each.observes, each.writes), absent -> new ArrayList<>())
            .add(each.call);
      }
    }
    kinds.forEach((kind, found) -> {
      int[] called = found.stream().mapToInt(Integer::intValue).sorted().toArray();
      int[] ascending = IntStream.of(called).map(this::momentAfter).toArray();
      pendingGroups.add(new PendingGroup(kind.observes(), kind.writes(), called, ascending));
      lastWriterCall[kind.writes()] =
          Math.max(lastWriterCall[kind.writes()], ascending[ascending.length - 1] - 1);
    });
  }

  private int[][] groupsBy(ToIntFunction<PendingGroup> value) {
    int[][] numbers = new int[values.size()][];
    Arrays.fill(numbers, NO_GROUPS);
    for (int i = 0; i < pendingGroups.size(); i++) {
      int found = value.applyAsInt(pendingGroups.get(i));
      if (found != NONE) {
        int[] others = numbers[found];
        numbers[found] = Arrays.copyOf(others, others.length + 1);
        numbers[found][others.length] = i;
      }
    }
    return numbers;
  }

  private int momentAfter(int place) {
    int found = Arrays.binarySearch(places, place);
    return found < 0 ? -found - 1 : found;
  }
}
