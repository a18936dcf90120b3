package io.quorate.server.members.facts;

/// How far a group can rely on a member. The best standing comes first. Each count of voters names
/// the lowest one that it accepts.
public enum Standing {
  /// Its replica can acknowledge the next write. A member stops or leaves only if these remain a
  /// majority.
  WORKING,
  /// It has a replica, which lags or cannot write. While these are a majority, the group needs no
  /// recovery.
  BEHIND,
  /// It has just fallen silent, or has no replica yet. While these are a majority, a move goes on.
  UNHEARD,
  DOWN;

  public boolean isAtLeast(Standing lowest) {
    return compareTo(lowest) <= 0;
  }
}
