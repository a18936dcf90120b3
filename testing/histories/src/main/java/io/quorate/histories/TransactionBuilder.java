package io.quorate.histories;

import io.quorate.checker.Nil;
import io.quorate.checker.transaction.Step;
import io.quorate.checker.transaction.TransactionHistory;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Builds a history of transactions. Some files contain only answers: then the order of each
/// process is known, but not the time. Some have no processes: then each transaction is a process
/// of its own.
final class TransactionBuilder extends HistoryBuilder {
  private final TransactionHistory.Builder builder;
  private boolean onlyAnswers;

  /// @param initial what each register holds at first
  TransactionBuilder(Object initial, AtomicInteger operations) {
    super(operations);
    builder = new TransactionHistory.Builder(initial);
  }

  @Override
  void add(HistoryEvent event) {
    String type = event.type();
    if (operations() == 0) {
      onlyAnswers = !type.equals("invoke");
    }
    long process = process(event, type);
    if (onlyAnswers) {
      addAnswer(process, type, event);
      return;
    }
    switch (type) {
      case "invoke" -> {
        builder.call(process, steps(event.value()));
        count();
      }
      case "ok" -> builder.ok(process, steps(event.value()));
      case "fail" -> builder.failed(process);
      case "info" -> builder.unknown(process);
      default -> throw unknownType(type);
    }
  }

  private void addAnswer(long process, String type, HistoryEvent event) {
    switch (type) {
      case "ok" -> add(process, steps(event.value()), true);
      case "fail" -> add(process, steps(event.value()), false);
      case "info" -> {
        builder.call(process, steps(event.value())).unknown(process);
        count();
      }
      case "invoke" ->
          throw new IllegalArgumentException(
              "a call after answers without calls: a history has all calls or none");
      default -> throw unknownType(type);
    }
  }

  /// Adds a transaction without time.
  void add(long session, List<Step> steps, boolean committed) {
    builder.answered(session, steps, committed);
    count();
  }

  private long process(HistoryEvent event, String type) {
    return switch (event.process()) {
      case Nil _ -> number(type);
      case null -> number(type);
      default -> process(event);
    };
  }

  /// The number of a transaction whose process is not known. Its answer follows its call.
  private long number(String type) {
    return type.equals("invoke") || onlyAnswers ? operations() : operations() - 1;
  }

  private static List<Step> steps(Object value) {
    if (!(value instanceof List<?> list)) {
      throw new IllegalArgumentException(
          "the value of a transaction is %s, not a list of steps such as [:r x 1]"
              .formatted(value));
    }
    Step[] steps = new Step[list.size()];
    for (int i = 0; i < steps.length; i++) {
      steps[i] = step(list.get(i));
    }
    return Arrays.asList(steps);
  }

  private static Step step(Object value) {
    if (!(value instanceof List<?> step) || step.size() < 2 || step.size() > 3) {
      throw new IllegalArgumentException(
          "%s is no step: expected [:r key value], [:w key value] or [:append key value]"
              .formatted(value));
    }
    String name = step.get(0) instanceof Keyword(var word) ? word : String.valueOf(step.get(0));
    Object content = step.size() == 3 ? step.get(2) : Nil.NIL;
    return new Step(kind(name), step.get(1), content);
  }

  private static Step.Kind kind(String name) {
    return switch (name) {
      case "r", "read" -> Step.Kind.READ;
      case "w", "write" -> Step.Kind.WRITE;
      case "append" -> Step.Kind.APPEND;
      default ->
          throw new IllegalArgumentException(
              "a transaction has no step '%s'; it has r, w, append".formatted(name));
    };
  }

  @Override
  LoadedHistory build() {
    return new LoadedHistory.Transactions(builder.build());
  }
}
