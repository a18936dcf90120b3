package io.quorate.runtime.snapshot;

import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.Set;

/// Lets the other voters execute the entries with a damaged part that only this replica has had.
///
/// A follower of Multi-Paxos accepts entries while it waits for a snapshot. If all followers wait,
/// only the leader executes these entries. Its snapshot would replace them in the others' logs, so
/// it must not be one without the part. Instead the leader ignores its engine's messages, as if it
/// had failed. The others elect a leader, which collects the entries from their logs.
///
/// Owned by the node's thread.
final class StandAside {
  /// In election timeouts. A new leader takes a moment to learn what its followers hold.
  private static final int WAIT_TIMEOUTS = 2;

  /// In election timeouts. A candidate that needs a snapshot gives up, and may be first many times.
  private static final int ASIDE_TIMEOUTS = 60;

  private sealed interface Stage {}

  private record Usual() implements Stage {}

  /// This replica leads in this epoch, and no follower has caught up since then.
  private record Alone(long epoch, long since) implements Stage {}

  private record Aside(long until) implements Stage {}

  private final Engine engine;
  private final long electionTimeoutNanos;
  private Stage stage = new Usual();

  StandAside(Engine engine, long electionTimeoutNanos) {
    this.engine = engine;
    this.electionTimeoutNanos = electionTimeoutNanos;
  }

  boolean isAside(long now) {
    return stage instanceof Aside(var until) && until - now > 0;
  }

  /// Nothing is missing any more, or a member does not answer. An attempt without that member may
  /// be in vain, so it does not count.
  void reset() {
    stage = new Usual();
  }

  /// All members have answered without a part. Returns the voters that may still get it from their
  /// logs. There are none after an attempt that has not helped.
  ///
  /// @param undecided the members that have not given up the part
  List<NodeId> awaited(Set<NodeId> undecided, long now) {
    Engine.Status status = engine.status();
    List<NodeId> others =
        status.configuration().voters().stream().filter(it -> !it.equals(status.self())).toList();
    if (!engine.canOthersFillGaps()
        || !status.configuration().isVoter(status.self())
        || !undecided.containsAll(others)) {
      return List.of();
    }
    if (stage instanceof Aside) {
      return isAside(now) ? others : List.of();
    }
    if (status.leader().isEmpty()) {
      return others;
    }
    if (others.stream().anyMatch(other -> engine.matchIndex(other) >= status.baseIndex())) {
      reset(); // another voter leads, or can catch up with the log
      return List.of();
    }
    if (!(stage instanceof Alone(var epoch, var since)) || epoch != status.epoch()) {
      stage = new Alone(status.epoch(), now);
    } else if (now - since >= WAIT_TIMEOUTS * electionTimeoutNanos) {
      stage = new Aside(now + ASIDE_TIMEOUTS * electionTimeoutNanos);
    }
    return others;
  }
}
