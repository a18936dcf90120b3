package io.quorate.net;

/// A scheduled task on a [NodeLoop].
@FunctionalInterface
public interface Alarm {
  /// Cancels the task unless it has started. May be called by any thread and repeatedly. If it is
  /// called on the loop, the task cannot start afterwards.
  void cancel();
}
