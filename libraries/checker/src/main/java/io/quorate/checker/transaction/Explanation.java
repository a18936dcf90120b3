package io.quorate.checker.transaction;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Operation;
import io.quorate.checker.transaction.Step.Kind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/// Sentences that prove a violation, and the steps that they mention.
///
/// Transactions are called `T1`, `T2`, ... in the order of their calls. The numbers are known when
/// all sentences are.
final class Explanation {
  private final TransactionHistory history;
  private final List<Sentence> sentences = new ArrayList<>();

  /// The mentioned steps of each mentioned transaction.
  private final NavigableMap<Integer, NavigableSet<Integer>> mentioned = new TreeMap<>();

  private record Sentence(String format, List<Object> parts) {}

  /// Gives an operation of a counter-example a name.
  interface Names {
    String name(List<Operation> operations, int index);
  }

  /// The name of a transaction in a sentence that is about one of its steps.
  record By(int transaction, int step) {
    static final int NO_STEP = -1;
  }

  Explanation(TransactionHistory history) {
    this.history = history;
  }

  /// Adds a sentence.
  ///
  /// @param parts of the sentence. [By] becomes the name of a transaction. Parts that the format
  ///   does not use are only mentioned
  Explanation say(String format, Object... parts) {
    sentences.add(new Sentence(format, List.of(parts)));
    for (Object part : parts) {
      if (part instanceof By by) {
        NavigableSet<Integer> steps =
            mentioned.computeIfAbsent(by.transaction, absent -> new TreeSet<>());
        if (by.step != By.NO_STEP) {
          history.sameAppends(by.transaction, by.step).stream().forEach(steps::add);
          addOwnWrites(by, steps);
        }
      }
    }
    return this;
  }

  /// A read has returned the own earlier writes, too.
  private void addOwnWrites(By by, NavigableSet<Integer> steps) {
    for (int step = history.firstStep[by.transaction]; step < by.step; step++) {
      if (history.stepKey[step] == history.stepKey[by.step]
          && history.stepKind[step] != Kind.READ
          && history.stepKind[by.step] == Kind.READ) {
        steps.add(step);
      }
    }
  }

  /// Mentions all steps of some transactions without a reason.
  Explanation sayNothingBetter(BitSet transactions) {
    for (int t : transactions.stream().toArray()) {
      for (int step = history.firstStep[t]; step < history.endOfSteps[t]; step++) {
        say("", new By(t, step));
      }
    }
    return say("No order of these transactions is possible.");
  }

  /// Adds all sentences of another explanation.
  void addAll(Explanation other) {
    other.sentences.forEach(each -> say(each.format, each.parts.toArray()));
  }

  /// The place of the call of a transaction.
  int call(int transaction) {
    return history.call[transaction];
  }

  CounterExample counterExample() {
    return counterExample(
        (transaction, steps) ->
            history.operation(transaction, steps.stream().map(history::step).toList()),
        (operations, index) -> "T" + (index + 1));
  }

  /// @param operations makes an operation of some steps of a transaction
  /// @param names gives names to the operations
  CounterExample counterExample(
      BiFunction<Integer, Collection<Integer>, Operation> operations, Names names) {
    List<Operation> all = new ArrayList<>();
    mentioned.forEach((transaction, steps) -> all.add(operations.apply(transaction, steps)));
    Map<Integer, String> nameOf = new HashMap<>();
    for (int transaction : mentioned.keySet()) {
      nameOf.put(transaction, names.name(all, nameOf.size()));
    }
    return new CounterExample(
        all,
        sentences.stream()
            .filter(each -> !each.format.isEmpty())
            .map(each -> text(each, nameOf))
            .collect(Collectors.joining("\n")));
  }

  private static String text(Sentence sentence, Map<Integer, String> names) {
    return sentence.format.formatted(
        sentence.parts.stream()
            .map(part -> part instanceof By by ? names.get(by.transaction) : part)
            .toArray());
  }
}
