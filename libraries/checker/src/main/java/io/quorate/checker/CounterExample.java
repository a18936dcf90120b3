package io.quorate.checker;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// Operations of a history that violate a model by themselves, whatever the other operations did.
///
/// @param operations in the order of their calls. The checker has tried to remove each of them,
///   within its time limit
/// @param why an explanation for people
/// @param misfit the operation that fits nowhere in any order of the others, if there is one
@API(status = STABLE)
public record CounterExample(List<Operation> operations, String why, Optional<Operation> misfit) {
  private static final int DRAWN_MAX = 30;

  public CounterExample {
    operations = List.copyOf(operations);
  }

  /// Operations of which none alone is the one that does not fit.
  public CounterExample(List<Operation> operations, String why) {
    this(operations, why, Optional.empty());
  }

  /// The operations as a time line with a row for each process. Only the last thirty are drawn:
  /// longer lines are not readable.
  public String timeLine() {
    int left = Math.max(0, operations.size() - DRAWN_MAX);
    String line = TimeLine.of(operations.subList(left, operations.size()), left + 1);
    return left == 0 ? line : "(after %,d others, which belong to it)%n%s".formatted(left, line);
  }
}
