package io.quorate.checker.session;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Sentences that prove a violation, and the operations that they mention.
///
/// If they mention a pending operation, one more sentence says who has seen that it took effect.
final class Sentences {
  private final Steps steps;
  private final Set<Operation> mentioned = new HashSet<>();
  private final List<String> sentences = new ArrayList<>();

  Sentences(Steps steps) {
    this.steps = steps;
  }

  /// Adds a sentence, unless it was said before.
  void say(String sentence) {
    if (!sentences.contains(sentence)) {
      sentences.add(sentence);
    }
  }

  /// The name of a step's operation. Several processes may have read the same value.
  String name(int step) {
    Operation operation = mention(step);
    return steps.isRead(step)
        ? "process %d's \"%s\"".formatted(operation.process(), operation)
        : "\"%s\"".formatted(operation);
  }

  /// Says that a session had one step after the other.
  String order(int later, int earlier) {
    Operation operation = mention(later);
    return operation.equals(mention(earlier))
        ? "%s read before it wrote".formatted(name(later))
        : "process %d called \"%s\" after \"%s\""
            .formatted(operation.process(), operation, steps.operation.get(earlier));
  }

  CounterExample counterExample() {
    return new CounterExample(
        mentioned.stream().sorted(Comparator.comparingInt(Operation::call)).toList(),
        String.join("\n", sentences));
  }

  private Operation mention(int step) {
    Operation operation = steps.operation.get(step);
    if (mentioned.add(operation) && operation.pending()) {
      sayWhoHasSeen(operation);
    }
    return operation;
  }

  private void sayWhoHasSeen(Operation pending) {
    int witness = Steps.NONE;
    for (int read = 0; read < steps.size(); read++) {
      int source = steps.source.get(read);
      boolean better = witness == Steps.NONE || steps.operation.get(witness).pending();
      if (better && source >= 0 && steps.operation.get(source).equals(pending)) {
        witness = read;
      }
    }
    if (witness != Steps.NONE) {
      say("%s shows that \"%s\" took effect.".formatted(name(witness), pending));
    }
  }
}
