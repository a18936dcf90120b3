package io.quorate.bench.histories;

import io.quorate.bench.histories.HistoryGenerator.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A correct object that the clients of a [HistoryGenerator] use. The names of operations are those
/// of `quorate check`.
interface SharedObject {
  /// The name of the operation.
  String name(Request request);

  /// The argument of a call in EDN.
  ///
  /// @param value a new value if the call changes the object
  default String argument(long process, Optional<Long> value, RandomGenerator random) {
    return value.map(Object::toString).orElse("nil");
  }

  /// Applies a request.
  ///
  /// @return the answer in EDN, or nothing if the request has to wait
  Optional<String> apply(Request request);

  /// A queue.
  final class Fifo implements SharedObject {
    private final Queue<String> values = new ArrayDeque<>();

    @Override
    public String name(Request request) {
      return request.changes() ? "enqueue" : "dequeue";
    }

    @Override
    public Optional<String> apply(Request request) {
      if (request.changes() && request.happens()) {
        values.add(request.argument());
      }
      boolean takes = !request.changes() && request.happens() && !values.isEmpty();
      return Optional.of(takes ? values.remove() : request.argument());
    }
  }

  /// A set that only grows.
  final class Elements implements SharedObject {
    private final Set<String> elements = new LinkedHashSet<>();

    @Override
    public String name(Request request) {
      return request.changes() ? "add" : "read";
    }

    @Override
    public Optional<String> apply(Request request) {
      if (request.changes() && request.happens()) {
        elements.add(request.argument());
      }
      return Optional.of(request.changes() ? request.argument() : elements.toString());
    }
  }

  /// A lock. A call with unknown outcome never acquires it, or it would stay locked.
  final class Lock implements SharedObject {
    private static final long NOBODY = -1;

    private long holder = NOBODY;

    @Override
    public String name(Request request) {
      return holder == request.process() ? "release" : "acquire";
    }

    @Override
    public Optional<String> apply(Request request) {
      if (holder == request.process()) {
        holder = NOBODY;
      } else if (!request.unknown()) {
        if (holder != NOBODY) {
          return Optional.empty();
        }
        holder = request.process();
      }
      return Optional.of("nil");
    }
  }

  /// Transactions that read lists and append to them, or read and write registers. A key that was
  /// changed often enough is replaced by a new one, because long lists make long files.
  final class Transactions implements SharedObject {
    private static final int KEYS = 10;
    private static final int CHANGES_MAX = 32;
    private static final int STEPS_MAX = 4;

    private record Step(boolean changes, int key, int value) {}

    private final boolean registers;

    private final int[] keys = IntStream.range(0, KEYS).toArray();
    private final Map<Integer, Integer> changes = new HashMap<>();
    private final Map<Integer, List<Integer>> contents = new HashMap<>();
    private final Map<Long, List<Step>> called = new HashMap<>();
    private int nextKey = KEYS;

    /// @param registers whether the keys are registers, and not lists
    Transactions(boolean registers) {
      this.registers = registers;
    }

    @Override
    public String name(Request request) {
      return "txn";
    }

    @Override
    public String argument(long process, Optional<Long> value, RandomGenerator random) {
      List<Step> steps = new ArrayList<>();
      for (int i = random.nextInt(STEPS_MAX); i >= 0; i--) {
        int place = random.nextInt(KEYS);
        int key = keys[place];
        if (value.isPresent() && random.nextBoolean()) {
          int change = changes.merge(key, 1, Integer::sum);
          steps.add(new Step(true, key, change));
          keys[place] = change < CHANGES_MAX ? key : nextKey++;
        } else {
          steps.add(new Step(false, key, 0));
        }
      }
      called.put(process, steps);
      return text(steps, step -> "nil");
    }

    @Override
    public Optional<String> apply(Request request) {
      List<Step> steps = called.getOrDefault(request.process(), List.of());
      return Optional.of(text(steps, step -> apply(step, request.happens())));
    }

    /// What the key holds after the step.
    private String apply(Step step, boolean happens) {
      List<Integer> content = contents.computeIfAbsent(step.key, absent -> new ArrayList<>());
      if (step.changes && happens) {
        content.add(step.value);
      }
      if (registers) {
        return content.isEmpty() ? "nil" : content.getLast().toString();
      }
      return content.stream().map(Object::toString).collect(Collectors.joining(" ", "[", "]"));
    }

    private String text(List<Step> steps, Function<Step, String> found) {
      StringJoiner text = new StringJoiner(" ", "[", "]");
      for (Step each : steps) {
        String content = found.apply(each);
        text.add(
            each.changes
                ? "[:%s %d %d]".formatted(registers ? "w" : "append", each.key, each.value)
                : "[:r %d %s]".formatted(each.key, content));
      }
      return text.toString();
    }
  }
}
