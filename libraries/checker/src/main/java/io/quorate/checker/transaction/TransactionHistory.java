package io.quorate.checker.transaction;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.History;
import io.quorate.checker.MalformedHistoryException;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.graph.IntList;
import io.quorate.checker.specification.Registers;
import io.quorate.checker.transaction.ObservedKey.Form;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apiguardian.api.API;

/// The transactions of some processes in the order of their calls, as arrays of ints.
///
/// A million steps need about 20 MB, in addition to their keys and values. Failed transactions are
/// a part of the history: nobody may read what they wrote.
@API(status = STABLE)
public final class TransactionHistory {
  /// What a read returned if nothing was written before: the initial value, or an empty list.
  static final int INITIAL = 0;

  /// What a read returned if nobody knows.
  static final int UNKNOWN = -1;

  /// What a read returned if it contradicts another read of the same list.
  static final int INCOMPATIBLE = -2;

  enum Outcome {
    COMMITTED,
    FAILED,
    UNKNOWN
  }

  final List<ObservedKey> keys;
  final ValueNumbers values;

  /// What each register holds at first.
  final Object initialValue;

  /// For each step its kind, its key, and a value: the number of the written or read value, or the
  /// length of the list that was read.
  final Step.Kind[] stepKind;

  final int[] stepKey;
  final int[] stepValue;

  /// For each transaction its process, outcome, the places of call and end, and its steps.
  final long[] process;

  final Outcome[] outcome;
  final int[] call;
  final int[] end;
  final int[] firstStep;
  final int[] endOfSteps;

  /// Lists that contradict others, by step.
  private final Map<Integer, List<?>> incompatible;

  private final boolean timed;
  private final boolean part;
  private final int failed;

  private TransactionHistory(Builder builder) {
    keys = builder.keys;
    values = builder.values;
    initialValue = builder.initialValue;
    stepKind = builder.stepKinds.toArray(Step.Kind[]::new);
    stepKey = builder.stepKeys.toArray();
    stepValue = builder.stepValues.toArray();
    process = builder.processes.stream().mapToLong(Long::longValue).toArray();
    outcome = builder.outcomes.toArray(Outcome[]::new);
    call = builder.calls.toArray();
    end = builder.ends.toArray();
    firstStep = builder.firstSteps.toArray();
    endOfSteps = builder.endsOfSteps.toArray();
    incompatible = builder.incompatible;
    timed = builder.timed;
    part = builder.part;
    failed = (int) Arrays.stream(outcome).filter(Outcome.FAILED::equals).count();
  }

  /// The transactions of a history, which are operations with lists of [Step]s.
  static TransactionHistory of(History history) {
    Builder builder = new Builder();
    for (Operation each : history.operations()) {
      builder.add(each);
    }
    return builder.build();
  }

  /// Operations on registers.
  static TransactionHistory of(Registers<?> registers, List<Operation> operations) {
    Builder builder = new Builder(registers.initialValue());
    for (Operation each : operations) {
      ObservedKey key = builder.key(RegisterOperations.key(registers, each));
      if (key.form != Form.LIST) {
        key.form = registers.appends(each) ? Form.LIST : Form.REGISTER;
      }
    }
    for (Operation each : operations) {
      builder.add(each, RegisterOperations.steps(registers, each));
    }
    return builder.build();
  }

  /// The number of transactions that did not fail.
  public int size() {
    return outcome.length - failed;
  }

  /// Whether the history contains calls, so that it is known which transactions overlapped.
  public boolean hasTimes() {
    return timed;
  }

  /// Whether this is a part of another history. Then values may be read that nobody wrote: somebody
  /// did who does not matter.
  boolean isPart() {
    return part;
  }

  /// Some steps of some transactions.
  TransactionHistory part(BitSet transactions, BitSet steps) {
    Builder builder = new Builder(initialValue);
    builder.part = true;
    builder.timed = timed;
    transactions.stream().forEach(t -> builder.copy(this, t, steps));
    return builder.build();
  }

  /// All transactions that did not fail, as operations named `txn`.
  public List<Operation> operations() {
    List<Operation> operations = new ArrayList<>(size());
    for (int i = 0; i < outcome.length; i++) {
      if (outcome[i] != Outcome.FAILED) {
        operations.add(operation(i, steps(i)));
      }
    }
    return operations;
  }

  /// An operation that contains some steps of a transaction.
  Operation operation(int transaction, List<Step> steps) {
    List<Step> called =
        steps.stream()
            .map(each -> each.kind() == Step.Kind.READ ? Step.read(each.key(), Nil.NIL) : each)
            .toList();
    boolean answered = outcome[transaction] == Outcome.COMMITTED;
    return new Operation(
        process[transaction],
        Transactional.NAME,
        called,
        answered ? steps : Nil.NIL,
        call[transaction],
        end[transaction]);
  }

  /// A step, and if it appends, all other appends of the transaction to the same key.
  BitSet sameAppends(int transaction, int step) {
    BitSet same = new BitSet();
    same.set(step);
    for (int i = firstStep[transaction]; i < endOfSteps[transaction]; i++) {
      if (stepKind[step] == Step.Kind.APPEND
          && stepKind[i] == Step.Kind.APPEND
          && stepKey[i] == stepKey[step]) {
        same.set(i);
      }
    }
    return same;
  }

  /// Whether the step has read a register, and the result is known.
  boolean readsRegister(int step) {
    return stepKind[step] == Step.Kind.READ
        && stepValue[step] >= INITIAL
        && keys.get(stepKey[step]).form != Form.LIST;
  }

  /// The number of the value that a step read from a register. [ValueNumbers#NONE] if that is the
  /// initial value, and nobody wrote it.
  int valueRead(int step) {
    int value = stepValue[step];
    return value == INITIAL ? keys.get(stepKey[step]).initialNumber : value;
  }

  /// The transactions that have ended, in the order of their ends.
  int[] transactionsByEnd() {
    return IntStream.range(0, end.length)
        .filter(each -> end[each] != Operation.NEVER)
        .mapToLong(each -> ((long) end[each] << Integer.SIZE) | each)
        .sorted()
        .mapToInt(each -> (int) each)
        .toArray();
  }

  /// For each of some transactions the one before it of the same process, or [Writes#NONE].
  int[] previousOfProcess(BitSet transactions) {
    Map<Long, Integer> last = new HashMap<>();
    int[] previous = Writes.none(process.length);
    for (int t = transactions.nextSetBit(0); t >= 0; t = transactions.nextSetBit(t + 1)) {
      Integer before = last.put(process[t], t);
      previous[t] = before == null ? Writes.NONE : before;
    }
    return previous;
  }

  /// For each transaction how far its process had come, if all processes advance evenly.
  int[] progress() {
    Map<Long, Integer> length = new HashMap<>();
    int[] number = new int[process.length];
    for (int t = 0; t < process.length; t++) {
      number[t] = length.merge(process[t], 1, Integer::sum);
    }
    for (int t = 0; t < process.length; t++) {
      number[t] = (int) ((long) number[t] * process.length / length.getOrDefault(process[t], 1));
    }
    return number;
  }

  List<Step> steps(int transaction) {
    List<Step> steps = new ArrayList<>();
    for (int i = firstStep[transaction]; i < endOfSteps[transaction]; i++) {
      steps.add(step(i));
    }
    return steps;
  }

  /// The key of a step in a sentence.
  String label(int step) {
    return keys.get(stepKey[step]).label();
  }

  Step step(int index) {
    ObservedKey key = keys.get(stepKey[index]);
    int value = stepValue[index];
    if (stepKind[index] != Step.Kind.READ) {
      return new Step(stepKind[index], key.name, values.value(value));
    }
    return Step.read(key.name, readValue(index, key, value));
  }

  private Object readValue(int index, ObservedKey key, int value) {
    if (value == UNKNOWN) {
      return Nil.NIL;
    }
    if (value == INCOMPATIBLE) {
      return incompatible.getOrDefault(index, List.of());
    }
    if (key.form == Form.LIST) {
      return key.longest.subList(0, value);
    }
    return value == INITIAL ? initialValue : values.value(value);
  }

  /// Collects calls and answers in the order in which they were observed. It rejects an impossible
  /// event at once, so that the reader of a file can name the line.
  public static final class Builder {
    private final Object initialValue;
    private final List<ObservedKey> keys = new ArrayList<>();
    private final Map<Object, Integer> keyNumbers = new HashMap<>();
    private final ValueNumbers values = new ValueNumbers();
    private final List<Step.Kind> stepKinds = new ArrayList<>();
    private final IntList stepKeys = new IntList();
    private final IntList stepValues = new IntList();
    private final Map<Integer, List<?>> incompatible = new HashMap<>();

    private final List<Long> processes = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private final IntList calls = new IntList();
    private final IntList ends = new IntList();
    private final IntList firstSteps = new IntList();
    private final IntList endsOfSteps = new IntList();

    /// The open transaction of each process.
    private final Map<Long, Open> open = new HashMap<>();

    private final Set<Long> crashed = new HashSet<>();
    private int place;
    private boolean timed = true;
    private boolean part;

    /// A transaction that was called and has not ended.
    private record Open(int transaction, List<Step> steps) {}

    /// Registers hold nothing at first.
    public Builder() {
      this(Nil.NIL);
    }

    /// @param initialValue what each register holds at first. Lists are empty
    public Builder(Object initialValue) {
      this.initialValue = initialValue;
    }

    /// A process calls a transaction.
    ///
    /// @param steps without the answers of reads
    /// @throws MalformedHistoryException if its last transaction has not ended, or has an unknown
    ///   outcome
    public Builder call(long process, List<Step> steps) {
      if (crashed.contains(process)) {
        throw new MalformedHistoryException(
            "process %d calls a transaction after one of unknown outcome".formatted(process));
      }
      if (open.containsKey(process)) {
        throw new MalformedHistoryException(
            "process %d calls a transaction before its last one has ended".formatted(process));
      }
      open.put(process, new Open(add(process, nextPlace()), List.copyOf(steps)));
      return this;
    }

    /// The transaction of a process committed.
    ///
    /// @param steps with the answers of reads
    public Builder ok(long process, List<Step> steps) {
      Open called = end(process);
      requireSame(process, called.steps, steps);
      store(called.transaction, steps, Outcome.COMMITTED);
      return this;
    }

    /// The transaction of a process did not commit.
    public Builder failed(long process) {
      Open called = end(process);
      store(called.transaction, called.steps, Outcome.FAILED);
      return this;
    }

    /// Nobody knows whether the transaction committed, and it stays unknown.
    public Builder unknown(long process) {
      Open called = end(process);
      crashed.add(process);
      store(called.transaction, called.steps, Outcome.UNKNOWN);
      return this;
    }

    /// Adds a transaction of a history that has only answers. The transactions of each process are
    /// in their order, but nobody knows which ones of different processes overlapped.
    public Builder answered(long process, List<Step> steps, boolean committed) {
      timed = false;
      store(add(process, nextPlace()), steps, committed ? Outcome.COMMITTED : Outcome.FAILED);
      return this;
    }

    /// Transactions without an answer have an unknown outcome.
    public TransactionHistory build() {
      Map<Integer, Open> unanswered = new TreeMap<>();
      open.values().forEach(each -> unanswered.put(each.transaction, each));
      unanswered.values().forEach(each -> store(each.transaction, each.steps, Outcome.UNKNOWN));
      open.clear();
      return new TransactionHistory(this);
    }

    /// Adds a transaction that keeps its places.
    private void add(Operation operation) {
      int transaction = add(operation.process(), operation.call());
      if (operation.pending()) {
        store(transaction, steps(operation.argument()), Outcome.UNKNOWN);
      } else {
        store(transaction, steps(operation.result()), Outcome.COMMITTED);
        ends.set(transaction, operation.answer());
      }
    }

    /// Adds an operation on registers. If one of unknown outcome took effect, it has read the value
    /// that it observes.
    private void add(Operation operation, List<Step> steps) {
      int transaction = add(operation.process(), operation.call());
      firstSteps.set(transaction, stepKeys.size());
      for (Step each : steps) {
        store(each, true);
      }
      endsOfSteps.set(transaction, stepKeys.size());
      outcomes.set(transaction, operation.pending() ? Outcome.UNKNOWN : Outcome.COMMITTED);
      ends.set(transaction, operation.answer());
    }

    /// Adds some steps of a transaction.
    private void copy(TransactionHistory from, int transaction, BitSet steps) {
      int copy = add(from.process[transaction], from.call[transaction]);
      ends.set(copy, from.end[transaction]);
      outcomes.set(copy, from.outcome[transaction]);
      firstSteps.set(copy, stepKeys.size());
      for (int i = from.firstStep[transaction]; i < from.endOfSteps[transaction]; i++) {
        if (steps.get(i)) {
          key(from.step(i).key()).form = from.keys.get(from.stepKey[i]).form;
          store(from.step(i), from.stepValue[i] != UNKNOWN);
        }
      }
      endsOfSteps.set(copy, stepKeys.size());
    }

    private static List<Step> steps(Object value) {
      return ((List<?>) value).stream().map(Step.class::cast).toList();
    }

    private int add(long process, int call) {
      processes.add(process);
      calls.add(call);
      ends.add(Operation.NEVER);
      outcomes.add(Outcome.UNKNOWN);
      firstSteps.add(0);
      endsOfSteps.add(0);
      return calls.size() - 1;
    }

    private Open end(long process) {
      Open called = open.remove(process);
      if (called == null) {
        throw new MalformedHistoryException(
            "process %d ends a transaction without a call".formatted(process));
      }
      return called;
    }

    private int nextPlace() {
      if (place == Operation.NEVER) {
        throw new MalformedHistoryException("more than %d calls and answers".formatted(place));
      }
      return place++;
    }

    /// Some tools do not record the steps at the call.
    private static void requireSame(long process, List<Step> called, List<Step> answered) {
      boolean same = called.isEmpty() || called.size() == answered.size();
      for (int i = 0; same && i < called.size(); i++) {
        Step one = called.get(i);
        Step other = answered.get(i);
        same =
            one.kind() == other.kind()
                && one.key().equals(other.key())
                && (one.kind() == Step.Kind.READ || one.value().equals(other.value()));
      }
      if (!same) {
        throw new MalformedHistoryException(
            "process %d ends the transaction %s, but it has called %s"
                .formatted(process, answered, called));
      }
    }

    private void store(int transaction, List<Step> steps, Outcome outcome) {
      firstSteps.set(transaction, stepKeys.size());
      for (Step each : steps) {
        store(each, outcome == Outcome.COMMITTED);
      }
      endsOfSteps.set(transaction, stepKeys.size());
      outcomes.set(transaction, outcome);
      if (outcome != Outcome.UNKNOWN) {
        ends.set(transaction, nextPlace());
      }
    }

    private void store(Step step, boolean answered) {
      ObservedKey key = key(step.key());
      int value =
          switch (step.kind()) {
            case READ -> answered ? read(key, step.value()) : UNKNOWN;
            case WRITE -> written(key, Form.REGISTER, step.value());
            case APPEND -> written(key, Form.LIST, step.value());
          };
      stepKinds.add(step.kind());
      stepKeys.add(key.number);
      stepValues.add(value);
    }

    private ObservedKey key(Object name) {
      Integer known = keyNumbers.putIfAbsent(name, keys.size());
      if (known != null) {
        return keys.get(known);
      }
      ObservedKey key = new ObservedKey(keys.size(), name);
      keys.add(key);
      return key;
    }

    private int written(ObservedKey key, Form form, Object value) {
      requireForm(key, form);
      if (form == Form.REGISTER && isInitial(value)) {
        key.initialNumber = values.add(key.number, initialValue);
        return key.initialNumber;
      }
      return values.add(key.number, value);
    }

    private boolean isInitial(Object value) {
      return value.equals(initialValue);
    }

    private static void requireForm(ObservedKey key, Form form) {
      if (key.form == Form.UNKNOWN) {
        key.form = form;
      } else if (key.form != form) {
        throw new MalformedHistoryException(
            "key %s holds a list for some transactions, and a single value for others"
                .formatted(key.name));
      }
    }

    private int read(ObservedKey key, Object value) {
      if (key.form != Form.REGISTER && value instanceof List<?> list) {
        requireForm(key, Form.LIST);
        return readList(key, list);
      }
      if (key.form == Form.REGISTER ? isInitial(value) : value == Nil.NIL || isInitial(value)) {
        return INITIAL;
      }
      requireForm(key, Form.REGISTER);
      return values.add(key.number, value);
    }

    /// A list is stored as its length, because it is a prefix of the longest one.
    private int readList(ObservedKey key, List<?> list) {
      List<?> longest = key.longest;
      int common = Math.min(list.size(), longest.size());
      for (int i = 0; i < common; i++) {
        if (!list.get(i).equals(longest.get(i))) {
          incompatible.put(stepKeys.size(), List.copyOf(list));
          return INCOMPATIBLE;
        }
      }
      if (list.size() > longest.size()) {
        key.longest = List.copyOf(list);
        key.longestReader = stepKeys.size();
      }
      return list.size();
    }
  }
}
