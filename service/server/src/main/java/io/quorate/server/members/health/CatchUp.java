package io.quorate.server.members.health;

import java.time.Duration;

/// Decides when a server that has started takes clients: when it has caught up in each group that
/// has a leader, and its node's thread has worked off the backlog. It waits only briefly for groups
/// without a leader, since a server without a quorum can still serve reads.
public final class CatchUp {
  static final Duration INTERVAL = Duration.ofMillis(50);

  /// Below the ten seconds that a port allows for a handshake.
  public static final Duration WAIT_MAX = Duration.ofSeconds(8);

  /// A leader that exists makes itself known within so many polls. They are counted instead of the
  /// time, in which a busy thread may not have read its messages.
  static final int LEADERLESS_POLLS = 20;

  private final long begunAt;
  private long polledAt;
  private long lastLeaderless;
  private int unchangedPolls;

  CatchUp(long now) {
    this.begunAt = now;
    this.polledAt = now;
  }

  /// To be called on the node's thread, one [#INTERVAL] after the last call.
  ///
  /// @param isBehind whether a group with a leader has not caught up
  /// @param leaderless the number of groups that have not heard of a leader
  boolean isOver(long now, boolean isBehind, long leaderless) {
    boolean isBusy = now - polledAt > 2 * INTERVAL.toNanos();
    polledAt = now;
    unchangedPolls = leaderless == lastLeaderless ? unchangedPolls + 1 : 0;
    lastLeaderless = leaderless;
    boolean expectsLeaders = leaderless > 0 && unchangedPolls < LEADERLESS_POLLS;
    return !(isBehind || isBusy || expectsLeaders) || now - begunAt >= WAIT_MAX.toNanos();
  }
}
