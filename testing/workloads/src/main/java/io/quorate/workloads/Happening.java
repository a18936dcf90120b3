package io.quorate.workloads;

/// A fault that has begun.
///
/// @param leavesMajority whether the cluster must answer meanwhile
/// @param end ends it
public record Happening(String description, boolean leavesMajority, Runnable end) {
  /// A fault that leaves a majority.
  public Happening(String description, Runnable end) {
    this(description, true, end);
  }
}
