package io.quorate.checker.transaction;

import io.quorate.checker.Nil;
import io.quorate.checker.transaction.Step.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// Random clients of a store with strong snapshot isolation. Of two transactions that overlap and
/// write the same key, the second one fails.
final class SnapshotStore {
  private static final int CLIENTS = 10;
  private static final int TRANSACTIONS = 500;
  private static final int STEPS = 6;
  private static final int KEYS = 60;

  private final RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(8);
  private final boolean timed;
  private final TransactionHistory.Builder history = new TransactionHistory.Builder();
  private final Map<Object, Object> values = new HashMap<>();
  private final Map<Object, Integer> commits = new HashMap<>();
  private int commit;
  private int value;

  /// A transaction that has taken its snapshot.
  private record Open(List<Step> steps, Map<Object, Object> writes, int snapshot) {}

  /// @param timed whether the history contains calls
  SnapshotStore(boolean timed) {
    this.timed = timed;
  }

  TransactionHistory run() {
    Map<Integer, List<Step>> called = new HashMap<>();
    Map<Integer, Open> open = new HashMap<>();
    for (int ended = 0; ended < TRANSACTIONS; ) {
      int client = random.nextInt(CLIENTS);
      if (open.containsKey(client)) {
        end(client, open.remove(client));
        ended++;
      } else if (called.containsKey(client)) {
        open.put(client, begin(called.remove(client)));
      } else {
        List<Step> steps = program();
        called.put(client, steps);
        if (timed) {
          history.call(client, steps);
        }
      }
    }
    return history.build();
  }

  private List<Step> program() {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < STEPS; i++) {
      int key = random.nextInt(KEYS);
      steps.add(random.nextInt(3) == 0 ? Step.read(key, Nil.NIL) : Step.write(key, ++value));
    }
    return steps;
  }

  private Open begin(List<Step> program) {
    List<Step> steps = new ArrayList<>();
    Map<Object, Object> own = new HashMap<>();
    for (Step each : program) {
      if (each.kind() == Kind.READ) {
        Object found = values.getOrDefault(each.key(), Nil.NIL);
        steps.add(Step.read(each.key(), own.getOrDefault(each.key(), found)));
      } else {
        steps.add(each);
        own.put(each.key(), each.value());
      }
    }
    return new Open(steps, own, commit);
  }

  private void end(int client, Open open) {
    boolean committed =
        open.writes.keySet().stream()
            .allMatch(key -> commits.getOrDefault(key, 0) <= open.snapshot);
    if (committed) {
      commit++;
      open.writes.keySet().forEach(key -> commits.put(key, commit));
      values.putAll(open.writes);
    }
    if (!timed) {
      history.answered(client, open.steps, committed);
    } else if (committed) {
      history.ok(client, open.steps);
    } else {
      history.failed(client);
    }
  }
}
