package io.quorate.simulator.workload;

import io.quorate.simulator.world.Rule;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Checks the real-time part of linearizability: a request that begins after another was answered
/// must see its effects. Each answer contains the revision of the store, which shows its place in
/// the order of all requests.
///
/// For example, if a read is answered at revision 7, no request that begins later may be answered
/// at revision 6.
///
/// [Linearizability] finds these errors as well, and others, but only when the simulation has
/// ended. This check costs one comparison per answer and fails at the answer that is wrong.
final class RealTimeOrder {
  private static final Rule RULE = Rule.of(RealTimeOrder.class);

  /// No read asks for what was visible longer ago than this.
  private static final long HORIZON_NANOS = 10_000_000_000L;

  private final LongSupplier time;
  private final TreeMap<Long, Long> seenSince = new TreeMap<>();
  private long seen;

  /// @param time in nanoseconds since the simulation began
  RealTimeOrder(LongSupplier time) {
    this.time = time;
  }

  /// Called when a request begins. Returns the revision that it must see at least.
  long begin() {
    return seen;
  }

  /// Returns the revision that must be visible to a read that accepts the state of an earlier time.
  long begin(long then) {
    return Optional.ofNullable(seenSince.lowerEntry(then)).map(Map.Entry::getValue).orElse(0L);
  }

  /// Checks an answer.
  ///
  /// @param begin the revision that it must see at least
  /// @param revision the revision of the answer
  void end(String what, long begin, long revision) {
    RULE.require(
        revision >= begin,
        "%s returned revision %d, but revision %d was visible before it began",
        what,
        revision,
        begin);
    if (revision > seen) {
      seen = revision;
      seenSince.put(time.getAsLong(), seen);
      forgetBefore(time.getAsLong() - HORIZON_NANOS);
    }
  }

  /// Keeps the last revision that was visible then.
  private void forgetBefore(long then) {
    Optional.ofNullable(seenSince.lowerKey(then))
        .ifPresent(last -> seenSince.headMap(last).clear());
  }
}
