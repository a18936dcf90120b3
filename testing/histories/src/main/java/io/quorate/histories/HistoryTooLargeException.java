package io.quorate.histories;

/// A history does not fit into the heap of this JVM.
public final class HistoryTooLargeException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int operations;

  /// @param operations the number of operations that have filled the heap
  HistoryTooLargeException(int operations) {
    super("%,d operations fill the memory".formatted(operations));
    this.operations = operations;
  }

  int operations() {
    return operations;
  }
}
