package io.quorate.checker.transaction;

import io.quorate.checker.transaction.ObservedKey.Form;
import java.util.List;
import java.util.Optional;

/// The steps that appended the elements of the lists that were read. Each of these lists is a
/// prefix of the longest one of its key.
final class Lists {
  private static final int NONE = Writes.NONE;

  private final Writes writes;
  private final TransactionHistory history;
  private final Faults faults;

  /// For each key and each element of its longest list the step that appended it, or [Writes#NONE]
  /// if none did that counts.
  private final int[][] appends;

  /// For each append its position in the longest list from 1, or 0 if nobody has read it.
  private final int[] position;

  private Optional<String> ambiguity = Optional.empty();

  Lists(Writes writes, Faults faults) {
    this.writes = writes;
    this.history = writes.history;
    this.faults = faults;
    appends = new int[history.keys.size()][];
    position = new int[history.stepKey.length];
    for (ObservedKey key : history.keys) {
      appends[key.number] = appends(key, key.form == Form.LIST ? key.longest : List.of());
      requireTogether(key, appends[key.number]);
    }
  }

  /// The steps that appended the elements of a key's longest list. [Writes#NONE] stands for an
  /// element that no transaction appended that counts.
  int[] appends(int key) {
    return appends[key];
  }

  /// The position of an append in the longest list from 1, or 0 if nobody has read it.
  int position(int append) {
    return position[append];
  }

  /// A list with a value that several transactions appended, for people.
  Optional<String> ambiguity() {
    return ambiguity;
  }

  private int[] appends(ObservedKey key, List<?> elements) {
    int[] steps = new int[elements.size()];
    for (int i = 0; i < steps.length; i++) {
      Object element = elements.get(i);
      int value = history.values.find(key.number, element);
      steps[i] = writes.writer(value);
      if (steps[i] == NONE) {
        faults.unwritten(key.longestReader, element);
        continue;
      }
      if (writes.sameValue(steps[i]) != NONE) {
        ambiguity =
            Optional.of(
                "a list of %s with %s, which several transactions appended"
                    .formatted(key.label(), element));
      } else if (position[steps[i]] > 0) {
        faults.list(
            "%s read %s twice from %s, but %s appended it once.",
            writes.by(key.longestReader), element, key.label(), writes.by(steps[i]));
      }
      position[steps[i]] = i + 1;
    }
    return steps;
  }

  /// All appends of a transaction to a key follow each other, in the order of the transaction.
  private void requireTogether(ObservedKey key, int[] steps) {
    int before = NONE;
    for (int step : steps) {
      if (step == NONE) {
        continue;
      }
      int expected = writes.ownBefore(step);
      if (expected != NONE && expected != before) {
        reportApart(key, expected, step);
      }
      if (before != NONE && writes.ownAfter(before) != NONE && writes.ownAfter(before) != step) {
        reportApart(key, before, writes.ownAfter(before));
      }
      before = step;
    }
  }

  private void reportApart(ObservedKey key, int first, int second) {
    faults.list(
        "%s appended %s and then %s to %s, but in the list that %s read the second does not follow"
            + " the first.",
        writes.by(first),
        history.step(first).value(),
        history.step(second).value(),
        key.label(),
        writes.by(key.longestReader),
        writes.by(second));
  }
}
