package io.quorate.server.members.placement;

import io.quorate.protocol.NodeId;
import io.quorate.server.base.peer.Broadcast;
import io.quorate.server.keyspace.Keyspace;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/// The load of leaderships, in writes a second. Reads do not count: any replica serves them, so
/// they would not move with a leadership. All replicas of a keyspace measure the same rate, and
/// each member sends the sum of the busy keyspaces that it leads to the others.
///
/// Used on the node's thread.
public final class LeaderLoads {
  private static final Duration PERIOD = Duration.ofMinutes(1);

  /// From this rate on, a keyspace is busy, and counts for the load of its leader.
  private static final double BUSY_RATE = 25;

  /// From this rate on, a leadership moves for its load. The distance from [#BUSY_RATE] keeps a
  /// varying rate from moving it back and forth.
  private static final double MOVABLE_RATE = 50;

  /// A transfer for load needs a difference of so many times the keyspace's rate.
  private static final double RATES_APART_MIN = 1.5;

  /// Loads that differ by less than this part of the higher one count as equal.
  private static final double TOLERANCE = 0.2;

  private final Broadcast sums;
  private final LongSupplier now;
  private final Map<Keyspace, RecentIncrease> entries = new HashMap<>();
  private final Set<Keyspace> busy = new LinkedHashSet<>();
  private double ownLoad;

  /// @param now the node's time
  public LeaderLoads(Broadcast sums, LongSupplier now) {
    this.sums = sums;
    this.now = now;
  }

  void sample(Keyspace keyspace) {
    entries
        .computeIfAbsent(keyspace, _ -> new RecentIncrease(PERIOD))
        .sample(keyspace.status().appliedIndex(), keyspace.status(), now.getAsLong());
    if (rate(keyspace) >= BUSY_RATE) {
      busy.add(keyspace);
    }
  }

  void forget(Keyspace keyspace) {
    entries.remove(keyspace);
    busy.remove(keyspace);
  }

  /// To be called in each round. Returns the keyspaces that this member leads and that may move for
  /// their load, the busiest first.
  ///
  /// @param isEnabled whether all members send their loads. If not, no keyspace counts as busy
  List<Keyspace> update(boolean isEnabled) {
    busy.removeIf(keyspace -> !isEnabled || entries.size() == 1 || rate(keyspace) < BUSY_RATE);
    List<Keyspace> led = busy.stream().filter(each -> each.status().engine().leads()).toList();
    ownLoad = led.stream().mapToDouble(this::rate).sum();
    sums.publish(led.isEmpty() ? List.of() : List.of(Math.round(ownLoad)));
    return led.stream()
        .filter(keyspace -> rate(keyspace) >= MOVABLE_RATE)
        .sorted(Comparator.comparingDouble(this::rate).reversed())
        .toList();
  }

  /// Whether a transfer from this member makes the loads clearly more even.
  boolean isImprovedBy(Keyspace keyspace, NodeId target) {
    return ownLoad - loadOf(target)
        >= Math.max(RATES_APART_MIN * rate(keyspace), TOLERANCE * ownLoad);
  }

  /// Whether a transfer from this member makes the loads less even.
  boolean isWorsenedBy(Keyspace keyspace, NodeId target) {
    return isBusy(keyspace) && ownLoad - loadOf(target) < rate(keyspace);
  }

  boolean isBusy(Keyspace keyspace) {
    return busy.contains(keyspace);
  }

  int loadOf(NodeId member) {
    return sums.lists().getOrDefault(member, List.of(0L)).getFirst().intValue();
  }

  private double rate(Keyspace keyspace) {
    RecentIncrease applied = entries.get(keyspace);
    return applied == null ? 0 : applied.at(now.getAsLong()) / (double) PERIOD.toSeconds();
  }
}
