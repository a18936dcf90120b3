package io.quorate.checker.graph;

/// Variables in the order in which they last took part in a conflict (Biere and Fröhlich,
/// "Evaluating CDCL variable scoring schemes"). The most recent one is decided first.
final class RecentFirst {
  private static final int NONE = -1;

  private final IntList older = new IntList();
  private final IntList newer = new IntList();
  private final IntList time = new IntList();
  private int newest = NONE;
  private int now;

  /// No newer variable is free.
  private int next = NONE;

  /// Adds a variable as the most recent one.
  void add() {
    older.add(NONE);
    newer.add(NONE);
    time.add(0);
    append(time.size() - 1);
    next = newest;
  }

  /// The most recent variable without a value, or -1.
  int next(IntList values) {
    while (next != NONE && values.get(next) != NONE) {
      next = older.get(next);
    }
    return next;
  }

  /// A variable has lost its value.
  void free(int variable) {
    if (next == NONE || time.get(variable) > time.get(next)) {
      next = variable;
    }
  }

  /// Makes a variable with a value the most recent one.
  void touch(int variable) {
    if (variable == newest) {
      return;
    }
    if (variable == next) {
      next = older.get(variable);
    }
    int after = newer.get(variable);
    int before = older.get(variable);
    older.set(after, before);
    if (before != NONE) {
      newer.set(before, after);
    }
    append(variable);
  }

  private void append(int variable) {
    older.set(variable, newest);
    newer.set(variable, NONE);
    if (newest != NONE) {
      newer.set(newest, variable);
    }
    newest = variable;
    time.set(variable, ++now);
  }
}
