package io.quorate.checker.transaction;

import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.transaction.Step.Kind;
import io.quorate.checker.transaction.TransactionHistory.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A random history of up to four transactions over two keys.
final class SmallHistory {
  private static final List<String> KEYS = List.of("x", "y");
  private static final int PROCESSES = 3;
  private static final int STEPS_MAX = 3;

  private final RandomGenerator random;
  private final Kind write;
  private final int differentValues;
  private final List<List<Step>> programs = new ArrayList<>();
  private final List<SmallTransaction> transactions = new ArrayList<>();
  private final TransactionHistory.Builder builder = new TransactionHistory.Builder();

  private SmallHistory(Kind write, int differentValues, RandomGenerator random) {
    this.write = write;
    this.differentValues = differentValues;
    this.random = random;
  }

  static SmallHistory of(Kind write, int size, RandomGenerator random) {
    return of(write, size, Integer.MAX_VALUE, random);
  }

  /// @param values the number of different values that may be written
  static SmallHistory of(Kind write, int size, int values, RandomGenerator random) {
    SmallHistory history = new SmallHistory(write, values, random);
    history.choosePrograms(size);
    history.run();
    return history;
  }

  List<SmallTransaction> transactions() {
    return transactions;
  }

  TransactionHistory history() {
    return builder.build();
  }

  /// Each transaction with the answers that it will get.
  private void choosePrograms(int size) {
    List<List<Step>> steps = new ArrayList<>();
    List<List<Object>> values = List.of(new ArrayList<>(), new ArrayList<>());
    int value = 1;
    for (int t = 0; t < size; t++) {
      List<Step> program = new ArrayList<>();
      for (int i = 1 + random.nextInt(STEPS_MAX); i > 0; i--) {
        int key = random.nextInt(KEYS.size());
        if (random.nextBoolean()) {
          program.add(Step.read(KEYS.get(key), Nil.NIL));
        } else {
          program.add(new Step(write, KEYS.get(key), value));
          values.get(key).add(value);
          value = value % differentValues + 1;
        }
      }
      steps.add(program);
    }
    if (random.nextInt(3) == 0) {
      values.forEach(each -> Collections.shuffle(each, new java.util.Random(random.nextLong())));
    }
    for (List<Step> program : steps) {
      programs.add(program.stream().map(each -> answered(each, values)).toList());
    }
  }

  private Step answered(Step step, List<List<Object>> values) {
    if (step.kind() != Kind.READ) {
      return step;
    }
    List<Object> written = new ArrayList<>(values.get(KEYS.indexOf(step.key())));
    int length = random.nextInt(written.size() + 1);
    if (write == Kind.WRITE) {
      return Step.read(step.key(), length == 0 ? Nil.NIL : written.get(length - 1));
    }
    if (length > 0 && random.nextInt(20) == 0) {
      written.set(random.nextInt(length), written.get(random.nextInt(length)));
    }
    return Step.read(
        step.key(),
        length == 0 && random.nextBoolean() ? Nil.NIL : List.copyOf(written.subList(0, length)));
  }

  /// Lets processes call and end the transactions in any order.
  private void run() {
    @Nullable Integer[] running = new Integer[PROCESSES];
    long[] process = {0, 1, 2};
    int[] calls = new int[programs.size()];
    int place = 0;
    int called = 0;
    int ended = 0;
    while (ended < programs.size()) {
      int slot = random.nextInt(PROCESSES);
      Integer open = running[slot];
      if (open == null && called < programs.size()) {
        builder.call(process[slot], unanswered(programs.get(called)));
        calls[called] = place++;
        running[slot] = called++;
      } else if (open != null) {
        Outcome outcome = outcome();
        boolean unknown = outcome == Outcome.UNKNOWN;
        transactions.add(
            new SmallTransaction(
                process[slot],
                outcome == Outcome.COMMITTED ? programs.get(open) : unanswered(programs.get(open)),
                outcome,
                calls[open],
                unknown ? Operation.NEVER : place++));
        end(process[slot], programs.get(open), outcome);
        process[slot] += unknown ? PROCESSES : 0;
        running[slot] = null;
        ended++;
      }
    }
  }

  private void end(long process, List<Step> steps, Outcome outcome) {
    switch (outcome) {
      case COMMITTED -> builder.ok(process, steps);
      case FAILED -> builder.failed(process);
      case UNKNOWN -> builder.unknown(process);
    }
  }

  private Outcome outcome() {
    return switch (random.nextInt(12)) {
      case 0 -> Outcome.FAILED;
      case 1 -> Outcome.UNKNOWN;
      default -> Outcome.COMMITTED;
    };
  }

  private static List<Step> unanswered(List<Step> steps) {
    return steps.stream()
        .map(each -> each.kind() == Kind.READ ? Step.read(each.key(), Nil.NIL) : each)
        .toList();
  }
}
