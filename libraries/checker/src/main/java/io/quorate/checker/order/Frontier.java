package io.quorate.checker.order;

import io.quorate.checker.Operation;

/// The beginning of an order of operations, and the operations that may come next: in Wing and
/// Gong's terms those that are minimal.
///
/// Pending operations need not be part of the order.
sealed interface Frontier permits RealTimeFrontier, ProgramOrderFrontier {
  /// Whether the order has all operations that were answered.
  boolean complete();

  /// The operations that may come next, the most promising first.
  Operation[] candidates();

  /// Appends an operation.
  void take(Operation operation);

  /// Removes the last operation.
  void undo(Operation operation);

  /// Equal positions have the same continuations.
  Position position();

  /// The place of the first answer whose operation is not in the order, [Operation#NEVER] if there
  /// is none.
  int barrier();

  /// The number of answered operations in the order.
  int taken();
}
