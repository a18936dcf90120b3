package io.quorate.histories;

import io.quorate.checker.MalformedHistoryException;
import io.quorate.checker.Nil;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Builds a history from the events of a file.
abstract class HistoryBuilder implements Events {
  private final AtomicInteger operations;
  private long lastIndex = Long.MIN_VALUE;
  private int others;

  /// The numbers of processes that have names instead.
  private final Map<String, Long> names = new LinkedHashMap<>();

  private boolean hasNumbers;

  /// @param operations counts what has been read, also for a reader that has run out of memory and
  ///   has dropped this builder
  HistoryBuilder(AtomicInteger operations) {
    this.operations = operations;
  }

  @Override
  public final void add(HistoryEvent event, int line) throws MalformedInputException {
    try {
      if (event.repeated() != null) {
        throw new IllegalArgumentException("a map has %s twice".formatted(event.repeated()));
      }
      checkIndex(event);
      if (isNemesis(event)) {
        others++;
      } else {
        add(event);
      }
    } catch (IllegalArgumentException | MalformedHistoryException e) {
      throw new MalformedInputException(line, String.valueOf(e.getMessage()));
    }
  }

  /// Adds an event of a client.
  ///
  /// @throws IllegalArgumentException if it is not valid
  abstract void add(HistoryEvent event);

  /// The history that has been read.
  abstract LoadedHistory build();

  /// Counts an operation or transaction.
  final void count() {
    operations.incrementAndGet();
  }

  /// The number of operations or transactions so far.
  final int operations() {
    return operations.get();
  }

  /// Rejects a file without operations: its history would satisfy each model, and is usually the
  /// result of a failed recording.
  final LoadedHistory history() throws MalformedInputException {
    if (operations() == 0) {
      throw new MalformedInputException(
          others == 0
              ? "the file contains no call"
              : "the file contains no call of a client, only %,d events of the nemesis"
                  .formatted(others));
    }
    return build();
  }

  static IllegalArgumentException unknownType(String type) {
    return new IllegalArgumentException(
        "the type is %s: expected invoke, ok, fail or info".formatted(type));
  }

  /// The number of the event's process. Names get numbers in the order in which they occur.
  final long process(HistoryEvent event) {
    long number =
        switch (event.process()) {
          case Long given -> given;
          case String name -> numberOf(name);
          case Keyword(var name) -> numberOf(name);
          case null -> throw new IllegalArgumentException("an event without process");
          default ->
              throw new IllegalArgumentException(
                  "process is %s, neither a 64-bit integer nor a name".formatted(event.process()));
        };
    hasNumbers |= event.process() instanceof Long;
    if (hasNumbers && !names.isEmpty()) {
      throw new IllegalArgumentException(
          "process is %s, but others have %s"
              .formatted(event.process(), event.process() instanceof Long ? "names" : "numbers"));
    }
    return number;
  }

  private long numberOf(String name) {
    return names.computeIfAbsent(name, _ -> (long) names.size());
  }

  /// The names of the processes by their numbers, if they have names.
  final Map<Long, String> processNames() {
    Map<Long, String> byNumber = new TreeMap<>();
    names.forEach((name, number) -> byNumber.put(number, name));
    return byNumber;
  }

  /// The process that injects faults is not a client.
  static boolean isNemesis(HistoryEvent event) {
    return switch (event.process()) {
      case Keyword(var name) -> name.equals("nemesis");
      case String name -> name.equals("nemesis");
      case null, default -> false;
    };
  }

  /// Jepsen writes -1 if an event has no index yet.
  private void checkIndex(HistoryEvent event) {
    switch (event.index()) {
      case Long index when index < 0 -> {}
      case Long index when index <= lastIndex ->
          throw new IllegalArgumentException(
              "index %d comes after index %d; events must be in order".formatted(index, lastIndex));
      case Long index -> lastIndex = index;
      case Nil _ -> {}
      case null -> {}
      case Object other ->
          throw new IllegalArgumentException("index is %s, not a 64-bit integer".formatted(other));
    }
  }
}
